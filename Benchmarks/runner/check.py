"""script/bench check: runs the short form of each mode against real servers, so that no benchmark breaks unnoticed."""

import argparse
import json
import os
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import publish_pages
from failure import Failure
from modes import MODES
from processes import Processes, Say
from publish_parts import PARTS

DESCRIPTION = """Runs each benchmark for a moment against real servers, and fails if one no longer works. It builds no Swift program, and
its figures mean nothing. script/verify runs each mode as a job."""


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench check", description=DESCRIPTION)
    add = parser.add_argument
    add("--part", action="append", choices=MODES, metavar="MODE", help=f"one of {', '.join(MODES)}; repeat it for more (all)")
    add("--list-parts", action="store_true", help="print the modes, and run nothing")
    add(
        "--programs",
        default=".build/release",
        metavar="FOLDER",
        help="has starling, chaos-clients, client-player and tuplespace-benchmark (.build/release)",
    )
    add("--keep", action="store_true", help="keep the reports")
    options = parser.parse_args(arguments)
    if options.list_parts:
        print("\n".join(MODES))
        parser.exit()
    return options


def arguments_of(form: str, programs: str, out: Path) -> list[str]:
    return [word.format(programs=programs, out=out) for word in form.split()]


def check_mode(name: str, programs: str, processes: Processes, work: Path, say: Say) -> None:
    for number, form in enumerate(MODES[name].short_forms):
        out = work / f"{name}-{number}"
        arguments = [name, *arguments_of(form, programs, out)]
        say(f"== script/bench {' '.join(arguments)}")
        process = processes.start([sys.executable, str(Path(__file__).parent), *arguments], Path(os.devnull), stdout=None, stderr=None)
        status = process.wait()
        processes.stop([process])
        if status:
            raise Failure(f"exited with {status}")
        if name in PARTS:
            # script/bench publish must be able to read the report.
            for place, table in PARTS[name].tables(json.loads(next(out.glob("*.json")).read_text(encoding="utf-8"))).items():
                publish_pages.table_lines(place, table)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    failed = False
    for name in options.part or MODES:
        began = time.monotonic()
        try:
            check_mode(name, options.programs, processes, work, say)
            say(f"== {name} works ({time.monotonic() - began:.0f} s)")
        except Failure as problem:
            say(f"FAILED: {name} {problem}")
            failed = True
    return int(failed)
