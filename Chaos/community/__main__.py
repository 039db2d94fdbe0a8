"""Stops, kills, delays or fails a real server at a chosen file operation, while members write and read at all servers.

Other trials lose all disks, and restore the site from its backups.
"""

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
from points import ACTIONS, LOSS_PART, LOSSES, POINTS, QUICK, QUICK_LOSS, Loss, Plan, choose, part_of, unlike_quick
from server_process import Build
from servers import finish
from sites import Sites
from trial import Outcome, run_trial
from watch import interrupted

COMMAND = "script/chaos --community"
SHOWN_VIOLATIONS = 6
PARTS = [*sorted({part_of(point) for point in POINTS.values()}), LOSS_PART]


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
    amount.add_argument("--all", action="store_true", help="one trial for each point and loss, other than those of --quick")
    amount.add_argument("--quick", action="store_true", help="the fixed trials of script/test all")
    amount.add_argument("--list", action="store_true", help="only print the points")
    parser.add_argument("--seed", type=int, help="the first seed; random unless given")
    parser.add_argument("--point", default="*", metavar="SCENE:OPERATION:FILE", help="only these points, such as 'start:read:*'")
    parser.add_argument("--loss", choices=LOSSES, help="instead of a point, this scene that loses all disks")
    parser.add_argument("--old-program", metavar="PROGRAM", help="release 0.4.0, which --loss upgrade begins with")
    parser.add_argument("--part", choices=PARTS, help="only the points of this part")
    parser.add_argument("--list-parts", action="store_true", help="only print the names of the parts")
    parser.add_argument("--action", choices=ACTIONS, help="only this action")
    parser.add_argument("--servers", type=int, choices=(1, 3), help="only sites of this size")
    parser.add_argument("--jobs", type=positive, default=2, metavar="COUNT", help="trials at the same time; 2 unless given")
    parser.add_argument("--patience", type=positive, default=120, metavar="SECONDS", help="the limit of each wait; 120 unless given")
    parser.add_argument("--keep", action="store_true", help="also keep the logs, data and file operations of trials that pass")
    chosen = parser.parse_args()
    if chosen.loss == "upgrade" and not chosen.old_program:
        parser.error("--loss upgrade needs --old-program")
    if chosen.loss and (chosen.point != "*" or chosen.action or chosen.list):
        parser.error("--loss has no points and no actions")
    return chosen


def seeds(chosen: argparse.Namespace) -> range:
    first = random.SystemRandom().randrange(1_000_000) if chosen.seed is None else chosen.seed
    return range(first, first + (chosen.seeds or (10 if chosen.seed is None and not chosen.loss else 1)))


def losses(chosen: argparse.Namespace) -> list[Loss]:
    if chosen.point != "*" or chosen.action or chosen.part not in (None, LOSS_PART):
        return []
    planned = []
    if chosen.quick:
        planned = [QUICK_LOSS]
    elif chosen.all:
        scenes = [scene for scene in LOSSES if scene != "upgrade" or chosen.old_program]
        planned = [Loss(seed, scene) for seed, scene in enumerate(scenes, seeds(chosen).start)]
    elif chosen.loss:
        planned = [Loss(seed, chosen.loss) for seed in seeds(chosen)]
    return [loss for loss in planned if chosen.loss in (None, loss.scene) and chosen.servers in (None, loss.size)]


def plans(chosen: argparse.Namespace) -> list[Plan]:
    points = [point for name, point in POINTS.items() if fnmatch(name, chosen.point) and chosen.servers in (None, *point.sizes)]
    points = [point for point in points if chosen.part in (None, part_of(point)) and not chosen.loss]
    if chosen.quick:
        return [
            plan for plan in QUICK if plan.point in points and chosen.servers in (None, plan.size) and chosen.action in (None, plan.action)
        ]
    numbers = seeds(chosen)
    choices = [[point] for point in points] if chosen.all or chosen.list else [points] * len(numbers)
    planned = [choose(seed, among, chosen.action, chosen.servers) for seed, among in enumerate(choices, numbers.start) if among]
    return list(map(unlike_quick, planned)) if chosen.all and not chosen.action else planned


def summary(violations: list[str]) -> list[str]:
    """One wrong view causes many similar violations. This keeps the first of each kind."""
    kinds: dict[str, str] = {}
    for violation in violations:
        kinds.setdefault(re.sub(r"Changes:.*GET|\d+|ann|bob|cat|a visitor|public|private|direct", "", violation), violation)
    shown = [f"VIOLATION: {violation}" for violation in kinds.values()][:SHOWN_VIOLATIONS]
    return shown + ([f"and {len(violations) - len(shown)} more"] if len(violations) > len(shown) else [])


def run(chosen: argparse.Namespace, planned: list[Plan | Loss], folder: Path) -> list[Outcome]:
    build = Build(Path(chosen.program).resolve(), build_library(folder / "shared"))
    # Preparing a site takes longer than a trial, so a few trials rather wait for the same one.
    free: dict[int, queue.LifoQueue[Sites]] = {size: queue.LifoQueue() for size in (1, 3)}
    for size in free:
        for job in range(min(chosen.jobs, 1 + sum(plan.size == size for plan in planned) // 10)):
            free[size].put(Sites(build, folder / "shared" / f"{size}-{job}", size))

    def attempt(plan: Plan | Loss) -> Outcome:
        if interrupted.is_set():
            return Outcome([])
        sites = free[plan.size].get()
        scene = plan.scene if isinstance(plan, Loss) else "seed"
        began, place = time.monotonic(), folder / f"{scene}-{plan.seed}"
        if scene == "upgrade":
            old = Sites(Build(Path(chosen.old_program).resolve(), build.library), folder / "shared" / place.name, plan.size)
        outcome = run_trial(plan, old if scene == "upgrade" else sites, build, place, chosen.patience)
        free[plan.size].put(sites)
        verdict = "FAILED" if outcome.violations else "ok"
        lines = [f"{verdict:6} {plan}: {outcome.changes} changes, {outcome.reads} reads, {time.monotonic() - began:.0f} s"]
        if outcome.losses:
            lines[0] += "; lost " + " and ".join(f"{seconds:.1f} s" for seconds in outcome.losses)
        if outcome.violations:
            programs = ["--program", chosen.program, *(["--old-program", chosen.old_program] if scene == "upgrade" else [])]
            lines += [*summary(outcome.violations), f"repeat it: {COMMAND} {shlex.join(programs)} {plan}"]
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
    faults = plans(chosen)
    planned: list[Plan | Loss] = [*faults, *losses(chosen)]
    if not planned:
        sys.exit(f"{COMMAND}: no point fits these options. --list prints the points, also for --servers 1")
    if chosen.list:
        print("\n".join(str(plan.point) for plan in faults))
        return
    for option, program in (("--program", chosen.program), ("--old-program", chosen.old_program)):
        if program is not None and not shutil.which(Path(program).resolve()):
            sys.exit(f"{COMMAND}: {program} is not a program. Name a built starling with {option}")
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
    fired = {plan.point for plan, outcome in zip(faults, outcomes[: len(faults)], strict=True) if outcome.has_fired}
    print(
        f"community: {failed} of {len(planned)} trials failed, {len(fired)} of {len({plan.point for plan in faults})} points fired; "
        f"{sum(one.changes for one in outcomes):,} changes, {sum(one.reads for one in outcomes):,} reads, {time.monotonic() - began:.0f} s"
    )
    finish(len(planned) - failed, failed)


main()
