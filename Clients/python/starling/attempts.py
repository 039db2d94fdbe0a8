"""Describes failed attempts of jobs, and reports them to the program."""

import logging
import traceback
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from . import outage
from .errors import StarlingError
from .jobs import Spaces
from .operations import Members, Read
from .sessions import Sessions
from .templates import ANY, template_json

log = logging.getLogger("starling")

# The longest pause in seconds before the retry of a job without a backoff.
LONGEST_PAUSE = 300.0
# The characters that are stored of an error, and of the end of its traceback.
ERROR_LENGTH = 1000
TRACEBACK_LENGTH = 8000


class WorkerDied(Exception):
    """The error of an attempt whose worker died or lost its connection."""


class JobCancelled(Exception):
    """The error of an attempt that somebody has cancelled."""


@dataclass(frozen=True)
class JobFailure:
    """A failed attempt, as the hook `on_failure` receives it."""

    queue: str
    # The id that `add` has returned, also for a later step of a chain.
    id: int
    job: str
    headers: dict[str, str]
    # The number of the attempt, starting at 1.
    attempt: int
    error: BaseException
    # The seconds until the retry, or None if the job has failed for good.
    retry_in: float | None

    def log(self) -> None:
        """Logs the failure with its traceback: as a warning if the job is retried, and otherwise as an error."""
        outcome = "is not retried" if self.retry_in is None else f"is retried in {self.retry_in:g} s"
        log.log(
            logging.ERROR if self.retry_in is None else logging.WARNING,
            "job %d of queue %r failed in attempt %d, and %s: %s",
            *(self.id, self.queue, self.attempt, outcome, text(self.error)),
            exc_info=self.error if self.error.__traceback__ else None,
            extra={"queue": self.queue, "job_id": self.id, "attempt": self.attempt, "headers": self.headers},
        )


@dataclass
class Reporter:
    """Writes a worker's log, and calls its hook."""

    sessions: Sessions
    queue: str
    on_failure: Callable[[JobFailure], Awaitable[object]] | None = None

    async def failure(self, failure: JobFailure) -> None:
        failure.log()
        try:
            if self.on_failure:
                await self.on_failure(failure)
        except Exception:
            log.exception("on_failure has failed for job %d of queue %r", failure.id, self.queue)

    async def notice(self, notice: Members) -> None:
        """Reports what a take has done instead of beginning a job."""
        match notice["kind"]:
            case "died":
                id, attempt, retry_in = int(notice["id"]), notice.get("attempt"), notice.get("retry_in")
                id = await added_id(self.sessions, self.queue, id)
                if attempt:
                    error = (JobCancelled if notice.get("cancelled") else WorkerDied)(notice["error"])
                    await self.failure(JobFailure(self.queue, id, notice["job"], notice["headers"], attempt, error, retry_in))
                if not attempt or retry_in is not None:
                    log.warning("job %d of queue %r runs again, because its worker died", id, self.queue)
            case "skipped":
                log.warning("schedule %r of queue %r skips a run, because the previous one has not ended", notice["schedule"], self.queue)
            case "postponed":
                log.error("schedule %r of queue %r is postponed: %s", notice["schedule"], self.queue, notice["error"])


async def added_id(sessions: Sessions, queue: str, id: int) -> int:
    """Returns the id under which `failed` lists a job. For a later step of a chain, that is the first job's."""
    try:
        with outage.during(None):
            link = await sessions.cluster.ask(Read(Spaces.of(queue).control, template_json(("chain", int, id, ANY, ANY)), 0.0))
    except StarlingError:
        # The failure must still be reported, and the step's own id leads to the job, too.
        return id
    return int(link.fields[1]) if link else id


def stack(error: BaseException | str) -> str:
    """Formats the end of an error's traceback."""
    lines = [] if isinstance(error, str) or not error.__traceback__ else traceback.format_exception(error)
    return "".join(lines)[-TRACEBACK_LENGTH:].encode(errors="replace").decode()


def text(error: BaseException | str) -> str:
    """Formats an error for the record of a failed attempt. Replaces lone surrogates, which UTF-8 cannot encode."""
    try:
        told = str(error) if isinstance(error, (str, WorkerDied, JobCancelled)) else f"{type(error).__name__}: {error}"
    except Exception:
        told = type(error).__name__
    return told[:ERROR_LENGTH].encode(errors="replace").decode()
