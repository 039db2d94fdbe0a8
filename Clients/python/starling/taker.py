"""Takes the jobs of a queue, the most urgent first."""

import asyncio
import os
import socket
import time

from .errors import StarlingError
from .held import Held
from .held_job import HeldJob
from .jobs import RUNNING, Spaces
from .operations import Done, Found, Transaction
from .schedules import Schedules
from .session import Session
from .sessions import Sessions
from .steps import Alternative, Step, bind, bound, hold, id_of, read, take_if_any, transaction, write
from .templates import ANY

# Seconds after which a worker checks whether a paused queue was resumed.
PAUSED = 2.0
# Indices into `alternatives`.
PAUSE, JOBS, TICK = 0, range(1, 5), 5
# The first alternatives, for a request that must stay small. It does not wait, so the next request can look for the others.
URGENT = slice(4)


class Taker:
    """Takes the jobs of one queue, and runs its schedules when they are due."""

    def __init__(self, sessions: Sessions, spaces: Spaces, schedules: Schedules) -> None:
        self.sessions, self.spaces, self.schedules = sessions, spaces, schedules
        self.worker = f"{socket.gethostname()} {os.getpid()}"
        self.turns = 0
        self.known: dict[tuple[bool, bool], list[Alternative]] = {}

    def alternatives(self, is_large: bool = False) -> list[Alternative]:
        """Returns the alternatives in order of priority. The first matches a pause, and the last a schedule that is due.

        - is_large: the next job leaves no room for the steps that start it, so they follow in a separate request.
        """
        self.turns += 1
        # Alternate between plain jobs and jobs with options, so that neither kind starves.
        key = (self.turns % 2 == 0, is_large)
        if key not in self.known:
            self.known[key] = self._alternatives(*key)
        return self.known[key]

    def beginning(self, id: object, what: object) -> list[Step]:
        """Returns the steps that start a job. The first one finds a tuple if the job's previous worker has died."""
        running = self.spaces.running
        return [take_if_any(running, id, ANY, ANY, ANY), write(running, id, self.worker, what, "", lease=RUNNING)]

    def _alternatives(self, is_plain_last: bool, is_large: bool) -> list[Alternative]:
        steps = [] if is_large else self.beginning(id_of(0), bound("what"))

        def job(*more: object) -> Alternative:
            return transaction(*steps, guard=hold(self.spaces.jobs, "job", bind("what", str), *more))

        middle = [job("normal", dict), job()] if is_plain_last else [job(), job("normal", dict)]
        # The id of this tuple contains the cluster's time.
        now = write(self.spaces.control, "now", lease=1)
        tick = transaction(now, guard=hold(self.spaces.jobs, "tick", int, int))
        return [transaction(guard=read(self.spaces.control, "paused")), job("high", dict), *middle, job("low", dict), tick]

    async def take(self, timeout: float | None) -> HeldJob | None:
        """Waits for a job. Returns None if none arrives within the timeout."""
        began = time.monotonic()
        is_large = False
        while True:
            try:
                asked = Transaction(self.alternatives(is_large), timeout).later(time.monotonic() - began)
                session, done = await self.sessions.begin(asked, holds=True, undo=self.put_back)
            except StarlingError as error:
                if error.code not in ("statement-failed", "tuple-too-large") or is_large:
                    raise
                is_large = True
                continue
            if job := await self.receive(session, done):
                if is_large:
                    await self.begin(job)
                return job
            if done is None:
                return None
            if done.alternative == PAUSE:
                left = PAUSED if timeout is None else min(PAUSED, timeout - (time.monotonic() - began))
                if left <= 0:
                    return None
                await asyncio.sleep(left)

    async def begin(self, job: HeldJob) -> None:
        """Starts a large job that is already held."""
        try:
            done = await job.session.do(Transaction([transaction(*self.beginning(job.id, ""))], 0.0))
        except BaseException:
            self.sessions.go_on(job.release())
            raise
        job.has_died = bool(done and done.results[1])

    async def put_back(self, session: Session, done: Done | None) -> None:
        """Releases a job that arrived after the caller was cancelled."""
        if held := await self.receive(session, done):
            await held.release()

    async def receive(self, session: Session, done: Done | None) -> HeldJob | None:
        """Returns the job in a reply, or None. The job then owns the session."""
        if done and isinstance(found := done.results[0], Found):
            if done.alternative in JOBS:
                return HeldJob(self.sessions, session, self.spaces, found, has_died=any(done.results[1:2]))
            if done.alternative == TICK and isinstance(now := done.results[1], int):
                await self.schedules.due(Held(self.sessions, session, self.spaces.jobs, found, found.fields), now >> 16)
                return None
        session.let_go()
        self.sessions.give_back(session)
        return None
