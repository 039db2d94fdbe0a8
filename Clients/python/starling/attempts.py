"""Failed attempts of jobs: their records in the cluster, and their reports to the program."""

import logging
import traceback
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from .cluster import Cluster
from .jobs import ERRORS, FAILED, LONGEST_BACKOFF, Spaces
from .operations import Count, ReadAll
from .steps import Step, write
from .templates import template_json

log = logging.getLogger("starling")

# Seconds before the first retry of a job without a backoff, and the maximum. The delay doubles with each failure.
PAUSE = 1.0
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


class FailedAttempt(NamedTuple):
    """The record of a failed attempt. It has a number because older records expire."""

    number: int
    error: str
    traceback: str

    @classmethod
    def of(cls, number: int, error: BaseException | str) -> "FailedAttempt":
        lines = [] if isinstance(error, str) or not error.__traceback__ else traceback.format_exception(error)
        return cls(number, text(error), "".join(lines)[-TRACEBACK_LENGTH:].encode(errors="replace").decode())

    @classmethod
    async def last(cls, cluster: Cluster, spaces: Spaces, id: int) -> "FailedAttempt | None":
        """Returns the job's last failed attempt, or None if it has none."""
        short = template_json([str(id), str])
        if not (count := await cluster.ask(Count(spaces.errors, short))):
            return None
        long = await cluster.ask(ReadAll(spaces.errors, template_json([str(id), int, str, str]), 1, True, None))
        if long.tuples and long.tuples[0].fields[1] >= count:
            return cls(*long.tuples[0].fields[1:])
        # Workers of earlier releases write only the short tuple.
        newest = await cluster.ask(ReadAll(spaces.errors, short, 1, True, None))
        return cls(count, newest.tuples[0].fields[1], "") if newest.tuples else None

    def steps(self, spaces: Spaces, id: int, pause: float | None) -> list[Step]:
        """Returns the steps that write the record. `pause` is the seconds until the retry, or None if there is none."""
        lease = FAILED if pause is None else pause + ERRORS
        return [write(spaces.errors, str(id), self.error, lease=lease), write(spaces.errors, str(id), *self, lease=lease)]


def pause_after(attempt: int, backoff: Sequence[float]) -> float:
    """Returns the seconds between this failed attempt and the next one."""
    if backoff:
        return max(0.0, min(backoff[min(attempt, len(backoff)) - 1], LONGEST_BACKOFF))
    return min(PAUSE * 2.0 ** min(attempt - 1, 30), LONGEST_PAUSE)


def text(error: BaseException | str) -> str:
    """Formats an error for the record of a failed attempt. Replaces lone surrogates, which UTF-8 cannot encode."""
    try:
        told = str(error) if isinstance(error, (str, WorkerDied, JobCancelled)) else f"{type(error).__name__}: {error}"
    except Exception:
        told = type(error).__name__
    return told[:ERROR_LENGTH].encode(errors="replace").decode()
