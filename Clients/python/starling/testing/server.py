"""Does in memory what a cluster does for this package. It has no policies, no limits but that of transactions, and no failures."""

import asyncio
import itertools
import time
from collections.abc import AsyncIterator, Callable
from typing import Any

from .. import operations as op
from ..errors import StarlingError
from ..server import Contact
from .managing import Managing
from .matching import matches
from .tuples import Holder, Tuples
from .working import SessionJobs, Working

# Seconds between two looks at the clock while a request waits.
TICK = 0.01


class Memory(Tuples):
    """A server. Its clock starts at `start`, in seconds since 1970, and then stands still. Without `start`, it follows the real clock."""

    def __init__(self, start: float | None = None) -> None:
        super().__init__(time.time() if start is None else start)
        self.looked_at = time.monotonic() if start is None else None
        self.sessions = itertools.count(1)
        self.answers: dict[Holder, Any] = {}
        self.session_jobs: dict[int, SessionJobs] = {}
        self.ended: set[int] = set()
        self.cancelled: set[Holder] = set()
        self.changed = asyncio.Event()

    def advance(self, seconds: float) -> None:
        """Moves the clock forward."""
        if not seconds >= 0:
            raise ValueError(f"the clock only moves forward, not by {seconds} s")
        self.expire(seconds)
        self.wake()

    def expire(self, seconds: float) -> None:
        self.time += seconds
        for id in [id for id, entry in self.tuples.items() if entry.end is not None and entry.end <= self.time and not entry.holder]:
            self.remove(id, "expire")

    def follow_clock(self) -> None:
        if self.looked_at is not None:
            before, self.looked_at = self.looked_at, time.monotonic()
            self.expire(self.looked_at - before)

    def tell(self, kind: str, id: int) -> None:
        super().tell(kind, id)
        self.wake()

    def wake(self) -> None:
        self.changed.set()
        self.changed = asyncio.Event()

    async def wait(self) -> None:
        """Waits until something may have changed."""
        timer = None if self.looked_at is None else asyncio.get_running_loop().call_later(TICK, self.wake)
        try:
            await self.changed.wait()
        finally:
            if timer:
                timer.cancel()
        self.follow_clock()

    # The protocol `Server`

    def __str__(self) -> str:
        return "memory"

    async def connect(self) -> None:
        """Does nothing."""

    def disconnect(self) -> None:
        """Does nothing."""

    async def neighbours(self) -> list[Contact]:
        return []

    def is_avoided(self) -> bool:
        return False

    def restart(self) -> None:
        self.changed = asyncio.Event()

    async def close(self) -> None:
        """Does nothing."""

    async def ask(self, operation: op.Operation[Any], place: op.Place | None = None) -> Any:
        """Each request takes a turn of the event loop, and so does each reply."""
        await asyncio.sleep(0)
        key = (place.session, place.sequence) if place else None
        result = self.answers[key] if key in self.answers else await self.answer(operation, place, key)
        if key:
            self.answers[key] = result
        await asyncio.sleep(0)
        return result

    async def events(self, space: str, template: list[Any], after: str) -> AsyncIterator[op.Event | str]:
        position = int(after)
        while True:
            while position < len(self.log):
                event_space, fields, event = self.log[position]
                position += 1
                if event_space == space and matches(template, fields):
                    yield event
            await self.wait()

    # Operations

    async def answer(self, operation: op.Operation[Any], place: op.Place | None, key: Holder | None) -> Any:
        self.follow_clock()
        if place:
            self.check(place.session)
            self.acknowledge(place.session, place.acknowledged)
        deadline = None if operation.timeout is None else self.time + operation.timeout
        if isinstance(operation, op.Verb):
            return await self.verb(operation, key, deadline)
        while (result := self.do(operation, key)) is None and (deadline is None or self.time < deadline):
            await self.wait()
            if key in self.cancelled or (key and key[0] in self.ended):
                break
        return result

    async def verb(self, verb: op.Verb, key: Holder | None, deadline: float | None) -> op.Members:
        """A copy of the cluster's rules of jobs. Both must pass Tests/Clients/jobs.json."""
        session = key[0] if key else 0
        working = Working(self, verb.queue, self.session_jobs.setdefault(session, SessionJobs(session)))
        queue = working.queue_of(verb.arguments["id"]) if "id" in verb.arguments else verb.queue
        rule = getattr(working, verb.name, None) or getattr(Managing(self, queue), verb.name)
        try:
            with self.atomically():
                reply: op.Members = rule(**op.present(verb.arguments | {"steps": verb.steps}))
        except (TypeError, ValueError) as error:
            raise StarlingError("malformed", str(error)) from error
        if verb.name == "state" and queue != verb.queue:
            reply["queue"] = queue
        while reply["status"] == "none" and (deadline is None or self.time < deadline) and key not in self.cancelled:
            if working.most_urgent():
                return {"status": "again"}
            await self.wait()
            self.check(session)
        return reply

    def check(self, session: int) -> None:
        if session in self.ended:
            raise StarlingError("session-expired", "this session has ended")

    def do(self, operation: op.Operation[Any], key: Holder | None) -> Any:
        session = key[0] if key else 0
        match operation:
            case op.OpenSession():
                return next(self.sessions)
            case op.KeepAlive(other):
                self.check(other)
            case op.EndSession(other):
                self.ended.add(other)
                self.release(lambda holder: holder[0] == other)
            case op.Acknowledge(other, sequence):
                self.acknowledge(other, sequence)
            case op.Release(sequence):
                self.release(lambda holder: holder == (session, sequence))
            case op.Cancel(sequence):
                self.cancelled.add((session, sequence))
                self.wake()
            case op.Transaction(alternatives):
                runs = ((number, self.run(alternative, key)) for number, alternative in enumerate(alternatives))
                with self.atomically():
                    return next((op.Done(number, results) for number, results in runs if results is not None), None)
            case _:
                return self.command(operation, key) if operation.changes else self.query(operation)
        return None

    def command(self, operation: op.Operation[Any], key: Holder | None) -> Any:
        match operation:
            case op.Write(space, fields, lease):
                return self.write(space, fields, lease)
            case op.Take(space, template):
                if found := self.find(space, template):
                    self.hold(found.id, key)
                return found
            case op.TakeAll():
                page = self.page(operation)
                return page._replace(tuples=[self.remove(found.id) for found in page.tuples])
            case op.Remove(space, id):
                return self.remove(id) if self.is_visible(space, id) else None
            case op.Replace(space, id, fields):
                return self.is_visible(space, id) and bool(self.replace(id, fields))
            case op.Renew(space, id, lease):
                if self.is_visible(space, id):
                    self.tuples[id].end = None if lease is None else self.time + lease
                return self.is_visible(space, id)
        raise AssertionError(operation)

    def query(self, operation: op.Operation[Any]) -> Any:
        match operation:
            case op.Read(space, template):
                return self.find(space, template)
            case op.ReadAll():
                return self.page(operation)
            case op.Count(space, template):
                return sum(1 for _ in self.visible(space, template))
            case op.Now():
                return str(len(self.log))
        raise AssertionError(operation)

    def is_visible(self, space: str, id: int) -> bool:
        return id in self.tuples and self.tuples[id].space == space and self.shows(self.tuples[id])

    def page(self, asked: op.ReadAll | op.TakeAll) -> op.Page:
        ids = [id for id, _ in self.visible(asked.space, asked.template)][:: -1 if asked.newest else 1]
        ids = [id for id in ids if asked.after is None or (id < asked.after if asked.newest else id > asked.after)]
        return op.Page([self.tuples[id].found(id) for id in ids[: asked.limit]], ids[asked.limit - 1] if ids[asked.limit :] else None)

    def acknowledge(self, session: int, through: int) -> None:
        for id in [id for id, entry in self.tuples.items() if entry.holder and entry.holder[0] == session and entry.holder[1] <= through]:
            del self.tuples[id]

    def release(self, is_meant: Callable[[Holder], bool]) -> None:
        for id, entry in self.tuples.items():
            if entry.holder and is_meant(entry.holder):
                self.put_back(id)
        self.wake()
