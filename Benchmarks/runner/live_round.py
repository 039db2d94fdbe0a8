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
from live_events import TimedPosts
from live_members import ACTIONS, Member
from live_site import LiveSite, for_each
from samples import percentile

PAUSE_SECONDS, WARM_SECONDS, PATIENCE_SECONDS = 10, 2, 5
# After the load, a timed post that is still missing counts as lost after so long.
EVENT_PATIENCE_SECONDS = 20
REQUEST_ERRORS = (Failure, OSError, EOFError)


class Round(TypedDict):
    members: int
    rate: float  # requests a second
    median: float  # milliseconds
    p99: float
    failures: int
    event: float  # the longest milliseconds until a timed post was in a reader's stream
    closed: int  # streams that the servers have ended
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

    async def post_on_time(self, timed: TimedPosts, number: int, due: float) -> None:
        await asyncio.sleep(due - time.monotonic())
        try:
            async with asyncio.timeout(PATIENCE_SECONDS):
                await timed.post(number, due)
        except REQUEST_ERRORS as error:
            self.failures.append(f"timed post: {error!r}")

    async def play(self, members: Sequence[Member], streams: OpenStreams, timed: TimedPosts, seconds: float) -> None:
        actions = list(schedule(len(members), WARM_SECONDS + seconds))
        listening, began = [asyncio.create_task(some.listen()) for some in (streams, timed)], time.monotonic()
        async with asyncio.TaskGroup() as group:
            for number, due in enumerate(timed.seconds):
                group.create_task(self.post_on_time(timed, number, began + due))
            for due, number, action in actions:
                if (rest := began + due - time.monotonic()) > 0:
                    await asyncio.sleep(rest)
                group.create_task(self.act(members[number], action, began + due, due >= WARM_SECONDS))
        await timed.wait(EVENT_PATIENCE_SECONDS)
        for task in listening:
            task.cancel()


def post_each_second(site: LiveSite, size: int, seconds: float) -> TimedPosts:
    """One member posts to their team, or else to their followers. The readers are those who use an app, at all servers."""
    members = site.members[:size]
    number, author = next((number, member) for number, member in enumerate(members) if member.has_app)
    readers = [member for member in members if member.has_app and (member is author or author in member.neighbours)]
    word = site.club.team_word(number) if site.club else ""
    return TimedPosts(author, word, readers, [WARM_SECONDS + second for second in range(math.ceil(seconds))])


def measure(
    site: LiveSite,
    size: int,
    seconds: float,
    observer: Callable[[], AbstractContextManager[None]] = nullcontext,
    timed: TimedPosts | None = None,
) -> Round:
    """Lets the first `size` members use the site. The observer is active while they act."""

    def clocks() -> list[float]:
        return [time.monotonic(), site.processor_seconds(), time.process_time()]

    site.grow(size)
    members, load = site.members[:size], Load()
    posts = timed or post_each_second(site, size, seconds)
    with closing(OpenStreams()) as streams, closing(posts):
        asyncio.run(for_each(members, lambda member: load.open_stream(member, posts if member in posts.readers else streams)))
        # A collection of all these objects would count as the servers' delay.
        gc.freeze()
        with observer():
            before = clocks()
            asyncio.run(load.play(members, streams, posts, seconds))
            event = posts.longest_milliseconds()
            took, servers, own = (end - start for start, end in zip(before, clocks(), strict=True))
    site.cluster.check()
    closed = streams.ended + posts.ended
    if posts.missing and not closed:
        load.failures.append(f"{posts.missing} events have not arrived")
    if load.failures:
        site.cluster.say(f"  first failure: {load.failures[0]}")
    times = sorted(load.milliseconds) or [math.inf]
    return Round(
        members=size,
        rate=len(times) / seconds,
        median=percentile(times, 0.5),
        p99=percentile(times, 0.99),
        failures=len(load.failures),
        event=event,
        closed=closed,
        server_cores=servers / took,
        load_cores=own / took,
    )
