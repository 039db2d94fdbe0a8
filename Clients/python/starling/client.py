"""The client for `asyncio`."""

import asyncio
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
from .workers import Workers

Transport = Literal["http", "zeromq"]


class Client:
    """A client of one cluster. Any number of tasks may share it. Create one with `connect`."""

    def __init__(self, cluster: Cluster, session_seconds: float, heartbeat: Heartbeat) -> None:
        self._cluster = cluster
        self._sessions = Sessions(cluster, session_seconds, heartbeat)
        self._workers = Workers(self._sessions)

    def space(self, name: str) -> Space:
        """Returns the space with this name. This sends no request."""
        return Space(self._cluster, self._sessions, name)

    async def run(self, *alternatives: Alternative, timeout: float | None = 0.0) -> Done | None:
        """Atomically runs the first `transaction` whose guard matches. Returns None if no guard matches within the timeout.

        Raises `statement-failed` if a step fails. In that case nothing is changed.
        """
        return await self._sessions.do(Transaction(list(alternatives), timeout))

    def queue(self, name: str) -> Queue:
        """Returns the job queue with this name. Its jobs are done even if workers die."""
        self.space(f"{name} control")
        return Queue(self._sessions, self._workers, name)

    def counter(self, name: str) -> Counter:
        """Returns the counter with this name. Many clients may change it at the same time."""
        return Counter(self._sessions, name)

    def limiter(self, name: str, calls: int, seconds: float) -> Limiter:
        """Returns a rate limiter that allows `calls` calls in `seconds` seconds.

        All clients that pass the same name share the limit. Its first call replaces the rate of that name.
        """
        return Limiter(self._sessions, name, calls, seconds)

    def lock(self, name: str, *, holder: str = "", lease: float = 10.0) -> Lock:
        """Returns the lock with this name. It has one holder at a time.

        - holder: a name that other clients can see.
        - lease: the seconds for which the lock stays held after its holder dies.
        """
        return Lock(self.space("locks"), self._sessions, name, holder, lease)

    def election(self, name: str, *, candidate: str = "", lease: float = 10.0) -> Lock:
        """Returns a lock for leader election: its holder is the leader, and the fencing token is the term."""
        return self.lock(f"leader of {name}", holder=candidate, lease=lease)

    async def close(self) -> None:
        """Stops all workers and waits for them. Then releases all held tuples, and closes the connections.

        In a job's function it returns at once, and the client closes before `work` returns.
        """

        async def close() -> None:
            await self._sessions.close()
            await self._cluster.close()

        await self._workers.close(close)

    async def leave(self) -> None:
        """Like `close`, for a program that exits: it waits for jobs only if they have a grace, and lets requests in flight continue."""

        async def leave() -> None:
            await self._cluster.rest()
            await self._sessions.close(but_busy=True)

        for work in self._workers.running():
            if work.crew.rules.grace is None and not self._workers.closing:
                work.interrupt()
        await self._workers.close(leave)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, kind: type[BaseException] | None = None, *_: object) -> None:
        if kind and issubclass(kind, (KeyboardInterrupt, asyncio.CancelledError)):
            self._workers.interrupt()
        await self.close()


def connect(
    *servers: str,
    client_file: str | os.PathLike[str] | None = None,
    token: str | None = None,
    transport: Transport = "http",
    timeout: float | None = None,
    session_timeout: float = 30.0,
) -> Client:
    """Returns a client. Without arguments it uses the same cluster as the command line.

    That cluster comes from the environment, `starling demo` or `starling login`. Raises `ConfigurationError` at once if settings are
    missing. The first request opens the connection.

    - servers: the addresses of another cluster, such as `http://127.0.0.1:7480`, or `127.0.0.1:7460` for ZeroMQ.
    - client_file: the file from `starling cluster plan` that lists all servers and their keys.
    - token: the access token of this program.
    - transport: "http" or "zeromq", which needs pyzmq.
    - timeout: the seconds for which a request is retried, in addition to the time that it may wait for a tuple.
    - session_timeout: the seconds after which held tuples return to their spaces if this program dies.
    """
    settings = find(servers, client_file, token)
    if not 1 <= session_timeout <= 3600:
        raise ConfigurationError(f"session_timeout must be 1 to 3600 seconds, not {session_timeout:g}")
    if timeout is not None and timeout <= 0:
        raise ConfigurationError(f"timeout must be more than 0 seconds, not {timeout:g}")
    return make_client(replace(settings, request_timeout=timeout or settings.request_timeout), transport, session_timeout)


def make_client(settings: Settings, transport: Transport, session_timeout: float) -> Client:
    """Returns a client of the cluster that the settings describe."""
    if transport not in ("http", "zeromq"):
        raise ConfigurationError(f"transport must be 'http' or 'zeromq', not {transport!r}")
    make = web_servers(settings) if transport == "http" else native_servers(settings)
    if transport == "http":
        names = {server.http: server.tls_name for server in settings.listed}
        contacts = [Contact(address, tls_name=names.get(address, "")) for address in settings.http()]
    else:
        contacts = [Contact(address, key) for address, key in settings.native()]
    cluster = Cluster([*map(make, contacts)], settings.token, settings.request_timeout)
    heartbeat = Heartbeat({"settings": settings.json(), "transport": transport, "seconds": session_timeout})

    def learned(contacts: Sequence[Contact]) -> None:
        cluster.add([*map(make, contacts)])
        heartbeat.introduce(contacts)

    cluster.learned = learned
    return Client(cluster, session_timeout, heartbeat)


def web_servers(settings: Settings) -> Callable[[Contact], Server | Name]:
    """Returns a factory for HTTP servers."""

    def make(contact: Contact) -> Server | Name:
        try:
            return web_server(contact, settings.token)
        except ValueError as error:
            raise ConfigurationError(str(error)) from None

    return make


def native_servers(settings: Settings) -> Callable[[Contact], Server | Name]:
    """Returns a factory for ZeroMQ servers."""
    try:
        from .zeromq import Contexts, native_server
    except ImportError:
        raise ConfigurationError("pyzmq is missing: `pip install pyzmq`, or connect over HTTP") from None
    contexts = Contexts()
    return lambda contact: native_server(contexts, contact, settings.token, settings.cluster)
