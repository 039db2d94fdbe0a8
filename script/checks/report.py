"""What people see of a run: its progress, its failures and its totals."""

import re
import shutil
import sys
import textwrap
import time
from collections import Counter, defaultdict

from failures import excerpt, first_error
from job import Job, Kind, file_of
from result import Result, State, result_of

# Without a terminal, the running jobs are named after this many silent seconds.
SILENCE = 30


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def counted(number: int, noun: str, plural: str = "") -> str:
    return f"{number:,} {noun if number == 1 else plural or noun + 's'}"


def log_of(job: Job) -> str:
    return file_of(job.name, "log").read_text("utf-8", "replace")


def print_wrapped(text: str) -> None:
    print(textwrap.fill(text, 120, initial_indent="    ", subsequent_indent="    ", break_on_hyphens=False))


def print_first_errors(failed: list[Job]) -> None:
    """CI shows only the end of a log. So each error gets one line, with all jobs that have it."""
    names = defaultdict(list)
    for job in failed:
        names[first_error(log_of(job))].append(job.name)
    for error, jobs in names.items():
        print(f"FAILED {', '.join(jobs)}: {error}")


def print_left_out(left_out: dict[str, list[str]]) -> None:
    for text, names in left_out.items():
        print(f"Left out, because they need {text}")
        print_wrapped(" ".join(names))


class Report:
    def __init__(self, script: str, jobs: list[Job], pending: list[Job], start: float) -> None:
        self.script = script
        self.jobs = jobs
        self.pending = list(pending)
        self.start = self.last_line = start
        self.processor_seconds = 0.0

    def show_progress(self) -> None:
        running = []
        for job in list(self.pending):
            result = result_of(job.name)
            if result and result.state == State.RUNNING:
                steps = re.findall(r"^\[\d+/\d+\]", log_of(job), re.MULTILINE) if job.kind == Kind.BUILD else []
                running.append(" ".join([job.name, *steps[-1:]]))
            elif result:
                self.pending.remove(job)
                self.show_end(job, result)
        if not running:
            return
        line = f"{self.position()}  running {', '.join(running)}"
        if sys.stdout.isatty():
            print(f"\r{line[: shutil.get_terminal_size().columns - 1]}\x1b[K", end="", flush=True)
        elif time.monotonic() - self.last_line > SILENCE:
            self.say(line)

    def position(self) -> str:
        return f"{clock(time.monotonic() - self.start):>6} {len(self.jobs) - len(self.pending):3}/{len(self.jobs)}"

    def say(self, text: str) -> None:
        print(("\r\x1b[K" if sys.stdout.isatty() else "") + text)
        self.last_line = time.monotonic()

    def show_end(self, job: Job, result: Result) -> None:
        self.processor_seconds += result.processor_seconds
        if result.state != State.BLOCKED:
            self.say(f"{self.position()}  {result.state}  {job.name} ({result.seconds:.0f} s, processor {result.processor_seconds:.0f} s)")
        if result.state == State.FAILED:
            self.say(self.directions(job))

    def directions(self, job: Job) -> str:
        return f"    log:    {file_of(job.name, 'log')}\n    repeat: {self.script} {job.name}"

    def print_rest(self, rest: list[Job]) -> None:
        groups = Counter(job.name.partition("/")[0] for job in rest)
        print(f"This short run left out {counted(len(rest), 'job')}. To run them: {self.script} all --continue")
        print_wrapped(", ".join(group + (f" ({count})" if count > 1 else "") for group, count in sorted(groups.items())))

    def finish(self, left_out: dict[str, list[str]], rest: list[Job]) -> bool:
        """Prints the summary, and returns whether all jobs have passed. `rest` has the jobs that a short run omits."""
        results = {job: result for job in self.jobs if (result := result_of(job.name))}
        failed = [job for job, result in results.items() if result.state == State.FAILED]
        passed = sum(result.state == State.PASSED for result in results.values())
        skips = Counter(reason for result in results.values() for _, reason in result.tally.skips)
        retries = [f"{job.name}: {retry}" for job, result in results.items() for retry in result.tally.retries]
        self.say("")
        for reason, number in sorted(skips.items()):
            print(f"Skipped {counted(number, 'test')}: {reason}")
        for retry in retries:
            print(f"Retried inside {retry}")
        for job in failed:
            print(f"\nFAILED {job.name}\n{textwrap.indent(excerpt(log_of(job)), '    | ')}\n{self.directions(job)}\n")
        print_left_out(left_out)
        if rest:
            self.print_rest(rest)
        if self.pending:
            print("The run was interrupted. To go on, repeat the command with --continue.")
        print_first_errors(failed)
        others = {
            "failed": len(failed),
            "not run": len(self.jobs) - passed - len(failed),
            "left out": len({name for names in left_out.values() for name in names}),
        }
        jobs = ", ".join([f"{counted(passed, 'job')} passed", *(f"{number} {what}" for what, number in others.items() if number)])
        tests = counted(sum(result.tally.tests for result in results.values()), "test")
        times = f"{clock(time.monotonic() - self.start)}, processor {clock(self.processor_seconds)}"
        print(f"{self.script}: {jobs}; {tests}, {skips.total()} skipped, {counted(len(retries), 'retry', 'retries')}; {times}")
        return passed == len(self.jobs)
