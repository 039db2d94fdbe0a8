"""A job that this program works on."""

import os
from collections.abc import Awaitable, Callable, Sequence
from typing import Any, TypeAlias

from .attempts import LONGEST_PAUSE, FailedAttempt, JobFailure, WorkerDied, pause_after
from .errors import StarlingError
from .held import Held
from .jobs import Job, Spaces
from .operations import Count, Done, Found, Transaction
from .session import Session
from .sessions import Sessions
from .steps import Alternative, Step, id_of, take_if_any, transaction, write
from .templates import ANY, template_json

# The end of the name of a worker that runs several jobs at once.
AT_ONCE = " at once)"

Receive: TypeAlias = Callable[[Session, Done], "Awaitable[HeldJob | None]"]


class HeldJob(Held[tuple[Any, ...]]):
    """A taken job that is hidden from other workers. Every way of ending it also removes its record in "NAME running"."""

    def __init__(self, sessions: Sessions, session: Session, spaces: Spaces, found: Found, record: object) -> None:
        """`record` is the running record that the job's previous worker has left, if it died while it held the job."""
        super().__init__(sessions, session, spaces.jobs, found, found.fields)
        self.spaces, self.job, self.record = spaces, Job.read(found.fields), record
        # The id by which programs know the job. That of a retried job is older than its tuple.
        first = self.job.option("first", str) or ""
        self.job_id = int(first) if first.isascii() and first.isdecimal() else self.id
        self.traces = [take_if_any(spaces.running, self.id, ANY, ANY, ANY)]
        self.is_left_to_others = False

    @property
    def has_died(self) -> bool:
        """Whether the job's previous worker died while it held the job."""
        return isinstance(self.record, Found)

    @property
    def has_died_alone(self) -> bool:
        """Whether that worker ran no other job. Only then may this one be to blame."""
        return isinstance(self.record, Found) and not str(self.record.fields[1]).endswith(AT_ONCE)

    async def is_cancelled(self) -> bool:
        """Whether somebody has cancelled the job."""
        return await self.sessions.cluster.ask(Count(self.spaces.control, template_json(("cancel", self.id)))) > 0

    async def acknowledge(self) -> None:
        await self.finish()

    async def finish(self, *steps: Step) -> None:
        await super().finish(*steps, *self.job.ended(self.spaces, self.id))

    async def finish_unless_done(self, *steps: Step) -> bool:
        return await super().finish_unless_done(*steps, *self.job.ended(self.spaces, self.id))

    async def release(self, delay: float = 0.0) -> None:
        """Puts the job back after `delay` seconds. This does not count as a failed attempt."""
        if self.process == os.getpid():
            await self.end(lambda: self._release(delay))

    async def _release(self, delay: float = 0.0) -> None:
        await self.session.do(Transaction([transaction(*self.traces)], 0.0))
        await self.session.release(delay)

    async def store(self, result: object, keep: float | None) -> bool:
        """Ends the job, and stores its result. Returns False if it already had a result."""
        steps = self.job.done(self.spaces, self.id, result, keep)
        return bool(await self.end(lambda: self._store(steps)))

    async def _store(self, steps: list[Step]) -> bool:
        if await self._finish([transaction(*steps)], may_fail=True):
            return True
        # Another worker stored a result first, so only remove the job's records.
        await self.sessions.do(Transaction([transaction(*self.job.ended(self.spaces, self.id))], 0.0))
        return False

    async def store_and_take(
        self, result: object, keep: float | None, alternatives: list[Alternative], receive: Receive
    ) -> "tuple[bool, HeldJob | None]":
        """Like `store`, but also takes the next job, if there is one, in the same request.

        `receive` takes over the session for that job.
        """
        steps = self.job.done(self.spaces, self.id, result, keep)
        both = [transaction(*each["steps"], *steps, guard=each["guard"]) for each in alternatives]

        async def store() -> tuple[bool, HeldJob | None]:
            taken = self.session.let_go()
            try:
                done = await self.session.do(Transaction([*both, transaction(*steps)], 0.0), holds=True)
            except StarlingError as error:
                if not error.is_final:
                    raise
                # The job already has a result, or the next job is too large for the same transaction.
                self.session.keep_on(taken)
                return await self._store(steps), None
            assert done, "the last alternative has no guard"
            self.has_session = False
            return True, await receive(self.session, done)

        return await self.end(store) or (False, None)

    async def attempt(self) -> int:
        """Returns the number of this attempt, starting at 1."""
        last = await FailedAttempt.last(self.sessions.cluster, self.spaces, self.id)
        return last.number + 1 if last else 1

    def failure(self, error: BaseException, attempt: int, retry_in: float | None) -> JobFailure:
        """Describes a failed attempt of this job."""
        return JobFailure(self.spaces.queue, self.job_id, self.job.what, self.job.headers, attempt, error, retry_in)

    async def count_death(self, attempts: int) -> JobFailure:
        """Counts the death of the previous worker as a failed attempt. The job is still held, unless that was its last attempt."""
        error = WorkerDied("its worker died")
        attempt, pause = await self._count(error, attempts, [0])
        if pause is None:
            await self.end(lambda: self._give_up(attempt.error))
        return self.failure(error, attempt.number, pause)

    async def fail(self, error: BaseException | str, attempts: int, backoff: Sequence[float] = ()) -> JobFailure | None:
        """Counts a failed attempt, and retries the job later unless it has used all its attempts. Returns None if it has already ended.

        - backoff: the pauses before retries, if the job has none of its own.
        """

        async def fail() -> JobFailure:
            attempt, pause = await self._count(error, attempts, self.job.backoff or backoff)
            await (self._give_up(attempt.error) if pause is None else self._release(pause))
            return self.failure(Exception(error) if isinstance(error, str) else error, attempt.number, pause)

        return await self.end(fail)

    async def _count(self, error: BaseException | str, attempts: int, backoff: Sequence[float]) -> tuple[FailedAttempt, float | None]:
        """Records a failed attempt. Also returns the seconds until the retry, or None if there is none."""
        attempt = FailedAttempt.of(await self.attempt(), error)
        pause = pause_after(attempt.number, backoff) if attempt.number < attempts else None
        # If this session has expired, the next worker counts the attempt.
        await self.session.do(Transaction([transaction(*attempt.steps(self.spaces, self.id, pause))], 0.0))
        return attempt, pause

    async def _give_up(self, error: str) -> None:
        # The cluster would acknowledge the largest jobs, but refuse their records, which also contain the id. So these jobs return instead.
        if len(self.job.what.encode()) > (1 << 20) - 32:
            await self._release(LONGEST_PAUSE)
        else:
            await self._finish([transaction(*self.job.failed(self.spaces, self.id, error))])

    async def write_back(self, error: StarlingError) -> None:
        """Marks the job as failed, because its result was refused and would be refused again.

        If that is refused too, retries it much later.
        """
        again = self.job._replace(options={"id": str(self.id), **self.job.options})
        later = [write(self.spaces.jobs, *again.fields, delay=LONGEST_PAUSE)]
        if (key := self.job.option("unique", str)) is not None:
            later.append(write(self.spaces.control, "unique", key, id_of(1)))
        try:
            await self.sessions.do(Transaction([transaction(*self.job.failed(self.spaces, self.id, str(error)))], 0.0))
        except StarlingError as problem:
            if not problem.is_final:
                raise
            await self.sessions.do(Transaction([transaction(*later, *self.job.ended(self.spaces, self.id))], 0.0))
