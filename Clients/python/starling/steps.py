"""The steps of transactions, which run completely or not at all. See docs/programming/http.md, "Transactions".

from starling import steps

move = steps.transaction(steps.write("doing", steps.bound("file"), lease=60), guard=steps.take("jobs", steps.bind("file", str)))
done = client.run(move, timeout=10)
"""

import datetime
import math
from typing import Any

from .templates import bind, bound, id_of, template_json, tuple_json

__all__ = ["absent", "bind", "bound", "hold", "id_of", "read", "replace", "take", "take_if_any", "transaction", "write"]

Step = dict[str, Any]
Alternative = dict[str, Any]


def transaction(*steps: Step, guard: Step | None = None) -> Alternative:
    """Groups steps that run atomically when the guard (a `take`, `read` or `hold`) matches. Without a guard they run at once."""
    return {"steps": list(steps)} | ({"guard": guard} if guard else {})


def write(
    space: str, *fields: object, lease: float | None = None, delay: float | None = None, at: datetime.datetime | float | None = None
) -> Step:
    """Writes a tuple.

    - lease: the seconds after which the tuple expires.
    - delay: the seconds for which the tuple stays hidden.
    - at: the time, by the cluster's clock, until which the tuple stays hidden. A number means seconds since 1970.
    """
    body: Step = {"space": space, "tuple": tuple_json(fields)}
    if lease is not None and lease != math.inf:
        body["lease"] = lease
    return {"write": body | appearance(delay, at)}


def appearance(delay: float | None, at: datetime.datetime | float | None) -> dict[str, float]:
    """Returns the arguments that hide a tuple or a job at first."""
    if at is None:
        return {"delay": delay} if delay else {}
    if delay:
        raise ValueError("give `delay` or `at`, not both")
    return {"at": at.timestamp() if isinstance(at, datetime.datetime) else at}


def hold(space: str, *template: object) -> Step:
    """A guard that takes the oldest match, and keeps it hidden until the session acknowledges or releases it."""
    return {"hold": {"space": space, "template": template_json(template)}}


def take(space: str, *template: object) -> Step:
    """Takes the oldest match; fails if there is none."""
    return {"take": {"space": space, "template": template_json(template)}}


def take_if_any(space: str, *template: object) -> Step:
    """Takes the oldest match, if there is one."""
    return {"take-if-any": {"space": space, "template": template_json(template)}}


def read(space: str, *template: object) -> Step:
    """Reads the oldest match without removing it; fails if there is none."""
    return {"read": {"space": space, "template": template_json(template)}}


def absent(space: str, *template: object) -> Step:
    """Fails if there is a match."""
    return {"absent": {"space": space, "template": template_json(template)}}


def replace(step: int, *fields: object) -> Step:
    """Replaces the tuple that an earlier `read` found; the guard is step 0."""
    return {"replace": {"step": step, "tuple": tuple_json(fields)}}
