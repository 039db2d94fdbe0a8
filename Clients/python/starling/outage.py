"""Lets the requests of a worker, or of an endless wait, wait for the cluster for as long as it takes."""

import contextlib
import contextvars
import logging
import math
import time
from collections.abc import Iterator

# Seconds after an outage in which no other is logged. Servers that return often answer one request, and not yet the next.
SETTLING = 60.0


class Outage:
    """The time in which the cluster does not answer one worker. It is logged once."""

    def __init__(self, queue: str | None = None) -> None:
        self.waiter = "this program" if queue is None else f"the worker of queue {queue!r}"
        # False once the worker stops. Its requests then have their usual timeout.
        self.is_awaited = True
        self.since: float | None = None
        self.is_logged = False
        self.quiet_until = 0.0
        self.refused_at = -math.inf

    def goes_on(self, problem: str, seconds: float) -> None:
        """Notes a failed attempt. Logs the outage when it has lasted for `seconds`."""
        self.since = self.since or time.monotonic()
        if not self.is_logged and time.monotonic() >= max(self.since + seconds, self.quiet_until):
            self.is_logged = True
            logging.getLogger("starling").warning("%s waits for the cluster: %s", self.waiter, problem)

    def note_refusal(self, problem: str) -> None:
        """Notes a refusal that the worker waits out. Logs only the first of a series."""
        if time.monotonic() - self.refused_at > SETTLING:
            logging.getLogger("starling").warning("%s waits for the cluster: %s", self.waiter, problem)
        self.refused_at = time.monotonic()

    def ends(self) -> None:
        """Notes that the cluster has answered."""
        if self.is_logged:
            self.quiet_until = time.monotonic() + SETTLING
        self.since, self.is_logged = None, False


current: contextvars.ContextVar[Outage | None] = contextvars.ContextVar("outage", default=None)


@contextlib.contextmanager
def during(outage: Outage | None) -> Iterator[None]:
    """Applies to the requests of the block, and of the tasks that it creates. With None, they have their usual timeout."""
    token = current.set(outage)
    try:
        yield
    finally:
        current.reset(token)


@contextlib.contextmanager
def outlasted(timeout: float | None) -> Iterator[None]:
    """Lets the requests of the block wait for the cluster, if they belong to a wait whose `timeout` is endless."""
    if timeout not in (None, math.inf) or current.get():
        yield
        return
    outage = Outage()
    try:
        with during(outage):
            yield
    finally:
        # Tasks that outlive the block get their usual timeout back.
        outage.is_awaited = False


def is_awaited() -> bool:
    """Whether the current task belongs to a worker that waits for the cluster."""
    outage = current.get()
    return outage is not None and outage.is_awaited
