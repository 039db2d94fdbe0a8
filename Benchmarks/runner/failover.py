"""script/bench failover: how long writers wait when a leader is killed, hands over, or all servers are restarted in turn."""

import argparse
import bisect
import datetime
import shlex
import subprocess
import sys
import time
from collections.abc import Sequence
from itertools import pairwise
from pathlib import Path
from typing import TypedDict

import machine
import report
from cluster import Cluster
from failure import Failure
from options import add_usual, positive
from peer_starling import Starling
from processes import Processes, Say
from report import Figure, exit_status, figures_table, missed_rows
from servers import NAMES

DESCRIPTION = """Measures how long writers wait: after kill -9 of the leader, during a planned hand-over of leadership, and
during a rolling restart of all three servers. Eight writers write without pause through StarlingClient, which goes to another
server by itself. Takes about five minutes."""
SETTLE = 0.5  # seconds of undisturbed writing before each event
WINDOW = 1.5  # seconds from an event in which a pause counts as its
Span = tuple[float, float]  # when an event began and ended


class Event(TypedDict):
    seconds: float  # the longest pause
    failed: int


class Page(report.Page):
    writes: int
    results: dict[str, list[Event]]


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench failover", description=DESCRIPTION)
    add = parser.add_argument
    add("--kills", type=positive(int), default=50, help="leaders killed (50)")
    add("--transfers", type=positive(int), default=50, help="hand-overs (50)")
    add("--restarts", type=positive(int), default=10, help="rolling restarts of all three servers (10)")
    parser.set_defaults(curve="yes")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "failover")
    add("--clients", default=".build/release/chaos-clients", metavar="PATH", help="the writers' program")
    return parser.parse_args(arguments)


class Pulse:
    """Writers that write without pause, and when."""

    def __init__(self, options: argparse.Namespace, processes: Processes, cluster: Cluster) -> None:
        self.path = cluster.directory / "pulse"
        self.path.write_text("")
        command = [options.clients, "pulse", "--client-file", f"{cluster.directory}/client.json"]
        self.process = processes.start(command, self.path, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)

    def end(self) -> "Writes":
        """Sorted ends of the writes that succeeded as (ended, began), in seconds; and the begins of those that failed."""
        self.process.close_input()
        if self.process.wait(30) != 0:
            raise Failure("the writers ended with an error")
        done, failed = [], []
        with self.path.open(encoding="ascii") as file:
            for line in file:
                began, ended, outcome = line.split()
                if outcome == "ok":
                    done.append((int(ended) / 1e9, int(began) / 1e9))
                else:
                    failed.append(int(began) / 1e9)
        return Writes(sorted(done), failed)


class Writes:
    def __init__(self, done: list[tuple[float, float]], failed: list[float]) -> None:
        self.done, self.failed = done, failed
        self.ends = [ended for ended, _ in done]

    def pause(self, start: float, end: float) -> float:
        """The longest time between two acknowledgements, any part of which lies between the two instants."""
        first = max(0, bisect.bisect_left(self.ends, start) - 1)
        last = min(len(self.ends), bisect.bisect_left(self.ends, end) + 1)
        ends = self.ends[first:last]
        return max(after - before for before, after in pairwise(ends))

    def failures(self, start: float, end: float) -> int:
        return sum(start - 1 <= began <= end for began in self.failed)


def kill_leaders(cluster: Cluster, count: int, say: Say) -> list[Span]:
    events = []
    for number in range(count):
        time.sleep(SETTLE)
        leader = cluster.leader()
        events.append((time.monotonic(), time.monotonic() + WINDOW))
        cluster.kill([leader])
        time.sleep(WINDOW)
        cluster.start([leader])
        cluster.wait_ready()
        if (number + 1) % 10 == 0:
            say(f"killed {number + 1} of {count} leaders")
    return events


def transfer(cluster: Cluster, options: argparse.Namespace, processes: Processes, say: Say) -> list[Span]:
    events = []
    for number in range(options.transfers):
        time.sleep(SETTLE)
        began = time.monotonic()
        processes.run(
            [
                cluster.program,
                "cluster",
                "transfer",
                "--servers",
                ",".join(cluster.client_addresses()),
                "--client-file",
                f"{cluster.directory}/client.json",
                "--operator-file",
                f"{cluster.directory}/operator.json",
                *cluster.curve,
            ],
            30,
        )
        events.append((began, time.monotonic() + 0.2))
        if (number + 1) % 10 == 0:
            say(f"handed over {number + 1} of {options.transfers} times")
    return events


def restart_in_turn(cluster: Cluster, count: int, say: Say) -> list[Span]:
    events = []
    for number in range(count):
        time.sleep(SETTLE)
        began = time.monotonic()
        for name in NAMES:
            cluster.stop([name])
            cluster.start([name])
            cluster.wait_ready()
        events.append((began, time.monotonic()))
        say(f"rolling restart {number + 1} of {count}")
    return events


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    peer = Starling(options, processes, work)
    peer.build()
    if options.build:
        processes.build("chaos-clients")
    described = machine.describe(work)
    cluster = Cluster(options.starling, processes, work / "failover", say, peer.curve)
    cluster.start()
    cluster.wait_ready()
    pulse = Pulse(options, processes, cluster)
    time.sleep(2)
    kills = kill_leaders(cluster, options.kills, say)
    transfers = transfer(cluster, options, processes, say)
    restarts = restart_in_turn(cluster, options.restarts, say)
    time.sleep(1)
    writes = pulse.end()
    cluster.stop()
    results: dict[str, list[Event]] = {
        "kill": [{"seconds": writes.pause(a, b), "failed": writes.failures(a, b)} for a, b in kills],
        "transfer": [{"seconds": writes.pause(a, b), "failed": writes.failures(a, b)} for a, b in transfers],
        "restart": [{"seconds": writes.pause(a, b), "failed": writes.failures(a, b)} for a, b in restarts],
    }
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": peer.versions(),
        "writes": len(writes.done),
        "results": results,
    }
    say("\n".join(figures_table(figures(page))))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(misses(page), options.require)


def within(events: list[Event], limit: float) -> int:
    return sum(event["seconds"] < limit for event in events)


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met)."""
    kills, transfers, restarts = (page["results"][kind] for kind in ("kill", "transfer", "restart"))

    def failed(events: list[Event]) -> int:
        return sum(event["failed"] for event in events)

    most = max(event["seconds"] for event in kills)
    longest = max(event["seconds"] for event in restarts)
    return [
        (
            "leader killed: writes succeed again within 1 s",
            f"{within(kills, 1)} of {len(kills)}",
            "49 of 50",
            within(kills, 1) * 50 >= 49 * len(kills),
        ),
        ("leader killed: the longest", f"{most:.2f} s", "at most 1.5 s", most <= 1.5),
        (
            "planned transfer: pause under 50 ms",
            f"{within(transfers, 0.05)} of {len(transfers)}",
            "49 of 50",
            within(transfers, 0.05) * 50 >= 49 * len(transfers),
        ),
        ("planned transfer: failed requests", f"{failed(transfers)}", "none", failed(transfers) == 0),
        ("rolling restart of three servers: the longest pause", f"{1000 * longest:.0f} ms", "under 100 ms", longest < 0.1),
        ("rolling restart: failed requests", f"{failed(restarts)}", "none", failed(restarts) == 0),
    ]


def misses(page: Page) -> list[str]:
    return missed_rows(figures(page))
