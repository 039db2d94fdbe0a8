"""Matches templates against tuples, both in their JSON form."""

import re
from typing import Any

from ..values import Symbol, from_json

TYPES: dict[str, tuple[type, ...]] = {
    "nil": (type(None),),
    "bool": (bool,),
    "int": (int,),
    "number": (int, float),
    "string": (str,),
    "symbol": (Symbol,),
    "bytes": (bytes,),
    "list": (list,),
    "map": (dict,),
}


def matches(template: list[Any], fields: list[Any]) -> bool:
    """Whether the template matches the tuple."""
    return len(template) == len(fields) and all(map(_matches, template, fields))


def bindings(template: list[Any], fields: list[Any]) -> dict[str, Any]:
    """Returns the variables that a matching template binds."""
    return {each["bind"]: field for each, field in zip(template, fields, strict=True) if isinstance(each, dict) and "bind" in each}


def _matches(pattern: Any, field: Any) -> bool:
    match pattern:
        case {"type": name}:
            return type(from_json(field)) in TYPES[name]
        case None | {"bind": _}:
            return True
        case {"prefix": start}:
            return isinstance(field, str) and field.startswith(start)
        case {"regex": expression}:
            return isinstance(field, str) and re.search(expression, field) is not None
        case {"range": [lower, upper]}:
            if type(field) not in TYPES["string" if isinstance(lower, str) else "number"]:
                return False
            return bool(lower <= field and (field < upper if pattern.get("open") else field <= upper))
    return bool(pattern == field) and isinstance(pattern, bool) == isinstance(field, bool)
