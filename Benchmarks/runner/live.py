"""script/bench live: how many members three servers carry, if all of them use the site at the same time."""

import argparse
import datetime
import shlex
import signal
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import machine
import report
from cluster import Cluster
from failure import Failure, Misuse
from live_club import POSTS_FOR_ALL, SECTION, SECTION_POSTS, TEAM, TEAM_POSTS
from live_members import FOLLOWS
from live_round import PAUSE_SECONDS, Round, measure
from live_site import LiveSite
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say
from servers import tail

MOST_MILLISECONDS, MOST_EVENT_MILLISECONDS = 100, 1000
# The search ends when the next number of members that failed is at most this many times the result.
PRECISION = 1.15
DESCRIPTION = f"""Finds how many members three servers carry while 99 in 100 requests take under {MOST_MILLISECONDS} ms, none fails, no
stream is closed, and each timed post reaches its readers' apps within {MOST_EVENT_MILLISECONDS:,} ms. One post is timed each second.
Half of the members use the pages, and half an app. Each follows {FOLLOWS} others, has a stream open, and acts every {PAUSE_SECONDS} seconds
on average: reads, likes, posts or moves the marker. The search tries the numbers in --members until one fails, and doubles the last
if none does. Then it halves the gap. Exits with 1 if every round had a failure or a closed stream. Takes about five minutes for each
program."""
CLUB = f"""a club's load: of ten new posts, {TEAM_POSTS} go to a group of {TEAM}, {SECTION_POSTS} to a group of {SECTION}, and
{POSTS_FOR_ALL} to all members"""


class Page(report.Page):
    rounds: list[Round]
    rounds_before: list[Round]


def member_count(text: str) -> int:
    if int(text) <= FOLLOWS:
        raise argparse.ArgumentTypeError(f"a round needs more than {FOLLOWS} members, because each follows so many")
    return int(text)


def member_counts(text: str) -> list[int]:
    return sorted(map(member_count, text.split(",")))


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench live", description=DESCRIPTION)
    add = parser.add_argument
    add("--members", type=member_counts, default=[500], metavar="LIST", help="members in the first rounds, as in 500,1500,2000 (500)")
    add("--before", metavar="PATH", help="the program that is compared with; its search comes first")
    add("--before-members", type=member_counts, default=[500], metavar="LIST", help="members in the first rounds of that program (500)")
    add("--club", action="store_true", help=CLUB)
    add("--rounds", type=positive(int), default=8, help="the most rounds for each program (8)")
    add("--seconds", type=positive(int), default=20, help="how long a round is measured (20)")
    add("--posts", type=positive(int), default=20_000, help="older posts by other people (20000)")
    add("--profile", metavar="FILE", help="add a round that does not count, and let perf write the servers' samples to this file")
    add("--profile-members", type=positive(int), metavar="N", help="members in that round (the most that were carried)")
    add("--require", type=positive(float), metavar="RATIO", help="exit 1 unless so many times the members of --before are carried")
    add_usual(add, "live")
    options = parser.parse_args(arguments)
    if options.require and not options.before:
        raise Misuse("--require compares two programs: name the earlier one with --before")
    return options


def is_whole(one: Round) -> bool:
    return not one["failures"] and not one["closed"]


def is_carried(one: Round) -> bool:
    return is_whole(one) and one["p99"] < MOST_MILLISECONDS and one["event"] < MOST_EVENT_MILLISECONDS


def carried(rounds: Sequence[Round]) -> int:
    return max((one["members"] for one in rounds if is_carried(one)), default=0)


def next_size(rounds: Sequence[Round], first_sizes: Sequence[int]) -> int | None:
    """None if the result is known."""
    good, bad = carried(rounds), min((one["members"] for one in rounds if not is_carried(one)), default=0)
    if not bad:
        return next((size for size in first_sizes if size > good), 2 * good)
    size = (good + bad) // 2
    return None if bad <= good * PRECISION or size <= FOLLOWS else size


def search(site: LiveSite, first_sizes: Sequence[int], options: argparse.Namespace, say: Say) -> list[Round]:
    rounds: list[Round] = []
    say("\n".join(table([])))
    while len(rounds) < options.rounds and (size := next_size(rounds, first_sizes)):
        rounds.append(measure(site, size, options.seconds))
        say(table(rounds)[-1])
    return rounds


@contextmanager
def sampling(cluster: Cluster, file: str) -> Iterator[None]:
    pids = ",".join(str(server.pid) for server in cluster.servers.values())
    recording = cluster.processes.start(["perf", "record", "-g", "-F", "999", "-p", pids, "-o", file], cluster.directory / "perf.log")
    yield
    if recording.poll() is not None:
        raise Failure(f"perf cannot sample the servers: {tail(recording.log)}")
    recording.send_signal(signal.SIGINT)
    recording.wait()
    cluster.processes.stop([recording])


def verdict(rounds: Sequence[Round]) -> str:
    if not carried(rounds):
        return "No round was fast enough." if any(map(is_whole, rounds)) else "Every round had a failure or a closed stream."
    return f"Three servers carry {'at least ' if all(map(is_carried, rounds)) else ''}{carried(rounds):,} active members."


def comparison(rounds: Sequence[Round], before: Sequence[Round]) -> str:
    ratio = f" The ratio is {carried(rounds) / carried(before):.2f}." if carried(before) else ""
    return f"Before: {verdict(before)}{ratio}"


def member_microseconds(one: Round) -> float:
    """The processor time that all servers spend on one member in a second."""
    return 1e6 * one["server_cores"] / one["members"]


def table(rounds: Sequence[Round]) -> list[str]:
    cells = {
        "members": "{members:,}",
        "requests a second": "{rate:,.0f}",
        "p50, ms": "{median:.1f}",
        "p99, ms": "{p99:.0f}",
        "failures": "{failures}",
        "latest event, ms": "{event:.0f}",
        "closed streams": "{closed}",
        "cores of the servers": "{server_cores:.2f}",
        "their µs a second for each member": "{each:.0f}",
        "cores of the load": "{load_cores:.2f}",
    }
    return report.table(list(cells), [[cell.format(**one, each=member_microseconds(one)) for cell in cells.values()] for one in rounds])


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    def start(name: str, program: str) -> LiveSite:
        say(f"starting {program}")
        return LiveSite(Cluster(program, processes, work / name, say), options.posts, options.club)

    if options.build:
        processes.build("starling")
    described, before = machine.describe(work), []
    versions = {"starling": fingerprint(options.starling)}
    if options.before:
        versions["before"] = fingerprint(options.before)
        before = search(start("before", options.before), options.before_members, options, say)
        processes.stop()
    site = start("after", options.starling)
    rounds = search(site, options.members, options, say)
    say(verdict(rounds))
    if before:
        say(comparison(rounds, before))
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": versions,
        "rounds": rounds,
        "rounds_before": before,
    }
    say(f"written: {report.write(page, options.out)}")
    if options.profile:
        size = options.profile_members or carried(rounds) or rounds[-1]["members"]
        say(table([measure(site, size, options.seconds, lambda: sampling(site.cluster, options.profile))])[-1])
        say(f"read the profile with: perf report --stdio -i {shlex.quote(options.profile)} | swift demangle --simplified")
    if options.require and not 0 < options.require * carried(before) <= carried(rounds):
        return report.exit_status([f"{options.require:g} times the members of before are required"], required=True)
    return 0 if any(map(is_whole, rounds)) else 1
