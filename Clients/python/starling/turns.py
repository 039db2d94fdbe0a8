"""Lets jobs run together, or one of them alone."""

import asyncio
import contextlib
from collections.abc import AsyncIterator


class Turns:
    """The jobs of one worker. The workers of several queues may share it, if they use the same client."""

    def __init__(self, places: int) -> None:
        """`places` is the most jobs that run at the same time."""
        self.places = places
        # Each job passes this lock before it runs, and one that must run alone keeps it.
        self.gate = asyncio.Lock()
        self.running = 0
        self.has_changed = asyncio.Event()

    @contextlib.asynccontextmanager
    async def alone(self) -> AsyncIterator[None]:
        """Waits until no other job runs, and lets none begin during the block."""
        async with self.gate:
            while self.running:
                self.has_changed.clear()
                await self.has_changed.wait()
            yield

    async def __aenter__(self) -> None:
        """Waits until no job runs alone."""
        async with self.gate:
            self.running += 1

    async def __aexit__(self, *_: object) -> None:
        self.running -= 1
        self.has_changed.set()
