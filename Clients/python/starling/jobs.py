"""The tuples that represent jobs. See docs/programming/queues.md, "Tuples of a queue".

("job", what)                       in "NAME jobs", the oldest first
("job", what, priority, options)    in "NAME jobs", for a job with options
(job's id, result)                  in "NAME results", one for each job
(job's id, error)                   in "NAME errors", one for each failed attempt
(job's id, attempt, error, traceback)
                                    in "NAME errors", too, except from workers of earlier releases
(job's id, what, error)             in "NAME failed", for a job that has used all its attempts
(job's id, worker, what, progress)  in "NAME running", while a worker holds the job
("unique", key, job's id)           in "NAME control", while a job with this key is waiting or running
("options", job's id, priority, options, key)
                                    in "NAME control", for a failed job with options. The key may be None
"""

import json
import math
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, TypeAlias

from .errors import StarlingError
from .steps import Step, absent, take_if_any, write
from .templates import ANY
from .values import to_json

PRIORITIES = ("high", "normal", "low")
# Seconds for which results, failed attempts, failed jobs and the records of running jobs are kept.
RESULTS = 7 * 86_400.0
ERRORS = 7 * 86_400.0
FAILED = 90 * 86_400.0
RUNNING = 7 * 86_400.0
# The bytes that one transaction can use for texts. The rest of its 1 MiB is left for the other fields.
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

    @property
    def queue(self) -> str:
        return self.jobs.removesuffix(" jobs")


class Job(NamedTuple):
    """A job's text, priority and options."""

    what: str
    priority: str = "normal"
    options: Mapping[str, Any] = {}

    @classmethod
    def read(cls, fields: Sequence[Any]) -> "Job":
        """Decodes a tuple of "NAME jobs"."""
        return cls(*fields[1:])

    @classmethod
    def make(
        cls,
        queue: str,
        what: str,
        priority: str = "normal",
        attempts: int | None = None,
        limit: float | None = None,
        keep: float | None = None,
        unique: str | None = None,
        then: Sequence[str] | str = (),
        backoff: Backoff = None,
        headers: Mapping[str, str] | None = None,
    ) -> "Job":
        """Creates a job for this queue. Raises TypeError or ValueError for invalid arguments."""
        if not isinstance(what, str):
            raise TypeError(f"a job must be a string, such as JSON, not {what!r}")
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
        options: dict[str, Any] = {"attempts": attempts, "limit": limit, "keep": keep, "unique": unique, "then": chain or None}
        options |= {"backoff": pauses(backoff) or None, "headers": checked_headers(headers) or None}
        return cls(what, priority, {name: value for name, value in options.items() if value is not None})

    @property
    def fields(self) -> tuple[Any, ...]:
        """The job's tuple. A job without options uses the short form, which is the only one that old workers know."""
        return ("job", self.what, self.priority, dict(self.options)) if self.options or self.priority != "normal" else ("job", self.what)

    def option(self, name: str, type: type) -> Any:
        """Returns an option, or None if it is missing or has another type. Clients in other languages write options, too."""
        value = self.options.get(name)
        return value if isinstance(value, type) and not isinstance(value, bool) else None

    @property
    def attempts(self) -> int | None:
        found: int | None = self.option("attempts", int)
        return found

    @property
    def limit(self) -> float | None:
        found: float | None = self.option("limit", (int, float))  # type: ignore[arg-type]
        return found

    @property
    def backoff(self) -> list[float]:
        return [pause for pause in self.option("backoff", list) or [] if isinstance(pause, (int, float))]

    @property
    def headers(self) -> dict[str, str]:
        return {name: text for name, text in (self.option("headers", dict) or {}).items() if isinstance(text, str)}

    def ended(self, spaces: Spaces, id: int) -> list[Step]:
        """Returns the steps that remove the job's running record and its unique key."""
        steps = [take_if_any(spaces.running, id, ANY, ANY, ANY)]
        if (key := self.option("unique", str)) is not None:
            steps.append(take_if_any(spaces.control, "unique", key, id))
        return steps

    def failed(self, spaces: Spaces, id: int, error: str) -> list[Step]:
        """Returns the steps that move the job to "NAME failed"."""
        steps = self.ended(spaces, id)
        # A large job leaves less room for the error.
        room = LARGEST - len(self.what.encode())
        if len(self.fields) > 2:
            options = write(spaces.control, "options", id, self.priority, dict(self.options), self.option("unique", str), lease=FAILED)
            size = len(json.dumps(options["write"]["tuple"]))
            # The largest jobs lose their options. Otherwise the transaction would be too large.
            if size <= room:
                room -= size
                steps.append(options)
        told = error.encode()[: max(0, room)].decode(errors="ignore")
        return [write(spaces.failed, str(id), self.what, told, lease=FAILED), *steps]

    def done(self, spaces: Spaces, id: int, result: object, keep: float | None) -> list[Step]:
        """Returns the steps that write the job's result, unless it has one, and add the next job of a chain.

        A result of None is stored as "". Raises TypeError if it is no string either, and `tuple-too-large` if it is too large.
        """
        result = "" if result is None else result
        if not isinstance(result, str):
            raise TypeError(f"a job's result must be a string or None, not {type(result).__name__}")
        filed = self.option("id", str) or str(id)
        then = [name for name in self.option("then", list) or [] if isinstance(name, str)]
        # The next job of a chain inherits all options but the unique key.
        options = {name: value for name, value in self.options.items() if name not in ("unique", "then", "first")} | {"id": filed}
        options |= {"then": then[1:]} if then[1:] else {}
        following = [write(Spaces.of(then[0]).jobs, "job", result, self.priority, options)] if then else []
        most = (LARGEST - len(json.dumps(to_json(options)))) // 2 if then else LARGEST
        if (size := len(result.encode())) > most:
            raise StarlingError("tuple-too-large", f"a result has at most {most} bytes here, and this has {size}")
        keep = self.option("keep", (int, float)) or keep or RESULTS  # type: ignore[arg-type]
        return [absent(spaces.results, filed, str), write(spaces.results, filed, result, lease=keep), *self.ended(spaces, id), *following]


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
