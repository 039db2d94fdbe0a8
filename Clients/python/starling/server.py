"""What the client needs from a server, over HTTP or ZeroMQ."""

from collections.abc import AsyncIterator, Sequence
from typing import NamedTuple, Protocol, TypeVar

from .operations import Event, Fields, Operation, Place

Result = TypeVar("Result")


class Contact(NamedTuple):
    """A server's address, and its public key if ZeroMQ encrypts."""

    address: str
    key: str = ""


class Server(Protocol):
    """One machine, over one protocol. Its text is its address, with the name that the program gave."""

    async def connect(self) -> None:
        """Makes sure that a connection is open. Raises `Unreachable`."""

    async def ask(self, operation: Operation[Result], place: Place | None = None) -> Result:
        """Raises `Unreachable` if another server may do better."""

    def events(self, space: str, template: Fields, after: str) -> AsyncIterator[Event | str]:
        """Events behind a position, and now and then only the position that is reached."""

    async def neighbours(self) -> Sequence[Contact]:
        """All servers of its cluster, as far as it tells and as they can be reached as it can."""

    def is_avoided(self) -> bool:
        """Whether it has fallen silent, and has not answered since."""

    def disconnect(self) -> None:
        """Closes the connections that later requests would use."""

    def restart(self) -> None:
        """Works in another event loop from now on."""

    async def close(self) -> None:
        """Ends its connections."""
