"""Runs the functions of jobs: coroutines in the event loop, and blocking functions in threads."""

import asyncio
import contextlib
import ctypes
import inspect
import queue
import signal
import threading
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future
from typing import Any

from . import current_job
from .portal import Plain, Portal, plain

# The system ignores this signal by default, so it does no harm if it arrives after its handler was removed.
SIGNAL = getattr(signal, "SIGURG", None)


def wants_job(function: Callable[..., object]) -> bool:
    """Whether the function has a second required parameter."""
    try:
        parameters = inspect.signature(function).parameters.values()
    except (TypeError, ValueError):
        return False
    positional = (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.POSITIONAL_OR_KEYWORD)
    return sum(each.kind in positional and each.default is inspect.Parameter.empty for each in parameters) > 1


class Asynchronous:
    """A job function whose result is awaited."""

    def __init__(self, function: Callable[..., Awaitable[object]]) -> None:
        self.function, self.wants_job = function, wants_job(function)

    async def __call__(self, what: str, job: current_job.CurrentJob | None) -> object:
        return await (self.function(what, job) if job else self.function(what))


class CurrentJob(Plain[current_job.CurrentJob]):
    __doc__ = current_job.CurrentJob.__doc__

    @property
    def id(self) -> int:
        """The job's id."""
        return self._inner.id

    @property
    def attempt(self) -> int:
        """The number of this attempt, starting at 1."""
        return self._inner.attempt

    @property
    def is_lost(self) -> bool:
        """Whether the job has exceeded its time limit, or another worker has it. In that case the result will be discarded."""
        return self._inner.is_lost

    progress = plain(current_job.CurrentJob.progress)


class Threaded:
    """A blocking job function. It runs in the thread that called `work`, or in worker threads if the concurrency is above 1."""

    def __init__(self, function: Callable[..., object], portal: Portal, concurrency: int) -> None:
        self.function, self.portal, self.concurrency, self.wants_job = function, portal, concurrency, wants_job(function)
        self.calls: queue.SimpleQueue[Call | None] = queue.SimpleQueue()
        self.call: Call | None = None

    async def __call__(self, what: str, job: current_job.CurrentJob | None) -> object:
        arguments = (what, CurrentJob(self.portal, job)) if job else (what,)
        call = Call(self.function, arguments, ends_thread=self.concurrency == 1)
        self.calls.put(call)
        ended = asyncio.wrap_future(call.ended)
        try:
            return await asyncio.shield(ended)
        except asyncio.CancelledError:
            call.interrupt()
            # Wait until the thread is free again. Ignore the exception that the interruption causes.
            ended.add_done_callback(lambda _: ended.cancelled() or ended.exception())
            await asyncio.wait({ended})
            raise

    def serve(self, answer: Future[Any]) -> None:
        """Calls the function for each job until `answer`, the result of `work`, is complete."""
        if self.concurrency == 1:
            answer.add_done_callback(lambda _: self.calls.put(None))
            with self.interruptible():
                return self.run()
        threads = [threading.Thread(target=self.run, name=f"starling job {number}", daemon=True) for number in range(self.concurrency)]
        for _ in threads:
            answer.add_done_callback(lambda _: self.calls.put(None))
        for thread in threads:
            thread.start()
        return None

    def run(self) -> None:
        """Runs the queued calls in this thread."""
        while call := self.calls.get():
            self.call = call
            call.run()

    @contextlib.contextmanager
    def interruptible(self) -> Iterator[None]:
        """Installs a signal handler, so that a job's time limit can interrupt the main thread during a blocking call."""

        def interrupt(*_: object) -> None:
            # The function may have ended meanwhile.
            if self.call and self.call.is_interrupted and self.call.thread:
                raise TimeoutError("the job has exceeded its time limit")

        if threading.current_thread() is not threading.main_thread() or SIGNAL is None or signal.getsignal(SIGNAL) is not signal.SIG_DFL:
            yield
            return
        signal.signal(SIGNAL, interrupt)
        try:
            yield
        finally:
            signal.signal(SIGNAL, signal.SIG_DFL)


class Call:
    """One call of the job function, in one thread."""

    def __init__(self, function: Callable[..., object], arguments: tuple[object, ...], ends_thread: bool) -> None:
        """If `ends_thread` is true, exceptions such as SystemExit propagate in the thread. Otherwise they count as a failure of the job."""
        self.function, self.arguments, self.ends_thread = function, arguments, ends_thread
        self.ended: Future[object] = Future()
        # The id of the thread, while the function runs.
        self.thread: int | None = None
        self.is_interrupted = False
        self.lock = threading.Lock()

    def run(self) -> None:
        """Calls the function, and passes its result or exception to the worker. Exceptions that end a program are raised again."""
        if not self.ended.set_running_or_notify_cancel():
            return
        try:
            try:
                self.thread = threading.get_ident()
                result = self.function(*self.arguments)
            finally:
                self.leave()
        except Exception as error:
            self.ended.set_exception(error)
        except BaseException as error:
            if not self.ends_thread:
                self.ended.set_exception(RuntimeError(f"the function ended with {error!r}"))
                return
            self.ended.set_exception(asyncio.CancelledError(repr(error)))
            raise
        else:
            self.ended.set_result(result)

    def leave(self) -> None:
        """Marks the function as ended. A late interruption is raised here, because Python checks for one whenever a call returns."""
        with self.lock:
            self.thread = None

    def interrupt(self) -> None:
        """Raises TimeoutError in the function as soon as it runs Python code. In the main thread, this also ends most blocking calls."""
        self.ended.cancel()
        with self.lock:
            if self.thread is None:
                return
            self.is_interrupted = True
            if self.thread == threading.main_thread().ident and SIGNAL and signal.getsignal(SIGNAL) not in (signal.SIG_DFL, signal.SIG_IGN):
                signal.pthread_kill(self.thread, SIGNAL)
            else:
                ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self.thread), ctypes.py_object(TimeoutError))
