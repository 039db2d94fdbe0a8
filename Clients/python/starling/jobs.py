"""The tuples that represent jobs. See docs/programming/recipes.md, "Work queue".

("job", what)                       in "NAME jobs", the oldest first
("job", what, priority, options)    in "NAME jobs", for a job with options
(job's id, result)                  in "NAME results", one for each job
(job's id, error)                   in "NAME errors", one for each failed attempt
(job's id, what, error)             in "NAME failed", for a job that has used all its attempts
(job's id, worker, what, progress)  in "NAME running", while a worker holds the job
("unique", key, job's id)           in "NAME control", while a job with this key is waiting or running
("options", job's id, priority, options, key)
                                    in "NAME control", for a failed job with options. The key may be None
"""

import json
import math
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from .errors import StarlingError
from .steps import Alternative, Step, absent, bind, bound, id_of, take, take_if_any, transaction, write
from .templates import ANY

PRIORITIES = ("high", "normal", "low")
# Seconds for which results, failed attempts, failed jobs and the records of running jobs are kept.
RESULTS = 7 * 86_400.0
ERRORS = 86_400.0
FAILED = 90 * 86_400.0
RUNNING = 7 * 86_400.0
# The bytes that one transaction can use for texts. The rest of its 1 MiB is left for the other fields.
LARGEST = (1 << 20) - 512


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
        what: str,
        priority: str = "normal",
        attempts: int | None = None,
        limit: float | None = None,
        keep: float | None = None,
        unique: str | None = None,
        then: Sequence[str] | str = (),
    ) -> "Job":
        """Creates a job. Raises TypeError or ValueError for invalid arguments."""
        if not isinstance(what, str):
            raise TypeError(f"a job must be a string, such as JSON, not {what!r}")
        if priority not in PRIORITIES:
            raise ValueError(f"priority must be one of {', '.join(PRIORITIES)}, not {priority!r}")
        check_attempts(attempts)
        check_seconds("limit", limit)
        check_seconds("keep", keep)
        chain = [then] if isinstance(then, str) else [*then]
        options = {"attempts": attempts, "limit": limit, "keep": keep, "unique": unique, "then": chain or None}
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

        Raises TypeError if the result is not a string, and `tuple-too-large` if it is too large.
        """
        if not isinstance(result, str):
            raise TypeError(f"a job's result must be a string, not {result!r}")
        filed = self.option("id", str) or str(id)
        then = [name for name in self.option("then", list) or [] if isinstance(name, str)]
        if (size := len(result.encode()) * (2 if then else 1)) > LARGEST:
            raise StarlingError("tuple-too-large", f"a result has at most {LARGEST // (2 if then else 1)} bytes here, and this has {size}")
        keep = self.option("keep", (int, float)) or keep or RESULTS  # type: ignore[arg-type]
        steps = [absent(spaces.results, filed, str), write(spaces.results, filed, result, lease=keep), *self.ended(spaces, id)]
        if then:
            options: dict[str, Any] = {"id": filed} | ({"then": then[1:]} if then[1:] else {})
            steps.append(write(Spaces.of(then[0]).jobs, "job", result, self.priority, options))
        return steps


def retried(spaces: Spaces, id: int) -> list[Alternative]:
    """Returns the transaction that adds a failed job again. A step fails if another job has the same unique key."""
    failed = take(spaces.failed, str(id), bind("what", str), str)
    job = write(spaces.jobs, "job", bound("what"), bound("priority"), bound("options"))
    key = [absent(spaces.control, "unique", bound("key"), int), write(spaces.control, "unique", bound("key"), id_of(2))]

    def options(key: object) -> Step:
        return take(spaces.control, "options", id, bind("priority", str), bind("options", dict), key)

    return [
        transaction(failed, job, guard=options(None)),
        transaction(failed, job, *key, guard=options(bind("key", str))),
        # The job has no options, or it failed at a worker of an earlier release.
        transaction(write(spaces.jobs, "job", bound("what")), guard=failed),
    ]


def check_attempts(attempts: int | None) -> None:
    """Raises ValueError unless `attempts` is None or a positive integer."""
    if attempts is not None and (not isinstance(attempts, int) or attempts < 1):
        raise ValueError(f"attempts must be a positive integer, not {attempts!r}")


def check_seconds(name: str, seconds: float | None) -> None:
    """Raises ValueError unless `seconds` is None or a positive, finite number."""
    if seconds is not None and not 0 < seconds < math.inf:
        raise ValueError(f"{name} must be a number of seconds above 0, not {seconds!r}")


def text(error: BaseException | str) -> str:
    """Formats an error for the record of a failed attempt. Replaces lone surrogates, which UTF-8 cannot encode."""
    told = error if isinstance(error, str) else f"{type(error).__name__}: {error}"
    return told[:1000].encode(errors="replace").decode()
