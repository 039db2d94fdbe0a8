"""Runs one job of the pool, and stores its log and result. Ninja starts this for each job: execution.py NAME"""

import os
import pickle
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import TextIO

import tally
from job import Job, Kind, file_of
from result import Result, State, result_of

ISOLATED = Path(__file__).with_name("isolated")


def lower_priority(job: Job) -> None:
    """Runs in the job's first process."""
    if job.kind == Kind.BUILD:
        os.nice(10)
    if job.kind == Kind.COMPUTING:
        with suppress(OSError):
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    # Many kernels first share the processors among sessions, whatever the priority of their processes.
    niceness = 19 if job.kind == Kind.COMPUTING else 0 if job.is_timed else 5
    for _ in range(20):
        try:
            Path("/proc/self/autogroup").write_text(str(niceness), "ascii")
        except BlockingIOError:
            # Users without root may change only ten sessions a second.
            time.sleep(0.1)
            continue
        except OSError:
            pass
        return


def end(process: subprocess.Popen[bytes]) -> None:
    """Ends the job's process group. A build that gets SIGINT keeps what it has compiled."""
    for number in (signal.SIGINT, signal.SIGKILL):
        with suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(3)


def run_command(job: Job, log: TextIO, can_isolate: bool) -> list[str]:
    """Returns the problems."""
    # Paths of sockets must be short, so this folder is outside the checkout. Some servers of the tests run as other users.
    scratch = Path(tempfile.mkdtemp(prefix="job-"))
    scratch.chmod(0o1777)
    # A stop of the pool reaches the job even if it was a SIGKILL.
    words = ["setpriv", "--pdeathsig", "KILL"]
    if job.kind != Kind.BUILD and not job.downloads:
        words += ["env", f"TMPDIR={scratch}", *([str(ISOLATED)] if can_isolate else [])]
    process = subprocess.Popen(
        [*words, "bash", "-c", job.command],
        stdin=subprocess.DEVNULL,
        stdout=log,
        stderr=log,
        start_new_session=True,
        preexec_fn=lambda: lower_priority(job),
    )
    problems = []
    try:
        if status := process.wait(None if job.kind.has_low_priority else job.timeout_seconds):
            problems = [f"the job ended with status {status}"]
    except subprocess.TimeoutExpired:
        problems = [f"the job did not end within {job.timeout_seconds} seconds"]
    finally:
        end(process)
        if problems and any(scratch.iterdir()):
            problems.append(f"its temporary files are in {scratch}")
        else:
            shutil.rmtree(scratch, ignore_errors=True)
    return problems


def execute(job: Job, sources: str, can_isolate: bool) -> Result:
    if not all(result and result.state == State.PASSED for result in map(result_of, job.needs)):
        return Result(State.BLOCKED, sources, job.command)
    log_file, report = file_of(job.name, "log"), file_of(job.name, "xml")
    report.unlink(missing_ok=True)
    log_file.write_text(f"$ {job.command}\n", "utf-8")
    Result(State.RUNNING, sources, job.command).save(job.name)
    start = time.monotonic()
    with log_file.open("a", encoding="utf-8") as log:
        problems = run_command(job, log, can_isolate)
        counted = tally.count(log_file.read_text("utf-8", "replace"), report.read_text("utf-8", "replace") if report.exists() else "")
        problems = problems or counted.problems(job.has_tests)
        log.writelines(f"error: {problem}\n" for problem in problems)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    state = State.FAILED if problems else State.PASSED
    return Result(state, sources, job.command, time.monotonic() - start, used.ru_utime + used.ru_stime, counted)


def main(name: str) -> None:
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(130))
    execute(*pickle.loads(file_of(name, "order").read_bytes())).save(name)


if __name__ == "__main__":
    main(sys.argv[1])
