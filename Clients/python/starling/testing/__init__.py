"""Clients for tests, which need no server. Each has a tuplespace of its own, in memory. See docs/programming/python.md, "Tests".

client = starling.testing.connect()
id = client.queue("mail").add("ann", delay=3600)
client.advance(3600)
client.queue("mail").work(send_mail, timeout=0)
"""

from .. import client, plain
from ..cluster import Cluster
from ..heartbeat import Heartbeat
from ..portal import Portal
from .server import Memory

__all__ = ["AsyncClient", "Client", "connect", "connect_async"]


class NoHeartbeat(Heartbeat):
    """Sessions in memory never expire, so they need no process that keeps them alive."""

    def start(self) -> None:
        """Does nothing."""


class AsyncClient(client.Client):
    """An `asyncio` client of a tuplespace in memory."""

    def __init__(self, memory: Memory, session_seconds: float = 30.0) -> None:
        super().__init__(Cluster([memory], "", 10), session_seconds, NoHeartbeat({}))
        self._memory = memory

    def advance(self, seconds: float) -> None:
        """Moves the tuplespace's clock forward, so that delays, schedules and leases come to their end."""
        self._memory.advance(seconds)


class Client(plain.Client):
    """A blocking client of a tuplespace in memory."""

    def __init__(self, inner: AsyncClient) -> None:
        super().__init__(Portal(), inner)
        self._advance = inner.advance

    def advance(self, seconds: float) -> None:
        """Moves the tuplespace's clock forward, so that delays, schedules and leases come to their end."""

        async def advance() -> None:
            self._advance(seconds)

        self._portal.run(advance)


def connect() -> Client:
    """Returns a blocking client of a new, empty tuplespace."""
    return Client(connect_async())


def connect_async() -> AsyncClient:
    """Returns an `asyncio` client of a new, empty tuplespace."""
    return AsyncClient(Memory())
