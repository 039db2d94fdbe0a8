"""script/bench costly: whether a site goes on beside the costliest requests that one member or visitor can repeat."""

import argparse
import itertools
import math
import re
import threading
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import costly_site
from costly_callers import PATIENCE, SUCCESS, Caller, steadily
from costly_loads import LOADS
from costly_site import CostlySite
from machine import BusyShare
from options import names, positive
from processes import Processes, Say

POSTS_A_SECOND, PROBES_A_SECOND, PROBE_TIMEOUT = 10, 6, 3
# Seconds between two rounds on a connection. Without a pause, quick refusals would let this script take a core from the servers.
PAUSE = 0.02
# These outcomes mean that a load does not do what its description says.
MISTAKES = {"malformed", "invalid-template", "invalid-space", "unknown-token", "not-found", "400", "404"}
DESCRIPTION = f"""Fills three servers with posts. Then one member or visitor repeats each kind of costly request, while another member
posts {POSTS_A_SECOND} times a second. No post may be refused, 99 % of them must take at most a second, /livez must always
respond within {PROBE_TIMEOUT} s, and each server must stay within its memory.
A post without a response in {PATIENCE} s counts as refused. Takes five minutes, and two more to fill the site."""
HEADER = f"{'load':9}{'posts':>6}{'refused':>8}{'p50 ms':>8}{'p99 ms':>8}{'max ms':>8}{'/livez fails':>13}{'MiB':>6}  costly requests"


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="script/bench costly",
        description=DESCRIPTION,
        epilog="loads:\n" + "\n".join(f"  {name:10}{load.description}" for name, load in LOADS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--only", type=names(tuple(LOADS)), default=tuple(LOADS), metavar="LOADS", help="some of the loads, as in within,edits (all)")
    add("--seconds", type=positive(float), default=15, help="how long each load lasts (15)")
    add("--connections", type=positive(int), default=8, help="rounds of costly requests at the same time (8)")
    add("--posts", type=positive(int), default=300_000, help="posts of a new site; with fewer, the loads examine fewer (300000)")
    add("--memory-limit", type=positive(int), default=1024, metavar="MIB", help="each server's memory-mebibytes (1024)")
    add("--data", type=Path, metavar="FOLDER", help="keep the filled site here, or use the one that is here; loads run on a copy")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep the servers' data and logs")
    return parser.parse_args(arguments)


@dataclass(frozen=True)
class Result:
    # The seconds of each request, or infinity if it failed.
    posts: list[float]
    probes: list[float]
    # The most resident memory that any server had.
    mebibytes: int
    # The outcomes of the costly requests, and of the refused posts.
    outcomes: Counter[str]
    refusals: Counter[str]

    def percentile(self, percent: int) -> float:
        return sorted(self.posts)[math.ceil(len(self.posts) * percent / 100) - 1]

    def row(self, name: str) -> str:
        times = "".join(f"{'never':>8}" if math.isinf(time) else f"{1000 * time:8.0f}" for time in map(self.percentile, (50, 99, 100)))
        posts = f"{len(self.posts):6}{self.posts.count(math.inf):8}"
        return f"{name:9}{posts}{times}{self.probes.count(math.inf):13}{self.mebibytes:6}  {listed(self.outcomes)}"

    def misses(self, memory_limit: int) -> list[str]:
        checks = [
            (math.inf in self.posts, f"posts were refused: {listed(self.refusals)}"),
            (self.percentile(99) > 1, f"{sum(time > 1 for time in self.posts)} of {len(self.posts)} posts were not done within 1 s"),
            (math.inf in self.probes, f"/livez failed {self.probes.count(math.inf)} of {len(self.probes)} times"),
            (self.mebibytes > memory_limit, f"a server used {self.mebibytes} MiB, and its setting is {memory_limit}"),
            (not MISTAKES.isdisjoint(self.outcomes), "the servers did not understand the costly requests"),
        ]
        return [sentence for is_missed, sentence in checks if is_missed]


def listed(outcomes: Counter[str]) -> str:
    return ", ".join(f"{name} ({count})" for name, count in outcomes.most_common())


def peak_mebibytes(pid: int) -> int:
    peak = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())
    # A server that has ended has no such line. Its /livez fails.
    return math.ceil(int(peak[1]) / 1024) if peak else 0


def measure(name: str, site: CostlySite, options: argparse.Namespace) -> Result:
    load, servers = LOADS[name], site.cluster.servers
    ports = [site.cluster.http_port(server) for server in servers]
    # Each load has a new member, whose shares are unused, and another address than the posts.
    member = Caller(ports, f"costly_{name}", site.sign_up(f"costly_{name}"), "127.0.0.2")
    caller = Caller(ports, address=member.address) if load.is_visitor else member
    poster, watchdog = Caller(ports, token=site.sign_up(f"poster_{name}")), Caller(ports)
    for server in servers.values():
        # This resets the peak of the resident memory.
        Path(f"/proc/{server.pid}/clear_refs").write_text("5")
    load.prepare(member)
    numbers, ended = itertools.count(), threading.Event()

    def repeat() -> None:
        while not ended.wait(PAUSE):
            load.round(caller, next(numbers))

    def post(number: int) -> bytes | None:
        return poster.send("/api/v1/statuses", {"status": f"{number}: {costly_site.TEXT}"})

    with ThreadPoolExecutor(options.connections + 1) as pool:
        try:
            rounds = [pool.submit(repeat) for _ in range(options.connections)]
            probes = pool.submit(steadily, lambda _: watchdog.send("/livez", timeout=PROBE_TIMEOUT), PROBES_A_SECOND, options.seconds)
            posts = steadily(post, POSTS_A_SECOND, options.seconds)
        finally:
            ended.set()
    for finished in rounds:
        finished.result()
    peak = max(peak_mebibytes(server.pid) for server in servers.values())
    return Result(posts, probes.result(), peak, Counter(caller.outcomes), Counter(one for one in poster.outcomes if one != SUCCESS))


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    prepared = (options.data or work / "prepared").absolute()
    posts = costly_site.prepare(options, processes, prepared, say)
    site = costly_site.start_copy(options, processes, prepared, work.absolute() / "site", say)
    say(f"{posts:,} posts, {site.cluster.metrics('a').get('starling_file_tuples', 0):,.0f} of them in the tuple file")
    say(HEADER)
    missed, others = [], BusyShare(processes.core_seconds)
    for name in options.only:
        # The work that one load leaves behind must not count against the next.
        if not site.wait_for_rest(8) or any(server.poll() is not None for server in site.cluster.servers.values()):
            site.cluster.kill()
            site.close()
            site = costly_site.start_copy(options, processes, prepared, site.cluster.directory, say)
        result = measure(name, site, options)
        say(result.row(name))
        missed += [f"missed beside {name}: {sentence}" for sentence in result.misses(options.memory_limit)]
    say(f"other programs used {100 * others.read():.0f} % of the machine")
    say("\n".join(missed) or "all requirements are met")
    return 1 if missed and options.require else 0
