"""The interface of a server, over HTTP or ZeroMQ."""

from collections.abc import AsyncIterator, Sequence
from typing import NamedTuple, Protocol, TypeVar

from .operations import Event, Fields, Operation, Place

Result = TypeVar("Result")


class Contact(NamedTuple):
    """A server's address, and its public key if ZeroMQ encrypts."""

    address: str
    key: str = ""
    # The name for which its HTTPS certificate must be valid, if it is not the address's host.
    tls_name: str = ""


class Server(Protocol):
    """One machine, reached over one protocol. `str()` returns its address, with the host name that the program gave."""

    async def connect(self) -> None:
        """Makes sure that a connection is open. Raises `Unreachable`."""

    async def ask(self, operation: Operation[Result], place: Place | None = None) -> Result:
        """Sends the operation once. Raises `Unreachable` if another server should be tried."""

    def events(self, space: str, template: Fields, after: str) -> AsyncIterator[Event | str]:
        """Yields the events after a position. From time to time it yields only the position that the stream has reached."""

    async def neighbours(self) -> Sequence[Contact]:
        """Returns the servers of the cluster that this server lists, if they can be reached in the same way."""

    def is_avoided(self) -> bool:
        """Whether the server has fallen silent, and has not answered since."""

    def disconnect(self) -> None:
        """Closes the connections that later requests would use."""

    def restart(self) -> None:
        """Forgets the tasks and connections of the previous event loop."""

    async def close(self) -> None:
        """Closes all connections."""
