"""script/bench publish: measures the figures of the benchmark page, and stores them."""

import argparse
import datetime
import json
import os
import shlex
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import machine
import publish_pages
from failure import Failure, Misuse
from options import names
from processes import Processes, Say
from publish_pages import RESULTS, Result, Results
from publish_parts import PARTS

# The share of all cores that other programs may use on a quiet machine.
QUIET = 0.1
DESCRIPTION = f"""Measures the figures of the benchmark page and the README, part by part. After each part, it stores them in {RESULTS},
and rewrites the tables and plots. Other parts keep their figures, but a new release must measure all parts.
Exits with 1 if a part has failed, or if other programs used more than {100 * QUIET:.0f} % of the machine meanwhile.
Takes about half an hour."""


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench publish", description=DESCRIPTION)
    add, choice = parser.add_argument, parser.add_mutually_exclusive_group().add_argument
    choice("--only", type=names(tuple(PARTS)), default=tuple(PARTS), metavar="PARTS", help=f"some of {','.join(PARTS)} (all)")
    choice("--redraw", action="store_true", help="measure nothing: rewrite the tables and plots from the stored figures")
    add("--dry-run", action="store_true", help="measure, but store nothing")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--before", metavar="PATH", help="the last release, which the part timelines compares with")
    add("--clients", default=".build/release/chaos-clients", metavar="PATH", help="the writers of the part failover")
    add(
        "--live",
        type=shlex.split,
        default=[],
        metavar="OPTIONS",
        help="further options of the part live, as in --live='--members 500,2000'",
    )
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep each command's full report")
    return parser.parse_args(arguments)


def own_options(further: Sequence[str]) -> list[str]:
    """Leaves out the options for the old program and the profile. They name local files."""
    parser = argparse.ArgumentParser()
    for option in ("--before", "--before-members", "--profile", "--profile-members"):
        parser.add_argument(option)
    return parser.parse_known_args(further)[1]


def measure(name: str, options: argparse.Namespace, processes: Processes, work: Path) -> Result:
    """Runs the very command that the page names."""
    part, described, others = PARTS[name], machine.describe(work), machine.BusyShare(processes.core_seconds)
    programs = ["--no-build", "--starling", options.starling, *(["--clients", options.clients] if name == "failover" else [])]
    further = {"live": options.live, "timelines": ["--before", options.before] if options.before else []}.get(name, [])
    command = [sys.executable, str(Path(__file__).parent), *part.arguments.split(), *further, *programs, "--out", str(work / name)]
    process = processes.start(command, Path(os.devnull), stdout=None, stderr=None)
    status = process.wait()
    processes.stop([process])
    if status:
        raise Failure(f"script/bench {part.arguments} exited with {status}")
    report = json.loads(next((work / name).glob("*.json")).read_text(encoding="utf-8"))
    versions = report.get("versions", {})
    tables = {
        place: {label: {column: round(value, 3) for column, value in row.items()} for label, row in table.items()}
        for place, table in part.tables(report).items()
    }
    return Result(
        command=shlex.join(["script/bench", *part.arguments.split(), *own_options(further)]),
        program=processes.run([options.starling, "version"], 60).strip(),
        date=datetime.date.today().isoformat(),
        machine=described,
        # `program` names Starling's version. The reports name the checkout or the program's path.
        versions={system: version for system, version in versions.items() if system not in ("starling", "before", "after")},
        others=round(others.read(), 3),
        tables=tables,
    )


def of_release(results: Results, release: str, measured: Sequence[str]) -> Results:
    """The stored results that may stand beside new ones of this release. The parts in `measured` must replace all others."""
    others = [name for name, result in results.items() if publish_pages.release(result["program"]) != release]
    if left := [name for name in others if name not in measured]:
        raise Misuse(f"the program is of {release}, but the figures of {', '.join(left)} are not: measure them, too, or leave out --only")
    return {name: result for name, result in results.items() if name not in others}


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    results, again = publish_pages.load(Path()), []
    if options.redraw:
        publish_pages.save(Path(), results)
        return 0
    products = {"starling": options.starling} | ({"chaos-clients": options.clients} if "failover" in options.only else {})
    for product, path in products.items():
        if options.build:
            processes.build(product)
        if not os.access(path, os.X_OK):
            raise Misuse(f"there is no program {path}: run script/support/release-build {product}")
    if not options.dry_run:
        results = of_release(results, publish_pages.release(processes.run([options.starling, "version"], 60)), options.only)
    for name in options.only:
        began = time.monotonic()
        try:
            results[name] = measure(name, options, processes, work)
        except Failure as problem:
            say(f"== {name} has failed: {problem}")
            again.append(name)
            continue
        if options.dry_run:
            say(f"== {name} would rewrite {len(publish_pages.files(Path(), results))} files")
            continue
        publish_pages.save(Path(), results)
        others = results[name]["others"]
        say(f"== {name} is stored after {time.monotonic() - began:.0f} s; other programs used {100 * others:.0f} % of the machine")
        if others > QUIET:
            again.append(name)
    if again:
        say(f"Repeat this on a quiet machine, with --only {','.join(again)}")
    return 1 if again else 0
