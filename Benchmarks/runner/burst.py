"""script/bench burst: whether streams stay open when an admin posts to all members many times within a second."""

import argparse
import asyncio
from collections.abc import Sequence
from pathlib import Path

import live
import report
from cluster import Cluster
from failure import Failure
from live_club import EVERYBODY
from live_events import TimedPosts
from live_round import WARM_SECONDS, Round, measure
from live_site import LiveSite
from options import add_program, positive
from processes import Processes, Say

POSTS, OLDER_POSTS = 10, 2000
DESCRIPTION = f"""While the members of a club use the site as in `script/bench live --club`, an admin posts {POSTS} times to all of them
within a second. Prints how many streams the servers have closed, and when the last app had its posts. Exits with 1 if a stream was
closed, or an app lacks a post. The program in --before may do both. Takes about two minutes for each program."""


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench burst", description=DESCRIPTION)
    add = parser.add_argument
    add("--members", type=live.member_count, default=3000, metavar="N", help="members online (3000)")
    add("--seconds", type=positive(int), default=10, help="how long the load lasts from the first of these posts (10)")
    add("--before", metavar="PATH", help="the program that is compared with")
    add_program(add)
    return parser.parse_args(arguments)


def measure_burst(cluster: Cluster, size: int, seconds: int) -> tuple[Round, int]:
    """Also returns how many posts are missing in the streams of apps."""
    site = LiveSite(cluster, OLDER_POSTS, is_club=True)
    site.grow(size)
    apps = [member for member in site.members if member.has_app]
    posts = TimedPosts(site.admin, EVERYBODY.word, apps, [WARM_SECONDS + number / POSTS for number in range(POSTS)])
    found = measure(site, size, seconds, timed=posts)
    # Without notifications, the servers would have had little to do.
    if posts.prefix not in asyncio.run(apps[-1].ask("/api/v1/notifications")).text():
        raise Failure("the admin's posts have notified nobody")
    cluster.stop()
    return found, posts.missing


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    results = {}
    for name, program in (({"before": options.before} if options.before else {}) | {"after": options.starling}).items():
        say(f"starting {program}")
        results[name] = measure_burst(Cluster(program, processes, work / name, say), options.members, options.seconds)
    head = ("program", "streams", "closed", "posts that apps lack", "latest post, ms", "p99 of requests, ms")
    rows = [
        (
            name,
            f"{one['members']:,}",
            f"{one['closed']:,}",
            f"{missing:,}",
            "–" if missing else f"{one['event']:,.0f}",
            f"{one['p99']:,.0f}",
        )
        for name, (one, missing) in results.items()
    ]
    say("\n".join(report.table(head, rows)))
    after, missing = results["after"]
    return 1 if after["closed"] or missing else 0
