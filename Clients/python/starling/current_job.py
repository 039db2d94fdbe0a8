"""The job as its function sees it."""

from . import outage
from .held_job import HeldJob
from .operations import Transaction
from .steps import bind, bound, read, replace, transaction


class CurrentJob:
    """The job that is being worked on. A job's function receives it if it has a second parameter."""

    def __init__(self, held: HeldJob, attempt: int) -> None:
        """`attempt` is 1 for the first attempt."""
        self._held, self.id, self.attempt = held, held.job_id, attempt
        self._outage = outage.current.get()
        # The headers that the job was added with, such as the id of a trace.
        self.headers = held.job.headers
        self.is_late = False

    @classmethod
    async def of(cls, held: HeldJob) -> "CurrentJob":
        """Creates the object, and counts the job's failed attempts to number this one."""
        return cls(held, await held.attempt())

    @property
    def is_lost(self) -> bool:
        """Whether the job is cancelled, has exceeded its time limit, or is with another worker. The result will then be discarded."""
        return self.is_late or self._held.session.is_over

    async def progress(self, text: str) -> None:
        """Reports the job's progress, which `queue.progress` returns."""
        running = read(self._held.spaces.running, self._held.id, bind("worker", str), bind("what", str), str)
        changed = replace(0, self._held.id, bound("worker"), bound("what"), text)
        with outage.during(self._outage):
            await self._held.sessions.do(Transaction([transaction(changed, guard=running)], 0.0))
