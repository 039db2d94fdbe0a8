"""Runs the functions of jobs: coroutines in the event loop, and blocking functions in threads."""

import asyncio
import contextlib
import ctypes
import inspect
import queue
import signal
import sys
import threading
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from types import FrameType
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary

from . import current_job
from .attempts import log
from .crew import serve
from .errors import TimeLimitExceeded
from .interruptions import FunctionExited, is_interruption
from .portal import WAKING, Plain, Portal, plain

# The system ignores this signal by default, so it does no harm if it arrives after its handler was removed.
SIGNAL = getattr(signal, "SIGURG", None)
# Seconds for which an interrupted function may clean up. After that, it is interrupted again, and its worker goes on without it.
CLEANING = 3.0


def awaited(function: Callable[..., object]) -> Callable[..., Coroutine[Any, Any, object]]:
    """Wraps a function that may or may not be asynchronous."""

    async def call(*arguments: object) -> object:
        result = function(*arguments)
        return await result if inspect.isawaitable(result) else result

    return call


def in_thread(function: Callable[..., object]) -> Callable[..., Coroutine[Any, Any, object]]:
    """Wraps a blocking function, so that it runs in another thread."""
    check_blocking(function)

    async def run(*arguments: object) -> object:
        call = Call(function, arguments)
        await asyncio.to_thread(call.run)
        return call.ended.result().get()

    return run


def check_blocking(function: Callable[..., object]) -> None:
    """Raises TypeError for an async function, whose coroutine nobody would await."""
    if inspect.iscoroutinefunction(function):
        raise TypeError("this client calls blocking functions: use starling.aio for an async function")


async def wind_up(ended: "asyncio.Future[Any]", interrupt: Callable[[], object]) -> bool:
    """Interrupts a function, and waits for its end. Returns False if it goes on."""
    # Retrieve the exception that the interruption causes.
    ended.add_done_callback(lambda _: ended.cancelled() or ended.exception())
    for seconds in (CLEANING, CLEANING / 10):
        interrupt()
        await asyncio.wait({ended}, timeout=seconds)
        if ended.done():
            return True
    log.error("a job's function still runs %g s after it was interrupted; its worker goes on without it", CLEANING)
    return False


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

    def __init__(self, function: Callable[..., object]) -> None:
        self.function, self.wants_job = awaited(function), wants_job(function)
        self.running: WeakKeyDictionary[Any, object] = WeakKeyDictionary()

    async def __call__(self, what: str, job: current_job.CurrentJob | None) -> object:
        coroutine = self.running[asyncio.current_task()] = self.call(what, job)
        running = asyncio.create_task(coroutine)
        try:
            return await asyncio.shield(running)
        except asyncio.CancelledError:
            if (task := asyncio.current_task()) and task.cancelling():
                await wind_up(running, running.cancel)
                raise
        try:
            return running.result()
        except asyncio.CancelledError as error:
            # The worker has not cancelled the function. Unless this counts as a failure, the job runs again and again.
            raise RuntimeError(f"the function ended with {error!r}") from error

    async def call(self, what: str, job: current_job.CurrentJob | None) -> object:
        """Calls the function. Its SystemExit must not reach the task, which would end the event loop."""
        try:
            return await (self.function(what, job) if job else self.function(what))
        except (Exception, asyncio.CancelledError, GeneratorExit):
            raise
        except BaseException as error:
            if is_interruption(error):
                raise
            raise FunctionExited(error) from error

    def frames(self, task: asyncio.Task[object]) -> list[FrameType]:
        """Returns the stack of the function that this task has called, the innermost frame first."""
        frames: list[FrameType] = []
        coroutine = self.running.get(task)
        while frame := getattr(coroutine, "cr_frame", None):
            frames.insert(0, frame)
            coroutine = getattr(coroutine, "cr_await", None)
        return frames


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
    def headers(self) -> dict[str, str]:
        """The headers that the job was added with, such as the id of a trace."""
        return self._inner.headers

    @property
    def is_lost(self) -> bool:
        """Whether the job is cancelled, has exceeded its time limit, or is with another worker. The result will then be discarded."""
        return self._inner.is_lost

    progress = plain(current_job.CurrentJob.progress)
    finish = plain(current_job.CurrentJob.finish)


class Threaded:
    """A blocking job function. It runs in the thread that called `work`, or in worker threads if the concurrency is above 1."""

    def __init__(self, function: Callable[..., object], portal: Portal, concurrency: int) -> None:
        check_blocking(function)
        self.function, self.portal, self.concurrency, self.wants_job = function, portal, concurrency, wants_job(function)
        self.calls: queue.SimpleQueue[Call | None] = queue.SimpleQueue()
        # The call in the thread that called `work`.
        self.call: Call | None = None
        self.running: dict[object, Call] = {}

    async def __call__(self, what: str, job: current_job.CurrentJob | None) -> object:
        arguments = (what, CurrentJob(self.portal, job)) if job else (what,)
        task = asyncio.current_task()
        call = self.running[task] = Call(self.function, arguments)
        self.calls.put(call)
        ended = asyncio.wrap_future(call.ended)
        try:
            return (await asyncio.shield(ended)).get()
        except asyncio.CancelledError:
            if not await wind_up(ended, call.interrupt) and call.abandon():
                self.start_thread()
            raise
        finally:
            del self.running[task]

    def frames(self, task: asyncio.Task[object]) -> list[FrameType]:
        """Returns the stack of the function that this task has called, the innermost frame first."""
        frames: list[FrameType] = []
        frame = self.running[task].frame() if task in self.running else None
        while frame and frame.f_code is not Call.run.__code__:
            frames.append(frame)
            frame = frame.f_back
        return frames

    def serve(self, answer: Future[Any]) -> None:
        """Calls the function for each job until `answer`, the result of `work`, is complete."""
        if self.concurrency == 1:
            answer.add_done_callback(lambda _: self.calls.put(None))
            with self.interruptible():
                return self.run(is_caller=True)
        for _ in range(self.concurrency):
            answer.add_done_callback(lambda _: self.calls.put(None))
            self.start_thread()
        return None

    def start_thread(self) -> None:
        threading.Thread(target=serve(self)(self.run), name="starling job", daemon=True).start()

    def run(self, is_caller: bool = False) -> None:
        """Runs the queued calls in this thread, until another thread has replaced it."""
        while call := self.next_call():
            if is_caller:
                self.call = call
            call.run()
            if call.is_abandoned:
                return

    def next_call(self) -> "Call | None":
        while True:
            with contextlib.suppress(queue.Empty):
                return self.calls.get(timeout=WAKING)

    @contextlib.contextmanager
    def interruptible(self) -> Iterator[None]:
        """Installs a signal handler, so that a job's time limit can interrupt the main thread during a blocking call."""

        def interrupt(*_: object) -> None:
            # The function may have ended meanwhile.
            if self.call and self.call.is_interrupted and self.call.thread:
                raise TimeLimitExceeded("the job has exceeded its time limit")

        if threading.current_thread() is not threading.main_thread() or SIGNAL is None or signal.getsignal(SIGNAL) is not signal.SIG_DFL:
            yield
            return
        signal.signal(SIGNAL, interrupt)
        try:
            yield
        finally:
            signal.signal(SIGNAL, signal.SIG_DFL)


class Outcome(NamedTuple):
    """A function's result or exception. A future cannot carry the exception itself: it refuses StopIteration, and replaces others."""

    result: object = None
    error: Exception | None = None

    def get(self) -> object:
        """Returns the result, or raises the exception."""
        if isinstance(self.error, StopIteration):
            # A coroutine would do the same, but without a traceback.
            raise RuntimeError(f"the function ended with {self.error!r}") from self.error
        if self.error is not None:
            raise self.error
        return self.result


class Call:
    """One call of the job function, in one thread."""

    def __init__(self, function: Callable[..., object], arguments: tuple[object, ...]) -> None:
        self.function, self.arguments = function, arguments
        self.ended: Future[Outcome] = Future()
        # The id of the thread, while the function runs.
        self.thread: int | None = None
        # If gevent has replaced threads, that id belongs to this greenlet, and the system does not know it.
        self.greenlet: Any = None
        self.is_interrupted = self.is_abandoned = False
        self.lock = threading.Lock()

    def run(self) -> None:
        """Calls the function, and passes its result or exception to the worker.

        The exception of a signal that ends the program propagates in the thread, and the job returns. All others are failures of the job.
        """
        if not self.ended.set_running_or_notify_cancel():
            return
        try:
            try:
                self.thread, self.greenlet = threading.get_ident(), current_greenlet()
                result = self.function(*self.arguments)
            finally:
                self.leave()
        except TimeLimitExceeded:
            self.leave()
            self.ended.set_exception(TimeoutError())
        except Exception as error:
            self.ended.set_result(Outcome(error=error))
        except asyncio.CancelledError as error:
            failure = RuntimeError(f"the function ended with {error!r}")
            failure.__cause__ = error
            self.ended.set_exception(failure)
        except BaseException as error:
            if not is_interruption(error):
                self.ended.set_exception(FunctionExited(error))
                return
            self.ended.set_exception(asyncio.CancelledError(repr(error)))
            raise
        else:
            self.ended.set_result(Outcome(result))

    def leave(self) -> None:
        """Marks the function as ended. A late interruption is raised here, because Python checks for one whenever a call returns."""
        with self.lock:
            self.thread = None

    def frame(self) -> FrameType | None:
        """Returns the innermost frame of the function, or None if it does not run."""
        if self.thread is None:
            return None
        frame: FrameType | None = self.greenlet.gr_frame if self.greenlet else sys._current_frames().get(self.thread)
        return frame

    def abandon(self) -> bool:
        """Lets the thread end when the function does. Returns False if the function has already ended."""
        with self.lock:
            self.is_abandoned = self.thread is not None
            return self.is_abandoned

    def interrupt(self) -> None:
        """Raises `TimeLimitExceeded` in the function when it runs Python code. In the main thread, this also ends most blocking calls."""
        self.ended.cancel()
        with self.lock:
            if self.thread is None:
                return
            self.is_interrupted = True
            is_handled = SIGNAL and signal.getsignal(SIGNAL) not in (signal.SIG_DFL, signal.SIG_IGN)
            if self.greenlet:
                sys.modules["gevent"].get_hub().loop.run_callback(self.throw)
            elif SIGNAL and is_handled and self.thread == threading.main_thread().ident:
                signal.pthread_kill(self.thread, SIGNAL)
            else:
                ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self.thread), ctypes.py_object(TimeLimitExceeded))

    def throw(self) -> None:
        """Raises `TimeLimitExceeded` in the function's greenlet, unless the function has ended meanwhile."""
        if self.thread is not None:
            self.greenlet.throw(TimeLimitExceeded("the job has exceeded its time limit"))


def current_greenlet() -> object:
    """Returns the running greenlet if gevent has replaced threads, and otherwise None."""
    monkey = sys.modules.get("gevent.monkey")
    return sys.modules["gevent"].getcurrent() if monkey and monkey.is_module_patched("threading") else None
