"""A tuplespace in memory, in place of a server. Its time goes on only when a test says so."""

import asyncio
import itertools
import json
from types import SimpleNamespace

from starling import client
from starling.cluster import Cluster
from starling.errors import StarlingError
from starling.heartbeat import Heartbeat
from starling.operations import (
    Acknowledge,
    Cancel,
    Complete,
    Count,
    Done,
    EndSession,
    Event,
    Found,
    KeepAlive,
    Now,
    OpenSession,
    Page,
    Read,
    ReadAll,
    Release,
    Remove,
    Renew,
    Replace,
    Reservations,
    Take,
    TakeAll,
    Transaction,
    Write,
)
from starling.values import from_json

TYPES = {"string": str, "int": int, "bool": bool, "number": (int, float), "list": list, "map": dict}
FIRST = 1_800_000_000_000 << 16


def connect(memory, session_seconds=30):
    """An `asyncio` client of the memory."""
    return client.Client(Cluster([memory], "", 10), session_seconds, Heartbeat({}))


class Memory:
    """Does what servers do, as far as the packages need it. Each answer takes a turn of the event loop, and so does each request."""

    def __init__(self):
        self.time = 0.0
        self.ids = itertools.count(1)
        # In the order of their ids: space, fields, who holds it, from when on it shows, and when it ends.
        self.tuples = {}
        self.answers, self.ended, self.events_so_far = {}, set(), []
        self.changed = asyncio.Event()
        self.cancelled = set()
        # Called before each operation is done; may raise.
        self.before = lambda operation: None

    # Queries for tests

    def all(self, space):
        """The fields of all visible tuples."""
        return [[from_json(field) for field in entry.fields] for _, entry in self.visible(space)]

    @property
    def hidden(self):
        """Returns the held tuples."""
        return [entry.fields for entry in self.tuples.values() if entry.holder]

    def advance(self, seconds):
        self.time += seconds
        for id, entry in [*self.tuples.items()]:
            if entry.end is not None and entry.end <= self.time:
                self.remove(id, "expire")
        self.wake()

    async def go_on(self):
        """Lets the time go on by itself."""
        while True:
            await asyncio.sleep(0.001)
            self.advance(0.001)

    # A server

    def __str__(self):
        return "memory"

    async def neighbours(self):
        return []

    def is_avoided(self):
        return False

    def restart(self):
        self.changed = asyncio.Event()

    async def close(self):
        pass

    async def ask(self, operation, place=None):
        await asyncio.sleep(0)
        key = place and (place.session, place.sequence)
        if key not in self.answers or key is None:
            self.before(operation)
            if place and place.session in self.ended:
                raise StarlingError("session-expired", "this session has ended")
            if place:
                self.acknowledge(place.session, place.acknowledged)
            deadline = None if operation.timeout is None else self.time + operation.timeout
            while (result := self.do(operation, key)) is None and operation.timeout != 0 and (deadline is None or self.time < deadline):
                if key in self.cancelled:
                    break
                await self.changed.wait()
            if key:
                self.answers[key] = result
        await asyncio.sleep(0)
        return self.answers[key] if key else result

    async def events(self, space, template, after):
        position = int(after)
        while True:
            for event_space, event in self.events_so_far[position:]:
                position += 1
                if event_space == space and matches(template, event.fields, {}):
                    yield event
            await self.changed.wait()

    def do(self, operation, key):
        match operation:
            case OpenSession():
                return next(self.ids)
            case EndSession(session):
                self.ended.add(session)
                self.release(lambda holder: holder[0] == session)
            case Acknowledge(session, sequence):
                self.acknowledge(session, sequence)
            case Release(sequence):
                self.release(lambda holder: holder == (key[0], sequence), getattr(operation, "delay", 0.0))
            case Cancel(sequence):
                self.cancelled.add((key[0], sequence))
                self.wake()
            case Reservations(space, after, limit):
                later = [id for id, entry in self.tuples.items() if entry.space == space and id > after and entry.since > self.time]
                return {id: id for id in later[:limit]}
            case Complete(reservation):
                return bool(self.remove(reservation))
            case KeepAlive(session) if session in self.ended:
                raise StarlingError("session-expired", "this session has ended")
            case Write(space, fields, lease):
                return self.write(space, fields, lease)
            case Take(space, template):
                return self.take(space, template, key)
            case Read(space, template):
                return self.find(space, template)
            case ReadAll(space, template):
                return Page([found(id, entry) for id, entry in self.visible(space) if matches(template, entry.fields, {})], None)
            case TakeAll(space, template):
                page = Page([found(id, entry) for id, entry in self.visible(space) if matches(template, entry.fields, {})], None)
                for taken in page.tuples:
                    self.remove(taken.id)
                return page
            case Count(space, template):
                return sum(matches(template, entry.fields, {}) for _, entry in self.visible(space))
            case Now():
                return str(len(self.events_so_far))
            case Remove(space, id) | Renew(space, id) | Replace(space, id):
                entry = self.tuples.get(id)
                if entry is None or entry.space != space or not self.shows(entry):
                    return None if isinstance(operation, Remove) else False
                if isinstance(operation, Remove):
                    return self.remove(id)
                if isinstance(operation, Renew):
                    entry.end = None if operation.lease is None else self.time + operation.lease
                else:
                    entry.fields = operation.fields
                return True
            case Transaction(alternatives):
                for number, alternative in enumerate(alternatives):
                    if (results := self.transact(alternative, key)) is not None:
                        return Done(number, results)
        return None

    def transact(self, alternative, key):
        """The results of an alternative whose guard finds something. Either all of its steps are done or none."""
        variables, results = {}, []
        saved = {id: SimpleNamespace(**vars(entry)) for id, entry in self.tuples.items()}
        ((kind, body),) = alternative.get("guard", {"none": None}).items()
        if kind != "none":
            result = self.find(body["space"], body["template"], variables)
            if not result:
                return None
            if kind == "hold":
                self.tuples[result.id].holder = key
            elif kind == "take":
                self.remove(result.id)
            results.append(result)
        else:
            results.append(None)
        for step in alternative["steps"]:
            ((kind, body),) = step.items()
            if kind == "write":
                fields = [known(field, variables, results) for field in body["tuple"]]
                delay = body["at"] - self.now if "at" in body else body.get("delay", 0.0)
                results.append(self.write(body["space"], fields, body.get("lease"), delay))
                continue
            if kind == "replace":
                id = results[body["step"]].id
                self.tuples[id].fields = [known(field, variables, results) for field in body["tuple"]]
                results.append(id)
                continue
            template = [known(field, variables, results) for field in body["template"]]
            result = self.find(body["space"], template, variables)
            if (kind == "absent") == bool(result) and kind != "take-if-any":
                self.tuples = saved
                raise StarlingError("statement-failed", f"step {len(results)} failed")
            if result and kind in ("take", "take-if-any"):
                self.remove(result.id)
            results.append(result)
        found = [saved[result.id] for result in results if isinstance(result, Found)]
        written = [self.tuples[result] for result in results if isinstance(result, int)]
        if any(sum(len(json.dumps(entry.fields)) for entry in entries) > 1 << 20 for entries in (found, written)):
            self.tuples = saved
            raise StarlingError("statement-failed", "a transaction finds and writes at most 1 MiB each")
        return results

    @property
    def now(self):
        """Seconds since 1970."""
        return (FIRST >> 16) / 1000 + self.time

    def write(self, space, fields, lease, delay=0.0):
        id = (int(self.now * 1000) << 16) + next(self.ids)
        self.tuples[id] = SimpleNamespace(
            space=space, fields=fields, holder=None, since=self.time + delay, end=None if lease is None else self.time + lease
        )
        self.tell("write", id)
        return id

    def take(self, space, template, key):
        if result := self.find(space, template):
            self.tuples[result.id].holder = key
        return result

    def find(self, space, template, variables=None):
        for id, entry in self.visible(space):
            if matches(template, entry.fields, {} if variables is None else variables):
                return found(id, entry)
        return None

    def shows(self, entry):
        return not entry.holder and entry.since <= self.time

    def visible(self, space):
        return [(id, entry) for id, entry in self.tuples.items() if entry.space == space and self.shows(entry)]

    def remove(self, id, kind="take"):
        self.tell(kind, id)
        return found(id, self.tuples.pop(id))

    def acknowledge(self, session, below):
        for id, entry in [*self.tuples.items()]:
            if entry.holder and entry.holder[0] == session and entry.holder[1] <= below:
                del self.tuples[id]

    def release(self, is_meant, delay=0.0):
        for entry in self.tuples.values():
            if entry.holder and is_meant(entry.holder):
                entry.holder, entry.since = None, self.time + delay
        self.wake()

    def tell(self, kind, id):
        entry = self.tuples[id]
        self.events_so_far.append((entry.space, Event(kind, id, tuple(entry.fields), str(len(self.events_so_far) + 1), "")))
        self.wake()

    def wake(self):
        self.changed.set()
        self.changed = asyncio.Event()


def found(id, entry):
    return Found(id, tuple(from_json(field) for field in entry.fields))


def known(field, variables, results):
    """A field of a step, with what was found before."""
    match field:
        case {"formal": name}:
            return variables[name] + field.get("plus", 0) if "plus" in field else variables[name]
        case {"id-of": step}:
            earlier = results[step]
            return earlier.id if isinstance(earlier, Found) else earlier
    return field


def matches(template, fields, variables):
    if len(template) != len(fields):
        return False
    for pattern, field in zip(template, fields, strict=True):
        match pattern:
            case None:
                continue
            case {"bind": name}:
                if "type" in pattern and not isinstance(field, TYPES[pattern["type"]]):
                    return False
                variables[name] = field
            case {"type": "nil"}:
                if field is not None:
                    return False
            case {"type": "map"}:
                if not isinstance(field, dict):
                    return False
            case {"type": name}:
                if not isinstance(field, TYPES[name]):
                    return False
            case _:
                if pattern != field:
                    return False
    return True
