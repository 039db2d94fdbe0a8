"""Compares the runs that workers have noted with the outcomes that the cluster has stored."""

from collections import Counter, defaultdict
from typing import NamedTuple

from .comparison import Difference

FAILED = "failed"


class Run(NamedTuple):
    """A call of a worker's function. A `bad` job fails for good, and a `flaky` one at its first attempt."""

    job: str
    worker: str
    attempt: str

    @property
    def asks_for_retry(self):
        return self.job.startswith("flaky") and self.attempt == "1"

    @property
    def outcome(self):
        return FAILED if self.job.startswith("bad") else f"{self.job} by {self.worker}"


def parse(text):
    """Leaves out a last line that is still being written."""
    return [Run(*line.split()) for line in text.split("\n")[:-1]]


def judge(outcomes, runs, killed):
    """Yields jobs without exactly their last run's outcome, and repeated runs that no kill explains.

    - outcomes: the list of results and failures of each job.
    - killed: the concurrency of each killed worker.
    """
    by_job, repeated = defaultdict(list), Counter()
    for run in runs:
        if not run.asks_for_retry:
            by_job[run.job].append(run)
    for job, found in outcomes.items():
        expected = [by_job[job][-1].outcome if by_job[job] else "the outcome of a run"]
        if found != expected:
            yield Difference(f"the outcomes of {job}", expected, found)
        repeated.update(run.worker for run in by_job[job][:-1])
    for worker, count in repeated.items():
        if count > killed.get(worker, 0):
            yield Difference(f"the jobs of {worker} that ran again", f"at most {killed.get(worker, 0)}", count)
