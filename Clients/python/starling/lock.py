"""A lock with fencing tokens: docs/programming/recipes.md.

("lock", name, holder)   in the space "locks", with a lease: whoever wrote it has the lock
"""

import asyncio
import contextlib
import math
import os
import socket
import time

from .backoff import Backoff
from .clock import now
from .errors import NoMatch, StarlingError
from .operations import Renew
from .sessions import Sessions
from .space import Space


class Lock:
    """One holder at a time, who renews the lease until it lets go or dies.

        async with client.lock("db") as token: ...

    Show the token to whatever the lock protects, and let that refuse lower ones than it has seen: an old holder may wake up late. If the
    lock was lost meanwhile, the end of the block raises `lock-lost`.
    """

    def __init__(self, space: Space, sessions: Sessions, name: str, holder: str, lease: float) -> None:
        if not 0 < lease < math.inf:
            raise ValueError(f"the lease of a lock is a number of seconds above 0, and not {lease!r}")
        self.space, self.sessions, self.name, self.lease = space, sessions, name, lease
        self.holder = holder or f"{socket.gethostname()} {os.getpid()}"
        self.token: int | None = None
        # Whoever else uses this object waits for its turn.
        self._turn = asyncio.Lock()
        self._owner: object = None
        self._process = 0
        self._sure_until = 0.0
        self._renewing: asyncio.Task[None] | None = None

    @property
    def is_held(self) -> bool:
        """Whether it is still ours for sure. Look before each step that needs it."""
        beat = self.sessions.heartbeat.until(self)
        # A forked process does not have the lock that its parent took.
        return self.token is not None and self._process == os.getpid() and beat >= 0 and now() < max(self._sure_until, beat)

    async def acquire(self, timeout: float | None = None) -> int | None:
        """Waits for the lock. Returns the fencing token, which is higher than each before; None if it was not free in time."""
        return await self.acquire_for(asyncio.current_task(), timeout)

    async def acquire_for(self, owner: object, timeout: float | None) -> int | None:
        """- owner: the task or thread that will have it. It would wait for itself if it had it already."""
        if self.token is not None and self._owner == owner:
            raise RuntimeError(f"the lock '{self.name}' is held already, by this very object")
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        try:
            async with asyncio.timeout(timeout):
                await self._turn.acquire()
        except TimeoutError:
            return None
        try:
            if await self._wait(deadline):
                self._owner = owner
            return self.token
        finally:
            if self.token is None:
                self._turn.release()

    async def _wait(self, deadline: float) -> bool:
        """Tries whenever the lock may be free. False: it was not in time."""
        template = ("lock", self.name, str)
        position = None
        while not await self._try(template):
            if time.monotonic() >= deadline:
                return False
            if position is None:
                # It is tried once more behind this, so that nobody's going can be missed.
                position = await self.space.position(*template)
                continue
            try:
                async with asyncio.timeout(deadline - time.monotonic()):
                    async with contextlib.aclosing(self.space.events(*template, after=position)) as events:
                        async for event in events:
                            position = event.position
                            if event.kind in ("take", "expire"):
                                break
            except TimeoutError:
                return False
        return True

    async def _try(self, template: tuple[object, ...]) -> bool:
        """Takes the lock if nobody has it."""
        began = now()
        writing = self.sessions.go_on(self.space.write("lock", self.name, self.holder, lease=self.lease, if_absent=template))
        try:
            token = await asyncio.shield(writing)
        except asyncio.CancelledError:
            self.sessions.go_on(self._undo(writing))
            raise
        if token is None:
            return False
        if now() >= began + self.lease:
            # The answer came so late that somebody else may have the lock.
            await self.sessions.surely(self.space.remove(token))
            return False
        self.token, self._sure_until, self._process = token, began + self.lease, os.getpid()
        self.sessions.heartbeat.keep(self, {"space": self.space.name, "id": token, "seconds": self.lease})
        self.sessions.heartbeat.holds()
        self._renewing = asyncio.create_task(self._renew(token))
        return True

    async def _undo(self, writing: "asyncio.Task[int | None]") -> None:
        """Nobody waits for the lock any more."""
        if (token := await writing) is not None:
            await self.space.remove(token)

    async def release(self) -> None:
        """Lets go. Raises `lock-lost` if somebody else may have had it meanwhile. Nothing happens if it is not held."""
        token, self.token, self._owner = self.token, None, None
        if token is None or self._process != os.getpid():
            return
        if self._renewing:
            self._renewing.cancel()
        self.sessions.heartbeat.drop(self)
        self.sessions.heartbeat.lets_go()
        self._turn.release()
        try:
            found = await self.sessions.surely(self.space.remove(token))
        except StarlingError as error:
            if not error.is_final:
                self.sessions.go_on(self._remove_later(token, error))
            raise
        if found is None:
            raise StarlingError("lock-lost", f"the lock '{self.name}' was lost before it was released: somebody else may have had it")

    async def _remove_later(self, token: int, problem: StarlingError) -> None:
        """The cluster was away. Tries until the lease is over, which may be long."""
        backoff = Backoff()
        while not problem.is_final and not self.sessions.is_closed and now() < self._sure_until:
            await asyncio.sleep(backoff.after(problem))
            try:
                await self.space.remove(token)
                return
            except StarlingError as error:
                problem = error

    async def release_for(self, owner: object) -> None:
        """Lets go, unless another task or thread has it."""
        if self._owner == owner:
            await self.release()

    async def _renew(self, token: int) -> None:
        """Until it is let go or lost."""
        pause, backoff = self.lease / 3, Backoff()
        while True:
            await asyncio.sleep(pause)
            began = now()
            try:
                if not await self.sessions.do(Renew(self.space.name, token, self.lease, self.lease / 6)):
                    # What the heartbeat said before does not count any more.
                    self.sessions.heartbeat.drop(self)
                    self._sure_until = 0.0
                    return
                self._sure_until = began + self.lease
                pause, backoff = self.lease / 3, Backoff()
            except StarlingError as error:
                pause = self.lease / 3 if error.is_final else backoff.after(error)

    async def __aenter__(self) -> int:
        return await self.enter(asyncio.current_task())

    async def enter(self, owner: object) -> int:
        """Begins a block."""
        token = await self.acquire_for(owner, None)
        if token is None:
            raise NoMatch(f"the lock '{self.name}' was not free in time")
        return token

    async def __aexit__(self, kind: object, *_: object) -> None:
        try:
            await self.release()
        except StarlingError:
            # What the block raised says more.
            if kind is None:
                raise
