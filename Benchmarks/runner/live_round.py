"""One round of script/bench live: some members have their streams open, and act on schedule."""

import asyncio
import gc
import math
import random
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, closing, nullcontext
from typing import TypedDict

from failure import Failure
from live_connections import OpenStreams
from live_members import ACTIONS, Member
from live_site import LiveSite, for_each
from samples import percentile

PAUSE_SECONDS, WARM_SECONDS, PATIENCE_SECONDS = 10, 2, 5
REQUEST_ERRORS = (Failure, OSError, EOFError)


class Round(TypedDict):
    members: int
    rate: float  # requests a second
    median: float  # milliseconds
    p99: float
    failures: int
    server_cores: float
    load_cores: float


def schedule(members: int, seconds: float) -> Iterator[tuple[float, int, str]]:
    """The second, the member and the kind of each action. They do not depend on responses, so a slow server gets no less load."""
    source, due = random.Random(members), 0.0
    while (due := due + source.expovariate(members / PAUSE_SECONDS)) < seconds:
        yield due, source.randrange(members), source.choices(list(ACTIONS), list(ACTIONS.values()))[0]


class Load:
    def __init__(self) -> None:
        self.milliseconds: list[float] = []
        self.failures: list[str] = []

    async def open_stream(self, member: Member, streams: OpenStreams) -> None:
        try:
            streams.add(await member.open_stream())
        except REQUEST_ERRORS as error:
            self.failures.append(f"stream: {error!r}")

    async def act(self, member: Member, action: str, due: float, is_measured: bool) -> None:
        """The time counts from when the action was due, even if this program was late."""
        try:
            async with asyncio.timeout(PATIENCE_SECONDS):
                ends = await member.act(action)
        except REQUEST_ERRORS as error:
            self.failures.append(f"{action}: {error!r}")
            ends = [time.monotonic()]
        if is_measured:
            self.milliseconds += [1000 * (end - start) for start, end in zip([due, *ends], ends, strict=False)]

    async def play(self, members: Sequence[Member], streams: OpenStreams, seconds: float) -> None:
        actions = list(schedule(len(members), WARM_SECONDS + seconds))
        listening, began = asyncio.create_task(streams.listen()), time.monotonic()
        async with asyncio.TaskGroup() as group:
            for due, number, action in actions:
                if (rest := began + due - time.monotonic()) > 0:
                    await asyncio.sleep(rest)
                group.create_task(self.act(members[number], action, began + due, due >= WARM_SECONDS))
        listening.cancel()
        self.failures += ["a stream has ended"] * streams.ended


def measure(site: LiveSite, size: int, seconds: float, observer: Callable[[], AbstractContextManager[None]] = nullcontext) -> Round:
    """Lets the first `size` members use the site. The observer is active while they act."""

    def clocks() -> list[float]:
        return [time.monotonic(), site.processor_seconds(), time.process_time()]

    site.grow(size)
    members, load = site.members[:size], Load()
    with closing(OpenStreams()) as streams:
        asyncio.run(for_each(members, lambda member: load.open_stream(member, streams)))
        # A collection of all these objects would count as the servers' delay.
        gc.freeze()
        with observer():
            before = clocks()
            asyncio.run(load.play(members, streams, seconds))
            took, servers, own = (end - start for start, end in zip(before, clocks(), strict=True))
    site.cluster.check()
    if load.failures:
        site.cluster.say(f"  first failure: {load.failures[0]}")
    times = sorted(load.milliseconds) or [math.inf]
    return Round(
        members=size,
        rate=len(times) / seconds,
        median=percentile(times, 0.5),
        p99=percentile(times, 0.99),
        failures=len(load.failures),
        server_cores=servers / took,
        load_cores=own / took,
    )
