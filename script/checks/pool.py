"""Lets Ninja schedule the jobs.

Ninja starts a job when those that it waits for have ended, and its kind has a free slot. Among such jobs, it prefers the earlier ones in
its file. To Ninja, every job succeeds: execution.py decides from the stored results whether a job can run.
"""

import pickle
import shlex
import subprocess
import sys
import time
from collections.abc import Callable
from functools import cache

import execution
from job import FOLDER, Job, Kind, file_of

# For a job that durations.json does not have yet.
USUAL_SECONDS = 10


def slots(cores: int) -> dict[Kind, int]:
    """Builds and simulations use several cores each. A test with real servers uses over half of one, and times out with much less."""
    return {
        Kind.BUILD: 2,
        Kind.COMPUTING: cores,
        Kind.REAL: 3 * cores // 2,
        Kind.WAITING: cores,
        Kind.LOAD: max(1, cores // 4),
        Kind.EXCLUSIVE: max(1, cores // 2),
    }


def waits_for(job: Job, other: Job) -> bool:
    if other.name in job.needs + job.follows:
        return True
    if job.kind == Kind.EXCLUSIVE:
        return other.kind not in (Kind.EXCLUSIVE, Kind.COMPUTING)
    return job.is_timed and other.kind == Kind.BUILD


def ninja_file(jobs: list[Job], durations: dict[str, int], cores: int) -> str:
    @cache
    def remaining_seconds(name: str) -> int:
        later = [job.name for job in jobs if name in job.needs + job.follows]
        return durations.get(name, USUAL_SECONDS) + max(map(remaining_seconds, later), default=0)

    command = shlex.join(["exec", "setpriv", "--pdeathsig", "TERM", sys.executable, execution.__file__]).replace("$", "$$")
    lines = [f"builddir = {FOLDER}", "rule job", f"  command = {command} $name"]
    for kind, count in slots(cores).items():
        lines += [f"pool {kind.value}", f"  depth = {count}"]
    # No job writes its output file, so Ninja always runs it.
    for job in sorted(jobs, key=lambda job: -remaining_seconds(job.name)):
        inputs = " ".join(str(file_of(other.name, "end")) for other in jobs if waits_for(job, other))
        lines += [f"build {file_of(job.name, 'end')}: job {inputs} {FOLDER}/start", f"  name = {job.name}"]
        if job.takes_slot:
            lines.append(f"  pool = {job.kind.value}")
    # Ninja would fill the first slots in another order, unless those jobs have waited for something, too.
    lines += ["rule start", "  command = true", f"build {FOLDER}/start: start"]
    return "\n".join(lines) + "\n"


def run(jobs: list[Job], sources: str, durations: dict[str, int], cores: int, show_progress: Callable[[], None]) -> None:
    """Returns when all jobs have ended, or after Ctrl-C."""
    can_isolate = subprocess.run([execution.ISOLATED, "true"], capture_output=True, check=False).returncode == 0
    if not can_isolate:
        print("This system allows no namespaces, so the jobs share the machine's network.")
    for job in jobs:
        order = file_of(job.name, "order")
        order.parent.mkdir(parents=True, exist_ok=True)
        order.write_bytes(pickle.dumps((job, sources, can_isolate)))
        file_of(job.name, "json").unlink(missing_ok=True)
    plan = FOLDER / "build.ninja"
    plan.write_text(ninja_file(jobs, durations, cores), "utf-8")
    command = ["setpriv", "--pdeathsig", "TERM", "ninja", "--quiet", "-j0", "-k0", "-f", str(plan)]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, process_group=0) as ninja:
        try:
            while ninja.poll() is None:
                # The jobs report through files.
                time.sleep(1)
                show_progress()
        except KeyboardInterrupt:
            ninja.terminate()
    show_progress()
