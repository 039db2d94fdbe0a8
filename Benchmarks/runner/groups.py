"""script/bench groups: what a post to a large group costs, and Home with many groups."""

import argparse
import datetime
import shlex
import statistics
import sys
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import bars
import machine
import report
import timelines
import wrk
from failure import Failure
from group_site import AUTHORS, FOLLOWS, LONER, MEMBER, OWNER, GroupSite
from microblog import REST, SCRIPT
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say

DESCRIPTION = """Compares the processor time of three servers for a post to a group of 2,000 with that for a post to 2,000 followers who
asked to be notified. Also compares Home with 20 groups and without, as a page and in an app. Takes a minute."""
MEMBERS, GROUPS = 2000, 20
POST, PAGE, APP = f"a post to {MEMBERS:,}", "Home, the page", "Home in an app"
WITH, WITHOUT = "with groups", "without"
HIGHEST_RATIOS = {POST: 2.0, PAGE: 1.2, APP: 1.2}
POSTS_PER_RUN = 50

Costs = dict[str, list[float]]  # microseconds for one request in each run, with groups and without


class Page(report.Page):
    costs: dict[str, Costs]
    entries: float  # in the log, for each post to the group


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench groups", description=DESCRIPTION)
    add = parser.add_argument
    add("--connections", type=positive(int), default=16, help="clients that read Home at once (16)")
    add("--seconds", type=positive(int), default=1, help="how long they read in a run (1)")
    add("--repeats", type=positive(int), default=9, help="pairs of runs (9)")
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


def measure_homes(site: GroupSite, options: argparse.Namespace, processes: Processes) -> dict[str, Costs]:
    site.fill_homes(GROUPS)
    readers = {WITH: MEMBER, WITHOUT: LONER}
    shares = [sum(bool(post.get("group")) for post in site.api(name, timelines.TIMELINE)) for name in readers.values()]
    if shares != [10, 0]:
        raise Failure(f"the two readers should get 10 and 0 posts of groups, not {shares}")
    cookies = {side: site.cookie(name) for side, name in readers.items()}
    # A server prepares its templates for the first page.
    site.cluster.planned.servers[site.leader].request("GET", "/home", None, {"Cookie": cookies[WITH]})

    def read(what: str, side: str) -> int:
        path, caller = ("/home", {"COOKIE": cookies[side]}) if what == PAGE else (timelines.TIMELINE, {"TOKEN": site.tokens[readers[side]]})
        return wrk.count(processes, site.url + path, SCRIPT, options.connections, options.seconds, max(REST), METHOD="GET", **caller)

    return {what: compare(site, options.repeats, partial(read, what)) for what in (PAGE, APP)}


def measure_posts(site: GroupSite, repeats: int) -> tuple[Costs, float]:
    word = site.add_crowd(MEMBERS)

    def post(side: str) -> int:
        posts = [site.post(AUTHORS[1], word) if side == WITH else site.post(OWNER) for _ in range(POSTS_PER_RUN)]
        told = site.api(MEMBER, "/api/v1/notifications?limit=1&types[]=status")
        if [one["status"]["id"] for one in told] != [posts[-1]["id"]]:
            raise Failure(f"a post has not notified its reader ({side})")
        return len(posts)

    first = site.log_index()
    count = post(WITH)
    entries = (site.log_index() - first) / count
    return compare(site, repeats, post), entries


def figures(costs: dict[str, Costs], entries: float) -> list[report.Figure]:
    # The servers' background work may add a few entries.
    rows = [("log entries for a post to the group", f"{entries:.2f}", "1", 1 <= entries < 1.1)]
    for what, sides in costs.items():
        ratio = statistics.median(one / other for one, other in zip(sides[WITH], sides[WITHOUT], strict=True))
        times = " against ".join(f"{statistics.median(sides[side]):,.0f}" for side in (WITH, WITHOUT))
        rows.append((what, f"{ratio:.2f} times ({times} µs)", f"at most {HIGHEST_RATIOS[what]:g} times", ratio <= HIGHEST_RATIOS[what]))
    return rows


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    site = GroupSite(options.starling, processes, work, say)
    say(f"reading Home with {GROUPS} groups, and without")
    costs = measure_homes(site, options, processes)
    say(f"posting to {MEMBERS:,} members, and to as many followers")
    costs[POST], entries = measure_posts(site, options.repeats)
    page: Page = {
        "title": "Groups",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": {"starling": fingerprint(options.starling)},
        "costs": costs,
        "entries": entries,
    }
    rows = figures(costs, entries)
    for what, measured, asked, _ in rows:
        say(f"{what:36} {measured}; asked: {asked}")
    say(f"written: {write(page, options.out)}")
    return report.exit_status(report.missed_rows(rows), options.require)


def markdown(page: Page, image: str) -> str:
    return "\n".join(
        [
            f"# {page['title']}",
            "",
            f"{page['date']}. The processor time of all three servers for one request, with groups and without. A post notifies "
            f"{MEMBERS:,} members of a group, or as many followers. Both readers of Home follow {FOLLOWS} people. One is also in {GROUPS} "
            "groups, whose posts fill half of the page, and has 200 unread notifications of them. "
            "The ratio is the median of the pairs' ratios.",
            "",
            *report.figures_table(figures(page["costs"], page["entries"])),
            "",
            f"![Microseconds for a request]({image})",
            "",
            *report.footer(page),
        ]
    )


def write(page: Page, directory: str) -> Path:
    rows = [
        (what, side, statistics.median(values), min(values), max(values))
        for what, sides in page["costs"].items()
        for side, values in sides.items()
    ]
    return report.write_files(page, directory, partial(markdown, page), bars.plot(f"Groups, {page['date']}", "µs", rows))
