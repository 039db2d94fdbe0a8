"""script/bench live: how many members three servers carry, if all of them use the site at the same time."""

import argparse
import asyncio
import datetime
import gc
import math
import random
import resource
import shlex
import sys
import time
from collections.abc import Awaitable, Callable, Iterator, Sequence
from pathlib import Path
from typing import TypedDict

import bars
import machine
import mix
import report
from cluster import Cluster
from failure import Failure
from live_members import ACTIONS, FOLLOWS, Member
from microblog import account, load
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say
from samples import percentile

PAUSE_SECONDS, WARM_SECONDS, PATIENCE_SECONDS, MOST_MILLISECONDS = 10, 2, 5, 100
# The search ends when the next number of members that failed is at most this many times the result.
PRECISION = 1.15
DESCRIPTION = f"""Finds how many members three servers carry while 99 in 100 requests take under {MOST_MILLISECONDS} ms, and none fails.
Half of the members use the pages, and half an app. Each follows {FOLLOWS} others, has a stream open, and acts every {PAUSE_SECONDS} seconds
on average: reads, likes, posts or moves the marker. Takes about three minutes."""
REQUEST_ERRORS = (Failure, OSError, EOFError)


class Round(TypedDict):
    members: int
    rate: float  # requests a second
    median: float  # milliseconds
    p99: float
    failures: int
    server_cores: float
    load_cores: float


class Page(report.Page):
    rounds: list[Round]


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench live", description=DESCRIPTION)
    add = parser.add_argument
    add("--members", type=positive(int), default=500, help="members in the first round (500)")
    add("--rounds", type=positive(int), default=8, help="the most rounds (8)")
    add("--seconds", type=positive(int), default=20, help="how long a round is measured (20)")
    add("--posts", type=positive(int), default=20_000, help="older posts by other people (20000)")
    add_usual(add, "live")
    options = parser.parse_args(arguments)
    if options.members <= FOLLOWS:
        parser.error(f"--members must be more than {FOLLOWS}, because each follows so many")
    return options


def is_carried(one: Round) -> bool:
    return one["p99"] < MOST_MILLISECONDS and not one["failures"]


def carried(rounds: Sequence[Round]) -> int:
    return max((one["members"] for one in rounds if is_carried(one)), default=0)


def next_size(rounds: Sequence[Round]) -> int | None:
    """Doubles the members until a round fails, and then halves the gap. None if the result is known."""
    good, bad = carried(rounds), min((one["members"] for one in rounds if not is_carried(one)), default=0)
    if not bad:
        return 2 * good
    return None if bad <= max(good * PRECISION, FOLLOWS) else (good + bad) // 2


def schedule(members: int, seconds: float) -> Iterator[tuple[float, int, str]]:
    """The second, the member and the kind of each action. They do not depend on responses, so a slow server gets no less load."""
    source, due = random.Random(members), 0.0
    while (due := due + source.expovariate(members / PAUSE_SECONDS)) < seconds:
        yield due, source.randrange(members), source.choices(list(ACTIONS), list(ACTIONS.values()))[0]


async def for_each(members: Sequence[Member], step: Callable[[Member], Awaitable[None]]) -> None:
    waiting = iter(members)

    async def work() -> None:
        for member in waiting:
            await step(member)

    await asyncio.gather(*(work() for _ in range(12)))


class Load:
    """The streams and the actions of one round."""

    def __init__(self) -> None:
        self.milliseconds: list[float] = []
        self.failures: list[str] = []
        self.streams: list[asyncio.Task[None]] = []

    async def open_stream(self, member: Member) -> None:
        try:
            _, reader, writer = await member.send(member.stream_path())
            self.streams.append(asyncio.create_task(self.listen(reader, writer)))
        except REQUEST_ERRORS as error:
            self.failures.append(f"stream: {error!r}")

    async def listen(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while (part := await reader.read(1 << 16)) and not part.endswith(b"0\r\n\r\n"):
                pass
            self.failures.append("a stream has ended")
        except OSError as error:
            self.failures.append(f"stream: {error!r}")
        finally:
            writer.close()

    async def act(self, member: Member, action: str, due: float, is_measured: bool) -> None:
        """The time counts from when the action was due, even if this program was late."""
        try:
            ends = await asyncio.wait_for(member.act(action), PATIENCE_SECONDS)
        except REQUEST_ERRORS as error:
            self.failures.append(f"{action}: {error!r}")
            ends = [time.monotonic()]
        if is_measured:
            self.milliseconds += [1000 * (end - start) for start, end in zip([due, *ends], ends, strict=False)]

    async def play(self, members: Sequence[Member], seconds: float) -> None:
        began = time.monotonic()
        async with asyncio.TaskGroup() as group:
            for due, number, action in schedule(len(members), WARM_SECONDS + seconds):
                if (rest := began + due - time.monotonic()) > 0:
                    await asyncio.sleep(rest)
                group.create_task(self.act(members[number], action, began + due, due >= WARM_SECONDS))


async def measure(cluster: Cluster, members: list[Member], size: int, seconds: float, say: Say) -> Round:
    """Adds the members that are missing, and lets the first `size` of them use the site."""

    def clocks() -> list[float]:
        return [time.monotonic(), sum(server.processor_seconds() for server in cluster.servers.values()), time.process_time()]

    ports = [cluster.http_port(name) for name in cluster.servers]
    new = [Member(number, ports[number % len(ports)]) for number in range(len(members), size)]
    members += new
    await for_each(new, Member.sign_up)
    await for_each(new, lambda member: member.follow(members))
    playing = Load()
    await for_each(members[:size], playing.open_stream)
    # A collection of all these objects would count as the servers' delay.
    gc.freeze()
    before = clocks()
    await playing.play(members[:size], seconds)
    took, servers, own = (end - start for start, end in zip(before, clocks(), strict=True))
    if playing.failures:
        say(f"  first failure: {playing.failures[0]}")
    times = sorted(playing.milliseconds) or [math.inf]
    return Round(
        members=size,
        rate=len(times) / seconds,
        median=percentile(times, 0.5),
        p99=percentile(times, 0.99),
        failures=len(playing.failures),
        server_cores=servers / took,
        load_cores=own / took,
    )


def verdict(rounds: Sequence[Round]) -> str:
    if not carried(rounds):
        return "No round was fast enough."
    return f"Three servers carry {'at least ' if all(map(is_carried, rounds)) else ''}{carried(rounds):,} active members."


def table(rounds: Sequence[Round]) -> list[str]:
    cells = ("{members:,}", "{rate:,.0f}", "{median:.1f}", "{p99:.0f}", "{failures}", "{server_cores:.2f}", "{load_cores:.2f}")
    head = ("members", "requests a second", "p50, ms", "p99, ms", "failures", "cores of the servers", "cores of the load")
    return report.table(head, [[cell.format_map(one) for cell in cells] for one in rounds])


def write(page: Page, directory: str) -> Path:
    rounds = sorted(page["rounds"], key=lambda one: one["members"])
    lines = [f"# {page['title']}", "", f"{page['date']}. {verdict(rounds)}", "", *table(rounds), ""]
    rows = [(f"{one['members']:,} members", "p99", one["p99"], one["median"], one["p99"]) for one in rounds]
    image = bars.plot(f"{page['title']}, {page['date']}", "ms", rows)
    return report.write_files(page, directory, lambda name: "\n".join([*lines, f"![p99]({name})", "", *report.footer(page)]), image)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    cluster = Cluster(options.starling, processes, work, say)
    cluster.start(flags=["--no-request-limits", "--password-rounds", "10"])
    cluster.wait_ready()
    load(options, processes, cluster, options.posts)
    account(options, cluster, f"http://127.0.0.1:{cluster.http_port(cluster.leader())}")
    cluster.planned.operate("admin", "sign-up", "open")
    mix.settled(cluster)
    members: list[Member] = []
    rounds: list[Round] = []
    size = options.members
    say("\n".join(table([])))
    while size and len(rounds) < options.rounds:
        # The end of `run` closes the streams.
        rounds.append(asyncio.run(measure(cluster, members, size, options.seconds, say)))
        cluster.check()
        say(table(rounds)[-1])
        mix.settled(cluster)
        size = next_size(rounds)
    say(verdict(rounds))
    page: Page = {
        "title": "A site in use",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": {"starling": fingerprint(options.starling)},
        "rounds": rounds,
    }
    say(f"written: {write(page, options.out)}")
    return 0 if carried(rounds) else 1
