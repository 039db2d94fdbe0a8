"""One call of a job's function, and the verb that follows from it."""

import asyncio
import math
import time
from types import TracebackType

from . import outage
from .attempts import JobCancelled, log
from .crew import Crew
from .current_job import CurrentJob
from .errors import LeftToOthers, PermanentError, RetryLater, StarlingError
from .held_job import HeldJob, is_hopeless
from .jobs import checked_result, pauses
from .operations import Members

# Seconds between two checks of whether a running job was cancelled.
WATCHING = 1.0


class JobRun:
    """Runs a job within its time limit, and tells the cluster how it has ended."""

    def __init__(self, crew: Crew, held: HeldJob) -> None:
        self.crew, self.held = crew, held
        self.limit: float | None = held.taken.get("limit")
        self.limit_end = time.monotonic() + (self.limit or math.inf)
        self.is_left_to_others = False
        # The reply of the take that came with the result.
        self.following: Members = {"status": "again"}

    async def run(self) -> None:
        """Raises the function's error if neither the job nor the worker has a limit on attempts."""
        held, heartbeat = self.held, self.held.seat.sessions.heartbeat
        self.crew.jobs.add(held)
        heartbeat.holds()
        heartbeat.limit(held.session, self.limit)
        try:
            await self.attempt()
        finally:
            heartbeat.lets_go()
            self.crew.jobs.discard(held)
        if held.is_lost:
            log.warning("job %d of queue %r has returned, because this worker was silent for too long", held.id, held.seat.queue)

    async def attempt(self) -> None:
        job = await CurrentJob.of(self.held, self.crew.rules.keep) if self.crew.function.wants_job else None
        # The function's own requests keep their timeouts.
        with outage.during(None):
            running = asyncio.create_task(self.crew.function(self.held.what, job))
        try:
            is_cancelled = await self.watch(running)
        except asyncio.CancelledError:
            await interrupt(running, job)
            if not await self.is_finished_by(job, running):
                await self.held.end("release")
            raise
        late = None
        if is_interrupted := not running.done():
            if is_cancelled or self.limit_end <= self.crew.grace_end:
                late = self.lateness(running, is_cancelled)
            # The function ends first, so that no retry runs beside it.
            await interrupt(running, job)
        if await self.is_finished_by(job, running):
            return
        if late:
            await self.fail(late, is_permanent=is_cancelled)
        elif is_interrupted:
            await self.held.end("release")
            log.warning("job %d of queue %r returns to its queue, because its worker stops", self.held.id, self.held.seat.queue)
        elif running.cancelled():
            # A signal ends the program. Its cancellation of the worker may come later, and this job must not be taken again until then.
            self.crew.stop()
            await self.held.end("release")
        elif isinstance(error := running.exception(), RetryLater):
            await self.put_off(error)
        elif isinstance(error, Exception):
            await self.fail(error, is_permanent=isinstance(error, PermanentError))
        else:
            await self.store(running.result())

    def lateness(self, running: "asyncio.Task[object]", is_cancelled: bool) -> Exception:
        """Returns the error of a function that must be interrupted, with the place that it has reached."""
        late = JobCancelled("it was cancelled") if is_cancelled else TimeoutError(f"it took longer than its limit of {self.limit:g} s")
        for frame in self.crew.function.frames(running):
            late.__traceback__ = TracebackType(late.__traceback__, frame, frame.f_lasti, frame.f_lineno or 0)
        return late

    async def is_finished_by(self, job: CurrentJob | None, running: "asyncio.Task[object]") -> bool:
        """Whether the function has called `finish`. Its later outcome cannot change the job, so it is only logged."""
        if not job or not (reply := await job._close()):
            return False
        self.crew.done += reply["status"] == "done"
        if running.cancelled():
            if not job.is_late:
                # A signal ends the program.
                self.crew.stop()
        elif error := running.exception():
            log.error("job %d of queue %r has ended, but its function has raised", job.id, self.held.seat.queue, exc_info=error)
        elif running.result() not in (None, "", job._result):
            log.warning("job %d of queue %r was finished, so its return value is dropped: pass `result`", job.id, self.held.seat.queue)
        return True

    @property
    def time_left(self) -> float:
        return min(self.limit_end, self.crew.grace_end) - time.monotonic()

    async def watch(self, running: "asyncio.Task[object]") -> bool:
        """Waits until the function ends, or its time is over. Returns True as soon as the job is cancelled."""
        asking: asyncio.Task[bool] | None = None
        try:
            while not (await asyncio.wait({running}, timeout=min(WATCHING, self.time_left)))[0] and self.time_left > 0:
                if asking and asking.done() and not asking.exception() and asking.result():
                    return True
                # The answer may take long, and must hold up neither the result nor the time limit.
                if not asking or asking.done():
                    asking = asyncio.create_task(self.held.is_cancelled())
                    asking.add_done_callback(lambda done: done.cancelled() or done.exception())
            return False
        finally:
            if asking:
                asking.cancel()

    async def put_off(self, later: RetryLater) -> None:
        reply = await self.held.end("release", delay=later.seconds)
        self.is_left_to_others = isinstance(later, LeftToOthers)
        if reply.get("cancelled"):
            await self.crew.reporter.failure(await self.held.failure(later, reply))
        elif not self.is_left_to_others:
            self.crew.expect_back(later.seconds)

    async def fail(self, error: Exception, is_permanent: bool) -> None:
        held = self.held
        reply = await held.fail(error, is_permanent, held.attempts, pauses(self.crew.rules.backoff))
        if held.is_lost:
            return
        # A job that is too large for the list of failed jobs returns after its last attempt, too. The worker does not wait for that.
        if reply["status"] == "retry" and not is_permanent and held.attempt < (held.attempts or 0):
            self.crew.expect_back(reply["retry_in"])
        await self.crew.reporter.failure(await held.failure(error, reply))
        if held.attempts is None and not is_permanent and not reply.get("cancelled"):
            raise error

    async def store(self, result: object) -> None:
        """A result that can never be stored ends the retries, because the function has done its work."""
        crew = self.crew
        try:
            text = checked_result(result)
        except (StarlingError, TypeError, ValueError) as error:
            await self.fail(error, is_permanent=True)
            return
        taking = crew.taking if crew.may_take and not crew.stopping.is_set() else None
        try:
            reply = await self.held.end("finish", result=text, keep=crew.rules.keep, next=taking)
        except StarlingError as error:
            if not is_hopeless(error):
                raise
            await self.fail(error, is_permanent=True)
            # Other refusals, such as a missing right, would hit the following jobs, too.
            if self.held.attempts is None and error.code not in ("tuple-too-large", "too-large"):
                raise
            return
        crew.done += reply["status"] == "done"
        self.following = reply.get("next", self.following)


async def interrupt(running: "asyncio.Task[object]", job: CurrentJob | None) -> None:
    """Ends a function, which may clean up for a few seconds."""
    if job:
        job.is_late = True
    running.cancel()
    await asyncio.wait({running})
