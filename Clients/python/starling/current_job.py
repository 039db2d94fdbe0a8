"""The job as its function sees it."""

import asyncio

from . import outage
from .attempts import log
from .errors import FULL, StarlingError
from .held_job import HeldJob, duplicate, is_hopeless
from .jobs import stored_result
from .operations import Members
from .steps import Step


class CurrentJob:
    """The job that is being worked on. A job's function receives it if it has a second parameter."""

    def __init__(self, held: HeldJob, attempt: int, keep: float | None = None) -> None:
        """`attempt` is 1 for the first attempt. `keep` is the worker's default for the lease of results."""
        self._held, self._keep, self.id, self.attempt = held, keep, held.id, attempt
        self._outage = outage.current.get()
        # The headers that the job was added with, such as the id of a trace.
        self.headers = held.headers
        self.is_late = False
        # The request of `finish`, unless it was refused, and the result that it carries.
        self._finishing: asyncio.Task[Members] | None = None
        self._result: str | None = None
        # Whether the worker has gone on. Its session may then hold another job.
        self._is_over = False

    @classmethod
    async def of(cls, held: HeldJob, keep: float | None = None) -> "CurrentJob":
        """Creates the object for the job's present attempt."""
        return cls(held, held.attempt, keep)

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

    async def finish(self, *steps: Step, result: str | None = None) -> None:
        """Atomically stores the result, runs the steps and ends the job. The function's return value is then ignored.

        Raises `session-expired` if the job is lost. After a refusal the job is still running. But if its id already has a result, it ends
        without the steps: `statement-failed`.
        """
        held, text = self._held, stored_result(self._held.seat.queue, steps, result)
        if self._finishing:
            raise RuntimeError(f"job {self.id} is finished already")
        status = "lost"
        if not (self.is_lost or self._is_over):
            with outage.during(self._outage):
                self._finishing, self._result = held.seat.sessions.go_on(self._send([*steps], text)), text
            status = (await asyncio.shield(self._finishing))["status"]
        if status == "lost":
            raise StarlingError("session-expired", f"job {self.id} is no longer with this function, so it cannot be finished")
        if status == "duplicate" and steps:
            raise duplicate(held)

    async def _send(self, steps: list[Step], result: str | None) -> Members:
        try:
            return await self._held.end("finish", steps or None, result=result, keep=self._keep)
        except Exception as error:
            if not isinstance(error, StarlingError) or is_hopeless(error):
                self._finishing = None
            raise

    async def _close(self) -> Members | None:
        """Refuses further calls of `finish`. Returns the reply to an earlier one, which has ended the job."""
        self._is_over = True
        if self._finishing:
            await asyncio.wait({self._finishing})
        return self._finishing.result() if self._finishing else None
