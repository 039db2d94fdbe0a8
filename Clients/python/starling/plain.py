"""The blocking client: each method waits for its result. Any number of threads may use it."""

import atexit
import os
import threading
from typing import Self

from . import client, counter, limiter, lock
from .client import Transport
from .plain_queue import Queue
from .plain_space import Held, Space
from .portal import Plain, Portal, plain

__all__ = ["Client", "Counter", "Held", "Limiter", "Lock", "Queue", "Space", "connect"]


class Lock(Plain[lock.Lock]):
    __doc__ = (lock.Lock.__doc__ or "").replace("async with", "with")

    @property
    def token(self) -> int | None:
        """The fencing token while the lock is held, and otherwise None."""
        return self._inner.token

    @property
    def is_held(self) -> bool:
        """Whether this object certainly still holds the lock. Check it before each step that needs the lock."""
        return self._inner.is_held

    def acquire(self, timeout: float | None = None) -> int | None:
        """Waits for the lock. Returns the fencing token, which is higher than all earlier ones, or None if the timeout ends first."""
        owner = threading.get_ident()
        return self._portal.run(lambda: self._inner.acquire_for(owner, timeout), clean=lambda: self._inner.release_for(owner))

    def release(self) -> None:
        """Releases the lock, if it is held. Raises `lock-lost` if another client may have held it in the meantime."""
        self._portal.run(self._inner.release, clean=self._inner.release)

    def __enter__(self) -> int:
        owner = threading.get_ident()
        return self._portal.run(lambda: self._inner.enter(owner), clean=lambda: self._inner.release_for(owner))

    def __exit__(self, kind: object, *_: object) -> None:
        self._portal.run(lambda: self._inner.__aexit__(kind), clean=self._inner.release)


class Counter(Plain[counter.Counter]):
    __doc__ = counter.Counter.__doc__

    add = plain(counter.Counter.add)
    value = plain(counter.Counter.value)


class Limiter(Plain[limiter.Limiter]):
    __doc__ = limiter.Limiter.__doc__

    wait = plain(limiter.Limiter.wait)


class Client(Plain[client.Client]):
    """A client of one cluster. Any number of threads may share it. Create one with `connect`."""

    def __init__(self, portal: Portal, inner: client.Client) -> None:
        super().__init__(portal, inner)
        self._closing, self._is_closing = threading.RLock(), False
        atexit.register(self._leave)

    run = plain(client.Client.run)

    def space(self, name: str) -> Space:
        """Returns the space with this name. This sends no request."""
        return Space(self._portal, self._inner.space(name))

    def queue(self, name: str) -> Queue:
        """Returns the job queue with this name. Its jobs are done even if workers die."""
        return Queue(self._portal, self._inner.queue(name))

    def counter(self, name: str) -> Counter:
        """Returns the counter with this name. Many clients may change it at the same time."""
        return Counter(self._portal, self._inner.counter(name))

    def limiter(self, name: str, calls: int, seconds: float) -> Limiter:
        """Returns a rate limiter that allows `calls` calls in `seconds` seconds.

        All clients that pass the same name share the limit. Its first call replaces the rate of that name.
        """
        return Limiter(self._portal, self._inner.limiter(name, calls, seconds))

    def lock(self, name: str, *, holder: str = "", lease: float = 10.0) -> Lock:
        """Returns the lock with this name. It has one holder at a time.

        - holder: a name that other clients can see.
        - lease: the seconds for which the lock stays held after its holder dies.
        """
        return Lock(self._portal, self._inner.lock(name, holder=holder, lease=lease))

    def election(self, name: str, *, candidate: str = "", lease: float = 10.0) -> Lock:
        """Returns a lock for leader election: its holder is the leader, and the fencing token is the term."""
        return Lock(self._portal, self._inner.election(name, candidate=candidate, lease=lease))

    def close(self) -> None:
        """Stops all workers and waits for them. Then releases all held tuples, and closes the connections. Closing again does nothing.

        In a thread that runs jobs it returns at once, and the client closes before `work` returns.
        """
        self.__exit__(None)

    def _leave(self) -> None:
        """Stops the workers and releases all held tuples if the program exits without closing the client."""
        if self._portal.thread:
            self._portal.run(self._inner.leave, meanwhile=lambda _: None)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None = None, *_: object) -> None:
        if self._inner._workers.is_inside:
            self._portal.run(lambda: self._inner.__aexit__(kind))
            return
        with self._closing:
            # A signal handler may have interrupted this thread's own call.
            if self._is_closing:
                return
            try:
                self._is_closing = True
                atexit.unregister(self._leave)
                if self._portal.thread:
                    # With `meanwhile`, an interrupted call waits until the jobs have returned.
                    self._portal.run(lambda: self._inner.__aexit__(kind), meanwhile=lambda _: None)
            finally:
                self._portal.close()


def connect(
    *servers: str,
    client_file: str | os.PathLike[str] | None = None,
    token: str | None = None,
    transport: Transport = "http",
    timeout: float | None = None,
    session_timeout: float = 30.0,
) -> Client:
    """See `aio.connect`."""
    inner = client.connect(
        *servers, client_file=client_file, token=token, transport=transport, timeout=timeout, session_timeout=session_timeout
    )
    return Client(Portal(), inner)


connect.__doc__ = client.connect.__doc__
