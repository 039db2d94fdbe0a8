"""Lets the requests of a worker wait for the cluster for as long as it takes."""

import contextlib
import contextvars
import logging
import time
from collections.abc import Iterator

# Seconds after an outage in which no other is logged. Servers that return often answer one request, and not yet the next.
SETTLING = 60.0


class Outage:
    """The time in which the cluster does not answer one worker. It is logged once."""

    def __init__(self, queue: str) -> None:
        self.queue = queue
        # False once the worker stops. Its requests then have their usual timeout.
        self.is_awaited = True
        self.since: float | None = None
        self.is_logged = False
        self.quiet_until = 0.0

    def goes_on(self, problem: str, seconds: float) -> None:
        """Notes a failed attempt. Logs the outage when it has lasted for `seconds`."""
        self.since = self.since or time.monotonic()
        if not self.is_logged and time.monotonic() >= max(self.since + seconds, self.quiet_until):
            self.is_logged = True
            logging.getLogger("starling").warning("the worker of queue %r waits for the cluster: %s", self.queue, problem)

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


def is_awaited() -> bool:
    """Whether the current task belongs to a worker that waits for the cluster."""
    outage = current.get()
    return outage is not None and outage.is_awaited
