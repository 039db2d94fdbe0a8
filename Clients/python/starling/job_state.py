"""Where a job stands, and how many jobs a queue has."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple

from .operations import Members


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
    # The queue of a chain's present step, which the other members describe. It is None in the queue that was asked.
    queue: str | None = None


class Counts(NamedTuple):
    """The numbers of a queue's jobs. `delayed` includes jobs that wait for a retry."""

    waiting: int
    delayed: int
    running: int
    failed: int
    is_paused: bool


def state_of(reply: Members) -> JobState:
    """Decodes the reply of the verb `state`."""
    known: Members = {name: reply.get(name) for name in ("status", "job", "attempts", "worker", "progress", "result", "error", "traceback")}
    known |= {name: datetime.fromtimestamp(reply[name], UTC) for name in ("added_at", "started_at", "finished_at") if name in reply}
    if "due_in" in reply:
        known["due_at"] = datetime.now(UTC) + timedelta(seconds=reply["due_in"])
    return JobState(int(reply["id"]), queue=reply.get("queue"), **known)


def time_of(id: int) -> datetime:
    """Returns the cluster's time at which the tuple with this id was written."""
    return datetime.fromtimestamp((id >> 16) / 1000, UTC)
