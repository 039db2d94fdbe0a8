"""Where a job stands, and how many jobs a queue has."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from .attempts import FailedAttempt
from .cluster import Cluster
from .job_ids import tuple_of
from .jobs import Spaces
from .operations import Count, CountAll, Locate, Located, Read
from .templates import ANY, template_json


@dataclass
class JobState:
    """Where a job stands. A job is `unknown` if it never existed, was deleted, or if its result has expired."""

    id: int
    status: Literal["waiting", "delayed", "running", "done", "failed", "unknown"] = "unknown"
    # The job's text. It is None once the job is done.
    job: str | None = None
    # The attempts so far, including a running or successful one.
    attempts: int = 0
    added_at: datetime | None = None
    # When a delayed job can start, when the running attempt began, and when the job was done or failed.
    due_at: datetime | None = None
    started_at: datetime | None = None
    finished_at: datetime | None = None
    # The worker of a running job, and the progress that it has reported.
    worker: str | None = None
    progress: str | None = None
    result: str | None = None
    # The error of the last failed attempt, and where it occurred.
    error: str | None = None
    traceback: str | None = None


class Counts(NamedTuple):
    """The numbers of a queue's jobs. `delayed` includes jobs that wait for a retry."""

    waiting: int
    delayed: int
    running: int
    failed: int
    is_paused: bool


async def counts_of(cluster: Cluster, spaces: Spaces) -> Counts:
    """Counts the jobs. The time does not depend on their number."""
    jobs = await cluster.ask(CountAll(spaces.jobs))
    # Jobs have two or four fields, and ticks three.
    waiting, delayed = (counts.get(2, 0) + counts.get(4, 0) for counts in (jobs.visible, jobs.reserved))
    failed = await cluster.ask(Count(spaces.failed, template_json([ANY] * 3)))
    return Counts(waiting, delayed, jobs.held, failed, await cluster.ask(Count(spaces.control, ["paused"])) > 0)


async def state_of(cluster: Cluster, spaces: Spaces, id: int) -> JobState:
    """Returns the state of a job."""
    state, present = JobState(id), await tuple_of(cluster, spaces, id)
    # A job ends in the same transaction that writes its result. So it is found in one place, if this one comes first.
    located = await cluster.ask(Locate(spaces.jobs, present))
    if located and located.fields[0] == "job":
        await _describe(cluster, spaces, present, located, state)
    elif done := await cluster.ask(Read(spaces.results, template_json([str(id), str]), 0.0)):
        state.status, state.finished_at, state.result = "done", time_of(done.id), done.fields[1]
    elif failed := await cluster.ask(Read(spaces.failed, template_json([str(present), str, str]), 0.0)):
        state.status, state.finished_at, state.attempts = "failed", time_of(failed.id), 1
        _, state.job, state.error = failed.fields
    else:
        return state
    state.added_at = time_of(id)
    if last := await FailedAttempt.last(cluster, spaces, present):
        state.attempts, state.error, state.traceback = last.number, state.error or last.error, last.traceback or None
    state.attempts += state.status in ("running", "done")
    return state


async def _describe(cluster: Cluster, spaces: Spaces, id: int, located: Located, state: JobState) -> None:
    state.job = located.fields[1]
    if not located.is_hidden:
        state.status = "waiting"
    elif located.reservation is not None:
        state.status, state.due_at = "delayed", datetime.now(UTC) + timedelta(seconds=located.seconds)
    else:
        state.status = "running"
        if running := await cluster.ask(Read(spaces.running, template_json([id, str, str, str]), 0.0)):
            state.started_at, state.worker, state.progress = time_of(running.id), running.fields[1], running.fields[3]


def time_of(id: int) -> datetime:
    """Returns the cluster's time at which the tuple with this id was written."""
    return datetime.fromtimestamp((id >> 16) / 1000, UTC)
