"""The marked names and texts, and the findings of a walk."""

import enum
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from servers import Response

# All marked words begin with this, so that one search can find them all.
PREFIX = "zq"


class Circle(enum.IntEnum):
    """The widest audience of a marker. A viewer may see the markers of its own circle and of the earlier ones."""

    EVERYBODY = enum.auto()
    MEMBERS = enum.auto()
    FEW = enum.auto()


class Marker(NamedTuple):
    kind: str
    circle: Circle
    label: str


class Markers:
    def __init__(self) -> None:
        self.all: dict[bytes, Marker] = {}

    def add(self, kind: str, circle: Circle, value: str | bytes, label: str = "") -> None:
        content = value.encode() if isinstance(value, str) else value
        self.all[content.lower()] = Marker(kind, circle, label or content.decode())

    def word(self, kind: str, circle: Circle, stem: str) -> str:
        """A marked word. The last letter keeps it from being the beginning of another one."""
        self.add(kind, circle, text := f"{PREFIX}{stem}q")
        return text

    def within(self, content: bytes) -> Iterator[tuple[bytes, Marker]]:
        lowered = content.lower()
        return ((value, marker) for value, marker in self.all.items() if value in lowered)

    def hidden_from(self, circle: Circle, content: bytes, request: str) -> list[Marker]:
        """A response may repeat a marker that its request has."""
        asked = request.lower().encode()
        return [marker for value, marker in self.within(content) if marker.circle > circle and value not in asked]


def whole(response: Response) -> bytes:
    return "".join(f"{name}: {value}\n" for name, value in response.headers.items()).encode() + response.body


def excerpt(content: bytes, label: str) -> str:
    place = max(0, content.lower().find(label.lower().encode()))
    return content[max(0, place - 60) : place + 60].decode(errors="replace")


class Findings:
    """Each kind of fault with the places that have it, and the first example from each place."""

    def __init__(self) -> None:
        self.kinds: defaultdict[str, dict[str, str]] = defaultdict(dict)

    def add(self, kind: str, place: str, example: str) -> None:
        self.kinds[kind].setdefault(place, " ".join(example.split()))

    def lines(self, most: int | None) -> Iterator[str]:
        for kind, places in sorted(self.kinds.items()):
            yield f"  {kind} ({len(places)})"
            yield from (f"    {place}: {example}" for place, example in list(places.items())[:most])
