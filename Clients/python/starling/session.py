"""Sessions: what is done in them is done once, however often it is sent, and what they take returns when they end."""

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
    """Numbers its commands, and acknowledges their replies. `Sessions` keeps it alive until it ends."""

    def __init__(self, cluster: Cluster, id: int, seconds: float) -> None:
        self.cluster, self.id, self.seconds = cluster, id, seconds
        # The number 1 is for opening it, where that is a command.
        self.sequence = 1
        # Commands whose replies must not be acknowledged yet: they are under way, or hold a tuple.
        self.open: set[int] = set()
        # The command that holds a tuple; 0: none does.
        self.held = 0
        # How many commands are under way.
        self.busy = 0
        self.is_over = False
        self.heard = now()
        self.proof: asyncio.Task[None] | None = None

    async def do(self, operation: Operation[Result], holds: bool = False) -> Result:
        """Does it once, and acknowledges as one with it what arrived before.

        - holds: if it finds a tuple, that stays hidden until the command is acknowledged or released.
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
        """What it holds is gone for good."""
        await self.cluster.ask(Acknowledge(self.id, self.held))
        self.let_go()

    async def release(self, delay: float = 0.0) -> None:
        """What it holds is back in its place, after so many seconds."""
        await self.do(Release(self.held, delay))
        self.let_go()

    def let_go(self) -> int:
        """The next command acknowledges what is held. Returns the number of the command that took it."""
        number, self.held = self.held, 0
        self.open.discard(number)
        return number

    def keep_on(self, number: int) -> None:
        """The next command does not acknowledge what that one took, if no command has done so yet."""
        self.held = number
        self.open.add(number)

    async def prove(self) -> None:
        """Keeps it alive. Tries until a server has heard that, or the session is over."""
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
        """What it holds returns, and what it waits for ends. Without a word if that is so already, or nobody answers."""
        self.is_over = True
        if self.proof:
            self.proof.cancel()
        with contextlib.suppress(StarlingError):
            await self.cluster.ask(EndSession(self.id))
