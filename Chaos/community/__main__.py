"""Stops, kills, delays or fails a real server at a chosen file operation, while members write and read at all servers."""

import argparse
import queue
import random
import re
import shlex
import shutil
import signal
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from pathlib import Path

from disk import build_library
from points import ACTIONS, POINTS, QUICK, Plan, choose, part_of, unlike_quick
from server_process import Build
from servers import finish
from sites import Sites
from trial import Outcome, run_trial
from watch import interrupted

COMMAND = "script/chaos --community"
SHOWN_VIOLATIONS = 6
PARTS = sorted({part_of(point) for point in POINTS.values()})


def positive(word: str) -> int:
    if int(word) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(word)


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog=COMMAND, description=__doc__, epilog="A seed repeats the fault, but not the timing of threads. See docs/correctness.md."
    )
    parser.add_argument("--program", default=".build/release/starling", help="the starling to test; without it, a release is built")
    amount = parser.add_mutually_exclusive_group()
    amount.add_argument("--seeds", type=positive, metavar="COUNT", help="the number of trials; 10, or 1 with --seed")
    amount.add_argument("--all", action="store_true", help="one trial for each point, other than those of --quick")
    amount.add_argument("--quick", action="store_true", help="the fixed trials of script/test all")
    amount.add_argument("--list", action="store_true", help="only print the points")
    parser.add_argument("--seed", type=int, help="the first seed; random unless given")
    parser.add_argument("--point", default="*", metavar="SCENE:OPERATION:FILE", help="only these points, such as 'start:read:*'")
    parser.add_argument("--part", choices=PARTS, help="only the points of this part")
    parser.add_argument("--list-parts", action="store_true", help="only print the names of the parts")
    parser.add_argument("--action", choices=ACTIONS, help="only this action")
    parser.add_argument("--servers", type=int, choices=(1, 3), help="only sites of this size")
    parser.add_argument("--jobs", type=positive, default=2, metavar="COUNT", help="trials at the same time; 2 unless given")
    parser.add_argument("--patience", type=positive, default=120, metavar="SECONDS", help="the limit of each wait; 120 unless given")
    parser.add_argument("--keep", action="store_true", help="also keep the logs, data and file operations of trials that pass")
    return parser.parse_args()


def plans(chosen: argparse.Namespace) -> list[Plan]:
    points = [point for name, point in POINTS.items() if fnmatch(name, chosen.point) and chosen.servers in (None, *point.sizes)]
    points = [point for point in points if chosen.part in (None, part_of(point))]
    if chosen.quick:
        return [
            plan for plan in QUICK if plan.point in points and chosen.servers in (None, plan.size) and chosen.action in (None, plan.action)
        ]
    first = random.SystemRandom().randrange(1_000_000) if chosen.seed is None else chosen.seed
    count = chosen.seeds or (10 if chosen.seed is None else 1)
    choices = [[point] for point in points] if chosen.all or chosen.list else [points] * count
    planned = [choose(seed, among, chosen.action, chosen.servers) for seed, among in enumerate(choices, first) if among]
    return list(map(unlike_quick, planned)) if chosen.all and not chosen.action else planned


def summary(violations: list[str]) -> list[str]:
    """One wrong view causes many similar violations. This keeps the first of each kind."""
    kinds: dict[str, str] = {}
    for violation in violations:
        kinds.setdefault(re.sub(r"Changes:.*GET|\d+|ann|bob|cat|a visitor|public|private|direct", "", violation), violation)
    shown = [f"VIOLATION: {violation}" for violation in kinds.values()][:SHOWN_VIOLATIONS]
    return shown + ([f"and {len(violations) - len(shown)} more"] if len(violations) > len(shown) else [])


def run(chosen: argparse.Namespace, planned: list[Plan], folder: Path) -> list[Outcome]:
    build = Build(Path(chosen.program).resolve(), build_library(folder / "shared"))
    # Preparing a site takes longer than a trial, so a few trials rather wait for the same one.
    free: dict[int, queue.LifoQueue[Sites]] = {size: queue.LifoQueue() for size in (1, 3)}
    for size in free:
        for job in range(min(chosen.jobs, 1 + sum(plan.size == size for plan in planned) // 10)):
            free[size].put(Sites(build, folder / "shared" / f"{size}-{job}", size))

    def attempt(plan: Plan) -> Outcome:
        if interrupted.is_set():
            return Outcome([])
        sites = free[plan.size].get()
        began, place = time.monotonic(), folder / f"seed-{plan.seed}"
        outcome = run_trial(plan, sites, place, chosen.patience)
        free[plan.size].put(sites)
        verdict = "FAILED" if outcome.violations else "ok"
        lines = [f"{verdict:6} {plan}: {outcome.changes} changes, {outcome.reads} reads, {time.monotonic() - began:.0f} s"]
        if outcome.violations:
            lines += [*summary(outcome.violations), f"repeat it: {COMMAND} --program {shlex.quote(chosen.program)} {plan}"]
        if chosen.keep or (outcome.violations and not interrupted.is_set()):
            lines.append(f"logs and data: {place}")
        else:
            shutil.rmtree(place, ignore_errors=True)
        if not interrupted.is_set():
            print("\n       ".join(lines) + "\n", end="", flush=True)
        return outcome

    with ThreadPoolExecutor(chosen.jobs) as pool:
        return list(pool.map(attempt, planned))


def main() -> None:
    chosen = options()
    if chosen.list_parts:
        print("\n".join(PARTS))
        return
    if not (planned := plans(chosen)):
        sys.exit(f"{COMMAND}: no point fits these options. --list prints the points, also for --servers 1")
    if chosen.list:
        print("\n".join(str(plan.point) for plan in planned))
        return
    if not shutil.which(Path(chosen.program).resolve()):
        sys.exit(f"{COMMAND}: {chosen.program} is not a program. Name a built starling with --program")
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: interrupted.set())
    print(f"trials: {len(planned)}. The first ones take longer, because they prepare the sites", flush=True)
    began, folder = time.monotonic(), Path(tempfile.mkdtemp(prefix="starling-community-")).resolve()
    (folder / "shared").mkdir()
    try:
        outcomes = run(chosen, planned, folder)
    finally:
        shutil.rmtree(folder / "shared")
        if not any(folder.iterdir()):
            folder.rmdir()
    if interrupted.is_set():
        sys.exit(f"{COMMAND}: ended by a signal")
    failed = sum(bool(outcome.violations) for outcome in outcomes)
    fired = {plan.point for plan, outcome in zip(planned, outcomes, strict=True) if outcome.has_fired}
    print(
        f"community: {failed} of {len(planned)} trials failed, {len(fired)} of {len({plan.point for plan in planned})} points fired; "
        f"{sum(one.changes for one in outcomes):,} changes, {sum(one.reads for one in outcomes):,} reads, {time.monotonic() - began:.0f} s"
    )
    finish(len(planned) - failed, failed)


main()
