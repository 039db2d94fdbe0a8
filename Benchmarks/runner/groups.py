"""script/bench groups: what a post to a large group costs, Home with many groups, and how soon a cancellation arrives."""

import argparse
import datetime
import shlex
import statistics
import sys
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path

import machine
import report
import timelines
from club import cancellation
from failure import Failure
from group_site import AUTHORS, LONER, MEMBER, OWNER, GroupSite
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say
from servers import Program

DESCRIPTION = """Compares the processor time of three servers for a post to a group of 2,000 with that for a post to 2,000 followers who
asked to be notified. Also compares Home with 20 groups and without, as a page and in an app. Then cancels an event of 2,000 members,
kills the leader, and waits for the last mail or push. Takes five minutes."""
MEMBERS, GROUPS = 2000, 20
PAGE, APP = "Home, the page", "Home in an app"
WITH, WITHOUT = "with groups", "without"
HIGHEST_POST_RATIO, HIGHEST_HOME_RATIO = 2.0, 1.2
# A virtual machine's speed can halve from one second to the next. So runs are short, and there are many.
POSTS_PER_RUN, READS_PER_CONNECTION = 5, 3
POSTS_FOR_ENTRIES = 100
CANCELLATION_SECONDS = 600

Costs = dict[str, list[float]]  # microseconds for one request in each run, with groups and without


class Page(report.Page):
    costs: dict[str, Costs]
    entries: float  # in the log, for each post to the group
    cancellation: cancellation.Result


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench groups", description=DESCRIPTION)
    add = parser.add_argument
    add("--members", type=positive(int), default=MEMBERS, help=f"of the large group and of the event ({MEMBERS})")
    add("--connections", type=positive(int), default=16, help="clients that read Home at once (16)")
    add("--repeats", type=positive(int), default=60, help="pairs of runs (60)")
    add("--require", action="store_true", help="exit with 1 if a figure is missed")
    add_usual(add, "groups")
    return parser.parse_args(arguments)


def compare(site: GroupSite, repeats: int, load: Callable[[str], int]) -> Costs:
    """Runs both sides in turn. `load` returns its number of requests."""
    costs: Costs = {WITHOUT: [], WITH: []}
    for repeat in range(repeats):
        for side in sorted(costs, reverse=repeat % 2 == 0):
            before = site.microseconds()
            requests = load(side)
            costs[side].append((site.microseconds() - before) / requests)
    return costs


def read_at_once(connections: list[HTTPConnection], path: str, headers: dict[str, str]) -> None:
    for connection in connections:
        connection.request("GET", path, headers=headers)
    for connection in connections:
        response = connection.getresponse()
        response.read()
        if response.status != HTTPStatus.OK:
            raise Failure(f"GET {path} got {response.status}")


def measure_homes(site: GroupSite, options: argparse.Namespace) -> dict[str, Costs]:
    site.fill_homes(GROUPS)
    readers = {WITH: MEMBER, WITHOUT: LONER}
    shares = [sum(bool(post.get("group")) for post in site.api(name, timelines.TIMELINE)) for name in readers.values()]
    if shares != [10, 0]:
        raise Failure(f"the two readers should get 10 and 0 posts of groups, not {shares}")
    cookies = {side: site.cookie(name) for side, name in readers.items()}
    # A server prepares its templates for the first page.
    site.cluster.planned.servers[site.leader].request("GET", "/home", None, {"Cookie": cookies[WITH]})

    def read(what: str, side: str) -> int:
        browser = {"Cookie": cookies[side], "Accept-Encoding": "gzip", "Sec-Fetch-Site": "same-origin"}
        app = {"Authorization": f"Bearer {site.tokens[readers[side]]}"}
        path, headers = ("/home", browser) if what == PAGE else (timelines.TIMELINE, app)
        for _ in range(READS_PER_CONNECTION):
            read_at_once(connections, path, headers)
        return READS_PER_CONNECTION * len(connections)

    with ExitStack() as stack:
        port = site.cluster.http_port(site.leader)
        connections = [stack.enter_context(closing(HTTPConnection("127.0.0.1", port, timeout=60))) for _ in range(options.connections)]
        return {what: compare(site, options.repeats, partial(read, what)) for what in (PAGE, APP)}


def measure_posts(site: GroupSite, members: int, repeats: int) -> tuple[Costs, float]:
    word = site.add_crowd(members)

    def post(side: str, count: int = POSTS_PER_RUN) -> int:
        posts = [site.post(AUTHORS[1], word) if side == WITH else site.post(OWNER) for _ in range(count)]
        told = site.api(MEMBER, "/api/v1/notifications?limit=1&types[]=status")
        if [one["status"]["id"] for one in told] != [posts[-1]["id"]]:
            raise Failure(f"a post has not notified its reader ({side})")
        return len(posts)

    first = site.log_index()
    count = post(WITH, POSTS_FOR_ENTRIES)
    entries = (site.log_index() - first) / count
    return compare(site, repeats, post), entries


def figures(costs: dict[str, Costs], entries: float, cancelled: cancellation.Result) -> list[report.Figure]:
    # The servers' background work may add a few entries.
    rows = [("log entries for a post to the group", f"{entries:.2f}", "1", 1 <= entries < 1.1)]
    for what, sides in costs.items():
        ratio = statistics.median(one / other for one, other in zip(sides[WITH], sides[WITHOUT], strict=True))
        times = " against ".join(f"{statistics.median(sides[side]):,.0f}" for side in (WITH, WITHOUT))
        highest = HIGHEST_HOME_RATIO if what in (PAGE, APP) else HIGHEST_POST_RATIO
        rows.append((what, f"{ratio:.2f} times ({times} µs)", f"at most {highest:g} times", ratio <= highest))
    return rows + cancellation.figures(cancelled, CANCELLATION_SECONDS)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    site = GroupSite(options.starling, processes, work, say)
    say(f"reading Home with {GROUPS} groups, and without")
    costs = measure_homes(site, options)
    say(f"posting to {options.members:,} members, and to as many followers")
    costs[f"a post to {options.members:,}"], entries = measure_posts(site, options.members, options.repeats)
    site.cluster.stop()
    say(f"cancelling an event of {options.members:,} members, and killing the leader")
    cancelled = cancellation.measure(Program(options.starling, work / "club"), options.members, CANCELLATION_SECONDS)
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": {"starling": fingerprint(options.starling)},
        "costs": costs,
        "entries": entries,
        "cancellation": cancelled,
    }
    rows = figures(costs, entries, cancelled)
    for what, measured, asked, _ in rows:
        say(f"{what:36} {measured}; asked: {asked}")
    say(f"written: {report.write(page, options.out)}")
    return report.exit_status(report.missed_rows(rows), options.require)
