"""script/bench workers: jobs a second with the real worker of each language."""

import argparse
import datetime
import itertools
import shlex
import signal
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

import machine
import report
import worker_report
from failure import Misuse
from options import add_usual, names, positive
from paired import fingerprint
from processes import Process, Processes, Say
from servers import wait_until
from worker_queues import PYTHON, RedisQueue, Release, StarlingQueue
from worker_report import AFTER, BEFORE, GOALS, LANGUAGES, OTHERS, REDIS, Run

DESCRIPTION = """Measures how many jobs a second 1 and 16 worker processes do: in Python, JavaScript and Swift on three servers, and with RQ
and Celery on one Redis that syncs each write. --before adds an earlier release, with its own servers and packages. Swift's worker is
the player of the clients' tests, which also parses and prints each job."""
SYSTEMS = (*LANGUAGES, *OTHERS)


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench workers", description=DESCRIPTION)
    add = parser.add_argument
    add("--only", type=names(SYSTEMS), default=SYSTEMS, metavar="WORKERS", help=f"some of {','.join(SYSTEMS)} (all)")
    add("--jobs", type=positive(int), default=3000, help="jobs in a run (3000)")
    add("--repeats", type=positive(int), default=3, help="repetitions of all runs (3)")
    add("--before", metavar="PATH", help="an earlier release's program; for Swift, its client-player must be beside it")
    add("--before-version", default="8c4b1786", metavar="COMMIT", help="that release's commit, for its packages (8c4b1786: 0.3.0)")
    add("--require", action="store_true", help="exit 1 unless each language is at least as fast as before")
    add_usual(add, "workers")
    options = parser.parse_args(arguments)
    if options.require and not options.before:
        raise Misuse("--require compares two releases: name the earlier one with --before")
    return options


def release_of(program: str, root: Path) -> Release:
    path = Path(program).absolute()
    if not path.is_file():
        raise Misuse(f"there is no program {program}")
    player = path.with_name("client-player")
    return Release(str(path), root.absolute(), str(player) if player.exists() else None)


def prepare(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> dict[str, Release]:
    releases = {}
    if options.before:
        releases[BEFORE] = release_of(options.before, work)
        packages = str(work / "packages.tar")
        processes.run(["git", "archive", "--output", packages, options.before_version, "Clients/python", "Clients/javascript"], 60)
        processes.run(["tar", "-xf", packages, "-C", str(work)], 60)
    if options.build:
        for product in ("starling", "client-player"):
            say(f"building {product}")
            processes.build(product)
    return releases | {AFTER: release_of(options.starling, Path())}


def measure(queue: StarlingQueue | RedisQueue, workers: Sequence[Process], jobs: int) -> float:
    """Returns jobs a second. The time includes neither the workers' start nor the adding of jobs."""
    added = 0

    def is_drained() -> bool:
        for worker in workers:
            worker.require_alive()
        return queue.has_results(added)

    def drain(count: int) -> float:
        nonlocal added
        for worker in workers:
            worker.send_signal(signal.SIGSTOP)
        queue.add(count)
        added += count
        began = time.monotonic()
        for worker in workers:
            worker.send_signal(signal.SIGCONT)
        wait_until(is_drained, f"there are {added:,} results", 60 + count / 10, pause=0.01)
        return time.monotonic() - began

    def warm_up() -> bool:
        drain(200)
        return all('"begun"' in worker.output() for worker in workers)

    wait_until(warm_up, "each worker has done a job")
    return jobs / drain(jobs)


def measure_anew(system: str, release: Release | None, count: int, jobs: int, processes: Processes, directory: Path) -> float:
    directory.mkdir()
    with ExitStack() as cleanup:
        place = (processes, directory, cleanup)
        queue = StarlingQueue(system, release, *place) if release else RedisQueue(system, *place)
        workers = [queue.start_worker(directory / f"{system}-worker-{number}.log") for number in range(count)]
        cleanup.callback(processes.stop, workers)
        return measure(queue, workers, jobs)


def versions(systems: Sequence[str], processes: Processes) -> dict[str, str]:
    commands = {name: [PYTHON, "-c", f"import {name}; print({name}.__version__)"] for name in systems if name in OTHERS}
    if commands:
        commands["Redis"] = ["redis-server", "--version"]
    commands |= {"Python": [PYTHON, "--version"], "Node.js": ["node", "--version"]}
    return {name: processes.run(command, 60).strip() for name, command in commands.items()}


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    releases = prepare(options, processes, work, say)
    cases = [(system, side) for system in options.only for side in (list(releases) if system in LANGUAGES else [REDIS])]
    for side, release in releases.items():
        if "swift" in options.only and not release.player:
            say(f"warning: swift ({side}) is left out, because there is no client-player beside {release.program}")
            cases.remove(("swift", side))
    if not cases:
        raise Misuse("no worker is left to measure")
    page: worker_report.Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": machine.describe(work),
        "versions": {side: fingerprint(release.program) for side, release in releases.items()} | versions(options.only, processes),
        "jobs": options.jobs,
        "compared": [system for system in options.only if system in LANGUAGES and options.before],
        "runs": [],
    }
    for repeat, count in itertools.product(range(options.repeats), GOALS):
        # The order alternates, so that a machine that slows down favours no side.
        for system, side in cases[:: -1 if repeat % 2 else 1]:
            directory = work.absolute() / f"{system}-{side}-{count}-{repeat}"
            rate = measure_anew(system, releases.get(side), count, options.jobs, processes, directory)
            page["runs"].append(Run(system, side, count, rate))
            say(f"{repeat + 1}/{options.repeats}  {count:2} × {system} ({side}): {rate:,.0f} jobs a second")
    say("\n".join(worker_report.medians(page)))
    say(f"written: {report.write(page, options.out)}")
    return report.exit_status(report.missed_rows(worker_report.figures(page)), options.require)
