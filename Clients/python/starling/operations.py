"""The operations that a client sends to the cluster. Tuples and templates are in their JSON form, which `templates` creates."""

import math
from dataclasses import dataclass, field, replace
from typing import Any, Generic, NamedTuple, Self, TypeVar

from .errors import StarlingError

Result = TypeVar("Result")
Fields = list[Any]
# The arguments or the reply of a queue's verb.
Members = dict[str, Any]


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

    def explained(self, error: StarlingError) -> StarlingError:
        """Returns the error that the caller sees for a server's refusal."""
        return error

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
    """Puts back the tuple of the take with this sequence number."""

    sequence: int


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
class Verb(Operation[Members]):
    """One step in the life of a job, or a question about a queue. Only `take` has a timeout, and only `finish` has steps."""

    queue: str
    name: str
    arguments: Members = field(default_factory=dict)
    timeout: float | None = 0.0
    steps: list[dict[str, Any]] | None = None

    def __post_init__(self) -> None:
        object.__setattr__(self, "changes", self.name not in ("check", "state", "counts", "failed"))

    @property
    def members(self) -> Members:
        """The arguments as they are sent."""
        return present(self.arguments) | ({} if self.timeout == 0 else {"timeout": self.timeout})

    def explained(self, error: StarlingError) -> StarlingError:
        """Older servers know neither the route nor the operation."""
        is_unknown = error.code == "malformed" and ("unknown operation" if self.changes else "unknown query") in error.message
        if is_unknown or error.code == "not-found":
            return StarlingError("unsupported", "this package's queues need servers of release 0.4.0 or later: upgrade all servers")
        return error


def present(members: Members) -> Members:
    """Leaves out the members that are None."""
    return {name: value for name, value in members.items() if value is not None}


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
