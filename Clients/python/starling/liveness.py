"""Distinguishes a slow server from a dead one."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

from . import traffic
from .errors import StarlingError, Unreachable

Result = TypeVar("Result")
# Seconds that a request waits before the client probes the server, and seconds that the server may be silent while requests wait.
SILENCE = 0.4
QUIET = 1.0
# The timeout of a probe, in seconds. It doubles after each unanswered probe, because the server may only be busy.
ANSWERING = 0.8
LONGEST_ANSWERING = 6.4
# The limit for a server whose answers are slow but arrive. Clients must still leave it within 5 seconds of its death.
SLOW_ANSWERING = 2.5


class Liveness:
    """Tracks whether one server is alive.

    - prove: probes the server.
    - descriptors: returns the connections on which requests wait.
    - disconnect: closes the connections that a silent server would leave unusable.
    """

    def __init__(
        self,
        prove: Callable[[], Awaitable[object]],
        descriptors: Callable[[], list[int]] = list,
        disconnect: Callable[[], None] = lambda: None,
    ) -> None:
        self.prove, self.descriptors, self.disconnect = prove, descriptors, disconnect
        self.heard = 0.0
        self.answering = ANSWERING
        self.is_silent = False
        # The waiting requests, each with its start time.
        self.waiting: dict[asyncio.Timeout, float] = {}
        self.watching: asyncio.Task[None] | None = None
        self.checking: asyncio.Task[None] | None = None

    def hears(self) -> None:
        """Records that the server has sent something."""
        self.heard = time.monotonic()
        self.is_silent = False

    def answered(self) -> None:
        """Records a response to a request, and resets the probe timeout.

        A probe's response does not reset it: an idle link is always fast.
        """
        self.hears()
        self.answering = ANSWERING

    def is_avoided(self) -> bool:
        """Whether the server is silent. If so, a check in the background finds out when it is back, so that no request has to."""
        if self.is_silent and (self.checking is None or self.checking.done()):
            self.checking = asyncio.create_task(self.check())
        return self.is_silent

    async def check(self) -> None:
        """Probes a silent server, at most once a second."""
        if await self.responds(LONGEST_ANSWERING):
            self.hears()
        else:
            await asyncio.sleep(QUIET)

    async def responds(self, seconds: float) -> bool:
        """Whether the server answers a probe in time.

        A refusal counts as an answer, because requests must reach the server to learn why.
        """
        try:
            async with asyncio.timeout(seconds):
                await self.prove()
        except TimeoutError:
            return False
        except Unreachable as problem:
            return problem.refused
        except StarlingError:
            pass
        return True

    async def during(self, work: Awaitable[Result], seconds: float | None = None, reached: bool = True) -> Result:
        """Awaits `work` while the server is alive, for at most `seconds`. Raises `Unreachable` if the server falls silent.

        - reached: whether the work sends a request.
        """
        limit = asyncio.timeout(seconds)
        try:
            async with limit:
                self.waiting[limit] = time.monotonic()
                # All waiting requests share one probe.
                if self.watching is None or self.watching.done():
                    self.watching = asyncio.create_task(self.watch())
                return await work
        except TimeoutError:
            if limit.expired():
                raise Unreachable("it has fallen silent" if reached else "it does not accept a connection", reached=reached) from None
            raise
        finally:
            self.waiting.pop(limit, None)

    async def watch(self) -> None:
        """Fails the waiting requests when the server falls silent."""
        while self.waiting:
            pause = max(self.heard + QUIET, min(self.waiting.values()) + SILENCE) - time.monotonic()
            if pause > 0:
                await asyncio.sleep(pause)
            elif await self.is_alive():
                self.hears()
            else:
                self.is_silent = True
                self.answering = min(2 * self.answering, LONGEST_ANSWERING)
                for limit in self.waiting:
                    if not limit.expired():
                        limit.reschedule(0)
                self.waiting.clear()
                self.disconnect()

    async def is_alive(self) -> bool:
        """Probes the server. On a saturated link the probe may be queued after large requests, so their progress also counts."""
        began, before = time.monotonic(), traffic.measure(self.descriptors())
        if not await self.responds(self.answering):
            after = traffic.measure(self.descriptors())
            if self.heard <= began and not any(now.has_moved_since(before[key]) for key, now in after.items() if key in before):
                return False
        self.answering = max(self.answering, min(3 * (time.monotonic() - began), SLOW_ANSWERING))
        return True

    def restart(self) -> None:
        """Forgets the tasks of the previous event loop."""
        self.waiting.clear()
        self.watching = self.checking = None

    def close(self) -> None:
        """Stops the check in the background."""
        if self.checking:
            self.checking.cancel()
