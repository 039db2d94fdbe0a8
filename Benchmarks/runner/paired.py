"""script/bench paired: one program against another, as before and after a change."""

import argparse
import datetime
import hashlib
import os
import shlex
import statistics
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import TypedDict

import machine
import report
from failure import Failure
from matrix import MEASURES, Matrix, Run, counted
from options import OPERATIONS, OUT, names, page_name, positive, windows
from peer_starling import Starling
from processes import Processes, Say
from report import table

SYSTEMS = ("before", "after")
DESCRIPTION = """Measures two programs of Starling against each other: in each repetition a fresh cluster of either,
driven in turn with the same loads, now the one first and now the other. What counts is the median of the repetitions'
ratios. Takes about a quarter of an hour."""


Load = tuple[str, int]  # operation, sessions


class Pairs(TypedDict):
    """The median of the pairs' ratios and what lies around it; the medians by system."""

    ratio: float
    lowest: float
    highest: float
    others: float
    medians: dict[str, dict[str, float]]


class Page(report.Page):
    size: int
    repeats: int
    seconds: float
    runs: list[Run]


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench paired", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", required=True, metavar="PATH", help="the program that is compared with")
    add("--after", default=".build/release/starling", metavar="PATH", help="the program in question (.build/release/starling)")
    add("--before-version", default="unknown", metavar="TEXT", help="what the report calls it, such as its commit")
    add("--after-version", metavar="TEXT", help="what the report calls it (git describe)")
    add("--operations", type=names((*OPERATIONS, "queue")), default=OPERATIONS, metavar="OPS", help="some of write,read,queue (write,read)")
    add(
        "--windows",
        type=windows,
        default=windows("1x1,64x8,512x32"),
        metavar="LIST",
        help="loads as SESSIONSxCONNECTIONS (1x1,64x8,512x32)",
    )
    add("--seconds", type=positive(float), default=5.0, help="how long a run lasts (5)")
    add("--repeats", type=positive(int), default=5, help="pairs of runs of each load (5)")
    add("--size", type=positive(int), default=256, help="bytes a write (256)")
    add("--curve", choices=("yes", "no"), default="yes", help="encrypt (yes)")
    add("--require", type=positive(float), metavar="RATIO", help="exit 1 when a median ratio is below this, as in 0.95")
    add("--out", default=OUT, help=f"where the JSON report goes ({OUT})")
    add("--what", type=page_name, default="before-after", help="name of the report after its date (before-after)")
    add("--keep", action="store_true", help="keep the servers' data and logs")
    options = parser.parse_args(arguments)
    options.requests, options.limit = None, 1e6
    return options


class Program(Starling):
    """Starling in one of two versions."""

    def __init__(self, name: str, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        super().__init__(argparse.Namespace(**vars(options), starling=getattr(options, name)), processes, directory)
        self.name = name
        if not os.access(self.program, os.X_OK):
            raise Failure(f"{self.program} is not a program")


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    described = machine.describe(work)
    runs: list[Run] = []
    for repeat in range(options.repeats):
        runs += repetition(options, processes, work / str(repeat), repeat, say)
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": versions(options, processes),
        "size": options.size,
        "repeats": options.repeats,
        "seconds": options.seconds,
        "runs": runs,
    }
    summary = summarize(runs)
    say("\n".join(comparison(summary)))
    say(f"written: {report.write(page, options.out)}")
    missed = [
        f"{operation}s at {counted(sessions, 'session')}: {values['ratio']:.3f} of before, {options.require:g} is required"
        for (operation, sessions), values in summary.items()
        if options.require and values["ratio"] < options.require
    ]
    for sentence in missed:
        print(f"figure missed: {sentence}", file=sys.stderr)
    return 1 if missed else 0


def versions(options: argparse.Namespace, processes: Processes) -> dict[str, str]:
    after = options.after_version or processes.run(["git", "describe", "--always", "--dirty"], 10).strip()
    return {"before": f"{options.before_version}, {fingerprint(options.before)}", "after": f"{after}, {fingerprint(options.after)}"}


def fingerprint(path: str) -> str:
    with Path(path).open("rb") as file:
        return f"SHA-256 {hashlib.file_digest(file, 'sha256').hexdigest()[:16]}…"


def repetition(options: argparse.Namespace, processes: Processes, work: Path, repeat: int, say: Say) -> list[Run]:
    """One pair of runs of every load. The order of the two programs changes from repetition to repetition."""
    order = SYSTEMS if repeat % 2 == 0 else tuple(reversed(SYSTEMS))
    say(f"repetition {repeat + 1} of {options.repeats}: {order[0]} first")
    peers: list[Program] = []
    for name in order:
        directory = work / name
        directory.mkdir(parents=True)
        peers.append(Program(name, options, processes, directory))
        peers[-1].start()
    once = argparse.Namespace(**{**vars(options), "repeats": 1})
    matrix = Matrix(once, peers, processes, say)
    matrix.measure()
    processes.stop()
    return [{**run, "repeat": repeat} for run in matrix.runs]


def summarize(runs: Sequence[Run]) -> dict[Load, Pairs]:
    """By (operation, sessions): the median of the ratios of each pair, and the medians of the rates and p99."""
    first, second = SYSTEMS
    summary: dict[Load, Pairs] = {}
    for load in dict.fromkeys((run["operation"], run["sessions"]) for run in runs):
        chosen = [run for run in runs if (run["operation"], run["sessions"]) == load]
        rates = {(run["repeat"], run["system"]): run["rate"] for run in chosen}
        ratios = [rates[repeat, second] / rates[repeat, first] for repeat, system in rates if system == second]
        summary[load] = {
            "ratio": statistics.median(ratios),
            "lowest": min(ratios),
            "highest": max(ratios),
            "others": max(run["others"] for run in chosen),
            "medians": {
                system: {key: statistics.median(run[key] for run in chosen if run["system"] == system) for key in MEASURES}
                for system in SYSTEMS
            },
        }
    return summary


def comparison(summary: dict[Load, Pairs]) -> list[str]:
    first, second = SYSTEMS
    rows = [
        (
            f"{operation}, {counted(sessions, 'session')}",
            f"{v['ratio']:.3f}",
            f"{v['lowest']:.3f}–{v['highest']:.3f}",
            f"{v['medians'][first]['rate']:,.0f}",
            f"{v['medians'][second]['rate']:,.0f}",
            f"{v['medians'][first]['p50_ms']:.2f} → {v['medians'][second]['p50_ms']:.2f}",
            f"{v['medians'][first]['p99_ms']:.2f} → {v['medians'][second]['p99_ms']:.2f}",
            f"{100 * v['others']:.0f} %",
        )
        for (operation, sessions), v in summary.items()
    ]
    return table(("load", f"{second} / {first}", "lowest–highest", f"{first}, a second", second, "p50, ms", "p99, ms", "others"), rows)
