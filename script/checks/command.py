"""The command line that script/test and script/verify share."""

import argparse
import fcntl
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pool
import selection
import sources
from job import FOLDER, Job, Kind
from report import Report, counted, print_left_out
from result import State, result_of

DURATIONS = Path(__file__).with_name("durations.json")


@dataclass(frozen=True)
class Plan:
    jobs: Callable[[], list[Job]]
    # The command that installs what the jobs need.
    bootstrap: list[str]


def parser_of(script: str, description: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(script, description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="JOB", help="run only these jobs or groups, and the builds that they need")
    parser.add_argument("--list", action="store_true", help="print all jobs, or the named ones, and run nothing")
    parser.add_argument("--continue", dest="continues", action="store_true", help="omit the jobs that have passed with the same files")
    parser.add_argument("--also", nargs="+", default=[], metavar="JOB", help="add these jobs, but install nothing for them")
    parser.add_argument("--cores", type=int, default=len(os.sched_getaffinity(0)), metavar="N", help="size the pool for N cores")
    parser.add_argument("--save-durations", action="store_true", help="store the last run's times, by which the longest jobs go first")
    return parser


def durations() -> dict[str, int]:
    return dict(json.loads(DURATIONS.read_text("utf-8")))


def save_durations(jobs: list[Job]) -> None:
    results = {job: result for job in jobs if (result := result_of(job.name)) and result.state == State.PASSED}
    # Jobs of low priority mostly wait for a processor.
    latest = {job.name: round(result.processor_seconds if job.kind.has_low_priority else result.seconds) for job, result in results.items()}
    # A build that had little to do says nothing about a fresh clone.
    latest |= {job.name: max(latest[job.name], durations().get(job.name, 0)) for job in results if job.kind == Kind.BUILD}
    long = {name: seconds for name, seconds in (durations() | latest).items() if seconds >= 3 * pool.USUAL_SECONDS}
    DURATIONS.write_text(json.dumps(long, indent=1, sort_keys=True) + "\n", "utf-8")


def use_this_python() -> None:
    """The jobs need Debian's Python packages, which another `python3` on the PATH lacks."""
    link = FOLDER.absolute() / "bin/python3"
    link.parent.mkdir(parents=True, exist_ok=True)
    if not link.is_symlink():
        link.symlink_to(sys.executable)
    os.environ["PATH"] = f"{link.parent}:{os.environ['PATH']}"
    # Otherwise hundreds of processes compile the same modules.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    os.environ["PYTHONUNBUFFERED"] = "1"


def lock(script: str) -> None:
    """The lock ends with this process."""
    try:
        fcntl.flock(os.open(FOLDER, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f"{script}: script/test or script/verify is already running in this checkout. Wait for it, or use another clone.")


def main(script: str, description: str, full: Plan, default: Plan) -> int:
    """The default plan is a part of the full one. It runs if no job is named."""
    start = time.monotonic()
    parser = parser_of(script, description)
    options = parser.parse_intermixed_args()
    if options.cores < 1:
        parser.error(f"--cores must be at least 1, and is {options.cores}")
    use_this_python()
    all_jobs, default_jobs = full.jobs(), default.jobs()
    is_default = not (options.names or options.list or options.save_durations)
    try:
        jobs = default_jobs if is_default else selection.named(options.names or ["all"], all_jobs)
        added = [job for job in selection.named(options.also, all_jobs) if job not in jobs]
    except LookupError as error:
        parser.error(str(error))
    bootstrap = (default if set(jobs) <= set(default_jobs) else full).bootstrap
    jobs = jobs + added
    if options.list:
        print("\n".join(sorted(job.name for job in jobs)))
        return 0
    if options.save_durations:
        save_durations(jobs)
        return 0

    left_out = selection.left_out(jobs)
    print_left_out(left_out)
    jobs = [job for job in jobs if not any(job.name in names for names in left_out.values())]
    lock(script)
    print(f"{script}: {len(jobs)} of {counted(len(all_jobs), 'job')}, on {counted(options.cores, 'core')}")
    if status := subprocess.call(bootstrap):
        return status
    digest = sources.digest()
    pending = selection.unfinished(jobs, digest) if options.continues else jobs
    if options.continues:
        print(f"{counted(len(jobs) - len(pending), 'job')} passed earlier with the same files.")
    report = Report(script, jobs, pending, start)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    pool.run(pending, digest, durations(), options.cores, report.show_progress)
    return 0 if report.finish(left_out, [job for job in all_jobs if is_default and job not in default_jobs + added]) else 1
