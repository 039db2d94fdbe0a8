"""A client's workers. `stop`, `close`, SIGTERM and the program's exit all end them through `Work.stop`."""

import asyncio
import contextlib
import os
from collections.abc import Awaitable, Callable

from .crew import Function, Rules, serving
from .sessions import CLOSING, Sessions
from .terminate import termination
from .work import Work

# Seconds for which an interrupted `close` still waits, so that the jobs can return.
RETURNING = 4.5
# Seconds after which `work` returns if it may not begin. A program that calls it in a loop must not spin.
REFUSING = 0.1


class Workers:
    """Owns the calls of `work` that run on one client, in any thread."""

    def __init__(self, sessions: Sessions) -> None:
        self.sessions = sessions
        self.all: set[Work] = set()
        self.closing: asyncio.Task[None] | None = None
        # Whether the caller of `close` could not wait. The calls of `work` then wait instead.
        self.is_closed_from_inside = False
        self.process = os.getpid()

    def running(self) -> list[Work]:
        """Returns the workers. A forked child has none of its parent's."""
        if self.process != os.getpid():
            self.process, self.all, self.closing, self.is_closed_from_inside = os.getpid(), set(), None, False
        return [work for work in [*self.all] if not work.loop.is_closed()]

    @property
    def is_inside(self) -> bool:
        """Whether a worker waits for the calling thread or task, which therefore must not wait for the workers."""
        return any(work.crew.function in serving.get() for work in self.running())

    @property
    def is_refusing(self) -> bool:
        """Whether a new `work` returns without taking a job. On a closed client it raises instead."""
        self.running()
        return not self.sessions.is_closed and (self.closing is not None or termination.was_told)

    async def run(self, queue: str, function: Function, rules: Rules) -> int:
        """Implements `work`."""
        work = Work(self.sessions, queue, function, rules)
        with termination.stopping(work.stop_soon):
            if self.is_refusing:
                return 0
            self.all.add(work)
            try:
                done = await work.run()
            finally:
                self.all.discard(work)
        if self.closing and self.is_closed_from_inside and not self.is_inside:
            await asyncio.wait({self.closing})
        return done

    def stop(self, queue: str | None = None) -> None:
        """Stops the workers of one queue, or all. Any thread and any signal handler may call this."""
        for work in self.running():
            if queue in (None, work.queue):
                work.stop_soon()

    def interrupt(self) -> None:
        """Stops all workers, and returns their jobs without waiting for the grace."""
        for work in self.running():
            work.interrupt()

    async def close(self, then: Callable[[], Awaitable[None]]) -> None:
        """Stops all workers, and calls `then` when they have returned. If the caller is cancelled, their jobs are interrupted."""

        async def close() -> None:
            for work in works:
                await work.has_returned.wait()
            await then()

        works = self.running()
        for work in works:
            work.stop()
        if self.closing is None or self.closing.done():
            self.closing = asyncio.create_task(close())
        if self.is_inside:
            self.is_closed_from_inside = True
            # A signal handler may end the program next, so the cluster must know of the stop by then.
            await self.sessions.finish_cleanup(CLOSING / 2)
            return
        try:
            await asyncio.shield(self.closing)
        except asyncio.CancelledError:
            self.interrupt()
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.wait({self.closing}, timeout=RETURNING)
            raise
