"""The command `compare`."""

import argparse
import itertools
import math
import shlex
import sys
import tempfile
from functools import partial
from pathlib import Path

from servers import Failed, finish

from .. import releases
from ..main import existing
from ..ordered import Ordered
from ..runner import Check, Runner
from . import replay, trial


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be 1 or more")
    return int(text)


def parse() -> argparse.Namespace:
    description = "Checks that a program makes the same state of a log as earlier releases. Without options, it replays the recorded logs."
    parser = argparse.ArgumentParser(prog="compare", description=description)
    parser.add_argument("program", type=existing, help="the starling program")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--old-program", type=existing, help="makes new logs with this earlier program, alone and in mixed clusters")
    choice.add_argument("--record", metavar="COMMIT", help="records the log of the first seed; the program must be this release")
    parser.add_argument("--start", type=int, default=1, help="the first seed (1)")
    parser.add_argument("--seeds", type=positive, default=1, help="the number of seeds (1)")
    parser.add_argument("--rounds", type=positive, default=2, help="how often a seed sends everything (2)")
    parser.add_argument("--cluster", choices=trial.CLUSTERS, help="only this kind of cluster")
    arguments = parser.parse_args()
    if not arguments.old_program:
        for name in ("seeds", "cluster", *(() if arguments.record else ("start", "rounds"))):
            if getattr(arguments, name) != parser.get_default(name):
                parser.error(f"--{name} needs --old-program")
    return arguments


def run_seeds(runner: Runner, arguments: argparse.Namespace) -> None:
    old, new, rounds = arguments.old_program, arguments.program, arguments.rounds
    seeds = range(arguments.start, arguments.start + arguments.seeds)
    for seed, kind in itertools.product(seeds, [arguments.cluster] if arguments.cluster else trial.CLUSTERS):
        failed, check = runner.failed, partial(trial.check, old, new, kind, seed, rounds)
        runner.check(Check("Both programs reach the same states", f"seed {seed}, {kind}", check))
        if runner.failed > failed:
            command = (sys.argv[0], new, "--old-program", old, "--start", seed, "--rounds", rounds, "--cluster", kind)
            print(f"        To repeat it: {shlex.join(map(str, command))}", flush=True)


def compare() -> None:
    arguments = parse()
    if arguments.record:
        with tempfile.TemporaryDirectory(prefix="recording-") as folder:
            try:
                trial.record(arguments.record, arguments.program, arguments.start, arguments.rounds, Path(folder))
            except Failed as problem:
                sys.exit(f"compare: {problem}")
        return
    releases.require_all()
    # No difference can be intended, and none takes time to find once the states are there.
    runner = Runner(Ordered([]), time_limit=math.inf)
    if arguments.old_program:
        run_seeds(runner, arguments)
    else:
        for release in releases.commits():
            check = partial(replay.check, release, arguments.program)
            runner.check(Check("The release's log leads to the release's states", replay.RECORDING.format(release), check))
    finish(runner.passed, runner.failed)
