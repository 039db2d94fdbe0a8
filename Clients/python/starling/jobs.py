"""Checks the arguments of queues before they are sent, so that a mistake raises TypeError or ValueError."""

import math
import os
import socket
from collections.abc import Mapping, Sequence
from typing import NamedTuple, TypeAlias

from .errors import StarlingError
from .operations import Members, present
from .steps import Step
from .templates import tuple_json
from .values import to_json

PRIORITIES = ("high", "normal", "low")
# The most bytes of a result.
LARGEST = (1 << 20) - 512
# The most bytes of a job's headers, and the longest pause before a retry.
HEADERS = 8192
LONGEST_BACKOFF = 30 * 86_400.0
# The longest lease of a tuple, and the most bytes of a space's name.
LONGEST_KEEP = 366 * 86_400.0
NAME = 128

Backoff: TypeAlias = Sequence[float] | float | None


class Spaces(NamedTuple):
    """The names of a queue's spaces."""

    jobs: str
    results: str
    errors: str
    failed: str
    running: str
    control: str

    @classmethod
    def of(cls, queue: str) -> "Spaces":
        return cls(*(f"{queue} {part}" for part in cls._fields))


def worker_name() -> str:
    return f"{socket.gethostname()} {os.getpid()}"


def checked_job(what: str) -> str:
    if not isinstance(what, str):
        raise TypeError(f"a job must be a string, such as JSON, not {what!r}")
    text: str = tuple_json(("job", str(what)))[1]
    return text


def checked_result(result: object) -> str:
    """Returns "" for None. Also raises `tuple-too-large`, because a proxy may not let the cluster see such a result."""
    if result is not None and not isinstance(result, str):
        raise TypeError(f"a job's result must be a string or None, not {type(result).__name__}")
    text = str(result or "")
    if (size := len(text.encode())) > LARGEST:
        raise StarlingError("tuple-too-large", f"a result has at most {LARGEST} bytes here, and this has {size}")
    return text


def stored_result(queue: str, steps: Sequence[Step], result: object) -> str | None:
    """Returns the result that `finish` sends. Programs of earlier releases write theirs in a step, and must not get a second one."""
    space = Spaces.of(queue).results
    if result is None and any(isinstance(step, dict) and step.get("write", {}).get("space") == space for step in steps):
        return None
    return checked_result(result)


def job_options(
    queue: str,
    priority: str,
    attempts: int | None,
    limit: float | None,
    keep: float | None,
    unique: str | None,
    then: Sequence[str] | str,
    backoff: Backoff,
    headers: Mapping[str, str] | None,
) -> Members:
    """Returns the options of a job of this queue, as arguments of a verb."""
    if priority not in PRIORITIES:
        raise ValueError(f"priority must be one of {', '.join(PRIORITIES)}, not {priority!r}")
    check_attempts(attempts)
    check_seconds("limit", limit)
    check_keep(keep)
    if unique is not None and not isinstance(unique, str):
        raise TypeError(f"unique must be a string, not {unique!r}")
    chain = [then] if isinstance(then, str) else [*then]
    if not all(map(is_queue, chain)):
        raise ValueError(f"then must be the name of a queue, or a list of them, not {then!r}")
    # Each queue files its result under the first job's id, so it cannot have two.
    if len({queue, *chain}) <= len(chain):
        raise ValueError(f"then must name each queue only once, and not the job's own: {then!r}")
    options: Members = {"priority": priority, "attempts": attempts, "limit": limit, "keep": keep, "unique": unique, "then": chain or None}
    options = present(options | {"backoff": pauses(backoff) or None, "headers": checked_headers(headers) or None})
    # This refuses values that no tuple can hold.
    to_json(options)
    return options


def check_attempts(attempts: int | None) -> None:
    """Raises ValueError unless `attempts` is None or a positive integer."""
    if attempts is not None and (not isinstance(attempts, int) or isinstance(attempts, bool) or attempts < 1):
        raise ValueError(f"attempts must be a positive integer, not {attempts!r}")


def check_seconds(name: str, seconds: float | None) -> None:
    """Raises ValueError unless `seconds` is None or a positive, finite number."""
    if seconds is not None and (isinstance(seconds, bool) or not 0 < seconds < math.inf):
        raise ValueError(f"{name} must be a number of seconds above 0, not {seconds!r}")


def check_keep(keep: float | None) -> None:
    """Raises ValueError unless `keep` is None or a valid lease. The cluster would refuse it only after the job has run."""
    check_seconds("keep", keep)
    if keep is not None and keep > LONGEST_KEEP:
        raise ValueError(f"keep must be at most 366 days, not {keep!r} seconds")


def is_queue(name: object) -> bool:
    """Whether the cluster accepts the name of this queue's space for jobs."""
    return isinstance(name, str) and len(f"{name} jobs".encode()) <= NAME and not any(each < " " or each == "\x7f" for each in name)


def pauses(backoff: Backoff) -> list[float]:
    """Returns the option `backoff` as a list. Raises ValueError if it is invalid."""
    found = [] if backoff is None else [*backoff] if isinstance(backoff, Sequence) else [backoff]
    if not all(isinstance(pause, (int, float)) and 0 <= pause <= LONGEST_BACKOFF for pause in found):
        raise ValueError(f"backoff must be seconds from 0 to 30 days, or a list of them, not {backoff!r}")
    return found


def checked_headers(headers: Mapping[str, str] | None) -> dict[str, str]:
    """Returns a copy of the option `headers`. Raises TypeError or ValueError if it is invalid."""
    if headers is None:
        return {}
    if not isinstance(headers, Mapping) or not all(isinstance(text, str) for pair in headers.items() for text in pair):
        raise TypeError(f"headers must map strings to strings, not {headers!r}")
    if (size := sum(len(text.encode(errors="replace")) for pair in headers.items() for text in pair)) > HEADERS:
        raise ValueError(f"headers have at most {HEADERS} bytes, not {size}")
    return dict(headers)


def job_id(id: int | str) -> int:
    """Accepts a job's id also as a string, the form in which it survives JSON. Raises ValueError if it is neither."""
    number = int(id) if isinstance(id, str) and id.isascii() and id.isdecimal() else id
    if not isinstance(number, int) or isinstance(number, bool) or not 0 <= number < 1 << 63:
        raise ValueError(f"a job's id must be an integer or its decimal string, not {id!r}")
    return number
