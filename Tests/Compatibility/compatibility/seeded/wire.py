"""The bytes of docs/formats/tuples.md. Unlike the Python package, this also encodes what servers must refuse."""

import struct
from collections.abc import Iterable
from typing import Any

REPLIES = (
    "done written found no-match tuples count failed statement reserved spaces policy tokens none-so-far memory hidden counts job".split()
)
FAILURES = """? malformed unsupported tuple-too-large invalid-tuple invalid-template invalid-space template-too-broad session-expired
session-window-full already-acknowledged too-many-sessions too-many-waiters too-many-spaces idempotency-mismatch idempotency-full
superseded position-gone busy no-leader disk-full outcome-unknown not-allowed statement-failed limit-reached unknown-token""".split()
ANY = b"\0"


class Symbol(str):
    pass


def u8(number: int) -> bytes:
    return bytes([number])


def u64(number: int) -> bytes:
    return struct.pack("<Q", number)


def varint(number: int) -> bytes:
    return u8(number) if number < 0x80 else u8(number & 0x7F | 0x80) + varint(number >> 7)


def sized(content: str | bytes) -> bytes:
    data = content.encode() if isinstance(content, str) else content
    return varint(len(data)) + data


def listed(items: Iterable[bytes]) -> bytes:
    parts = list(items)
    return varint(len(parts)) + b"".join(parts)


def duration(milliseconds: int | None) -> bytes:
    """A timeout or a lease. None means forever."""
    return b"\1" if milliseconds is None else b"\0" + varint(milliseconds)


def value(item: Any) -> bytes:
    match item:
        case None | bool():
            return u8((None, False, True).index(item))
        case int():
            return b"\3" + varint(item << 1 ^ item >> 63)
        case float():
            return b"\4" + struct.pack("<d", item)
        case Symbol():
            return b"\x09" + sized(item)
        case str():
            return b"\5" + sized(item)
        case bytes():
            return b"\6" + sized(item)
        case list():
            return b"\7" + fields(*item)
    return b"\x08" + listed(sized(key) + value(item[key]) for key in sorted(item))


def fields(*items: Any) -> bytes:
    return listed(map(value, items))


def literal(item: Any) -> bytes:
    return b"\1" + value(item)


def regex(pattern: str) -> bytes:
    return b"\6" + sized(pattern)


class Reader:
    """Is true while bytes are left."""

    def __init__(self, data: bytes, at: int = 0) -> None:
        self.data, self.at = data, at

    def __bool__(self) -> bool:
        return self.at < len(self.data)

    def raw(self, count: int) -> bytes:
        self.at += count
        if self.at > len(self.data):
            raise ValueError("the bytes are cut short")
        return self.data[self.at - count : self.at]

    def number(self, width: int = 8) -> int:
        return int.from_bytes(self.raw(width), "little")

    def varint(self) -> int:
        byte = self.number(1)
        return byte if byte < 0x80 else byte & 0x7F | self.varint() << 7

    def sized(self) -> bytes:
        return self.raw(self.varint())

    def text(self) -> str:
        return self.sized().decode(errors="backslashreplace")

    def value(self) -> Any:
        match tag := self.number(1):
            case 3:
                number = self.varint()
                return number >> 1 ^ -(number & 1)
            case 4:
                return struct.unpack("<d", self.raw(8))[0]
            case 5 | 9:
                return self.text()
            case 6:
                return self.sized()
            case 7:
                return [self.value() for _ in range(self.varint())]
            case 8:
                return {self.text(): self.value() for _ in range(self.varint())}
        return (None, False, True)[tag]


class Reply(bytes):
    """Is empty while its command waits."""

    @property
    def kind(self) -> str:
        """Such as `written`. For a failure, its code."""
        if not self:
            return "waits"
        return FAILURES[self[1]] if self.is_failure else REPLIES[self[0]]

    @property
    def is_failure(self) -> bool:
        return self[:1] == u8(REPLIES.index("failed"))

    @property
    def id(self) -> int:
        """Of the tuple or reservation; 0 if there is none."""
        return Reader(self, 1).number() if self.kind in ("written", "found", "reserved") else 0

    @property
    def members(self) -> dict[str, Any]:
        """Of a verb's reply."""
        return Reader(self, 1).value() if self.kind == "job" else {}

    def __repr__(self) -> str:
        return f"{self.kind} ({Reader(self, 2).text() if self.is_failure else self.members or self[1:].hex()})"
