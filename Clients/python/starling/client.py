"""The client, for `asyncio`."""

import os
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Literal, Self

from .cluster import Cluster
from .counter import Counter
from .errors import ConfigurationError
from .heartbeat import Heartbeat
from .limiter import Limiter
from .lock import Lock
from .names import Name
from .operations import Done, Transaction
from .queue import Queue
from .server import Contact, Server
from .sessions import Sessions
from .settings import Settings, find
from .space import Space
from .steps import Alternative
from .web import web_server

Transport = Literal["http", "zeromq"]


class Client:
    """A client of one cluster, for as many tasks as you like. `connect` makes one."""

    def __init__(self, cluster: Cluster, session_seconds: float, heartbeat: Heartbeat) -> None:
        self._cluster = cluster
        self._sessions = Sessions(cluster, session_seconds, heartbeat)

    def space(self, name: str) -> Space:
        """The space of this name. This sends nothing."""
        return Space(self._cluster, self._sessions, name)

    async def run(self, *alternatives: Alternative, timeout: float | None = 0.0) -> Done | None:
        """Does the first `transaction` whose guard finds something, as one; None if none does in time.

        Raises `statement-failed` if a step cannot be done. Then nothing is.
        """
        return await self._sessions.do(Transaction(list(alternatives), timeout))

    def queue(self, name: str) -> Queue:
        """A queue of jobs that are done although workers die."""
        self.space(f"{name} control")
        return Queue(self._sessions, name)

    def counter(self, name: str) -> Counter:
        """A number that many change at once."""
        return Counter(self._sessions, name)

    def limiter(self, name: str, calls: int, seconds: float) -> Limiter:
        """At most so many calls in so many seconds, over all machines. Whoever says the same shares the limit."""
        return Limiter(self._sessions, name, calls, seconds)

    def lock(self, name: str, *, holder: str = "", lease: float = 10.0) -> Lock:
        """A lock with one holder at a time.

        - holder: a name that others see. - lease: how long the lock stays after its holder's death.
        """
        return Lock(self.space("locks"), self._sessions, name, holder, lease)

    def election(self, name: str, *, candidate: str = "", lease: float = 10.0) -> Lock:
        """A lock for leaders: whoever holds it leads. The fencing token is the term."""
        return self.lock(f"leader of {name}", holder=candidate, lease=lease)

    async def close(self) -> None:
        """Returns what is still held, and ends the connections."""
        await self._sessions.close()
        await self._cluster.close()

    async def leave(self) -> None:
        """Returns what is still held, and disturbs nobody who waits."""
        await self._cluster.rest()
        await self._sessions.close(but_busy=True)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def connect(
    *servers: str,
    client_file: str | os.PathLike[str] | None = None,
    token: str | None = None,
    transport: Transport = "http",
    timeout: float | None = None,
    session_timeout: float = 30.0,
) -> Client:
    """A client of the cluster that the command line speaks with: that of `starling demo` or `starling login`, or of the environment.

    Raises `ConfigurationError` at once if no cluster, or not all of it, is known. The first request connects.

    - servers: addresses, for another cluster: `http://127.0.0.1:7480`, or for ZeroMQ `127.0.0.1:7460`.
    - client_file: of `starling cluster plan`, with all servers and their keys.
    - token: who this program is.
    - transport: "zeromq" needs pyzmq.
    - timeout: for how many seconds the servers are tried, besides the time that a request may wait.
    - session_timeout: so many seconds after the death of this program, what it has taken returns.
    """
    settings = find(servers, client_file, token)
    if not 1 <= session_timeout <= 3600:
        raise ConfigurationError(f"session_timeout is 1 to 3600 seconds, and not {session_timeout:g}")
    if timeout is not None and timeout <= 0:
        raise ConfigurationError(f"timeout is more than 0 seconds, and not {timeout:g}")
    return make_client(replace(settings, patience=timeout or settings.patience), transport, session_timeout)


def make_client(settings: Settings, transport: Transport, session_timeout: float) -> Client:
    """A client of the cluster in the settings."""
    if transport not in ("http", "zeromq"):
        raise ConfigurationError(f"transport is 'http' or 'zeromq', and not {transport!r}")
    make = web_servers(settings) if transport == "http" else native_servers(settings)
    contacts = map(Contact, settings.http()) if transport == "http" else map(Contact._make, settings.native())
    cluster = Cluster([*map(make, contacts)], settings.token, settings.patience)
    heartbeat = Heartbeat({"settings": settings.json(), "transport": transport, "seconds": session_timeout})

    def learned(contacts: Sequence[Contact]) -> None:
        cluster.add([*map(make, contacts)])
        heartbeat.introduce(contacts)

    cluster.learned = learned
    return Client(cluster, session_timeout, heartbeat)


def web_servers(settings: Settings) -> Callable[[Contact], Server | Name]:
    """A function that makes servers for HTTP."""

    def make(contact: Contact) -> Server | Name:
        try:
            return web_server(contact.address, settings.token)
        except ValueError as error:
            raise ConfigurationError(str(error)) from None

    return make


def native_servers(settings: Settings) -> Callable[[Contact], Server | Name]:
    """A function that makes servers for ZeroMQ."""
    try:
        from .zeromq import Contexts, native_server
    except ImportError:
        raise ConfigurationError("pyzmq is missing: `pip install pyzmq`, or connect over HTTP") from None
    contexts = Contexts()
    return lambda contact: native_server(contexts, contact, settings.token, settings.cluster)
