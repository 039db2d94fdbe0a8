"""Queues for the blocking client."""

import contextlib
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import queue
from .attempts import JobFailure
from .crew import Function, Rules, serve
from .functions import Threaded, in_thread
from .interruptions import noticing_ctrl_c
from .jobs import Backoff
from .plain_space import Held
from .portal import Plain, plain
from .terminate import termination
from .workers import REFUSING


class Queue(Plain[queue.Queue]):
    __doc__ = queue.Queue.__doc__

    add = plain(queue.Queue.add)
    add_all = plain(queue.Queue.add_all)
    ask = plain(queue.Queue.ask)
    result = plain(queue.Queue.result)
    wait = plain(queue.Queue.wait)
    progress = plain(queue.Queue.progress)
    state = plain(queue.Queue.state)
    counts = plain(queue.Queue.counts)
    schedule = plain(queue.Queue.schedule)
    unschedule = plain(queue.Queue.unschedule)
    schedules = plain(queue.Queue.schedules)
    pause = plain(queue.Queue.pause)
    resume = plain(queue.Queue.resume)
    failed = plain(queue.Queue.failed)
    retry = plain(queue.Queue.retry)
    delete = plain(queue.Queue.delete)
    cancel = plain(queue.Queue.cancel)
    clear = plain(queue.Queue.clear)

    def take(self, timeout: float | None = None) -> Held[Any]:
        """Takes the next job, which stays hidden from other workers while this program is alive. End it with `finish` or `fail`.

        The result is falsy if no job arrives within the timeout.
        """
        return Held(self._portal, self._portal.run(lambda: self._inner.take(timeout)), f"a job of '{self._inner.name}'")

    def finish(self, job: Held[Any], result: str | None = None) -> bool:
        """Atomically stores the result and ends the job. Returns False if the job has passed to another worker, or has a result."""
        return job._end(lambda: self._inner.finish(job._inner, result))

    def fail(self, job: Held[Any], error: BaseException | str, attempts: int) -> bool:
        """Records a failed attempt. Returns True if the job will be retried later, and False if it has failed `attempts` times."""
        return job._end(lambda: self._inner.fail(job._inner, error, attempts))

    def work(
        self,
        function: Callable[..., str | None],
        timeout: float | None = None,
        attempts: int | None = None,
        *,
        concurrency: int = 1,
        processes: bool = False,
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
        - concurrency: the number of jobs that run at the same time, each in its own thread.
        - processes: run the jobs in forked processes instead, which a time limit or a cancellation can always end.
        - limit: the seconds that an attempt may take. After that, `TimeLimitExceeded` is raised in the function.
        - keep: the seconds for which results are kept. The default is a week.
        - backoff: the seconds before the first, second and later retries. The last number repeats. The default is 1, 2, 4 … 300.
        - grace: the seconds that jobs may go on after SIGTERM, `stop` or `close`. They then return without using an attempt.
        - on_failure: called with a `JobFailure` after each failed attempt, for example to tell an error tracker.

        A job's own options override `attempts`, `limit`, `keep` and `backoff`.
        """
        # The hook runs in another thread, so that it can use this client.
        hook = in_thread(on_failure) if on_failure else None
        rules = Rules(timeout, attempts, concurrency, limit, keep, backoff, hook, grace)
        with prepared(self, function, rules, processes) as work:
            return work()

    def stop(self) -> None:
        """Makes this client's `work` calls for this queue return after their running jobs. Any thread or signal handler may call it."""
        self._inner.stop()


@contextlib.contextmanager
def prepared(jobs: Queue, function: Callable[..., str | None], rules: Rules, processes: bool) -> Iterator[Callable[[], int]]:
    """Yields the call that does the work. A worker of several queues prepares all first, so that it forks before its threads are busy."""

    def work(runner: Function, meanwhile: Callable[[Any], None] | None = None) -> int:
        with termination.listening(), noticing_ctrl_c():
            if jobs._inner._workers.is_refusing:
                time.sleep(REFUSING)
                return 0
            done: int = jobs._portal.run(lambda: jobs._inner.do_work(runner, rules), meanwhile=meanwhile)
            return done

    def work_in_threads() -> int:
        # With a concurrency of 1, the jobs run in this thread.
        with serve(threads) if rules.concurrency == 1 else contextlib.nullcontext():
            return work(threads, threads.serve)

    if not processes:
        threads = Threaded(function, jobs._portal, rules.concurrency)
        yield work_in_threads
        return
    # Other programs start faster without `multiprocessing`.
    from .processes.pool import Pool

    with contextlib.closing(Pool(function, jobs._portal)) as pool:
        pool.grow(rules.concurrency)
        # With `meanwhile`, an interrupted call waits until the jobs have returned.
        yield lambda: work(pool, lambda _: None)
