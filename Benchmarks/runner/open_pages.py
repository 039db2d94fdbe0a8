"""script/bench open-pages: what a post costs while pages are open that it does not concern."""

import argparse
import asyncio
import statistics
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import report
from cluster import Cluster
from failure import Failure
from live_connections import OpenStreams
from live_members import Member
from live_site import LiveSite, for_each
from options import add_program, positive
from processes import Processes, Say

PAGES, POSTS, OLDER_POSTS, MOST_RATIO = 125, 7, 2000, 1.5
# The server updates its pages after it has responded.
AFTERMATH_SECONDS = 0.7
DESCRIPTION = f"""Somebody whom nobody follows posts at one server, while {PAGES} members have Home open, and while no page is open.
A post's cost is the server's processor time for the request and the {AFTERMATH_SECONDS} seconds after it, including its idle work.
Prints the medians and their ratio. Takes 45 seconds for each program."""


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench open-pages", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PATH", help="the program that is compared with")
    add("--repeats", type=positive(int), default=3, help=f"how often {POSTS} posts are made with the pages, and without (3)")
    add("--require", action="store_true", help=f"exit 1 if the ratio is above {MOST_RATIO}")
    add_program(add)
    return parser.parse_args(arguments)


async def costs(site: LiveSite, author: Member, readers: Sequence[Member]) -> list[float]:
    """The milliseconds of each post, while these readers have a page open."""

    async def open_page(reader: Member) -> None:
        streams.add(await reader.open_stream())

    found = []
    with closing(OpenStreams()) as streams:
        await for_each(readers, open_page)
        listening = asyncio.create_task(streams.listen())
        await asyncio.sleep(AFTERMATH_SECONDS)
        for _ in range(POSTS):
            before = site.processor_seconds()
            await author.post_by_app({})
            await asyncio.sleep(AFTERMATH_SECONDS)
            found.append(1000 * (site.processor_seconds() - before))
        listening.cancel()
    if streams.ended:
        raise Failure(f"the server has ended {streams.ended} streams")
    return found


def measure(cluster: Cluster, repeats: int) -> tuple[float, float]:
    """The median cost without pages, and with them."""
    site = LiveSite(cluster, OLDER_POSTS)
    site.grow(PAGES, with_apps=False)
    author = Member(PAGES, site.ports[0], has_app=True)
    asyncio.run(author.sign_up())
    alone, beside = [], []
    for _ in range(repeats):
        alone += asyncio.run(costs(site, author, []))
        beside += asyncio.run(costs(site, author, site.members))
    cluster.stop()
    return statistics.median(alone), statistics.median(beside)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    programs = ({"before": options.before} if options.before else {}) | {"after": options.starling}
    found = {name: measure(Cluster(path, processes, work / name, say, names=["a"]), options.repeats) for name, path in programs.items()}
    rows = [(name, f"{alone:.1f}", f"{beside:.1f}", f"{beside / alone:.2f}") for name, (alone, beside) in found.items()]
    say("\n".join(report.table(("program", "no open page, ms", f"{PAGES} open pages, ms", "ratio"), rows)))
    alone, beside = found["after"]
    missed = [f"open pages make a post cost over {MOST_RATIO} times as much"] if beside > MOST_RATIO * alone else []
    return report.exit_status(missed, options.require)
