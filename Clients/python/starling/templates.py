"""The fields of templates: a value, a type, a range or one of these patterns."""

from collections.abc import Sequence
from typing import Any, Generic, Protocol, TypeAlias, TypeVar

from .values import Symbol, to_json

T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)

# `float` also matches integers, because other languages write 5 for 5.0.
TYPES: dict[type, str | None] = {
    object: None,
    bool: "bool",
    int: "int",
    float: "number",
    str: "string",
    bytes: "bytes",
    list: "list",
    dict: "map",
    Symbol: "symbol",
    type(None): "nil",
}


class Pattern(Generic[T_co]):
    """A pattern for one field of a template. See docs/programming/tuplespace.md, "Templates"."""

    def __init__(self, json: object) -> None:
        self.json = json

    def __repr__(self) -> str:
        return f"Pattern({self.json!r})"


class Steps(Protocol[T_co]):
    """The shape of a `range`, for type checkers."""

    @property
    def start(self) -> T_co: ...
    @property
    def step(self) -> T_co: ...


# One field of a template that matches values of type T.
Field: TypeAlias = type[T] | Pattern[T] | Steps[T] | T
ANY: Pattern[Any] = Pattern(None)


def prefix(text: str) -> Pattern[str]:
    """Matches strings that begin with this text."""
    return Pattern({"prefix": text})


def regex(expression: str) -> Pattern[str]:
    """Matches strings that contain the regular expression. docs/formats/tuples.md describes its dialect."""
    return Pattern({"regex": expression})


Bound = TypeVar("Bound", int, float, str)


def between(lower: Bound, upper: Bound, open: bool = False) -> Pattern[Bound]:
    """Matches numbers or strings from `lower` to `upper`. With `open`, `upper` is excluded."""
    return Pattern({"range": [to_json(lower), to_json(upper)], "open": open})


def template_json(fields: Sequence[object]) -> list[Any]:
    """Converts a template to JSON. Raises TypeError or ValueError if it is invalid."""
    return [_named(number, field, _field) for number, field in enumerate(fields)]


def typed(template: Sequence[object], fields: Sequence[Any]) -> tuple[Any, ...]:
    """Converts a tuple's fields to the template's types: an integer that matched `float` becomes a float."""
    return tuple(float(value) if field is float else value for field, value in zip(template, fields, strict=True))


def tuple_json(fields: Sequence[object]) -> list[Any]:
    """Converts a tuple to JSON. Raises TypeError or ValueError if it is invalid."""
    return [_named(number, field, _value) for number, field in enumerate(fields)]


def _named(number: int, field: object, convert: Any) -> Any:
    try:
        return convert(field)
    except (TypeError, ValueError) as problem:
        raise type(problem)(f"field {number}: {problem}") from None


def _value(field: object) -> Any:
    if isinstance(field, Variable):
        return field.json
    if isinstance(field, (Pattern, type, range)):
        raise TypeError(f"a tuple holds only values, but {field!r} belongs in a template")
    return to_json(field)


def _field(field: object) -> Any:
    match field:
        case Pattern() | Variable():
            return field.json
        case type():
            if field not in TYPES:
                raise TypeError(f"no field has the type {field.__name__}; there are {', '.join(known.__name__ for known in TYPES)}")
            return None if TYPES[field] is None else {"type": TYPES[field]}
        case range():
            if field.step != 1:
                raise ValueError(f"{field} has a step, but a range in a template must have the step 1")
            return {"range": [field.start, field.stop], "open": True}
        case None:
            return {"type": "nil"}
    return to_json(field)


class Variable:
    """A placeholder for a value that an earlier step of the transaction finds."""

    def __init__(self, json: object) -> None:
        self.json = json


def bind(name: str, type: type = object) -> Pattern[Any]:
    """Matches any value of the type, and binds it to a variable of the transaction."""
    kind = TYPES[type]
    return Pattern({"bind": name} | ({"type": kind} if kind else {}))


def bound(name: str, plus: int = 0) -> Variable:
    """Refers to the variable of an earlier `bind`. For an integer, `plus` is added to it."""
    return Variable({"formal": name} | ({"plus": plus} if plus else {}))


def id_of(step: int) -> Variable:
    """Refers to the id of the tuple that a step found or wrote. The guard is step 0."""
    return Variable({"id-of": step})
