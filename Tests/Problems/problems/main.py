"""Causes each kind of problem on real servers, and checks that admins hear of it once. Ordinary events must cause no alarm."""

import argparse
import os
import shutil
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from subprocess import TimeoutExpired
from typing import get_args

from servers import BROKEN, Failed, Program, finish, tail

from . import scenes  # noqa: F401
from .alarms import Alarm, Alarms, require
from .machine import build_libraries
from .pace import LATE_KINDS, UNREACHABLE, Pace
from .scene import SCENES, Part, Scene
from .site import Site

NEEDS_OLD_PROGRAM = "rolling-upgrade"


@dataclass
class Outcome:
    scene: Scene
    pace: Pace
    alarms: list[Alarm]
    has_passed: bool


def require_all_kinds(site: Site) -> None:
    """The metric has a series for each kind, so a new kind fails every run until it has a scene."""
    kinds, played = set(site.problem_counts()), {kind for scene in SCENES.values() for kind in scene.kinds} - {UNREACHABLE}
    require(kinds == played, f"kinds without a scene: {sorted(kinds - played)}; without a series: {sorted(played - kinds)}")


def play(options: argparse.Namespace, folder: Path, libraries: list[Path], scene: Scene) -> Outcome:
    pace = Pace(1 if options.real_time and scene.kinds.isdisjoint(LATE_KINDS) else scene.lapse)
    home, began, complaint = folder / scene.name, time.monotonic(), ""
    with Site(Program(options.program, home), libraries, pace, options.old_program) as site:
        alarms = Alarms(site)
        try:
            scene.play(site, alarms)
            alarms.expect_no_more()
            require_all_kinds(site)
            uncaused = scene.kinds - {alarm.kind for alarm in alarms.all}
            require(not uncaused, f"the scene has not caused {sorted(uncaused)}")
            for process in site.cluster.processes.values():
                process.require_alive()
        except (Failed, TimeoutExpired, *BROKEN) as error:
            logs = [f"{name} said: {tail(process.log)}" for name, process in site.cluster.processes.items()]
            complaint = "\n".join([f": {error}", *logs, f"repeat: Tests/Problems/run {options.program} --scene {scene.name}"])
    print(f"{'FAILED' if complaint else 'passed'}: {scene.name} ({time.monotonic() - began:.0f} s){complaint}", flush=True)
    if options.keep:
        keep(site, options.keep / scene.name)
    shutil.rmtree(home)
    return Outcome(scene, pace, alarms.all, not complaint)


def keep(site: Site, folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for log in site.cluster.folder.glob("*.log"):
        shutil.copy(log, folder)
    for number, mail in enumerate(site.mail.accepted):
        (folder / f"{number}.eml").write_bytes(mail.source)


def print_table(outcomes: list[Outcome]) -> None:
    print("\n| scene | problem | listed after | told after | solved after its repair |\n| --- | --- | ---: | ---: | ---: |")
    for outcome in outcomes:
        name = outcome.scene.name + (f" (time lapse {outcome.pace.lapse})" if outcome.pace.lapse > 1 else "")
        for alarm in outcome.alarms:
            times = [f"{alarm.seconds[step]:.0f} s" if step in alarm.seconds else "" for step in ("listed", "told", "solved")]
            print("|", " | ".join([name, "; ".join(map(str, alarm.news)), *times]), "|")
    print()


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="Tests/Problems/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--scene", action="append", choices=SCENES, metavar="NAME", help=f"repeat it for more: {', '.join(SCENES)}")
    parser.add_argument("--part", action="append", choices=get_args(Part), help="only the scenes of this part; repeat it for more")
    parser.add_argument("--real-time", action="store_true", help="use no time lapse, and print how long each step took")
    parser.add_argument("--jobs", type=int, help="the number of scenes at once; by default 8, and all in real time")
    parser.add_argument("--old-program", type=Path, help=f"the previous release, for the scene {NEEDS_OLD_PROGRAM}")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="save the logs and mails there")
    return parser.parse_args()


def choose(options: argparse.Namespace) -> list[Scene]:
    if options.scene:
        return [SCENES[name] for name in options.scene]
    chosen = [scene for scene in SCENES.values() if not options.part or scene.part in options.part]
    if SCENES[NEEDS_OLD_PROGRAM] in chosen and not options.old_program:
        print(f"left out without --old-program: {NEEDS_OLD_PROGRAM}")
        chosen.remove(SCENES[NEEDS_OLD_PROGRAM])
    return chosen


def fast_disk() -> Path | None:
    """Other programs can keep a real disk slow for so long that the servers rightly tell of it."""
    memory = Path("/dev/shm")
    return memory if os.access(memory, os.W_OK) and shutil.disk_usage(memory).free >= 4 << 30 else None


def main() -> None:
    options = parse()
    chosen = choose(options)
    with tempfile.TemporaryDirectory() as libraries, tempfile.TemporaryDirectory(dir=fast_disk()) as data:
        play_one = partial(play, options, Path(data).resolve(), build_libraries(Path(libraries)))
        with ThreadPoolExecutor(options.jobs or (len(chosen) if options.real_time else 8)) as pool:
            outcomes = list(pool.map(play_one, [scene for scene in chosen if scene.part != "alone"]))
        outcomes += [play_one(scene) for scene in chosen if scene.part == "alone"]
    if options.real_time:
        print_table(outcomes)
    passed = sum(outcome.has_passed for outcome in outcomes)
    finish(passed, len(outcomes) - passed)


if __name__ == "__main__":
    main()
