"""Encodes values and operations as in docs/formats/tuples.md. `binary_reader` decodes the replies."""

import struct
from typing import Any

from .operations import (
    Acknowledge,
    Cancel,
    Count,
    EndSession,
    Fields,
    Now,
    OpenSession,
    Operation,
    Read,
    ReadAll,
    Release,
    Remove,
    Renew,
    Replace,
    Take,
    TakeAll,
    Transaction,
    Verb,
    Write,
)
from .values import from_json, to_json

SINGLES = (None, False, True)
TYPES = ("string", "number", "int", "float", "bool", "bytes", "list", "map", "symbol")


def varint(number: int) -> bytes:
    """Encodes a number with seven bits in each byte, the lowest first."""
    data = bytearray()
    while number > 0x7F:
        data.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes([*data, number])


def sized(data: bytes) -> bytes:
    """Prefixes the data with its length."""
    return varint(len(data)) + data


def text(words: str) -> bytes:
    """Encodes a string as UTF-8, prefixed with its length."""
    return sized(words.encode())


def u64(number: int) -> bytes:
    """Encodes a number in eight bytes, little-endian."""
    return struct.pack("<Q", number)


def duration(seconds: float | None) -> bytes:
    """Encodes a timeout or a lease. None means forever."""
    return b"\1" if seconds is None else b"\0" + varint(milliseconds(seconds))


def milliseconds(seconds: float) -> int:
    """Rounds to milliseconds. Negative values become 0."""
    return max(0, round(seconds * 1000))


def value(json: Any) -> bytes:
    """Encodes a tuple's field from its JSON form."""
    match json:
        case None | bool():
            return bytes([SINGLES.index(json)])
        case int():
            return b"\3" + varint((json << 1 ^ json >> 63) & (1 << 64) - 1)
        case float():
            return b"\4" + struct.pack("<d", json)
        case str():
            return b"\5" + text(json)
        case list():
            return b"\7" + varint(len(json)) + b"".join(map(value, json))
        case {"map": members}:
            return b"\x08" + varint(len(members)) + b"".join(text(key) + value(members[key]) for key in sorted(members, key=str.encode))
        case {"symbol": word}:
            return b"\x09" + text(word)
    return b"\6" + sized(from_json(json))


class Expressions:
    """Encodes tuples and templates, and replaces the names of variables by numbers."""

    def __init__(self) -> None:
        self.names: list[str] = []
        # Whether the transaction needs features that the first release lacks: many steps, holds, sums or delayed writes.
        self.is_extended = False

    def known(self, json: Any) -> bytes:
        """Encodes a value, a variable or a step's id."""
        match json:
            case {"formal": name}:
                if name not in self.names:
                    raise ValueError(f"no earlier step has bound '{name}'")
                if "plus" in json:
                    self.is_extended = True
                    return b"\x0c" + varint(self.names.index(name)) + struct.pack("<q", json["plus"])
                return b"\x0a" + varint(self.names.index(name))
            case {"id-of": step}:
                return b"\x0b" + varint(step)
        return value(json)

    def tuple(self, fields: Fields) -> bytes:
        return varint(len(fields)) + b"".join(map(self.known, fields))

    def template(self, fields: Fields) -> bytes:
        return varint(len(fields)) + b"".join(map(self.field, fields))

    def field(self, json: Any) -> bytes:
        match json:
            case None:
                return b"\0"
            case {"bind": name}:
                self.names.append(name)
                return b"\7" + varint(len(self.names) - 1) + bytes([TYPES.index(json["type"]) if "type" in json else 255])
            case {"type": "nil"}:
                return b"\1\0"
            case {"type": name}:
                return b"\2" + bytes([TYPES.index(name)])
            case {"range": [lower, upper], "open": is_open}:
                return (b"\4" if is_open else b"\3") + value(lower) + value(upper)
            case {"prefix": words}:
                return b"\5" + text(words)
            case {"regex": words}:
                return b"\6" + text(words)
        return b"\1" + self.known(json)

    def step(self, json: dict[str, Any]) -> bytes:
        ((kind, body),) = json.items()
        if kind == "write" and ("delay" in body or "at" in body):
            self.is_extended = True
            when = b"\1" + varint(milliseconds(body["at"])) if "at" in body else b"\0" + varint(milliseconds(body["delay"]))
            return b"\7" + text(body["space"]) + duration(body.get("lease")) + when + self.tuple(body["tuple"])
        if kind == "write":
            return b"\1" + text(body["space"]) + duration(body.get("lease")) + self.tuple(body["tuple"])
        if kind == "replace":
            return b"\6" + varint(body["step"]) + self.tuple(body["tuple"])
        return bytes([("take", "take-if-any", "read", "absent").index(kind) + 2]) + text(body["space"]) + self.template(body["template"])

    def alternative(self, json: dict[str, Any]) -> bytes:
        self.names = []
        guard = b"\0"
        if "guard" in json:
            ((kind, body),) = json["guard"].items()
            self.is_extended |= kind == "hold"
            guard = bytes([("take", "read", "hold").index(kind) + 1]) + text(body["space"]) + self.template(body["template"])
        self.is_extended |= len(json["steps"]) > 16
        return guard + varint(len(json["steps"])) + b"".join(map(self.step, json["steps"]))


def operation(asked: Operation[Any]) -> bytes:
    """Encodes a command or a query, without its header."""
    expressions = Expressions()
    match asked:
        case Write(space, fields, None):
            return b"\4" + text(space) + expressions.tuple(fields)
        case Write(space, fields, lease):
            return b"\x0a" + text(space) + varint(milliseconds(lease or 0)) + expressions.tuple(fields)
        case Take(space, template, timeout):
            return b"\5" + text(space) + duration(timeout) + b"\1" + expressions.template(template)
        case TakeAll(space, template):
            return b"\x0d" + text(space) + page(asked) + expressions.template(template)
        case Remove(space, id):
            return b"\x0c" + text(space) + u64(id)
        case Replace(space, id, fields):
            return b"\x0e" + text(space) + u64(id) + expressions.tuple(fields)
        case Renew(space, id, lease, _):
            return b"\x0b" + text(space) + u64(id) + duration(lease)
        case Transaction(alternatives, timeout):
            known = b"".join(map(expressions.alternative, alternatives))
            return (b"\x1a" if expressions.is_extended else b"\x0f") + duration(timeout) + varint(len(alternatives)) + known
        case Verb():
            return verb(asked)
        case Release(sequence):
            return b"\7" + varint(sequence)
        case Cancel(sequence):
            return b"\6" + varint(sequence)
        case OpenSession(seconds):
            return b"\1" + varint(milliseconds(seconds))
        case EndSession():
            return b"\2"
        case Acknowledge():
            return b"\x08"
        case Read(space, template):
            return b"\1" + text(space) + expressions.template(template)
        case ReadAll(space, template):
            return b"\2" + text(space) + page(asked) + expressions.template(template)
        case Now(space, template):
            return b"\2" + text(space) + b"\1\0" + expressions.template(template)
        case Count(space, template):
            return b"\3" + text(space) + expressions.template(template)
    raise AssertionError(asked)


def verb(asked: Verb) -> bytes:
    """Encodes a verb of a queue. The last byte says that no times of schedules are attached."""
    # As everywhere in this protocol, a negative time counts as 0.
    members = {name: max(each, 0) if name in ("delay", "at") else each for name, each in asked.members.items()}
    steps = b"\0" if asked.steps is None else b"\1" + duration(0) + varint(1) + Expressions().alternative({"steps": asked.steps})
    return (b"\x1e" if asked.changes else b"\x0f") + text(asked.name) + text(asked.queue) + value(to_json(members)) + steps + b"\0"


def page(asked: TakeAll | ReadAll) -> bytes:
    """Encodes the limit, the order and the start of a page."""
    if asked.after is None:
        return varint(asked.limit) + bytes([asked.newest])
    return varint(asked.limit) + (b"\5" if asked.newest else b"\2") + u64(asked.after)
