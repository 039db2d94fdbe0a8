"""Keys and kinds of JSON: what programs rely on when the values are others each time."""

from functools import reduce

from .comparison import GONE, Difference

NAMES = {type(None): "null", bool: "bool", int: "number", float: "number", str: "string"}

# The members of a cluster's status that may be unknown: a follower's position, and everything about a server that was not heard yet.
MAY_BE_NULL = {
    "leader",
    "version",
    "term",
    "commit_index",
    "applied_index",
    "last_index",
    "match_index",
    "trails_by",
    "round_trip_ms",
    "missing_pictures",
    "clock_ahead_ms",
}
# Only a server that leads, and has just written something, knows these times. Otherwise they are empty.
MAY_BE_EMPTY = {"commit_latency_ms", "durable_latency_ms"}


def shape(value):
    """An object with the shapes of its members, a list with the one shape of all its items, or the name of a kind."""
    if isinstance(value, dict):
        return {key: shape(item) for key, item in value.items()}
    if isinstance(value, list):
        return [reduce(either, map(shape, value))] if value else []
    return NAMES[type(value)]


def either(one, other):
    """The shape of what has now one shape and now the other."""
    if isinstance(one, dict) and isinstance(other, dict):
        return {key: either(one.get(key, other.get(key)), other.get(key, one.get(key))) for key in {**one, **other}}
    if isinstance(one, list) and isinstance(other, list):
        return [either(one[0], other[0])] if one and other else one or other
    if isinstance(one, str) and isinstance(other, str):
        return "|".join(sorted(set(one.split("|")) | set(other.split("|"))))
    # Something and nothing, or two things that have nothing in common.
    return one if other == "null" else other if one == "null" else "anything"


def misfits(was, now, where=""):
    """Yields each part of a recorded shape that another lacks, or has with another type. A recorded null matches any type."""
    if was in ("null", "anything"):
        return
    if isinstance(was, dict) and isinstance(now, dict):
        for key, item in was.items():
            place = f"{where}.{key}" if where else key
            if key in MAY_BE_EMPTY and now.get(key) == {}:
                continue
            if key in now:
                yield from misfits(either(item, "null") if key in MAY_BE_NULL else item, now[key], place)
            else:
                yield Difference(place, item, GONE)
    elif isinstance(was, list) and isinstance(now, list):
        if was and now:
            yield from misfits(was[0], now[0], where + "[]")
        elif was:
            yield Difference(where, was, now)
    elif not isinstance(was, str) or not isinstance(now, str) or set(now.split("|")) - set(was.split("|")):
        yield Difference(where, was, now)
