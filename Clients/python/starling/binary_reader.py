"""Decodes values and replies as in docs/formats/tuples.md."""

import struct
from typing import Any, Self

from .binary import SINGLES
from .errors import StarlingError
from .operations import Done, Event, Found, Now, Operation, Page, Renew, Replace
from .values import Symbol

EVENTS = ("write", "take", "return", "expire", "replace")
CODES = """? malformed unsupported tuple-too-large invalid-tuple invalid-template invalid-space template-too-broad session-expired
session-window-full already-acknowledged too-many-sessions too-many-waiters too-many-spaces idempotency-mismatch idempotency-full
superseded position-gone busy no-leader disk-full outcome-unknown not-allowed statement-failed limit-reached unknown-token""".split()


class Reader:
    """Decodes the bytes that a server sent."""

    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0

    @property
    def is_at_end(self) -> bool:
        return self.at >= len(self.data)

    def raw(self, count: int) -> bytes:
        if self.at + count > len(self.data):
            raise StarlingError("malformed", "a server's answer is cut short")
        self.at += count
        return self.data[self.at - count : self.at]

    def skip(self, count: int) -> Self:
        self.raw(count)
        return self

    def byte(self) -> int:
        return self.raw(1)[0]

    def u32(self) -> int:
        return int.from_bytes(self.raw(4), "little")

    def u64(self) -> int:
        return int.from_bytes(self.raw(8), "little")

    def varint(self) -> int:
        number = shift = 0
        while (byte := self.byte()) > 0x7F:
            number |= (byte & 0x7F) << shift
            shift += 7
        return number | byte << shift

    def sized(self) -> bytes:
        return self.raw(self.varint())

    def text(self) -> str:
        return self.sized().decode()

    def value(self) -> Any:
        tag = self.byte()
        match tag:
            case 0 | 1 | 2:
                return SINGLES[tag]
            case 3:
                number = self.varint()
                return number >> 1 ^ -(number & 1)
            case 4:
                return struct.unpack("<d", self.raw(8))[0]
            case 5:
                return self.text()
            case 6:
                return self.sized()
            case 7:
                return [self.value() for _ in range(self.varint())]
            case 8:
                return {self.text(): self.value() for _ in range(self.varint())}
            case 9:
                return Symbol(self.text())
        raise StarlingError("unsupported", f"a server sent a value of kind {tag}, which this client does not know")

    def fields(self) -> tuple[Any, ...]:
        return tuple(self.value() for _ in range(self.varint()))

    def position(self) -> str:
        return f"{self.u64()}.{self.u32()}"

    def failure(self) -> StarlingError:
        code = self.byte()
        return StarlingError(CODES[code] if code < len(CODES) else f"code-{code}", self.text())

    def event(self) -> Event:
        position, kind, id, _, caller = self.position(), EVENTS[self.byte()], self.u64(), self.text(), self.text()
        return Event(kind, id, self.fields(), position, caller)

    def reply(self, asked: Operation[Any], position: str) -> Any:
        """Decodes the result of an operation. Raises `StarlingError` if the reply is a failure."""
        code = self.byte()
        match code:
            case 0:
                return True if isinstance(asked, Renew) else None
            case 1:
                id = self.u64()
                return True if isinstance(asked, Replace) else id
            case 2:
                return self.found()
            case 3:
                return False if isinstance(asked, (Renew, Replace)) else None
            case 4:
                more, count = self.byte(), self.u32()
                tuples = [Found(self.u64(), self.fields()) for _ in range(count)]
                return position if isinstance(asked, Now) else Page(tuples, tuples[-1].id if more and tuples else None)
            case 5:
                return self.u64()
            case 6:
                raise self.failure()
            case 7:
                return Done(self.byte(), [self.outcome() for _ in range(self.varint())])
            case 12:
                return position if isinstance(asked, Now) else Page([], self.u64())
            case 16:
                return self.value()
        raise StarlingError("unsupported", f"a server sent a reply of kind {code}, which this client does not know")

    def found(self) -> Found:
        id = self.u64()
        self.position()
        return Found(id, self.fields())

    def outcome(self) -> Found | int | None:
        code = self.byte()
        if code == 0:
            return None
        if code == 2:
            return self.found()
        id = self.u64()
        self.position()
        return id
