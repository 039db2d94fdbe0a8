"""Runs the jobs of a queue."""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable, Coroutine
from dataclasses import dataclass
from types import FrameType, TracebackType
from typing import Any, Protocol

from . import outage
from .attempts import LONGEST_PAUSE, JobCancelled, JobFailure, log
from .current_job import CurrentJob
from .errors import LeftToOthers, PermanentError, RetryLater, StarlingError
from .functions import CLEANING
from .held_job import HeldJob
from .interruptions import FunctionExited
from .jobs import Backoff, check_attempts, check_keep, check_seconds, pauses
from .reporting import keep_reporting
from .taker import URGENT, Taker
from .turns import Turns

# The maximum length of a result whose request also takes the next job. That request repeats the result for each kind of job.
SMALL = 4096
# Seconds by which a failed job may return later than planned.
LATE = 0.2
# Seconds between two checks of whether a running job was cancelled.
WATCHING = 1.0
# The attempts of a job that has no limit. Each failure of such a job ends a worker.
DEFAULT_ATTEMPTS = 5


class Function(Protocol):
    """Computes the result of a job. It ends within a few seconds after it is cancelled."""

    # Whether the function takes a `CurrentJob` in addition to the job's text.
    wants_job: bool

    def __call__(self, what: str, job: CurrentJob | None) -> Coroutine[Any, Any, object]: ...

    def frames(self, task: asyncio.Task[object]) -> list[FrameType]:
        """Returns the stack of the function that this task has called, the innermost frame first."""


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

    def __post_init__(self) -> None:
        """Raises ValueError for invalid options."""
        check_attempts(self.attempts)
        check_seconds("limit", self.limit)
        check_keep(self.keep)
        pauses(self.backoff)
        if not isinstance(self.concurrency, int) or self.concurrency < 1:
            raise ValueError(f"concurrency must be a positive integer, not {self.concurrency!r}")


class Work:
    """Takes and runs jobs, several at a time, until none arrives or it is stopped."""

    def __init__(self, taker: Taker, function: Function, rules: Rules, turns: Turns) -> None:
        self.taker, self.function, self.rules, self.turns = taker, function, rules, turns
        self.done = self.busy = 0
        # The time by which all failed jobs will have returned for their retry.
        self.returning = 0.0
        self.stopping = asyncio.Event()
        self.outage = outage.Outage(taker.spaces.queue)
        self.error: Exception | None = None
        # The last exception of a function that `fail` has raised.
        self.raised: Exception | None = None

    def stop(self) -> None:
        """Stops taking jobs. `run` returns after the running ones."""
        self.stopping.set()
        self.outage.is_awaited = False

    async def run(self) -> int:
        """Returns the number of stored results. Without a limit on attempts, raises the first exception of a job."""
        self.taker.sessions.settle()
        # Start the heartbeat process now, because a job may block this one in a long call in C.
        self.taker.sessions.heartbeat.start()
        ended = asyncio.Event()
        reporting = asyncio.create_task(keep_reporting(self.taker.sessions, self.taker.spaces, self.taker.name, ended))
        with outage.during(self.outage):
            slots = [asyncio.create_task(self.slot()) for _ in range(self.rules.concurrency)]
        try:
            await asyncio.wait(slots)
        except asyncio.CancelledError:
            self.outage.is_awaited = False
            for slot in slots:
                slot.cancel()
            await asyncio.wait(slots)
            raise
        finally:
            self.outage.is_awaited = False
            ended.set()
            self.taker.sessions.go_on(asyncio.wait({reporting}))
        # Wait until cancelled takes have ended, so that none of them delays a later job.
        await self.taker.sessions.finish_cleanup(CLEANING)
        for slot in slots:
            slot.result()
        if self.error:
            raise self.error.error if isinstance(self.error, FunctionExited) else self.error
        return self.done

    async def slot(self) -> None:
        """Runs one job after another."""
        held, idle_since = None, time.monotonic()
        try:
            while held := held or await self.next(time.monotonic() - idle_since):
                if self.stopping.is_set():
                    return await held.release()
                self.busy += 1
                try:
                    ended, held = held, await self.do_unless_lost(held)
                    if not ended.is_left_to_others:
                        idle_since = time.monotonic()
                except BaseException:
                    # This does nothing if the job has already ended.
                    self.put_back(held)
                    raise
                finally:
                    self.busy -= 1
        except Exception as error:
            # The other slots finish their running jobs.
            self.error = self.error or error
            self.stop()

    def put_back(self, held: HeldJob | None) -> None:
        """Releases a job in the background."""
        if held:
            self.taker.sessions.go_on(held.release())

    async def next(self, idle: float) -> HeldJob | None:
        """Waits for a job, after `idle` seconds without one. Returns None if the work is over."""
        while not self.stopping.is_set():
            timeout = math.inf if self.rules.timeout is None else self.rules.timeout - idle
            # Keep waiting while jobs are running or awaiting a retry, because they may return to the queue.
            timeout = max(timeout, self.returning - time.monotonic(), 1.0 if self.busy else 0.0)
            taking, stopping = asyncio.create_task(self.take(timeout)), asyncio.create_task(self.stopping.wait())
            try:
                await asyncio.wait({taking, stopping}, return_when=asyncio.FIRST_COMPLETED)
                if taking.done() and (held := taking.result()):
                    return held
                if taking.done() and not self.busy and self.returning <= time.monotonic():
                    return None
            except asyncio.CancelledError:
                if taking.done() and not taking.cancelled() and not taking.exception() and (held := taking.result()):
                    self.put_back(held)
                raise
            finally:
                taking.cancel()
                stopping.cancel()
        return None

    async def take(self, timeout: float) -> HeldJob | None:
        """Takes a job. Goes on if a session expires before the job has begun, because the job has then returned."""
        while True:
            try:
                return await self.taker.take(timeout)
            except StarlingError as error:
                if error.code != "session-expired":
                    raise

    async def do_unless_lost(self, held: HeldJob) -> HeldJob | None:
        """Like `do`, but goes on if the job's session has expired, for example because the machine slept."""
        try:
            return await self.do(held)
        except StarlingError as error:
            # The function's own use of the client may raise the same error.
            if error.code != "session-expired" or error is self.raised:
                raise
            log.warning("job %d of queue %r has returned, because this worker was silent for too long", held.job_id, held.spaces.queue)
            self.put_back(held)
            return None

    async def do(self, held: HeldJob) -> HeldJob | None:
        """Runs a job. Returns the next job if the same request has taken one."""
        if held.has_died and not await self.survives(held):
            return None
        if held.has_died and self.turns.places > 1:
            # The job may have killed its worker. It runs alone, so that another death can be blamed on it.
            async with self.turns.alone():
                await self.taker.begin(held, is_alone=True)
                return await self.attempt(held)
        async with self.turns:
            return await self.attempt(held)

    async def survives(self, held: HeldJob) -> bool:
        """Counts a death against a job that was alone with its worker. Returns whether the job runs again."""
        if await held.is_cancelled():
            await self.fail(held, JobCancelled("it was cancelled"), 1)
        elif held.has_died_alone:
            await self.report(await held.count_death(held.job.attempts or self.rules.attempts or DEFAULT_ATTEMPTS))
        if not held.is_over:
            log.warning("job %d of queue %r runs again, because its worker died", held.job_id, held.spaces.queue)
        return not held.is_over

    async def watch(self, held: HeldJob, running: "asyncio.Task[object]", limit: float | None) -> bool:
        """Waits until the function ends, or its time is over. Returns True as soon as the job is cancelled."""
        end = time.monotonic() + (limit or math.inf)
        asking: asyncio.Task[bool] | None = None
        try:
            while not (await asyncio.wait({running}, timeout=min(WATCHING, end - time.monotonic())))[0] and time.monotonic() < end:
                if asking and asking.done() and not asking.exception() and asking.result():
                    return True
                # The answer may take long, and must hold up neither the result nor the time limit.
                if not asking or asking.done():
                    asking = asyncio.create_task(held.is_cancelled())
                    asking.add_done_callback(lambda done: done.cancelled() or done.exception())
            return False
        finally:
            if asking:
                asking.cancel()

    async def attempt(self, held: HeldJob) -> HeldJob | None:
        """Calls the function, and ends the job. Returns the next job if the same request has taken one."""
        attempts = held.job.attempts or self.rules.attempts
        limit = held.job.limit or self.rules.limit
        held.sessions.heartbeat.limit(held.session, limit)
        job = await CurrentJob.of(held) if self.function.wants_job else None
        # The function's own requests keep their timeouts.
        with outage.during(None):
            running = asyncio.create_task(self.function(held.job.what, job))
        try:
            is_cancelled = await self.watch(held, running, limit)
        except asyncio.CancelledError:
            running.cancel()
            await asyncio.wait({running}, timeout=CLEANING)
            await held.release()
            raise
        if not running.done():
            if job:
                job.is_late = True
            late = JobCancelled("it was cancelled") if is_cancelled else TimeoutError(f"it took longer than its limit of {limit:g} s")
            for frame in self.function.frames(running):
                late.__traceback__ = TracebackType(late.__traceback__, frame, frame.f_lasti, frame.f_lineno or 0)
            running.cancel()
            await self.fail(held, late, 1 if is_cancelled else attempts)
            # The function may be cleaning up.
            await asyncio.wait({running})
            return None
        if running.cancelled():
            await held.release()
            return None
        if isinstance(error := running.exception(), Exception):
            await self.end_without_result(held, error, attempts)
            return None
        return await self.store(held, running.result(), attempts)

    async def end_without_result(self, held: HeldJob, error: Exception, attempts: int | None) -> None:
        """Ends the attempt of a function that has raised."""
        if isinstance(error, PermanentError):
            await self.fail(held, error, 1)
        elif await held.is_cancelled():
            # A short attempt ends before the first check.
            await self.fail(held, JobCancelled("it was cancelled"), 1)
        elif isinstance(error, RetryLater):
            held.is_left_to_others = isinstance(error, LeftToOthers)
            await self.put_off(held, error.seconds)
        else:
            await self.fail(held, error, attempts)

    async def put_off(self, held: HeldJob, seconds: float) -> None:
        """Releases the job for later, without using an attempt."""
        await held.release(seconds)
        self.taker.note_put_back(held)
        if not held.is_left_to_others:
            self.expect_back(seconds)

    async def fail(self, held: HeldJob, error: Exception, attempts: int | None) -> None:
        """Counts the failed attempt. Without a limit on attempts, also raises the error."""
        backoff = [0.0] if attempts is None else pauses(self.rules.backoff)
        if failure := await held.fail(error, attempts or DEFAULT_ATTEMPTS, backoff):
            if failure.retry_in is not None:
                self.taker.note_put_back(held)
            self.expect_back(failure.retry_in)
            await self.report(failure)
        if attempts is None:
            self.raised = error
            raise error

    def expect_back(self, seconds: float | None) -> None:
        """Notes that a job returns. A worker with a timeout waits only for those that come soon."""
        if seconds is not None and seconds <= LONGEST_PAUSE:
            self.returning = max(self.returning, time.monotonic() + seconds + LATE)

    async def report(self, failure: JobFailure) -> None:
        """Logs a failed attempt, and calls the program's hook."""
        failure.log()
        try:
            if self.rules.on_failure:
                await self.rules.on_failure(failure)
        except Exception:
            log.exception("on_failure has failed for job %d of queue %r", failure.id, failure.queue)

    async def store(self, held: HeldJob, result: object, attempts: int | None) -> HeldJob | None:
        """Stores the result, and ends the job. Returns the next job if the same request has taken one."""
        result = "" if result is None else result
        try:
            if self.stopping.is_set() or not isinstance(result, str) or len(result) > SMALL:
                # Other slots change `done` while this one waits.
                is_new = await held.store(result, self.rules.keep)
                self.done += is_new
                return None
            urgent = self.taker.alternatives(begins=True)[URGENT]
            is_new, following = await held.store_and_take(result, self.rules.keep, urgent, self.taker.receive)
            self.done += is_new
            return following
        except (StarlingError, TypeError, ValueError) as error:
            if not held.is_over:
                # The function has done its work, and another attempt would give an invalid result again.
                await self.fail(held, error, 1)
                return None
            if not (isinstance(error, StarlingError) and error.is_final):
                raise
            # The result was refused, and the job was marked as failed.
            await self.report(held.failure(error, await held.attempt(), None))
            if attempts is None:
                raise
            return None
