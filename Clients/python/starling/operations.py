"""The operations that a client sends to the cluster. Tuples and templates are in their JSON form, which `templates` creates."""

import math
from dataclasses import dataclass, replace
from typing import Any, Generic, NamedTuple, Self, TypeVar

Result = TypeVar("Result")
Fields = list[Any]


class Found(NamedTuple):
    """A tuple with its id. The id never changes, and later tuples have higher ids."""

    id: int
    fields: tuple[Any, ...]


class Page(NamedTuple):
    """One page of matching tuples. Pass `next` as `after` to get the next page. It is None on the last page."""

    tuples: list[Found]
    next: int | None


class Done(NamedTuple):
    """The result of a transaction.

    `alternative` is the index of the alternative that ran. `results` has a `Found`, an id or None for its guard and for each step.
    """

    alternative: int
    results: list[Found | int | None]


class Event(NamedTuple):
    """A change of a tuple. `kind` is write, take, return, expire or replace. Pass `position` as `after` to resume after this event."""

    kind: str
    id: int
    fields: tuple[Any, ...]
    position: str
    caller: str


class Located(NamedTuple):
    """A tuple that was looked up by its id. If it is hidden, either a session holds it, or it has a reservation that ends in `seconds`."""

    id: int
    fields: tuple[Any, ...]
    is_hidden: bool = False
    reservation: int | None = None
    seconds: float = 0.0


class SpaceCounts(NamedTuple):
    """The numbers of a space's tuples. Visible and reserved ones are counted by their number of fields."""

    visible: dict[int, int]
    reserved: dict[int, int]
    held: int


class Place(NamedTuple):
    """A command's session and sequence number, and the number up to which all replies have arrived."""

    session: int
    sequence: int
    acknowledged: int


class Operation(Generic[Result]):
    """An operation whose reply is a `Result`. `timeout` is the seconds that it may wait for a tuple; None means forever."""

    timeout: float | None = 0.0
    # Whether the operation changes the cluster's state, so that it may take effect although no reply arrives.
    changes = True
    # Seconds without a response after which the client tries another server.
    hurry: float | None = None

    def __post_init__(self) -> None:
        for name in ("timeout", "lease"):
            seconds = getattr(self, name, None)
            if seconds is not None and math.isnan(seconds):
                raise ValueError(f"{name} must be a number of seconds, or None for forever, not {seconds}")
            if seconds == math.inf:
                object.__setattr__(self, name, None)

    def later(self, seconds: float) -> Self:
        """Returns the same operation, with its timeout reduced by `seconds`."""
        if not self.timeout:
            return self
        return replace(self, timeout=max(0.0, self.timeout - seconds))  # type: ignore[type-var]


@dataclass(frozen=True)
class Write(Operation[int]):
    space: str
    fields: Fields
    lease: float | None


@dataclass(frozen=True)
class Take(Operation[Found | None]):
    """Hides the tuple until the session acknowledges the reply."""

    space: str
    template: Fields
    timeout: float | None


@dataclass(frozen=True)
class TakeAll(Operation[Page]):
    space: str
    template: Fields
    limit: int
    newest: bool
    after: int | None


@dataclass(frozen=True)
class Remove(Operation[Found | None]):
    space: str
    id: int


@dataclass(frozen=True)
class Replace(Operation[bool]):
    space: str
    id: int
    fields: Fields


@dataclass(frozen=True)
class Renew(Operation[bool]):
    space: str
    id: int
    lease: float | None
    hurry: float | None = None


@dataclass(frozen=True)
class Transaction(Operation[Done | None]):
    alternatives: list[dict[str, Any]]
    timeout: float | None


@dataclass(frozen=True)
class Release(Operation[None]):
    """Puts back the tuple of the take with this sequence number, after `delay` seconds."""

    sequence: int
    delay: float = 0.0


@dataclass(frozen=True)
class Cancel(Operation[None]):
    """Cancels the waiting command with this sequence number, which then finds nothing."""

    sequence: int


@dataclass(frozen=True)
class Read(Operation[Found | None]):
    changes = False
    space: str
    template: Fields
    timeout: float | None


@dataclass(frozen=True)
class ReadAll(Operation[Page]):
    changes = False
    space: str
    template: Fields
    limit: int
    newest: bool
    after: int | None


@dataclass(frozen=True)
class Count(Operation[int]):
    changes = False
    space: str
    template: Fields


@dataclass(frozen=True)
class Now(Operation[str]):
    """Asks for the position after all writes so far. The caller needs the right to read the space."""

    changes = False
    space: str
    template: Fields


@dataclass(frozen=True)
class Hidden(Operation[list[Located]]):
    """Lists held, reserved and delayed tuples with ids above `after`, the lowest first."""

    changes = False
    space: str
    after: int
    limit: int


@dataclass(frozen=True)
class Locate(Operation[Located | None]):
    changes = False
    space: str
    id: int


@dataclass(frozen=True)
class CountAll(Operation[SpaceCounts]):
    changes = False
    space: str


@dataclass(frozen=True)
class Complete(Operation[bool]):
    """Removes a reserved tuple permanently. The result is False if the tuple has already returned."""

    reservation: int


# Sessions


@dataclass(frozen=True)
class OpenSession(Operation[int]):
    """Opens a session that expires after `seconds` without a request."""

    seconds: float


@dataclass(frozen=True)
class KeepAlive(Operation[None]):
    session: int
    hurry: float | None


@dataclass(frozen=True)
class Acknowledge(Operation[None]):
    """Acknowledges the reply with this sequence number, which removes its held tuple permanently."""

    session: int
    sequence: int


@dataclass(frozen=True)
class EndSession(Operation[None]):
    """Ends a session. Its held tuples return, and its waiting commands end."""

    session: int
