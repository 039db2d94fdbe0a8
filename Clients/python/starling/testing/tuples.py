"""The tuples of a tuplespace in memory, and transactions on them."""

import contextlib
import itertools
import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ..errors import StarlingError
from ..operations import Event, Found
from ..steps import Alternative, Step
from ..values import from_json
from .matching import bindings, matches

# A session, and the sequence number of one of its commands.
Holder = tuple[int, int]
Results = list[Found | int | None]
LARGEST = 1 << 20
LONGEST_DELAY = 366 * 86_400


@dataclass
class Entry:
    """A stored tuple, with its fields in their JSON form. It is hidden while it has a holder, and until the time `since`."""

    space: str
    fields: list[Any]
    holder: Holder | None
    since: float
    end: float | None

    def found(self, id: int) -> Found:
        return Found(id, tuple(from_json(field) for field in self.fields))


class Tuples:
    """All tuples, in the order of their ids, and all events. `time` counts the seconds since `start`, which is in seconds since 1970."""

    def __init__(self, start: float) -> None:
        self.start, self.time = start, 0.0
        self.last_id = 0
        self.tuples: dict[int, Entry] = {}
        self.log: list[tuple[str, list[Any], Event]] = []
        # The entries that the running transaction has changed, as they were before it.
        self.saved: dict[int, Entry | None] = {}

    def write(self, space: str, fields: list[Any], lease: float | None, delay: float = 0.0) -> int:
        id = self.last_id = max(self.last_id + 1, int((self.start + self.time) * 1000) << 16)
        self.saved[id] = None
        self.tuples[id] = Entry(space, fields, None, self.time + delay, None if lease is None else self.time + lease)
        self.tell("write", id)
        return id

    def shows(self, entry: Entry) -> bool:
        return not entry.holder and entry.since <= self.time

    def visible(self, space: str, template: list[Any] | None = None) -> Iterator[tuple[int, Entry]]:
        for id, entry in self.tuples.items():
            if entry.space == space and self.shows(entry) and (template is None or matches(template, entry.fields)):
                yield id, entry

    def find(self, space: str, template: list[Any]) -> Found | None:
        return next((entry.found(id) for id, entry in self.visible(space, template)), None)

    def hold(self, id: int, holder: Holder | None) -> None:
        self.change(id).holder = holder
        self.tell("take", id)

    def replace(self, id: int, fields: list[Any]) -> int:
        self.change(id).fields = fields
        self.tell("replace", id)
        return id

    def remove(self, id: int, kind: str = "take") -> Found:
        self.change(id)
        self.tell(kind, id)
        return self.tuples.pop(id).found(id)

    def change(self, id: int) -> Entry:
        self.saved.setdefault(id, replace(self.tuples[id]))
        return self.tuples[id]

    def tell(self, kind: str, id: int) -> None:
        entry = self.tuples[id]
        self.log.append((entry.space, entry.fields, Event(kind, *entry.found(id), str(len(self.log) + 1), "")))

    def put_back(self, id: int, delay: float = 0.0) -> None:
        entry = self.change(id)
        entry.holder, entry.since = None, self.time + delay
        self.tell("return", id)

    def delay(self, arguments: dict[str, Any]) -> float:
        """Returns the seconds that the arguments `delay` or `at` stand for."""
        if not 0 <= arguments.get("delay", 0.0) <= LONGEST_DELAY:
            raise StarlingError("malformed", f"a delay is 0 to {LONGEST_DELAY} seconds, not {arguments['delay']}")
        return float(arguments["at"] - self.start - self.time if "at" in arguments else arguments.get("delay", 0.0))

    @contextlib.contextmanager
    def atomically(self) -> Iterator[None]:
        """Undoes the changes of the block if it raises."""
        self.saved, events = {}, len(self.log)
        try:
            yield
        except Exception:
            del self.log[events:]
            both = itertools.chain(((id, entry) for id, entry in self.tuples.items() if id not in self.saved), self.saved.items())
            self.tuples = dict(sorted(((id, entry) for id, entry in both if entry), key=lambda pair: pair[0]))
            raise

    def run(self, alternative: Alternative, holder: Holder | None) -> Results | None:
        """Runs the steps of an alternative. Returns None if its guard finds nothing."""
        variables: dict[str, Any] = {}
        results: Results = []
        results.append(self.step(alternative["guard"], variables, results, holder) if "guard" in alternative else None)
        if "guard" in alternative and not results[0]:
            return None
        for step in alternative["steps"]:
            results.append(self.step(step, variables, results, holder))
            if (results[-1] is None) != ("absent" in step) and "take-if-any" not in step:
                raise StarlingError("statement-failed", f"step {len(results) - 1} failed")
        self.check_size(results)
        return results

    def step(self, step: Step, variables: dict[str, Any], results: Results, holder: Holder | None) -> Found | int | None:
        ((kind, body),) = step.items()
        fields = [_known(field, variables, results) for field in body.get("tuple") or body["template"]]
        if kind == "write":
            return self.write(body["space"], fields, body.get("lease"), self.delay(body))
        if kind == "replace":
            return self.replace(_id(results[body["step"]]), fields)
        if found := self.find(body["space"], fields):
            variables |= bindings(fields, self.tuples[found.id].fields)
            if kind == "hold":
                self.hold(found.id, holder)
            elif kind in ("take", "take-if-any"):
                self.remove(found.id)
        return found

    def check_size(self, results: Results) -> None:
        found = sum(len(str(result.fields)) for result in results if isinstance(result, Found))
        written = [self.tuples[result].fields for result in results if isinstance(result, int) and result in self.tuples]
        if max(found, sum(len(json.dumps(fields, ensure_ascii=False).encode()) for fields in written)) > LARGEST:
            raise StarlingError("statement-failed", "a transaction finds and writes at most 1 MiB each")


def _known(field: Any, variables: dict[str, Any], results: Results) -> Any:
    """Replaces a reference to an earlier step by its value."""
    match field:
        case {"formal": name}:
            return variables[name] + field["plus"] if "plus" in field else variables[name]
        case {"id-of": step}:
            return _id(results[step])
    return field


def _id(result: Found | int | None) -> int:
    if result is None:
        raise StarlingError("statement-failed", "a step refers to one that has found nothing")
    return result.id if isinstance(result, Found) else result
