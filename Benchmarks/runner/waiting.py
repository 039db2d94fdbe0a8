"""script/bench waiting: what those cost who wait for something else."""

import argparse
import datetime
import json
import shlex
import statistics
import subprocess
import sys
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, TypedDict

import machine
import report
from cluster import Cluster
from failure import Failure
from matrix import MEASURES
from options import add_usual, names, positive, windows
from peer_starling import Starling
from processes import Processes, Say
from report import exit_status, table
from servers import tail

DESCRIPTION = """Measures writes to a cluster on which ten thousand takes, reads or subscribers wait for something that nobody
writes, in pairs with writes while nobody waits. Takes about five minutes."""
# Who waits, and the metric that counts them. A take is replicated: every server has it. The others are at one server each.
Total = Callable[[Iterable[float]], float]
KINDS: dict[str, tuple[str, Total]] = {
    "takes": ("starling_waiters", max),
    "reads": ("starling_watches", sum),
    "subscribers": ("starling_subscriptions", sum),
}
LEAST, GOAL = 0.5, 0.9


class Run(TypedDict):
    kind: str
    repeat: int
    waits: bool
    rate: float
    p50_ms: float
    p99_ms: float
    errors: int
    others: float


class Ratios(TypedDict):
    """The median of the pairs' ratios and what lies around it; the medians by whether somebody waits."""

    ratio: float
    lowest: float
    highest: float
    others: float
    medians: dict[bool, dict[str, float]]


class Page(report.Page):
    window: str
    size: int
    waiting: int
    runs: list[Run]


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench waiting", description=DESCRIPTION)
    add = parser.add_argument
    add("--only", type=names(tuple(KINDS)), default=tuple(KINDS), metavar="KINDS", help=f"some of {','.join(KINDS)} (all)")
    add("--waiting", type=positive(int), default=10_000, help="who wait (10000)")
    add("--window", type=windows, default=windows("64x8"), metavar="WINDOW", help="load as SESSIONSxCONNECTIONS (64x8)")
    add("--seconds", type=positive(float), default=3.0, help="how long a run lasts (3)")
    add("--repeats", type=positive(int), default=7, help="pairs of runs with and without (7)")
    add("--size", type=positive(int), default=256, help="bytes a write (256)")
    add("--curve", choices=("yes", "no"), default="yes", help="encrypt (yes)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "waiting")
    add("--clients", default=".build/release/chaos-clients", metavar="PATH", help="the program of those who wait")
    return parser.parse_args(arguments)


class Waiting:
    """Those who wait, from when the servers know of all of them until `end`, when they know of none."""

    def __init__(self, options: argparse.Namespace, processes: Processes, cluster: Cluster, kind: str) -> None:
        self.processes, self.cluster, self.kind = processes, cluster, kind
        command = [options.clients, "wait", "--client-file", f"{cluster.directory}/client.json", f"--{kind}", str(options.waiting)]
        self.process = processes.start(command, cluster.directory / "waiting.log", stdin=subprocess.PIPE)
        cluster.wait(lambda: self.count() == options.waiting, f"{options.waiting:,} {kind} wait")

    def count(self) -> float:
        metric, total = KINDS[self.kind]
        return total(self.cluster.metrics(name).get(metric, 0) for name in self.cluster.servers)

    def end(self) -> None:
        self.process.close_input()
        if self.process.wait(60) != 0:
            raise Failure(f"those who wait ended with an error; they said: {tail(self.process.log)}")
        self.processes.stop([self.process])
        self.cluster.wait(lambda: self.count() == 0, "nobody waits")


def measure(options: argparse.Namespace, processes: Processes, work: Path, kind: str, curve: Sequence[str], say: Say) -> list[Run]:
    """Pairs of runs: without and with, then with and without, and so on."""
    cluster = Cluster(options.starling, processes, work / kind, say, curve)
    cluster.start()
    cluster.wait_ready()
    window = options.window[0]
    runs: list[Run] = []

    def write(seconds: float) -> Any:
        return json.loads(
            processes.run(
                cluster.bench(
                    ["--sessions", window.sessions, "--connections", window.connections, "--seconds", seconds, "--size", options.size]
                ),
                120,
            )
        )

    write(options.seconds)
    for repeat in range(options.repeats):
        for waits in (False, True) if repeat % 2 == 0 else (True, False):
            waiting = Waiting(options, processes, cluster, kind) if waits else None
            others = machine.BusyShare(processes.core_seconds)
            result = write(options.seconds)
            run: Run = {
                "kind": kind,
                "repeat": repeat,
                "waits": waits,
                "rate": result["rate"],
                "p50_ms": result["p50_ms"],
                "p99_ms": result["p99_ms"],
                "errors": result["errors"],
                "others": round(others.read(), 3),
            }
            runs.append(run)
            say(
                f"[{repeat + 1}/{options.repeats}] {options.waiting if waits else 0:6,} {kind:11} {run['rate']:10,.0f} writes a second  "
                f"p50 {run['p50_ms']:.2f} ms  p99 {run['p99_ms']:.2f} ms  others {100 * run['others']:.0f} %"
            )
            if waiting:
                waiting.end()
    cluster.discard()
    return runs


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    peer = Starling(options, processes, work)
    peer.build()
    if options.build:
        processes.build("chaos-clients")
    described = machine.describe(work)
    runs: list[Run] = []
    for kind in options.only:
        runs += measure(options, processes, work, kind, peer.curve, say)
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": peer.versions(),
        "window": str(options.window[0]),
        "size": options.size,
        "waiting": options.waiting,
        "runs": runs,
    }
    say("\n".join(comparison(page)))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(misses(page), options.require)


def summarize(runs: Sequence[Run]) -> dict[str, Ratios]:
    """By kind: the median of the pairs' ratios, and by whether somebody waits the medians."""
    summary: dict[str, Ratios] = {}
    for kind in dict.fromkeys(run["kind"] for run in runs):
        rates = {(run["repeat"], run["waits"]): run["rate"] for run in runs if run["kind"] == kind}
        ratios = [rates[repeat, True] / rates[repeat, False] for repeat, waits in rates if waits]
        summary[kind] = {
            "ratio": statistics.median(ratios),
            "lowest": min(ratios),
            "highest": max(ratios),
            "others": max(run["others"] for run in runs if run["kind"] == kind),
            "medians": {},
        }
        for waits in (False, True):
            own = [run for run in runs if (run["kind"], run["waits"]) == (kind, waits)]
            summary[kind]["medians"][waits] = {key: statistics.median(run[key] for run in own) for key in MEASURES}
    return summary


def misses(page: Page) -> list[str]:
    return [
        f"writes while {page['waiting']:,} {kind} wait: {100 * values['ratio']:.0f} % of those while nobody does, {100 * LEAST:.0f} % "
        "is required"
        for kind, values in summarize(page["runs"]).items()
        if values["ratio"] < LEAST
    ]


def comparison(page: Page) -> list[str]:
    summary = summarize(page["runs"])
    rows = [
        (
            f"{page['waiting']:,} {kind}",
            f"{100 * v['ratio']:.0f} %",
            f"{100 * v['lowest']:.0f}–{100 * v['highest']:.0f} %",
            f"{100 * LEAST:.0f} %",
            f"{100 * GOAL:.0f} %",
            f"{v['medians'][False]['rate']:,.0f} → {v['medians'][True]['rate']:,.0f}",
            f"{v['medians'][False]['p50_ms']:.2f} → {v['medians'][True]['p50_ms']:.2f}",
            f"{v['medians'][False]['p99_ms']:.2f} → {v['medians'][True]['p99_ms']:.2f}",
            f"{100 * v['others']:.0f} %",
        )
        for kind, v in summary.items()
    ]
    head = ("who waits", "writes with / without", "lowest–highest", "minimum", "goal", "writes a second", "p50, ms", "p99, ms", "others")
    return table(head, rows)
