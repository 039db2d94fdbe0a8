"""What the places of one worker share."""

import asyncio
import contextlib
import math
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from contextvars import ContextVar
from dataclasses import dataclass
from types import FrameType
from typing import Any, Protocol

from .attempts import LONGEST_PAUSE, JobFailure, Reporter
from .current_job import CurrentJob
from .held_job import HeldJob
from .jobs import Backoff, check_attempts, check_keep, check_seconds, pauses, worker_name
from .operations import present
from .outage import Outage
from .sessions import Sessions

# Seconds by which a failed job may return later than planned.
LATE = 0.2


class Function(Protocol):
    """Computes the result of a job. It ends within a few seconds after it is cancelled."""

    # Whether the function takes a `CurrentJob` in addition to the job's text.
    wants_job: bool

    def __call__(self, what: str, job: CurrentJob | None) -> Coroutine[Any, Any, object]: ...

    def frames(self, task: asyncio.Task[object]) -> list[FrameType]:
        """Returns the stack of the function that this task has called, the innermost frame first."""


# The functions whose workers wait for the current thread or task.
serving: ContextVar[tuple[Function, ...]] = ContextVar("serving", default=())


@contextlib.contextmanager
def serve(function: Function) -> Iterator[None]:
    """Notes that the function's worker waits for this block, and for the tasks that it creates."""
    token = serving.set((*serving.get(), function))
    try:
        yield
    finally:
        serving.reset(token)


@dataclass
class Rules:
    """The options of `Queue.work`."""

    timeout: float | None
    attempts: int | None
    concurrency: int
    limit: float | None
    keep: float | None
    backoff: Backoff = None
    on_failure: Callable[[JobFailure], Awaitable[object]] | None = None
    grace: float | None = None
    # The number of queues that this worker serves, each with so much concurrency.
    queues: int = 1

    def __post_init__(self) -> None:
        """Raises ValueError for invalid options."""
        check_attempts(self.attempts)
        check_seconds("limit", self.limit)
        check_keep(self.keep)
        pauses(self.backoff)
        if self.grace is not None and (isinstance(self.grace, bool) or not self.grace >= 0):
            raise ValueError(f"grace must be a number of seconds from 0, not {self.grace!r}")
        if not isinstance(self.concurrency, int) or self.concurrency < 1:
            raise ValueError(f"concurrency must be a positive integer, not {self.concurrency!r}")


class Crew:
    """The state of one call of `work`."""

    def __init__(self, sessions: Sessions, queue: str, function: Function, rules: Rules) -> None:
        self.function, self.rules = function, rules
        self.reporter, self.outage = Reporter(sessions, queue, rules.on_failure), Outage(queue)
        places = rules.concurrency * rules.queues
        # The arguments of each take.
        self.taking = present({"worker": worker_name(), "concurrency": places, "attempts": rules.attempts, "limit": rules.limit})
        self.jobs: set[HeldJob] = set()
        self.done = 0
        # The time by which all failed jobs will have returned for their retry.
        self.returning = 0.0
        self.stopping = asyncio.Event()
        # When running jobs must return to the queue.
        self.grace_end = math.inf

    def stop(self) -> None:
        """Stops taking jobs. The work ends after the running ones."""
        self.stopping.set()
        self.outage.is_awaited = False

    @property
    def may_take(self) -> bool:
        """False while a job's session may have expired. A take would count this worker as dead, and its result would be lost."""
        return all(job.is_lost or job.seat.sessions.is_usable(job.session) for job in self.jobs)

    def time_left(self, idle_since: float) -> float:
        """Returns the seconds that an idle place still waits. It stays while jobs run or await a retry, because they may return."""
        end = math.inf if self.rules.timeout is None else idle_since + self.rules.timeout
        return max(1.0 if self.jobs else 0.0, max(end, self.returning) - time.monotonic())

    def expect_back(self, seconds: float) -> None:
        """Notes that a job returns. A worker with a timeout waits only for those that come soon."""
        if seconds <= LONGEST_PAUSE:
            self.returning = max(self.returning, time.monotonic() + seconds + LATE)
