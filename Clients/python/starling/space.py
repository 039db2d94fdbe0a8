"""Spaces for the `asyncio` client. A space is a named collection of tuples."""

import asyncio
import random
import time
import unicodedata
from collections.abc import AsyncGenerator, Callable, Iterable, Sequence
from typing import Any, TypeVar, overload

from . import outage
from .bulk import write_all
from .cluster import Cluster
from .errors import StarlingError
from .held import Held, Taking
from .operations import Count, Event, Page, Read, ReadAll, Remove, Renew, Replace, Take, TakeAll, Transaction, Write
from .sessions import Sessions
from .steps import absent, read, replace, transaction, write
from .templates import Field, template_json, tuple_json, typed
from .values import Value

A = TypeVar("A", bound=Value)
B = TypeVar("B", bound=Value)
C = TypeVar("C", bound=Value)
D = TypeVar("D", bound=Value)
Template = Sequence[object]


class Space:
    """A named collection of tuples. The first write creates it.

    A template has one field for each field of the tuple: a value, a type such as `str`, a `range`, `ANY`, `prefix(…)`, `regex(…)` or
    `between(…)`. Timeouts and leases are in seconds, and None means forever. Operations find the oldest match first.
    """

    def __init__(self, cluster: Cluster, sessions: Sessions, name: str) -> None:
        if not 1 <= len(name.encode()) <= 128 or any(unicodedata.category(character) == "Cc" for character in name):
            raise StarlingError("invalid-space", f"a space's name must have 1 to 128 bytes and no control characters: {name[:128]!r}")
        self._cluster, self._sessions, self.name = cluster, sessions, name

    def __repr__(self) -> str:
        return f"<space {self.name!r}>"

    @overload
    async def write(self, *fields: object, lease: float | None = None) -> int: ...
    @overload
    async def write(self, *fields: object, lease: float | None = None, if_absent: Template) -> int | None: ...
    async def write(self, *fields: object, lease: float | None = None, if_absent: Template | None = None) -> int | None:
        """Writes a tuple, and returns its id.

        - lease: the seconds after which the tuple expires, unless it is renewed.
        - if_absent: a template. If any tuple matches it, nothing is written, and the result is None.
        """
        if if_absent is None:
            return await self._sessions.do(Write(self.name, tuple_json(fields), lease))
        alternative = transaction(absent(self.name, *if_absent), write(self.name, *fields, lease=lease))
        try:
            done = await self._sessions.do(Transaction([alternative], 0.0))
        except StarlingError as error:
            if error.code == "statement-failed":
                return None
            raise
        id = done.results[-1] if done else None
        return id if isinstance(id, int) else None

    async def write_all(self, tuples: Iterable[Sequence[object]], lease: float | None = None) -> list[int]:
        """Writes many tuples, and returns their ids. Each batch of up to 1,000 is written atomically."""
        return await write_all(self._sessions, [write(self.name, *fields, lease=lease) for fields in tuples], 1000)

    async def put(self, *fields: object, instead_of: Template) -> int:
        """Atomically replaces the oldest match with this tuple, or writes the tuple if nothing matches. Returns its id.

            await settings.put("theme", "dark", instead_of=("theme", str))

        A replaced tuple keeps its id and lease.
        """
        replacing = transaction(replace(0, *fields), guard=read(self.name, *instead_of))
        done = await self._sessions.do(Transaction([replacing, transaction(write(self.name, *fields))], 0.0))
        id = done.results[-1] if done else None
        assert isinstance(id, int), "the second alternative has no guard"
        return id

    @overload
    async def read(self, a: Field[A], /, *, timeout: float | None = 0.0) -> tuple[A] | None: ...
    @overload
    async def read(self, a: Field[A], b: Field[B], /, *, timeout: float | None = 0.0) -> tuple[A, B] | None: ...
    @overload
    async def read(self, a: Field[A], b: Field[B], c: Field[C], /, *, timeout: float | None = 0.0) -> tuple[A, B, C] | None: ...
    @overload
    async def read(
        self, a: Field[A], b: Field[B], c: Field[C], d: Field[D], /, *, timeout: float | None = 0.0
    ) -> tuple[A, B, C, D] | None: ...
    @overload
    async def read(self, *template: object, timeout: float | None = 0.0) -> tuple[Any, ...] | None: ...
    async def read(self, *template: object, timeout: float | None = 0.0) -> Any:
        """Returns the oldest match without removing it, or None if nothing matches within the timeout."""
        found = await self._cluster.ask(Read(self.name, template_json(template), timeout))
        return found and typed(template, found.fields)

    @overload
    def take(self, a: Field[A], /, *, timeout: float | None = 0.0) -> Taking[tuple[A]]: ...
    @overload
    def take(self, a: Field[A], b: Field[B], /, *, timeout: float | None = 0.0) -> Taking[tuple[A, B]]: ...
    @overload
    def take(self, a: Field[A], b: Field[B], c: Field[C], /, *, timeout: float | None = 0.0) -> Taking[tuple[A, B, C]]: ...
    @overload
    def take(self, a: Field[A], b: Field[B], c: Field[C], d: Field[D], /, *, timeout: float | None = 0.0) -> Taking[tuple[A, B, C, D]]: ...
    @overload
    def take(self, *template: object, timeout: float | None = 0.0) -> Taking[tuple[Any, ...]]: ...
    def take(self, *template: object, timeout: float | None = 0.0) -> Taking[Any]:
        """Takes the oldest match, and holds it while you work on it.

            async with jobs.take("resize", str, range(1, 801), timeout=10) as (_, file, width): ...

        The tuple is removed when the block ends. It returns to its place if the block raises or this program dies. If nothing matches
        within the timeout, entering the block raises `NoMatch`. `await jobs.take(…)` returns a `Held`, or None.
        """
        operation = Take(self.name, template_json(template), timeout)

        async def hold() -> Held[Any] | None:
            session, found = await self._sessions.begin(operation, holds=True)
            if found is None:
                self._sessions.give_back(session)
                return None
            return Held(self._sessions, session, self.name, found, typed(template, found.fields))

        return Taking(hold, f"{template!r} in '{self.name}'")

    @overload
    async def pop(self, a: Field[A], /, *, timeout: float | None = 0.0) -> tuple[A] | None: ...
    @overload
    async def pop(self, a: Field[A], b: Field[B], /, *, timeout: float | None = 0.0) -> tuple[A, B] | None: ...
    @overload
    async def pop(self, a: Field[A], b: Field[B], c: Field[C], /, *, timeout: float | None = 0.0) -> tuple[A, B, C] | None: ...
    @overload
    async def pop(
        self, a: Field[A], b: Field[B], c: Field[C], d: Field[D], /, *, timeout: float | None = 0.0
    ) -> tuple[A, B, C, D] | None: ...
    @overload
    async def pop(self, *template: object, timeout: float | None = 0.0) -> tuple[Any, ...] | None: ...
    async def pop(self, *template: object, timeout: float | None = 0.0) -> Any:
        """Removes and returns the oldest match, or None if nothing matches within the timeout.

        Use `take` for work that must not be lost.
        """
        held = await self.take(*template, timeout=timeout)
        if held is None:
            return None
        await held.acknowledge()
        return held.fields

    async def count(self, *template: object) -> int:
        """Returns the number of matching tuples."""
        return await self._cluster.ask(Count(self.name, template_json(template)))

    async def read_all(self, *template: object, limit: int = 1000, newest: bool = False, after: int | None = None) -> Page:
        """Returns a page of matches. To get the next page, pass this page's `next` as `after`."""
        return await self._cluster.ask(ReadAll(self.name, template_json(template), limit, newest, after))

    async def take_all(self, *template: object, limit: int = 1000, newest: bool = False, after: int | None = None) -> Page:
        """Atomically removes and returns a page of matches."""
        return await self._sessions.do(TakeAll(self.name, template_json(template), limit, newest, after))

    async def renew(self, id: int, lease: float | None) -> bool:
        """Gives a tuple a new lease, counted from now. Returns False if the tuple does not exist or is held."""
        return await self._sessions.do(Renew(self.name, id, lease))

    async def replace(self, id: int, *fields: object) -> bool:
        """Replaces a tuple's fields, and keeps its id and lease. Returns False if the tuple does not exist or is held."""
        return await self._sessions.do(Replace(self.name, id, tuple_json(fields)))

    async def remove(self, id: int) -> tuple[Any, ...] | None:
        """Removes and returns the tuple with this id. Returns None if it does not exist or is held."""
        found = await self._sessions.do(Remove(self.name, id))
        return found and found.fields

    async def update(self, *template: object, change: Callable[..., Sequence[object]], timeout: float | None = 0.0) -> Any:
        """Replaces the oldest match with the result of `change`. Returns the new fields, or None if nothing matches within the timeout.

            await counters.update("visits", int, change=lambda name, count: (name, count + 1))

        If another client changes the tuple in the meantime, `change` is called again.
        """
        spread = 1
        while (found := await self._cluster.ask(Read(self.name, template_json(template), timeout))) is not None:
            # Call it in another thread, because it may use this client, too.
            new = tuple(await asyncio.to_thread(change, *typed(template, found.fields)))
            alternative = transaction(replace(0, *new), guard=read(self.name, *found.fields))
            began = time.monotonic()
            if await self._sessions.do(Transaction([alternative], 0.0)):
                return new
            # Only one of several concurrent updates succeeds, so back off for a random time.
            spread = min(2 * spread, 16)
            await asyncio.sleep(random.uniform(0, spread) * (time.monotonic() - began))
        return None

    async def position(self, *template: object) -> str:
        """Returns the position after all writes so far, to pass to `events`."""
        return await self._cluster.now(self.name, template_json(template))

    async def events(self, *template: object, after: str | None = None) -> AsyncGenerator[Event, None]:
        """Yields the changes of matching tuples, without gaps or duplicates, even if servers fail.

        - after: the position of the last event that you processed, also in an earlier run. By default, events start now. The cluster keeps
          the last 65,536 events; an older position raises `position-gone`.
        """
        json = template_json(template)
        with outage.outlasted(None):
            after = after or await self._cluster.now(self.name, json)
        async for event in self._cluster.events(self.name, json, after):
            yield event
