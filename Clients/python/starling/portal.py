"""Lets blocking programs call the `asyncio` client."""

import asyncio
import contextlib
import functools
import os
import selectors
import threading
import weakref
from collections.abc import Callable, Coroutine
from concurrent.futures import CancelledError, Future
from typing import Any, Concatenate, Generic, ParamSpec, TypeAlias, TypeVar

from .errors import StarlingError

Inner = TypeVar("Inner")
Parameters = ParamSpec("Parameters")
Result = TypeVar("Result")
# Seconds that interrupted work gets to release the tuples that it holds.
ENDING = 5.0
# Seconds after which a waiting thread wakes up. Python runs a signal's handler only in the main thread, and a signal does not end a wait
# that begins just after it has arrived.
WAKING = 0.5
Work: TypeAlias = Callable[[], Coroutine[Any, Any, Result]]


def result_of(future: Future[Result]) -> Result:
    """Waits for the result, and lets the handlers of signals run meanwhile."""
    while True:
        try:
            future.exception(WAKING)
        except TimeoutError:
            continue
        return future.result()


def make_selector() -> selectors.BaseSelector:
    """Returns a selector that changes nothing in a forked child. The child shares the parent's kernel selector, which would miss events."""
    process = os.getpid()

    # The class is defined here, because gevent may replace its base class after this module was imported.
    class Selector(selectors.DefaultSelector):
        def unregister(self, file: Any) -> selectors.SelectorKey:
            return super().unregister(file) if process == os.getpid() else self.get_key(file)

        def modify(self, file: Any, events: int, data: Any = None) -> selectors.SelectorKey:
            return super().modify(file, events, data) if process == os.getpid() else self.get_key(file)

    return Selector()


class Call(Generic[Result]):
    """Work that runs in the event loop's thread while another thread waits for it."""

    def __init__(self, work: Work[Result], clean: Work[object] | None) -> None:
        self.work, self.clean = work, clean
        self.answer: Future[Result] = Future()
        # The caller waits for this lock, and takes the future's own only afterwards. A signal handler that closes the client may
        # interrupt the caller at any point, and the loop must not wait for a lock that the caller holds then.
        self.unanswered = threading.Lock()
        self.unanswered.acquire()
        self.task: asyncio.Task[object] | None = None
        self.error: BaseException | None = None
        self.is_over = threading.Event()

    def begin(self) -> None:
        self.task = asyncio.get_running_loop().create_task(self.do())
        # Use a callback, because the task may be cancelled before it starts.
        self.task.add_done_callback(self.end)

    def end(self, _: object) -> None:
        # The task must be freed in this thread. That runs a callback of asyncio, in which Python would ignore the exception of a signal.
        self.task = None
        self.answer.cancel()
        self.is_over.set()
        self.unanswered.release()

    def result(self) -> Result:
        """Waits for the result, and lets the handlers of signals run meanwhile."""
        while not self.unanswered.acquire(timeout=WAKING):
            pass
        return self.answer.result()

    async def do(self) -> None:
        try:
            self.answer.set_result(await self.work())
        except asyncio.CancelledError:
            raise
        except BaseException as error:
            # Pass everything to the waiting thread, even exceptions such as SystemExit that would end the loop.
            self.error = error
            self.answer.set_exception(error)

    def give_up(self) -> None:
        """Cancels the work and cleans up, because the caller has stopped waiting."""
        if self.task:
            self.task.cancel()
        if self.clean:
            self.cleaning = asyncio.get_running_loop().create_task(self.clean_up(self.clean))

    async def clean_up(self, clean: Work[object]) -> None:
        if self.task:
            await asyncio.wait({self.task})
        with contextlib.suppress(StarlingError):
            await clean()


class Portal:
    """A thread with an event loop, started by the first request. It keeps the sessions alive while the program does other work."""

    def __init__(self) -> None:
        self.is_closed = False
        self.loop: asyncio.AbstractEventLoop
        self.forget()
        portals.add(self)

    def forget(self) -> None:
        """Forgets the thread. A forked process has none of its parent's threads."""
        self.starting = threading.Lock()
        self.thread: threading.Thread | None = None

    def home(self) -> asyncio.AbstractEventLoop:
        """Returns the running event loop, and starts its thread if necessary."""
        if self.thread:
            return self.loop
        with self.starting:
            if self.is_closed:
                raise RuntimeError("this client is closed")
            if self.thread is None:
                # Windows has another kind of loop, and no forks.
                loop = asyncio.SelectorEventLoop(make_selector()) if os.name == "posix" else asyncio.new_event_loop()
                thread = threading.Thread(target=loop.run_forever, name="starling", daemon=True)
                thread.start()
                self.loop, self.thread = loop, thread
            return self.loop

    def run(
        self, work: Work[Result], clean: Work[object] | None = None, meanwhile: Callable[[Future[Result]], None] | None = None
    ) -> Result:
        """Runs the work, and waits for its result. If the wait is interrupted, for example by a signal's exception, the work is cancelled.

        - clean: runs after an interruption, whether the work was done or not.
        - meanwhile: runs in this thread until the result is available.
        """
        call: Call[Result] | None = None
        try:
            call = Call(work, clean)
            self.home().call_soon_threadsafe(call.begin)
            if meanwhile:
                meanwhile(call.answer)
            return call.result()
        except CancelledError:
            raise RuntimeError("this client was closed meanwhile") from None
        except BaseException as error:
            if self.thread and not (call and error is call.error):
                self.loop.call_soon_threadsafe((call or Call(work, clean)).give_up)
                if call and meanwhile:
                    # Let the work release its tuples before the program continues.
                    call.is_over.wait(ENDING)
            # Drop an undelivered result now, so that the exception's traceback does not keep its tuple held.
            del call
            raise

    def close(self) -> None:
        """Cancels all pending calls, and stops the thread."""

        async def cancel() -> None:
            # Some tasks start another task when they end.
            while others := asyncio.all_tasks() - {asyncio.current_task()}:
                for task in others:
                    task.cancel()
                await asyncio.gather(*others, return_exceptions=True)

        if self.thread:
            self.run(cancel)
            self.loop.call_soon_threadsafe(self.loop.stop)
            self.thread.join()
            self.loop.close()
            self.thread = None
        self.is_closed = True


portals: "weakref.WeakSet[Portal]" = weakref.WeakSet()


def forget_all() -> None:
    """Resets all portals in a forked child."""
    for portal in portals:
        portal.forget()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=forget_all)


class Plain(Generic[Inner]):
    """A blocking wrapper of an asynchronous object."""

    def __init__(self, portal: Portal, inner: Inner) -> None:
        self._portal, self._inner = portal, inner


def plain(
    method: Callable[Concatenate[Inner, Parameters], Coroutine[Any, Any, Result]],
) -> Callable[Concatenate[Plain[Inner], Parameters], Result]:
    """Wraps a coroutine method as a blocking one, with the same parameters, result and docstring."""

    @functools.wraps(method)
    def call(self: Plain[Inner], /, *arguments: Parameters.args, **named: Parameters.kwargs) -> Result:
        return self._portal.run(lambda: method(self._inner, *arguments, **named))

    return call
