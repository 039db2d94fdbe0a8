"""A work queue that loses no job. See docs/programming/python.md, "Queues". The rules of jobs are in the cluster."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from .attempts import JobFailure
from .bulk import pieces
from .crew import Function, Rules
from .errors import NoMatch, StarlingError
from .functions import Asynchronous, awaited
from .held import Held
from .interruptions import noticing_ctrl_c
from .job_state import Counts, JobState, state_of
from .jobs import Backoff, Spaces, checked_job, job_id, job_options
from .operations import Found, Members, Read, ReadAll, Transaction, Verb, Write
from .sessions import Sessions
from .steps import appearance, read, take, transaction
from .taken_job import TakenJob
from .templates import template_json, tuple_json
from .terminate import termination
from .waiting import final_state
from .workers import REFUSING, Workers


class Schedule(NamedTuple):
    """A recurring job, with the times at which it is added to its queue."""

    name: str
    cron: str
    zone: str
    job: str
    options: dict[str, Any]


class Failed(NamedTuple):
    """A job that has used all its attempts, with its last error."""

    id: int
    job: str
    error: str


class Queue:
    """A work queue. Jobs and results are strings; use JSON for structured data."""

    def __init__(self, sessions: Sessions, workers: Workers, name: str) -> None:
        self.name = name
        self._sessions, self._workers, self._spaces = sessions, workers, Spaces.of(name)

    async def _send(self, verb: str, /, **arguments: object) -> Members:
        request = Verb(self.name, verb, arguments)
        return await (self._sessions.do(request) if request.changes else self._sessions.cluster.ask(request))

    async def _is_done(self, verb: str, /, **arguments: object) -> bool:
        return bool((await self._send(verb, **arguments))["status"] == "done")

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
        options = job_options(self.name, priority, attempts, limit, keep, unique, then, backoff, headers)
        return int((await self._send("add", job=checked_job(job), **options, **appearance(delay, at)))["id"])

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
        options = job_options(self.name, priority, attempts, limit, keep, None, then, backoff, headers)
        ids: list[int] = []
        for piece in pieces([*map(checked_job, jobs)], 500, lambda job: ("job", job, options)):
            ids += map(int, (await self._send("add", jobs=piece, **options, **appearance(delay, at)))["ids"])
        return ids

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
        """Returns a job's result in this queue, or None if there is none within the timeout. Unlike `wait`, it waits for a failed job."""
        found = await self._sessions.cluster.ask(Read(self._spaces.results, template_json((str(job_id(id)), str)), timeout))
        return found and found.fields[1]

    async def wait(self, id: int | str, timeout: float | None = None) -> str | None:
        """Waits until a job has ended, with all steps of its chain. Returns the last result, or None if there is none within the timeout.

        Raises `job-failed` as soon as the job has failed for good, and `job-unknown` if it was deleted or its result has expired.
        """
        state = await final_state(self._sessions, self.name, str(job_id(id)), timeout)
        if state["status"] == "failed":
            raise StarlingError("job-failed", state["error"])
        if state["status"] == "unknown":
            raise StarlingError("job-unknown", f"there is no job {id}: it was deleted, or its result has expired")
        return state.get("result")

    async def progress(self, id: int | str) -> str | None:
        """Returns the progress that the job with this id last reported, or None if it is not running."""
        return (await self.state(id)).progress

    async def state(self, id: int | str) -> JobState:
        """Returns whether the job is waiting, delayed, running, done or failed, with its attempts, times and last error."""
        return state_of(await self._send("state", id=str(job_id(id))))

    async def counts(self) -> Counts:
        """Returns the numbers of waiting, delayed, running and failed jobs."""
        reply = await self._send("counts")
        return Counts(reply["waiting"], reply["delayed"], reply["running"], reply["failed"], reply["paused"])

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
        options = job_options(self.name, priority, attempts, limit, keep, unique, then, backoff, headers)
        if not all(isinstance(text, str) for text in (name, cron, zone)):
            raise TypeError(f"a schedule's name, times and time zone must be strings, not {name!r}, {cron!r} and {zone!r}")
        try:
            await self._send("schedule", name=name, cron=cron, zone=zone, job=checked_job(job), **options)
        except StarlingError as error:
            if error.code == "malformed":
                raise ValueError(error.message.removeprefix("a schedule cannot be read: ")) from None
            raise

    async def unschedule(self, name: str) -> bool:
        """Removes a schedule. Returns False if it does not exist."""
        return await self._is_done("unschedule", name=name)

    async def schedules(self) -> list[Schedule]:
        """Returns all schedules of this queue."""
        template = template_json(("schedule", str, str, str, str, dict))
        found: list[Schedule] = []
        after = None
        while True:
            page = await self._sessions.cluster.ask(ReadAll(self._spaces.control, template, 1000, False, after))
            found += [Schedule(*each.fields[1:]) for each in page.tuples]
            if (after := page.next) is None:
                return found

    async def take(self, timeout: float | None = None) -> Held[Any] | None:
        """Takes the next job, as ("job", what, …). Returns None if no job arrives within the timeout.

        The job stays hidden from other workers while this program is alive. End it with `finish` or `fail`.
        """
        return await TakenJob.take(self._sessions, self.name, timeout)

    async def next(self, timeout: float | None) -> Held[Any] | None:
        """An alias of `take`, for programs written for earlier releases."""
        return await self.take(timeout)

    async def wake(self) -> None:
        """Does nothing. It remains for programs written for earlier releases; the cluster now retries failed jobs by itself."""

    async def finish(self, job: Held[Any], result: str | None = None) -> bool:
        """Atomically stores the result and ends the job. Returns False if the job has passed to another worker, or has a result."""
        assert isinstance(job, TakenJob), "`take` returns the jobs that can be finished"
        try:
            return await job.store(result)
        except StarlingError as error:
            if error.code == "session-expired":
                return False
            raise

    async def fail(self, job: Held[Any], error: BaseException | str, attempts: int) -> bool:
        """Records a failed attempt. Returns True if the job will be retried later, and False if it has failed `attempts` times."""
        assert isinstance(job, TakenJob), "`take` returns the jobs that can fail"
        try:
            return await job.fail(error, attempts)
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
        grace: float | None = None,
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
        - grace: the seconds that jobs may go on after SIGTERM, `stop` or `close`. They then return without using an attempt.
        - on_failure: called with a `JobFailure` after each failed attempt, for example to tell an error tracker.

        A job's own options override `attempts`, `limit`, `keep` and `backoff`.
        """
        rules = Rules(timeout, attempts, concurrency, limit, keep, backoff, on_failure and awaited(on_failure), grace)
        with termination.listening(), noticing_ctrl_c():
            if self._workers.is_refusing:
                return await asyncio.sleep(REFUSING, 0)
            return await self.do_work(Asynchronous(function), rules)

    async def do_work(self, function: Function, rules: Rules) -> int:
        """Implements `work`, for both clients."""
        return await self._workers.run(self.name, function, rules)

    def stop(self) -> None:
        """Makes this client's `work` calls for this queue return after their running jobs. Any thread or signal handler may call it."""
        self._workers.stop(self.name)

    async def pause(self) -> None:
        """Stops all workers from taking jobs, including those of other programs."""
        await self._send("pause")

    async def resume(self) -> None:
        """Lets workers take jobs again after `pause`."""
        await self._send("resume")

    async def failed(self) -> list[Failed]:
        """Returns the jobs that have used all their attempts, the oldest first."""
        return [Failed(int(each["id"]), each["job"], each["error"]) for page in await self._pages("failed") for each in page["jobs"]]

    async def retry(self, id: int | str) -> int | None:
        """Adds a failed job again, with its options. Returns its id, which it keeps.

        Returns None if there is no such job, or if another job with the same `unique` key is waiting or running. In the second case the job
        stays among the failed ones.
        """
        reply = await self._send("retry", id=str(job_id(id)))
        return int(reply["id"]) if reply["status"] == "done" else None

    async def delete(self, id: int | str) -> bool:
        """Deletes a waiting, delayed or failed job. Returns False if there is no such job, or if it is running."""
        return await self._is_done("delete", id=str(job_id(id)))

    async def cancel(self, id: int | str) -> bool:
        """Deletes a waiting or delayed job, or tells the worker of a running one to end it. That job then counts as failed.

        Returns False if the job has ended already.
        """
        return await self._is_done("cancel", id=str(job_id(id)))

    async def clear(self) -> int:
        """Deletes all waiting, delayed and failed jobs, and frees their unique keys. Returns the number of deleted jobs.

        Running jobs, results and schedules stay.
        """
        pages = await self._pages("clear")
        if refused := sum(page["refused"] for page in pages):
            raise StarlingError("not-allowed", f"only admins can delete another user's delayed jobs; queue {self.name!r} keeps {refused}")
        return sum(page["deleted"] for page in pages)

    async def _pages(self, verb: str) -> list[Members]:
        pages = [await self._send(verb)]
        while "after" in pages[-1]:
            pages.append(await self._send(verb, after=pages[-1]["after"]))
        return pages
