"""Sends a request to one server after another until one answers."""

import asyncio
import contextlib
import math
import os
import random
import time
from collections.abc import AsyncIterator, Callable, Sequence
from typing import TypeVar

from . import outage
from .backoff import Backoff
from .errors import PASSING, ConfigurationError, Foreign, StarlingError, Unreachable
from .names import Name
from .operations import Event, Fields, Now, Operation, Place
from .server import Contact, Server

Result = TypeVar("Result")
# Seconds after which a request is sent again even if its server seems alive: a proxy may hide that the request's server is gone.
ATTEMPT = 20.0
# Seconds that an event stream must work before its next failure counts as the first one.
STEADY = 2.0


class Cluster:
    """The servers of one cluster. Any of them can serve any request."""

    def __init__(self, servers: Sequence[Server | Name], token: str, request_timeout: float) -> None:
        self.servers = [*servers]
        self.token = token
        self.request_timeout = request_timeout
        # A random start spreads the clients over all servers.
        self.turn = random.randrange(len(servers))
        self.learning: asyncio.Task[None] | None = None
        # Seconds that the last urgent request took. The next one gets more time, or a slow cluster would receive it repeatedly.
        self.latency = 0.0
        # Called with the cluster's servers as soon as one of them has listed them.
        self.learned: Callable[[Sequence[Contact]], None] = lambda _: None
        self.loop: asyncio.AbstractEventLoop | None = None
        self.process = os.getpid()
        # The number of times that this object has moved to another event loop or process.
        self.moves = 0
        # Whether a server has ever answered, which shows that the settings are right.
        self.has_answered = False

    def settle(self) -> int:
        """Binds this object to the running event loop. Returns the number of times that the loop has changed."""
        loop = asyncio.get_running_loop()
        if loop is not self.loop or self.process != os.getpid():
            if self.loop and not self.loop.is_closed() and self.process == os.getpid():
                raise RuntimeError("this client belongs to another event loop: call connect in each loop")
            self.loop, self.process, self.learning = loop, os.getpid(), None
            self.moves += 1
            for server in self.servers:
                server.restart()
        return self.moves

    async def ask(self, operation: Operation[Result], place: Place | None = None) -> Result:
        """Retries the operation until it succeeds, is refused or times out.

        The operation must be safe to repeat. A command is, because of its sequence number.
        """
        self.settle()
        began = time.monotonic()
        deadline = math.inf if operation.timeout is None else began + operation.timeout + self.request_timeout
        search = Search(self, operation.changes)
        limit = max(operation.hurry, 1.5 * self.latency) if operation.hurry else ATTEMPT
        worker = outage.current.get()
        while (sent := time.monotonic()) < deadline or outage.is_awaited():
            if outage.is_awaited():
                # The limit grows after each late attempt, but the worker must notice when the cluster is back.
                deadline = max(deadline, sent + min(limit, ATTEMPT, 2 * self.request_timeout))
            turn, server = self.turn, None
            entry, seconds = self.servers[turn % len(self.servers)], min(limit, deadline - sent)
            try:
                async with asyncio.timeout(seconds):
                    server = await entry.choose() if isinstance(entry, Name) else entry
                    result = await server.ask(operation.later(time.monotonic() - began), place)
                self.has_answered = True
                if operation.hurry:
                    self.latency = time.monotonic() - sent
                if worker:
                    worker.ends()
                if self.learning is None:
                    self.learning = asyncio.create_task(self.learn(server))
                return result
            except TimeoutError:
                search.unanswered(entry, seconds, reached=server is not None)
                if operation.later(time.monotonic() - began).timeout == 0:
                    # The server or the link is slow, so another attempt with the same timeout would fail, too.
                    limit *= 2
                else:
                    # The request has only waited for a tuple.
                    search.backoff = Backoff()
                    if worker:
                        worker.ends()
            except StarlingError as error:
                search.missed(entry, operation.explained(error))
            except Unreachable as problem:
                search.missed(entry, problem)
            if worker and search.backoff.failures + search.backoff.overloads:
                worker.goes_on(search.last.message, self.request_timeout)
            self.leave(turn, entry, server)
            await search.pause(deadline)
        raise search.given_up()

    def leave(self, turn: int, entry: Server | Name, server: Server | None) -> None:
        """Sends later requests to the next server that is not silent, or to the next one if all are."""
        if isinstance(entry, Name) and server:
            entry.leave(server)
        # Another request may have moved on already.
        if self.turn == turn:
            count = len(self.servers)
            self.turn += next((step for step in range(1, count + 1) if not self.servers[(turn + step) % count].is_avoided()), 1)

    async def learn(self, server: Server) -> None:
        """Discovers the other servers, in case the program named only some, or has an old client file."""
        with contextlib.suppress(StarlingError, Unreachable):
            self.learned(await server.neighbours())

    def add(self, servers: Sequence[Server | Name]) -> None:
        """Adds the servers that are not known yet."""
        known = {str(server) for server in self.servers}
        # Requests stay at their server when the list grows.
        self.turn %= len(self.servers)
        self.servers += [server for server in servers if str(server) not in known]

    async def now(self, space: str, template: Fields) -> str:
        """Returns the position after all writes so far."""
        return await self.ask(Now(space, template))

    async def events(self, space: str, template: Fields, after: str) -> AsyncIterator[Event]:
        """Yields each event after the position exactly once, even if servers fail."""
        self.settle()
        search = Search(self)
        while True:
            turn, server, began = self.turn, None, time.monotonic()
            entry = self.servers[turn % len(self.servers)]
            has_begun = False
            problem: StarlingError | Unreachable = Unreachable("it ended the event stream")
            try:
                server = await entry.choose() if isinstance(entry, Name) else entry
                async for event in server.events(space, template, after):
                    has_begun = self.has_answered = True
                    if isinstance(event, str):
                        after = event
                    else:
                        after = event.position
                        yield event
            except (StarlingError, Unreachable) as error:
                problem = error
            if has_begun:
                # The pauses keep growing if servers accept the subscription and end it at once.
                search = Search(self, backoff=search.backoff if time.monotonic() - began < STEADY else None)
            search.missed(entry, problem)
            self.leave(turn, entry, server)
            await search.pause()

    async def rest(self) -> None:
        """Stops the background discovery of servers."""
        if self.learning:
            self.learning.cancel()
            await asyncio.wait({self.learning})

    async def close(self) -> None:
        """Closes all connections."""
        await self.rest()
        for server in self.servers:
            await server.close()


class Search:
    """The attempts of one request, and their errors."""

    def __init__(self, cluster: Cluster, changes: bool = False, backoff: Backoff | None = None) -> None:
        """`changes` says whether the request changes the cluster's state."""
        self.cluster, self.changes = cluster, changes
        self.backoff = backoff or Backoff()
        self.refusals: dict[int, str] = {}
        self.may_be_done = False
        self.attempts = 0
        self.problem: StarlingError | Unreachable | None = None
        self.last = StarlingError("no-leader", "none has answered")

    async def pause(self, deadline: float = math.inf) -> None:
        """Waits until the next attempt, or until the deadline."""
        await asyncio.sleep(min(self.backoff.after(self.problem, len(self.cluster.servers)), deadline - time.monotonic()))
        self.attempts += 1

    def missed(self, server: Server | Name, problem: StarlingError | Unreachable) -> None:
        """Records a failed attempt. Raises the error if no other server would answer differently."""
        self.problem = problem
        if isinstance(problem, StarlingError):
            if problem.code not in PASSING:
                error = self.explained(problem)
                error.may_be_done = self.may_be_done
                raise error
            self.may_be_done |= problem.code == "outcome-unknown"
            self.last = StarlingError(problem.code, f"{server}: {problem.message}")
            return
        self.last = StarlingError("no-leader", f"{server}: {problem}")
        is_refused = problem.refused and not (isinstance(problem, Foreign) and self.cluster.has_answered)
        self.may_be_done |= problem.reached and not is_refused
        if is_refused:
            self.refusals[id(server)] = f"{server}: {problem}"
            # Ask each server twice, because one may have died just during the handshake.
            if len(self.refusals) == len(self.cluster.servers) and self.attempts >= len(self.cluster.servers):
                raise ConfigurationError("no server can be used. " + "; ".join(self.refusals.values()), "refused")

    def unanswered(self, server: Server | Name, seconds: float, reached: bool) -> None:
        """Records an attempt that got no response within `seconds`."""
        told = self.last
        self.missed(server, Unreachable("it has not answered yet", reached=reached))
        # The last attempt had almost no time, so the previous error is more informative.
        if seconds < 1 and self.attempts:
            self.last = told

    def explained(self, error: StarlingError) -> StarlingError:
        """Adds advice to an error about a missing or unknown token."""
        if error.code == "unknown-token" or (error.code == "not-allowed" and not self.cluster.token):
            hint = "needs another token" if self.cluster.token else "has no token"
            error = StarlingError(
                error.code, f"{error.message.rstrip('.')}. This program {hint}: set STARLING_TOKEN, or run `starling login`"
            )
        return error

    def given_up(self) -> StarlingError:
        """Returns the error to raise after the last attempt."""
        told = f"no server completed this request within {self.cluster.request_timeout:g} s. The last attempt: {self.last.message}"
        may_be_done = self.changes and self.may_be_done
        error = StarlingError("outcome-unknown" if may_be_done else self.last.code, told)
        error.may_be_done, error.retry_after = may_be_done, self.problem.retry_after if self.problem else None
        return error
