"""A lock with fencing tokens. See docs/programming/recipes.md.

The holder writes ("lock", name, holder) to the space "locks", with a lease.
"""

import asyncio
import contextlib
import math
import os
import socket
import time

from . import outage
from .backoff import Backoff
from .clock import now
from .errors import NoMatch, StarlingError
from .operations import Renew
from .sessions import Sessions
from .space import Space


class Lock:
    """A distributed lock. Its holder renews the lease until it releases the lock or dies.

        async with client.lock("db") as token: ...

    Pass the fencing token to the resource that the lock protects. The resource should refuse any token below the highest that it has seen,
    because a former holder may wake up late. If the lock was lost during the block, the end of the block raises `lock-lost`.
    """

    def __init__(self, space: Space, sessions: Sessions, name: str, holder: str, lease: float) -> None:
        if not 0 < lease < math.inf:
            raise ValueError(f"the lease of a lock must be a number of seconds above 0, not {lease!r}")
        self.space, self.sessions, self.name, self.lease = space, sessions, name, lease
        self.holder = holder or f"{socket.gethostname()} {os.getpid()}"
        self.token: int | None = None
        # Tasks and threads that share this object take turns.
        self._turn = asyncio.Lock()
        self._owner: object = None
        self._process = 0
        self._sure_until = 0.0
        self._renewing: asyncio.Task[None] | None = None

    @property
    def is_held(self) -> bool:
        """Whether this object certainly still holds the lock. Check it before each step that needs the lock."""
        beat = self.sessions.heartbeat.until(self)
        # A forked process does not have the lock that its parent took.
        return self.token is not None and self._process == os.getpid() and beat >= 0 and now() < max(self._sure_until, beat)

    async def acquire(self, timeout: float | None = None) -> int | None:
        """Waits for the lock. Returns the fencing token, which is higher than all earlier ones, or None if the timeout ends first."""
        return await self.acquire_for(asyncio.current_task(), timeout)

    async def acquire_for(self, owner: object, timeout: float | None) -> int | None:
        """Like `acquire`, for the task or thread `owner`. Raises RuntimeError if the owner already holds the lock, which would deadlock."""
        if self.token is not None and self._owner == owner:
            raise RuntimeError(f"the lock '{self.name}' is already held by this object")
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        try:
            async with asyncio.timeout(timeout):
                await self._turn.acquire()
        except TimeoutError:
            return None
        try:
            with outage.outlasted(timeout):
                if await self._wait(deadline):
                    self._owner = owner
            return self.token
        finally:
            if self.token is None:
                self._turn.release()

    async def _wait(self, deadline: float) -> bool:
        """Tries to take the lock whenever it may be free. Returns False if the deadline passes first."""
        backoff = Backoff()
        while True:
            try:
                return await self._follow(deadline)
            except StarlingError as error:
                # A restore or a long outage ends positions and sessions. A tuple that such a session wrote expires with its lease.
                if error.code not in ("position-gone", "session-expired"):
                    raise
            await asyncio.sleep(backoff.after())  # The next position may be gone, too.

    async def _follow(self, deadline: float) -> bool:
        """Like `_wait`, for as long as the cluster knows this client's position and session."""
        template = ("lock", self.name, str)
        position = None
        while not await self._try(template):
            if time.monotonic() >= deadline:
                return False
            if position is None:
                # Try again after reading the position, so that no release is missed.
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
        """Takes the lock if it is free."""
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
            # The reply came so late that the lease may have expired, and another client may hold the lock.
            await self.sessions.surely(self.space.remove(token))
            return False
        self.token, self._sure_until, self._process = token, began + self.lease, os.getpid()
        self.sessions.heartbeat.keep(self, {"space": self.space.name, "id": token, "seconds": self.lease})
        self.sessions.heartbeat.holds()
        with outage.during(None):
            self._renewing = asyncio.create_task(self._renew(token))
        return True

    async def _undo(self, writing: "asyncio.Task[int | None]") -> None:
        """Releases a lock that was acquired after the caller was cancelled."""
        if (token := await writing) is not None:
            await self.space.remove(token)

    async def release(self) -> None:
        """Releases the lock, if it is held. Raises `lock-lost` if another client may have held it in the meantime.

        An outage raises nothing by itself: the lock is then free when its lease ends, at the latest.
        """
        was_held, end = self.is_held, max(self._sure_until, self.sessions.heartbeat.until(self))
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
            if error.is_final:
                raise
            self.sessions.go_on(self._remove_later(token, error))
            is_lost = not was_held
        else:
            # The lease may have ended while the release was on its way.
            is_lost = found is None and (not was_held or now() < end)
        if is_lost:
            raise StarlingError("lock-lost", f"the lock '{self.name}' was lost before it was released: somebody else may have had it")

    async def _remove_later(self, token: int, problem: StarlingError) -> None:
        """Retries a release that failed because the cluster was unavailable. Continues until the lease ends, which may take long."""
        backoff = Backoff()
        while not problem.is_final and not self.sessions.is_closed and now() < self._sure_until:
            await asyncio.sleep(backoff.after(problem))
            try:
                await self.space.remove(token)
                return
            except StarlingError as error:
                problem = error

    async def release_for(self, owner: object) -> None:
        """Releases the lock, unless another task or thread holds it."""
        if self._owner == owner:
            await self.release()

    async def _renew(self, token: int) -> None:
        """Renews the lease until the lock is released or lost."""
        pause, backoff = self._until_renewal(), Backoff()
        while True:
            await asyncio.sleep(pause)
            began = now()
            try:
                if not await self.sessions.do(Renew(self.space.name, token, self.lease, self.lease / 6)):
                    # The expiry time that the heartbeat process recorded is no longer valid.
                    self.sessions.heartbeat.drop(self)
                    self._sure_until = 0.0
                    return
                self._sure_until = began + self.lease
                pause, backoff = self._until_renewal(), Backoff()
            except StarlingError as error:
                pause = self.lease / 3 if error.is_final else backoff.after(error)

    def _until_renewal(self) -> float:
        """Returns the seconds until a third of the lease is over. A late reply has used some of them."""
        return max(0.0, self._sure_until - now() - self.lease * 2 / 3)

    async def __aenter__(self) -> int:
        return await self.enter(asyncio.current_task())

    async def enter(self, owner: object) -> int:
        """Acquires the lock at the start of a `with` block."""
        token = await self.acquire_for(owner, None)
        if token is None:
            raise NoMatch(f"the lock '{self.name}' was not free in time")
        return token

    async def __aexit__(self, kind: object, *_: object) -> None:
        try:
            await self.release()
        except StarlingError:
            # An exception from the block is more informative than this one.
            if kind is None:
                raise
