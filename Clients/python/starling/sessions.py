"""The pool of a client's sessions."""

import asyncio
import contextlib
import os
import time
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, TypeAlias, TypeVar

from . import outage
from .backoff import Backoff
from .clock import now
from .cluster import Cluster
from .errors import PASSING, StarlingError
from .heartbeat import Heartbeat
from .operations import Cancel, OpenSession, Operation
from .session import Session

Result = TypeVar("Result")
Undo: TypeAlias = Callable[[Session, Result], Awaitable[object]]
# The maximum number of commands in flight (half as many sessions may be opening), and of idle sessions kept for later takes.
AT_ONCE = 64
SPARE = 64
# Seconds that a closing client gets to finish its cleanup.
CLOSING = 3.0


class Sessions:
    """Keeps one session for each held tuple, and a shared one for all commands that neither hold a tuple nor wait."""

    def __init__(self, cluster: Cluster, seconds: float, heartbeat: Heartbeat) -> None:
        self.cluster, self.seconds, self.heartbeat = cluster, seconds, heartbeat
        self.is_closed = False
        self.moves = 0
        self.process = os.getpid()
        self.all: set[Session] = set()
        self.idle: list[Session] = []
        self.common: Session | None = None
        # Background tasks that must finish although no caller waits for them.
        self.endings: set[asyncio.Task[Any]] = set()

    def settle(self) -> None:
        """Binds the pool to the running event loop. It keeps its sessions, except in a forked child, which must not use its parent's."""
        if self.is_closed:
            raise StarlingError("closed", "this client is closed")
        if (moves := self.cluster.settle()) == self.moves:
            return
        self.moves = moves
        self.places, self.openings = asyncio.Semaphore(AT_ONCE), asyncio.Semaphore(AT_ONCE // 2)
        self.sharing: asyncio.Task[Session] | None = None
        self.keeper: asyncio.Task[None] | None = None
        self.endings = set()
        if self.process != os.getpid():
            self.process, self.all, self.idle, self.common = os.getpid(), set(), [], None
        self.heartbeat.settle()

    async def do(self, operation: Operation[Result]) -> Result:
        """Runs an operation that holds no tuple."""
        self.settle()
        if operation.timeout != 0:
            session, result = await self.begin(operation)
            self.give_back(session)
            return result
        async with self.places:
            backoff = Backoff()
            while True:
                session = await self.share()
                try:
                    return await session.do(operation)
                except StarlingError as error:
                    if error.code != "session-expired":
                        raise
                    # The session expired, perhaps because the machine slept.
                    self.drop(session)
                    if error.may_be_done:
                        raise
                await asyncio.sleep(backoff.after())

    async def share(self) -> Session:
        """Returns the shared session for commands that neither hold a tuple nor wait."""
        if self.common and self.is_usable(self.common):
            return self.common
        while True:
            # Commands share one attempt to open it. If they took turns, each would add its timeout to that of the next.
            if self.sharing is None or self.sharing.done():
                with outage.during(None):
                    self.sharing = asyncio.create_task(self.open_common())
                self.sharing.add_done_callback(lambda done: done.cancelled() or done.exception())
            try:
                return await asyncio.shield(self.sharing)
            except StarlingError as error:
                if error.code not in PASSING or not outage.is_awaited():
                    raise

    async def open_common(self) -> Session:
        """Replaces the shared session."""
        if self.common:
            self.drop(self.common)
        self.common = await self.open()
        return self.common

    async def begin(self, operation: Operation[Result], holds: bool = False) -> tuple[Session, Result]:
        """Runs the operation in its own session, which the caller then owns.

        If the caller is cancelled, the session ends, so that a taken tuple returns.
        """
        self.settle()
        began, backoff = time.monotonic(), Backoff()
        while True:
            with outage.outlasted(operation.timeout):
                session = await self.borrow()
            try:
                return session, await session.do(operation.later(time.monotonic() - began), holds)
            except StarlingError as error:
                self.give_back(session) if error.is_final else self.drop(session)
                # The machine may have slept. An expired session returns its held tuples, so a take is safe to repeat.
                if error.code != "session-expired" or (error.may_be_done and not holds):
                    raise
            except BaseException:
                self.drop(session)
                raise
            await asyncio.sleep(backoff.after())

    async def undoing(self, session: Session, asked: Coroutine[Any, Any, Result], undo: Undo[Result]) -> Result:
        """Waits for a command, and undoes it if the caller is cancelled. `undo` then owns the session."""
        asking = asyncio.create_task(asked)
        try:
            return await asyncio.shield(asking)
        except asyncio.CancelledError:
            self.go_on(self.take_back(session, asking, undo))
            raise

    async def take_back(self, session: Session, asking: "asyncio.Task[Result]", undo: Undo[Result]) -> None:
        """Cancels a waiting command, or undoes it if it has already completed."""
        number, backoff = session.sequence, Backoff()
        try:
            while not asking.done():
                # Repeat the cancellation, because it has no effect if it arrives before the command.
                await session.do(Cancel(number))
                await asyncio.wait({asking}, timeout=0.1 + backoff.after())
            await undo(session, asking.result())
        except BaseException:
            asking.cancel()
            self.drop(session)
            raise

    async def borrow(self) -> Session:
        """Returns an idle session, or opens a new one."""
        while self.idle:
            session = self.idle.pop()
            if self.is_usable(session):
                return session
            self.drop(session)
        return await self.open()

    async def open(self) -> Session:
        """Opens a new session, and keeps it alive until it ends."""
        async with self.openings:
            id = await self.cluster.ask(OpenSession(self.seconds))
        session = Session(self.cluster, id, self.seconds)
        self.all.add(session)
        self.heartbeat.keep(session, {"id": id, "seconds": self.seconds})
        if self.keeper is None or self.keeper.done():
            with outage.during(None):
                self.keeper = asyncio.create_task(self.keep())
        return session

    def is_usable(self, session: Session) -> bool:
        """Whether the session has probably not expired."""
        return not session.is_over and now() - session.heard < self.seconds

    async def keep(self) -> None:
        """Keeps all sessions alive."""
        while self.all:
            await asyncio.sleep(self.seconds / 3)
            for session in self.all:
                if session.proof is None or session.proof.done():
                    session.proof = asyncio.create_task(session.prove())
            self.heartbeat.check()

    def give_back(self, session: Session) -> None:
        """Returns a session to the pool. It must neither hold a tuple nor have a waiting command."""
        if len(self.idle) < SPARE:
            self.idle.append(session)
        else:
            self.drop(session)

    def drop(self, session: Session) -> None:
        """Ends a session in the background. Does nothing if it was already dropped."""
        if session not in self.all:
            return
        self.all.remove(session)
        self.heartbeat.drop(session)
        self.go_on(session.end())

    def abandon(self, ending: Callable[[], None]) -> None:
        """Calls `ending` in the event loop, for a held tuple that is no longer referenced. Any thread may call this."""
        loop = self.cluster.loop
        if loop and self.process == os.getpid():
            # If the loop is closed, its sessions have already ended, or the program has.
            with contextlib.suppress(RuntimeError):
                loop.call_soon_threadsafe(self.heartbeat.lets_go)
                loop.call_soon_threadsafe(ending)

    async def surely(self, work: Coroutine[Any, Any, Result]) -> Result:
        """Runs the work to completion, even if the caller is cancelled."""
        return await asyncio.shield(self.go_on(work))

    def go_on(self, work: Coroutine[Any, Any, Result]) -> "asyncio.Task[Result]":
        """Runs the work in the background. `close` waits for it."""
        task = asyncio.create_task(work)
        self.endings.add(task)
        task.add_done_callback(self.endings.discard)
        # Retrieve the exception, because the task may never be awaited.
        task.add_done_callback(lambda done: done.cancelled() or done.exception())
        return task

    async def finish_cleanup(self, seconds: float) -> None:
        """Waits for the background tasks, at most this long."""
        if self.endings:
            await asyncio.wait(self.endings, timeout=seconds)

    async def close(self, but_busy: bool = False) -> None:
        """Ends all sessions, within a few seconds. With `but_busy`, spares those that have a command in flight."""
        if self.is_closed:
            return
        began = time.monotonic()
        # Interrupted work still needs sessions for its cleanup.
        await self.finish_cleanup(CLOSING / 2)
        self.is_closed = True
        if self.moves and self.sharing and not but_busy:
            self.sharing.cancel()
        for session in [*self.all]:
            if not (but_busy and session.busy):
                self.drop(session)
        await self.finish_cleanup(began + CLOSING - time.monotonic())
        self.heartbeat.close()
