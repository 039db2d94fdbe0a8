"""Compares an answer with its recording. Objects may have new members; everything else must stay the same."""

from typing import NamedTuple

GONE = "gone"


class Difference(NamedTuple):
    """One thing that is not as it was, and where."""

    where: str
    was: object
    now: object

    def __str__(self):
        return f"{self.where}: was {short(self.was)}, is {short(self.now)}"


def short(value):
    """A value as it stands in a sentence."""
    text = value if value is GONE else repr(value)
    return text if len(text) <= 160 else text[:157] + "..."


def differences(was, now, where=""):
    """Each thing of `was` that `now` lacks or says otherwise, as a Difference."""
    if isinstance(was, dict) and isinstance(now, dict):
        for key, value in was.items():
            place = f"{where}.{key}" if where else str(key)
            if key in now:
                yield from differences(value, now[key], place)
            else:
                yield Difference(place, value, GONE)
    elif isinstance(was, list) and isinstance(now, list) and named(was).keys() != named(now).keys():
        yield from differences(named(was), named(now), where)
    elif isinstance(was, list) and isinstance(now, list) and have_other_records(was, now):
        yield from differences_of_records(identified(was), identified(now), where)
    elif isinstance(was, list) and isinstance(now, list):
        if len(was) != len(now):
            yield Difference(f"{where}, the number of items", len(was), len(now))
        for number, (before, after) in enumerate(zip(was, now, strict=False)):
            yield from differences(before, after, f"{where}[{number}]")
    elif type(was) is not type(now) or was != now:
        yield Difference(where, was, now)


def have_other_records(was, now):
    """Whether records were added or removed. In a full page, a new record displaces the last one."""
    before, after = identified(was).keys(), identified(now).keys()
    return bool(before and after) and (len(was) != len(now) or (before != after and not before.isdisjoint(after)))


def differences_of_records(was, now, where):
    """Compares each record with the one of the same identity, so that a missing or new one does not shift all after it."""
    if len(was) != len(now):
        yield Difference(f"{where}, the number of items", len(was), len(now))
    else:
        yield Difference(f"{where}, the new items", [], [key for key in now if key not in was])
    for number, (identity, before) in enumerate(was.items()):
        place = f"{where}[{number}]"
        yield from differences(before, now[identity], place) if identity in now else [Difference(place, before, GONE)]
    yield from differences([key for key in was if key in now], [key for key in now if key in was], f"{where}, in their order")


def identified(items):
    """The items of a list by their ids, or by their times if they have none; empty unless each has its own."""
    keys = [item.get("id") or item.get("created_at") if isinstance(item, dict) else None for item in items]
    is_unique = all(isinstance(key, str) for key in keys) and len(set(keys)) == len(keys)
    return dict(zip(keys, items, strict=True)) if is_unique else {}


def named(items):
    """The items of a list by their names, to which others may come; empty if they have none of their own."""
    names = [item.get("name") if isinstance(item, dict) else None for item in items]
    return dict(zip(names, items, strict=True)) if all(names) and len(set(names)) == len(names) else {}


def without(value, names):
    """The same value without the members of these names, at any depth."""
    if isinstance(value, dict):
        return {key: without(item, names) for key, item in value.items() if key not in names}
    return [without(item, names) for item in value] if isinstance(value, list) else value
