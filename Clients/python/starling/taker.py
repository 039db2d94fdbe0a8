"""Takes the jobs of a queue, the most urgent first.

A waiting transaction outlives its worker until the session ends. So a worker goes through three stages, and a dead one neither keeps jobs
from the others for long, nor uses up their attempts:

1. It looks for a job that is there already, and starts it in the same request.
2. It waits for a short time, holds a job, and starts it when it has arrived.
3. It waits until there is a job, and leaves it in the queue. All idle workers wake up then, so this stage is only for quiet times.
"""

import asyncio
import math
import os
import socket
import time

from .errors import StarlingError
from .held import Held
from .held_job import AT_ONCE, HeldJob
from .jobs import PRIORITIES, RUNNING, Spaces
from .operations import Done, Found, ReadAll, Transaction
from .schedules import Schedules
from .session import Session
from .sessions import Sessions
from .steps import Alternative, Step, bind, bound, hold, id_of, read, take_if_any, transaction, write
from .templates import ANY, template_json

# Seconds after which a worker checks whether a paused queue was resumed.
PAUSED = 2.0
# The longest wait of the second stage.
HOLDING = 1.0
# The longest text of a job that is copied to its running record in a separate request.
COPIED = 16_384
# The longest text of a job that can overtake others. The request repeats it.
OVERTAKING = 100_000
# Indices into `alternatives`. The others are jobs.
PAUSE, TICK = 0, 1
# The index of the first alternative of each priority.
FIRST = {"high": 2, "normal": 3, "low": 5}
# The first alternatives, for a request that must stay small. It does not wait, so the next request can look for the others.
URGENT = slice(5)


class Taker:
    """Takes the jobs of one queue, and runs its schedules when they are due."""

    def __init__(self, sessions: Sessions, spaces: Spaces, schedules: Schedules, concurrency: int = 1) -> None:
        self.sessions, self.spaces, self.schedules = sessions, spaces, schedules
        self.name = f"{socket.gethostname()} {os.getpid()}"
        # The name in a running record tells the next worker whether the job was alone when this one died.
        self.worker = f"{self.name} ({concurrency}{AT_ONCE}" if concurrency > 1 else self.name
        self.turns = 0
        # The newest job that was put back, by its priority or None without options. And the priorities of those that none has overtaken.
        self.newest: dict[str | None, int] = {}
        self.owed: list[str | None] = []
        self.known: dict[tuple[bool, bool], list[Alternative]] = {}
        kinds: list[tuple[object, ...]] = [("tick", int, int), ("job", str), *(("job", str, priority, dict) for priority in PRIORITIES)]
        self.watching = [transaction(guard=read(spaces.jobs, *kind)) for kind in kinds]

    def alternatives(self, begins: bool) -> list[Alternative]:
        """Returns the alternatives in order of priority. A schedule that is due comes before all jobs, so that no backlog stops it.

        - begins: whether to include the steps that start the job.
        """
        self.turns += 1
        # Alternate between plain jobs and jobs with options, so that neither kind starves.
        key = (self.turns % 2 == 0, begins)
        if key not in self.known:
            self.known[key] = self._alternatives(*key)
        return self.known[key]

    def beginning(self, id: object, what: object, worker: str = "") -> list[Step]:
        """Returns the steps that start a job. The first one finds a tuple if the job's previous worker has died."""
        running = self.spaces.running
        return [take_if_any(running, id, ANY, ANY, ANY), write(running, id, worker or self.worker, what, "", lease=RUNNING)]

    def _alternatives(self, is_plain_last: bool, begins: bool) -> list[Alternative]:
        steps = self.beginning(id_of(0), bound("what")) if begins else []

        def job(*more: object) -> Alternative:
            return transaction(*steps, guard=hold(self.spaces.jobs, "job", bind("what", str), *more))

        middle = [job("normal", dict), job()] if is_plain_last else [job(), job("normal", dict)]
        # The id of this tuple contains the cluster's time.
        now = write(self.spaces.control, "now", lease=1)
        tick = transaction(now, guard=hold(self.spaces.jobs, "tick", int, int))
        return [transaction(guard=read(self.spaces.control, "paused")), tick, job("high", dict), *middle, job("low", dict)]

    async def take(self, timeout: float | None) -> HeldJob | None:
        """Waits for a job. Returns None if none arrives within the timeout."""
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"timeout must be a number of seconds, or None for forever, not {timeout}")
        end = time.monotonic() + (math.inf if timeout is None else timeout)

        def left() -> float:
            return max(0.0, end - time.monotonic())

        while True:
            session, done = await self.overtake() or await self.look()
            if done is None and left():
                self.sessions.give_back(session)
                session, done = await self.ask(min(HOLDING, left()), begins=False)
            if job := await self.receive(session, done):
                if done and len(done.results) == 1:
                    await self.begin(job)
                return job
            if done and done.alternative == TICK:
                continue
            if not left():
                return None
            if done:
                await asyncio.sleep(min(PAUSED, left()))
            elif not await self.watch(left()):
                return None

    async def watch(self, timeout: float) -> bool:
        """Waits until there is a job or a tick. Returns False if none arrives in time."""
        # With `holds`, the request is repeated if its session expires, for example because the machine slept.
        session, done = await self.sessions.begin(Transaction(self.watching, timeout), holds=True)
        session.let_go()
        self.sessions.give_back(session)
        return done is not None

    def note_put_back(self, held: HeldJob) -> None:
        """Notes a job that has failed or was put off, so that a newer one comes next."""
        priority = held.job.priority if len(held.fields) > 2 else None
        self.newest[priority] = max(held.id, self.newest.get(priority, 0))
        self.owed.append(priority)

    async def overtake(self) -> tuple[Session, Done | None] | None:
        """After a job was put back, holds the next one that is newer than all such jobs. Returns None if it is the turn of the oldest.

        Those jobs return to their old places, so a few of them could otherwise keep a worker busy for ever.
        """
        if not self.owed:
            return None
        priority = self.owed.pop()
        rest = (priority, dict) if priority else ()
        page = await self.sessions.cluster.ask(
            ReadAll(self.spaces.jobs, template_json(("job", str, *rest)), 1, False, self.newest[priority])
        )
        if not page.tuples or len(what := page.tuples[0].fields[1]) > OVERTAKING:
            return None
        alternatives = [*self.alternatives(begins=False)]
        alternatives.insert(FIRST[priority or "normal"], transaction(guard=hold(self.spaces.jobs, "job", what, *rest)))
        return await self.sessions.begin(Transaction(alternatives, 0.0), holds=True, undo=self.put_back)

    async def look(self) -> tuple[Session, Done | None]:
        """Takes and starts a job that is there already."""
        try:
            return await self.ask(0.0, begins=True)
        except StarlingError as error:
            if error.code not in ("statement-failed", "tuple-too-large"):
                raise
        # A large job leaves no room for the steps that start it.
        return await self.ask(0.0, begins=False)

    async def ask(self, timeout: float, begins: bool) -> tuple[Session, Done | None]:
        return await self.sessions.begin(Transaction(self.alternatives(begins), timeout), holds=True, undo=self.put_back)

    async def begin(self, job: HeldJob, is_alone: bool = False) -> None:
        """Starts a job that is already held. With `is_alone`, starts it anew as this worker's only job."""
        steps = self.beginning(job.id, job.job.what if len(job.job.what) <= COPIED else "", self.name if is_alone else "")
        beginning = self.sessions.go_on(job.session.do(Transaction([transaction(*steps)], 0.0)))

        async def release() -> None:
            # The running record must be written before it is removed.
            await asyncio.wait({beginning})
            await job.release()

        try:
            done = await asyncio.shield(beginning)
        except BaseException:
            self.sessions.go_on(release())
            raise
        job.record = done and done.results[1]

    async def put_back(self, session: Session, done: Done | None) -> None:
        """Releases a job that arrived after the caller was cancelled."""
        if held := await self.receive(session, done):
            await held.release()

    async def receive(self, session: Session, done: Done | None) -> HeldJob | None:
        """Returns the job in a reply, or None. The job then owns the session."""
        if done and isinstance(found := done.results[0], Found):
            if done.alternative > TICK:
                return HeldJob(self.sessions, session, self.spaces, found, record=next(iter(done.results[1:2]), None))
            if done.alternative == TICK and isinstance(now := done.results[1], int):
                await self.schedules.due(Held(self.sessions, session, self.spaces.jobs, found, found.fields), now >> 16)
                return None
        session.let_go()
        self.sessions.give_back(session)
        return None
