"""Sessions. A command in a session runs once, however often it is sent. The session's held tuples return when it ends."""

import asyncio
import contextlib
from typing import TypeVar

from .backoff import Backoff
from .clock import now
from .cluster import Cluster
from .errors import StarlingError
from .operations import Acknowledge, EndSession, KeepAlive, Operation, Place, Release

Result = TypeVar("Result")


class Session:
    """Numbers a session's commands, and acknowledges their replies. `Sessions` keeps the session alive until it ends."""

    def __init__(self, cluster: Cluster, id: int, seconds: float) -> None:
        self.cluster, self.id, self.seconds = cluster, id, seconds
        # Sequence number 1 is used by the command that opens the session over ZeroMQ.
        self.sequence = 1
        # The commands whose replies must not be acknowledged yet, because they are in flight or hold a tuple.
        self.open: set[int] = set()
        # The sequence number of the command that holds a tuple, or 0.
        self.held = 0
        # The number of commands in flight.
        self.busy = 0
        self.is_over = False
        self.heard = now()
        self.proof: asyncio.Task[None] | None = None

    async def do(self, operation: Operation[Result], holds: bool = False) -> Result:
        """Runs the operation exactly once. The same request acknowledges the earlier replies.

        - holds: a tuple that the operation finds stays hidden until the command is acknowledged or released.
        """
        self.sequence += 1
        number = self.sequence
        self.open.add(number)
        self.busy += 1
        try:
            result = await self.cluster.ask(operation, Place(self.id, number, min(self.open) - 1))
            if holds and result is not None:
                self.held = number
        finally:
            self.busy -= 1
            if self.held != number:
                self.open.discard(number)
        self.heard = now()
        return result

    async def acknowledge(self) -> None:
        """Removes the held tuple permanently."""
        await self.cluster.ask(Acknowledge(self.id, self.held))
        self.let_go()

    async def release(self) -> None:
        """Puts the held tuple back."""
        await self.do(Release(self.held))
        self.let_go()

    def let_go(self) -> int:
        """Lets the next command acknowledge the held tuple. Returns the sequence number of the command that took it."""
        number, self.held = self.held, 0
        self.open.discard(number)
        return number

    def keep_on(self, number: int) -> None:
        """Undoes `let_go` for the command with this number, unless a command has already acknowledged it."""
        self.held = number
        self.open.add(number)

    async def prove(self) -> None:
        """Sends a keep-alive, and retries until a server confirms it or the session has ended."""
        backoff = Backoff()
        while not self.is_over:
            try:
                await self.cluster.ask(KeepAlive(self.id, self.seconds / 6))
                self.heard = now()
                return
            except StarlingError as error:
                self.is_over = self.is_over or error.is_final or error.code == "session-expired"
                await asyncio.sleep(backoff.after(error))

    async def end(self) -> None:
        """Ends the session: its held tuple returns, and its waiting commands end. Ignores errors, because the session expires anyway."""
        self.is_over = True
        if self.proof:
            self.proof.cancel()
        with contextlib.suppress(StarlingError):
            await self.cluster.ask(EndSession(self.id))
