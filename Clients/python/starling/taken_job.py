"""Jobs that a program takes and ends by itself, without `work`."""

import functools
import math
import os
import time
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

from . import outage
from .attempts import Reporter
from .errors import PermanentError, StarlingError
from .held import Held
from .held_job import HeldJob, duplicate
from .jobs import Spaces, checked_result, stored_result, worker_name
from .operations import Found
from .seat import Seat
from .sessions import Sessions
from .steps import Step

Result = TypeVar("Result")
# The attempts of a job without a limit of its own.
UNLIMITED = 2**31 - 1


class TakenJob(Held[tuple[Any, ...]]):
    """A job with the methods of a held tuple. It stays held if its ending is refused, so the program can choose another.

    If the program drops the job instead, or leaves its block, the refusal counts as a failed attempt.
    """

    def __init__(self, held: HeldJob) -> None:
        self.held, taken = held, held.taken
        fields = ("job", held.what, taken["priority"], taken["options"]) if "options" in taken else ("job", held.what)
        super().__init__(held.seat.sessions, held.session, Spaces.of(held.seat.queue).jobs, Found(int(taken["tuple"]), fields), fields)

    def __del__(self) -> None:
        if not self.is_over:
            self.sessions.abandon(functools.partial(give_up, self.held, self.refusal))

    async def __aexit__(self, kind: object, *_: object) -> None:
        if refusal := self.refusal:
            await self.end(lambda: self.held.fail(refusal, is_permanent=False))
        else:
            await super().__aexit__(kind)

    @classmethod
    async def take(cls, sessions: Sessions, queue: str, timeout: float | None) -> "TakenJob | None":
        """Waits for a job. Returns None if none arrives within the timeout."""
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"timeout must be a number of seconds, or None for forever, not {timeout}")
        end = time.monotonic() + (math.inf if timeout is None else timeout)
        seat = Seat(sessions, queue, Reporter(sessions, queue).notice)
        try:
            with outage.outlasted(timeout):
                while True:
                    reply = await seat.take({"worker": worker_name(), "attempts": UNLIMITED}, max(0.0, end - time.monotonic()))
                    if reply["status"] == "job":
                        return cls(HeldJob(seat, reply))
                    if reply["status"] == "none" and time.monotonic() >= end:
                        await seat.vacate()
                        return None
        except BaseException:
            seat.leave()
            raise

    async def acknowledge(self) -> None:
        await self.finish()

    async def finish(self, *steps: Step, result: str | None = None) -> None:
        """Atomically stores the result, runs the steps and ends the job. The default result is the empty one.

        After a refusal the job is still held. But if its id already has a result, it ends without the steps: `statement-failed`.
        """
        text = stored_result(self.held.seat.queue, steps, result)
        if await self.end(lambda: self._complete([*steps], text)) is False and steps:
            raise duplicate(self.held)

    async def finish_unless_done(self, *steps: Step, result: str | None = None) -> bool:
        """Like `finish`, for steps that fail if the work was already done. In that case it still ends the job, and returns False."""
        text = stored_result(self.held.seat.queue, steps, result)
        return bool(await self.end(lambda: self._complete([*steps], text, may_fail=True)))

    async def release(self, delay: float = 0.0) -> None:
        """Puts the job back after `delay` seconds. This does not count as a failed attempt."""
        if self.process == os.getpid():
            await self.end(lambda: self.held.end("release", delay=delay or None))

    async def store(self, result: object) -> bool:
        """Ends the job with a result. Returns False if it had one already. Releases it if the result is invalid."""
        try:
            text = checked_result(result)
        except (StarlingError, TypeError, ValueError):
            await self.release()
            raise
        return bool(await self.end(lambda: self._complete([], text)))

    async def fail(self, error: BaseException | str, attempts: int) -> bool:
        """Records a failed attempt. Returns whether the job runs again."""
        limit = math.ceil(min(max(1, attempts), UNLIMITED))
        reply = await self.end(functools.partial(self.held.fail, error, isinstance(error, PermanentError), limit))
        return reply is not None and "retry_in" in reply

    async def _complete(self, steps: list[Step], result: str | None, may_fail: bool = False) -> bool:
        try:
            return bool((await self.held.end("finish", steps or None, result=result))["status"] == "done")
        except StarlingError as error:
            if may_fail and error.code == "statement-failed":
                await self.held.end("finish", [], result=result)
                return False
            raise

    async def _end(self, how: Callable[[], Awaitable[Result]]) -> Result:
        try:
            result = await how()
        except BaseException as error:
            if isinstance(error, StarlingError) and (error.is_final or error.is_overload):
                self.is_over, self.refusal = False, str(error)
            else:
                self.sessions.heartbeat.lets_go()
                self.held.seat.leave()
            raise
        self.sessions.heartbeat.lets_go()
        await self.held.seat.vacate()
        if self.held.is_lost:
            raise self._expiry()
        return result


def give_up(held: HeldJob, refusal: str | None) -> None:
    """Ends a job that the program has dropped."""
    if refusal:
        held.seat.sessions.go_on(held.fail(refusal, is_permanent=False)).add_done_callback(lambda _: held.seat.leave())
    else:
        held.seat.leave()
