"""A work queue that loses no job. See docs/programming/python.md, "Queues". The module `jobs` describes its tuples."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from . import deleting, job_ids
from .attempts import JobFailure
from .bulk import write_all
from .errors import NoMatch, PermanentError, StarlingError
from .functions import Asynchronous, awaited
from .held import Held
from .held_job import HeldJob
from .interruptions import noticing_ctrl_c
from .job_state import Counts, JobState, counts_of, state_of
from .jobs import RUNNING, Backoff, Job, Spaces, job_id
from .operations import Found, Locate, Read, ReadAll, TakeAll, Transaction, Write
from .schedules import Schedule, Schedules
from .sessions import Sessions
from .steps import id_of, read, take, transaction, write
from .taker import Taker
from .templates import template_json, tuple_json
from .terminate import termination
from .turns import Turns
from .work import Function, Rules, Work


class Failed(NamedTuple):
    """A job that has used all its attempts, with its last error."""

    id: int
    job: str
    error: str


class Queue:
    """A work queue. Jobs and results are strings; use JSON for structured data."""

    def __init__(self, sessions: Sessions, name: str) -> None:
        self.name = name
        self._sessions, self._spaces = sessions, Spaces.of(name)
        self._schedules = Schedules(sessions, self._spaces)
        self._taker = Taker(sessions, self._spaces, self._schedules)
        self._works: set[Work] = set()
        # Set if the worker of this queue is part of one that serves several.
        self.shared_turns: Turns | None = None

    async def add(
        self,
        job: str,
        *,
        delay: float | None = None,
        at: datetime | float | None = None,
        priority: str = "normal",
        attempts: int | None = None,
        limit: float | None = None,
        keep: float | None = None,
        unique: str | None = None,
        then: Sequence[str] | str = (),
        backoff: Backoff = None,
        headers: Mapping[str, str] | None = None,
    ) -> int:
        """Adds a job, and returns its id.

        - delay: the seconds until the job can start.
        - at: the time when the job can start, as a datetime with a time zone or as seconds since 1970.
        - priority: "high", "normal" or "low".
        - attempts: the maximum number of attempts.
        - limit: the seconds that an attempt may take.
        - keep: the seconds for which the result is kept. The default is a week.
        - unique: a key. If a job with this key is waiting or running, no job is added, and that job's id is returned.
        - then: a chain of queues. Each result becomes a job in the next queue. The last queue stores its result under the first job's id.
          All jobs of the chain have these options, except `unique`.
        - backoff: the seconds before the first, second and later retries. The last number repeats. The default is 1, 2, 4 … 300.
        - headers: strings that the worker gets with the job, such as the id of a trace.
        """
        made = Job.make(self._spaces.queue, job, priority, attempts, limit, keep, unique, then, backoff, headers)
        steps = [write(self._spaces.jobs, *made.fields, delay=delay, at=at)]
        alternatives = [transaction(*steps)]
        if unique is not None:
            # Read the id of the job that has the key, or else add this job together with the key.
            there = transaction(guard=read(self._spaces.control, "unique", unique, int))
            alternatives = [there, transaction(*steps, write(self._spaces.control, "unique", unique, id_of(1)))]
        done = await self._sessions.do(Transaction(alternatives, 0.0))
        guard, *rest = done.results if done else [None]
        id = await job_ids.job_of(self._sessions.cluster, self._spaces, guard.fields[2]) if isinstance(guard, Found) else rest[0]
        assert isinstance(id, int), "the last alternative has no guard"
        return id

    async def add_all(
        self,
        jobs: Iterable[str],
        *,
        delay: float | None = None,
        at: datetime | float | None = None,
        priority: str = "normal",
        attempts: int | None = None,
        limit: float | None = None,
        keep: float | None = None,
        then: Sequence[str] | str = (),
        backoff: Backoff = None,
        headers: Mapping[str, str] | None = None,
    ) -> list[int]:
        """Adds many jobs, and returns their ids. Each batch of up to 500 is added atomically. The options are those of `add`."""
        if isinstance(jobs, str):
            raise TypeError("add_all takes a list of jobs: use add for one job")
        made = [Job.make(self._spaces.queue, job, priority, attempts, limit, keep, None, then, backoff, headers) for job in jobs]
        return await write_all(self._sessions, [write(self._spaces.jobs, *job.fields, delay=delay, at=at) for job in made], 500)

    async def ask(self, job: str, timeout: float = 60.0) -> str:
        """Adds a job, and waits for a worker to return its result.

        Raises `job-failed` with the error if the job has used all its attempts. Raises `NoMatch` if no result arrives within the timeout;
        no worker starts the job after that.
        """
        written: int = await self._sessions.do(Write(self._spaces.jobs, tuple_json(("job", job)), timeout))
        id = str(written)
        answered = transaction(guard=take(self._spaces.results, id, str))
        given_up = transaction(guard=read(self._spaces.failed, id, str, str))
        done = await self._sessions.do(Transaction([answered, given_up], timeout))
        if done is None or not isinstance(found := done.results[0], Found):
            raise NoMatch(f"no worker has returned a result within {timeout:g} s")
        if done.alternative == 1:
            raise StarlingError("job-failed", found.fields[2])
        result: str = found.fields[1]
        return result

    async def result(self, id: int | str, timeout: float | None = 0.0) -> str | None:
        """Returns the result of the job with this id, or None if there is none within the timeout."""
        found = await self._sessions.cluster.ask(Read(self._spaces.results, template_json((str(job_id(id)), str)), timeout))
        return found and found.fields[1]

    async def progress(self, id: int | str) -> str | None:
        """Returns the progress that the job with this id last reported, or None if it is not running."""
        found = await self._sessions.cluster.ask(Read(self._spaces.running, template_json((await self._tuple(id), str, str, str)), 0.0))
        return found and found.fields[3]

    async def state(self, id: int | str) -> JobState:
        """Returns whether the job is waiting, delayed, running, done or failed, with its attempts, times and last error."""
        return await state_of(self._sessions.cluster, self._spaces, job_id(id))

    async def counts(self) -> Counts:
        """Returns the numbers of waiting, delayed, running and failed jobs."""
        return await counts_of(self._sessions.cluster, self._spaces)

    async def schedule(
        self,
        name: str,
        cron: str,
        job: str,
        zone: str = "UTC",
        *,
        priority: str = "normal",
        attempts: int | None = None,
        limit: float | None = None,
        keep: float | None = None,
        unique: str | None = None,
        then: Sequence[str] | str = (),
        backoff: Backoff = None,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        """Adds the job on a cron schedule, as in `schedule("report", "0 7 * * mon-fri", "weather", "Europe/Berlin")`.

        You can call this at every start of your program: an identical schedule changes nothing, and a different one with the same name
        replaces the old one. If runs were missed while no worker was running, the job runs once. The options are those of `add`.
        With `unique`, runs do not overlap: a run is skipped while the previous one is waiting or running.
        """
        made = Job.make(self._spaces.queue, job, priority, attempts, limit, keep, unique, then, backoff, headers)
        await self._schedules.set(name, cron, zone, made)

    async def unschedule(self, name: str) -> bool:
        """Removes a schedule. Returns False if it does not exist."""
        return await self._schedules.remove(name)

    async def schedules(self) -> list[Schedule]:
        """Returns all schedules of this queue."""
        return [*(await self._schedules.all()).values()]

    async def take(self, timeout: float | None = None) -> Held[Any] | None:
        """Takes the next job, as ("job", what, …). Returns None if no job arrives within the timeout.

        The job stays hidden from other workers while this program is alive. End it with `finish` or `fail`.
        """
        while held := await self._taker.take(timeout):
            if held.has_died_alone and (attempts := held.job.attempts):
                (await held.count_death(attempts)).log()
            if not held.is_over:
                break
        return held

    async def next(self, timeout: float | None) -> Held[Any] | None:
        """An alias of `take`, for programs written for earlier releases."""
        return await self.take(timeout)

    async def wake(self) -> None:
        """Does nothing. It remains for programs written for earlier releases; the cluster now retries failed jobs by itself."""

    async def finish(self, job: Held[Any], result: str | None = None) -> bool:
        """Atomically stores the result and ends the job. Returns False if the job has already returned to the queue, or has a result."""
        assert isinstance(job, HeldJob), "`take` returns the jobs that can be finished"
        try:
            return await job.store(result, None)
        except StarlingError as error:
            if error.code == "session-expired":
                return False
            raise
        finally:
            # Release the job if it is still held, for example because the result is not a string.
            await job.release()

    async def fail(self, job: Held[Any], error: BaseException | str, attempts: int) -> bool:
        """Records a failed attempt. Returns True if the job will be retried later, and False if it has failed `attempts` times."""
        assert isinstance(job, HeldJob), "`take` returns the jobs that can fail"
        try:
            failure = await job.fail(error, 1 if isinstance(error, PermanentError) else job.job.attempts or attempts)
            return failure is not None and failure.retry_in is not None
        except StarlingError as problem:
            if problem.code == "session-expired":
                return True
            raise

    async def work(
        self,
        function: Callable[..., Awaitable[str | None] | str | None],
        timeout: float | None = None,
        attempts: int | None = None,
        *,
        concurrency: int = 1,
        limit: float | None = None,
        keep: float | None = None,
        backoff: Backoff = None,
        on_failure: Callable[[JobFailure], object] | None = None,
    ) -> int:
        """Calls the function for each job, until no job has arrived for `timeout` seconds. Returns the number of stored results.

        The function receives the job's text, and a `CurrentJob` if it has a second parameter. It returns a string or None. If it
        raises, `work` raises, too, and the job returns to the queue, up to its fifth failure. A job may run again if its worker died or
        lost its connection. Failures go to the logger "starling".

        - attempts: continue if the function raises. After this many attempts, or a `PermanentError`, `failed` lists the job.
        - concurrency: the number of jobs that run at the same time.
        - limit: the seconds that an attempt may take.
        - keep: the seconds for which results are kept. The default is a week.
        - backoff: the seconds before the first, second and later retries. The last number repeats. The default is 1, 2, 4 … 300.
        - on_failure: called with a `JobFailure` after each failed attempt, for example to tell an error tracker.

        A job's own options override `attempts`, `limit`, `keep` and `backoff`.
        """
        rules = Rules(timeout, attempts, concurrency, limit, keep, backoff, on_failure and awaited(on_failure))
        return await self.do_work(Asynchronous(function), rules)

    async def do_work(self, function: Function, rules: Rules) -> int:
        """Implements `work`. After the first SIGTERM it finishes the running jobs and returns."""
        turns = self.shared_turns or Turns(rules.concurrency)
        taker = Taker(self._sessions, self._spaces, self._schedules, turns.places)
        work, loop = Work(taker, function, rules, turns), asyncio.get_running_loop()
        self._works.add(work)
        try:
            with termination.later(lambda: loop.call_soon_threadsafe(work.stop)), noticing_ctrl_c():
                return await work.run()
        finally:
            self._works.discard(work)

    def stop(self) -> None:
        """Makes all `work` calls of this object return after their running jobs."""
        for work in self._works:
            work.stop()

    async def pause(self) -> None:
        """Stops all workers from taking jobs, including those of other programs."""
        paused = transaction(guard=read(self._spaces.control, "paused"))
        await self._sessions.do(Transaction([paused, transaction(write(self._spaces.control, "paused"))], 0.0))

    async def resume(self) -> None:
        """Lets workers take jobs again after `pause`."""
        await self._sessions.do(TakeAll(self._spaces.control, ["paused"], 1000, False, None))

    async def failed(self) -> list[Failed]:
        """Returns the jobs that have used all their attempts, the oldest first."""
        found: list[Failed] = []
        after, jobs = None, await job_ids.jobs_by_tuple(self._sessions.cluster, self._spaces)
        while True:
            page = await self._sessions.cluster.ask(ReadAll(self._spaces.failed, template_json((str, str, str)), 1000, False, after))
            found += [Failed(jobs.get(int(id), int(id)), what, error) for id, what, error in (each.fields for each in page.tuples)]
            if (after := page.next) is None:
                return found

    async def retry(self, id: int | str) -> int | None:
        """Adds a failed job again, with its options. Returns its id, which it keeps.

        Returns None if there is no such job, or if another job with the same `unique` key is waiting or running. In the second case the job
        stays among the failed ones.
        """
        first, again = await job_ids.retrying(self._sessions.cluster, self._spaces, job_id(id))
        try:
            done = await self._sessions.do(Transaction([again], 0.0))
        except StarlingError as error:
            if error.code != "statement-failed":
                raise
            return None
        return first if done else None

    async def delete(self, id: int | str) -> bool:
        """Deletes a waiting, delayed or failed job. Returns False if there is no such job, or if it is running."""
        return await deleting.delete(self._sessions, self._spaces, await self._tuple(id))

    async def cancel(self, id: int | str) -> bool:
        """Deletes a waiting or delayed job, or tells the worker of a running one to end it. That job then counts as failed.

        Returns False if the job has ended already.
        """
        id = await self._tuple(id)
        if await self._sessions.cluster.ask(Locate(self._spaces.jobs, id)) is None:
            return False
        if not await deleting.delete(self._sessions, self._spaces, id):
            await self._sessions.do(Write(self._spaces.control, tuple_json(("cancel", id)), RUNNING))
        return True

    async def _tuple(self, id: int | str) -> int:
        return await job_ids.tuple_of(self._sessions.cluster, self._spaces, job_id(id))

    async def clear(self) -> int:
        """Deletes all waiting, delayed and failed jobs, and frees their unique keys. Returns the number of deleted jobs.

        Running jobs, results and schedules stay.
        """
        return await deleting.clear(self._sessions, self._spaces)
