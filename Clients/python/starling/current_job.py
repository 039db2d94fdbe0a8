"""The job as its function sees it."""

from . import outage
from .attempts import log
from .errors import FULL, StarlingError
from .held_job import HeldJob


class CurrentJob:
    """The job that is being worked on. A job's function receives it if it has a second parameter."""

    def __init__(self, held: HeldJob, attempt: int) -> None:
        """`attempt` is 1 for the first attempt."""
        self._held, self.id, self.attempt = held, held.id, attempt
        self._outage = outage.current.get()
        # The headers that the job was added with, such as the id of a trace.
        self.headers = held.headers
        self.is_late = False

    @classmethod
    async def of(cls, held: HeldJob) -> "CurrentJob":
        """Creates the object for the job's present attempt."""
        return cls(held, held.attempt)

    @property
    def is_lost(self) -> bool:
        """Whether the job is cancelled, has exceeded its time limit, or is with another worker. The result will then be discarded."""
        return self.is_late or self._held.is_lost

    async def progress(self, text: str) -> None:
        """Reports the job's progress, which `queue.progress` returns."""
        try:
            with outage.during(self._outage):
                await self._held.seat.sessions.do(self._held.verb("progress", progress=str(text)))
        except StarlingError as error:
            # The jobs of a full queue must not fail, because only their ends make room.
            if error.code not in FULL:
                raise
            log.warning("the progress of job %d of queue %r is not stored: %s", self.id, self._held.seat.queue, error)
