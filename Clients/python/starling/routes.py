"""Converts operations to requests of the HTTP API, and its responses to results. See docs/programming/http.md."""

import json
from typing import Any
from urllib.parse import quote

from .errors import StarlingError
from .operations import (
    Acknowledge,
    Cancel,
    Count,
    Done,
    EndSession,
    Event,
    Found,
    KeepAlive,
    Now,
    OpenSession,
    Operation,
    Page,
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
from .values import from_json

Body = dict[str, Any]


def request(operation: Operation[Any], session: int = 0) -> tuple[str, str, Body | None]:
    """Returns the method, path and body of the request. `session` is the id of the command's session."""
    match operation:
        case Write(space, fields, lease):
            return "POST", f"{_space(space)}/tuples", {"tuple": fields} | ({} if lease is None else {"lease": lease})
        case Take(space, template, timeout):
            return "POST", f"{_space(space)}/take", {"template": template, "timeout": timeout}
        case Read(space, template, timeout):
            return "POST", f"{_space(space)}/read", {"template": template, "timeout": timeout}
        case TakeAll(space, template) | ReadAll(space, template):
            kind = "take-all" if isinstance(operation, TakeAll) else "read-all"
            return "POST", f"{_space(space)}/{kind}", {"template": template} | _page(operation)
        case Now(space, template):
            return "POST", f"{_space(space)}/read-all", {"template": template, "limit": 1}
        case Count(space, template):
            return "POST", f"{_space(space)}/count", {"template": template}
        case Remove(space, id):
            return "DELETE", f"{_space(space)}/tuples/{id}", None
        case Replace(space, id, fields):
            return "PUT", f"{_space(space)}/tuples/{id}", {"tuple": fields}
        case Renew(space, id, lease, _):
            return "POST", f"{_space(space)}/tuples/{id}/renew", {"lease": lease}
        case Transaction(alternatives, timeout):
            return "POST", "/v1/statements", {"alternatives": alternatives, "timeout": timeout}
        case Verb(queue, name, steps=steps):
            return "POST", f"/v1/queues/{quote(queue, safe='')}/{name}", operation.members | ({} if steps is None else {"steps": steps})
        case Release(sequence):
            return "POST", f"/v1/sessions/{session}/release", {"sequence": sequence}
        case Cancel(sequence):
            return "POST", f"/v1/sessions/{session}/cancel", {"sequence": sequence}
        case OpenSession(seconds):
            return "POST", "/v1/sessions", {"timeout": seconds}
        case KeepAlive(other):
            return "POST", f"/v1/sessions/{other}/keep-alive", None
        case Acknowledge(other, sequence):
            return "POST", f"/v1/sessions/{other}/acknowledge", {"sequences": [sequence]}
        case EndSession(other):
            return "DELETE", f"/v1/sessions/{other}", None
    raise AssertionError(operation)


def result(operation: Operation[Any], answer: Body, position: str) -> Any:
    """Returns the operation's result from a successful response."""
    match operation:
        case Write():
            return int(answer["id"])
        case Take() | Read() | Remove():
            return _found(answer)
        case TakeAll() | ReadAll():
            tuples = [_found(found) for found in answer["tuples"]]
            if isinstance(operation, TakeAll):
                return Page(tuples, tuples[-1].id if answer["more"] else None)
            return Page(tuples, int(answer["next"]) if "next" in answer else None)
        case Replace() | Renew():
            return True
        case Verb():
            return answer
        case Count():
            return answer["count"]
        case Now():
            return position
        case Transaction():
            return Done(answer["alternative"], [_outcome(result) for result in answer["results"]])
        case OpenSession():
            return int(answer["session"])
    return None


def nothing(operation: Operation[Any]) -> Any:
    """Returns the operation's result for the case that nothing matched."""
    return False if isinstance(operation, (Replace, Renew)) else None


def event(data: str) -> Event:
    """Decodes one event of a stream. Raises `StarlingError` if it is the error that ends the stream."""
    told = json.loads(data)
    if "error" in told:
        raise StarlingError(told["code"], told["error"])
    return Event(told["kind"], *_found(told), told["position"], told["caller"])


def _space(name: str) -> str:
    return f"/v1/spaces/{quote(name, safe='')}"


def _page(operation: TakeAll | ReadAll) -> Body:
    behind = "before" if operation.newest else "after"
    order = "newest" if operation.newest else "oldest"
    return {"limit": operation.limit, "order": order} | ({} if operation.after is None else {behind: str(operation.after)})


def _found(answer: Body) -> Found:
    return Found(int(answer["id"]), tuple(from_json(field) for field in answer["tuple"]))


def _outcome(answer: Body | None) -> Found | int | None:
    if answer is None:
        return None
    return _found(answer) if "tuple" in answer else int(answer["id"])
