"""Converts the fields of tuples between Python and JSON. See docs/programming/tuplespace.md, "Values"."""

import math
from base64 import b64decode, b64encode
from typing import Any, TypeAlias

Value: TypeAlias = bool | int | float | str | bytes | list[Any] | dict[str, Any] | None


class Symbol(str):
    """A symbol, as in Ruby. In a tuple, it never matches a string with the same text."""

    __slots__ = ()

    def __repr__(self) -> str:
        return f"Symbol({str(self)!r})"


def to_json(value: object) -> Any:
    """Converts a field to JSON. Raises TypeError or ValueError if a tuple cannot hold the value."""
    match value:
        case None | bool():
            return value
        case Symbol():
            return {"symbol": str(value)}
        case str():
            try:
                value.encode()
            except UnicodeEncodeError as problem:
                raise ValueError(f"the text has a lone surrogate at {problem.start}, which UTF-8 cannot encode: {value[:100]!r}") from None
            return str(value)
        case int():
            if not -(1 << 63) <= value < 1 << 63:
                raise ValueError(f"{value} does not fit in 64 bits")
            return int(value)
        case float():
            if not math.isfinite(value):
                raise ValueError(f"{value} is not a finite number")
            return float(value)
        case bytes() | bytearray():
            return {"bytes": b64encode(value).decode()}
        case list() | tuple():
            return [to_json(item) for item in value]
        case dict():
            if wrong := [key for key in value if not isinstance(key, str)]:
                raise TypeError(f"the keys of a map must be strings, not {wrong[0]!r}")
            return {"map": {key: to_json(item) for key, item in value.items()}}
    raise TypeError(f"a tuple holds None, bool, int, float, str, bytes, lists and dicts, not {type(value).__name__}: {value!r}")


def from_json(json: Any) -> Any:
    """Converts a field from the JSON that a server sent."""
    if isinstance(json, list):
        return [from_json(item) for item in json]
    if not isinstance(json, dict):
        return json
    ((kind, content),) = json.items()
    match kind:
        case "int":
            return int(content)
        case "bytes":
            return b64decode(content)
        case "symbol":
            return Symbol(content)
        case "map":
            return {key: from_json(item) for key, item in content.items()}
    raise ValueError(f"a server wrote a value of a kind that this client does not know: {kind}")
