"""Computes when a schedule is due, from the five fields of cron and a time zone. All clients must pass Tests/Clients/cron.json."""

import functools
import re
from collections.abc import Iterator
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from typing import NamedTuple, Self
from zoneinfo import ZoneInfo, available_timezones

SHORT = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}
OFFSET = re.compile(r"(?:UTC|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?", re.ASCII | re.IGNORECASE)
MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()
DAYS = "sun mon tue wed thu fri sat".split()
# Each field's name, minimum and maximum, and the names of its values, starting at the minimum.
FIELDS: tuple[tuple[str, int, int, list[str]], ...] = (
    ("minute", 0, 59, []),
    ("hour", 0, 23, []),
    ("day of the month", 1, 31, []),
    ("month", 1, 12, MONTHS),
    ("day of the week", 0, 7, DAYS),
)
PART = re.compile(r"(?:(\*)|(\w+)(?:-(\w+))?)(?:/(\d+))?", re.ASCII)
# It can take up to 40 years until 29 February falls on a given day of the week.
HORIZON = 41 * 366


class Cron(NamedTuple):
    """The numbers that match in each field."""

    minutes: frozenset[int]
    hours: frozenset[int]
    days: frozenset[int]
    months: frozenset[int]
    # Sunday is 0.
    weekdays: frozenset[int]
    # Both day fields are restricted, so a day matches if one of them does.
    is_either: bool
    zone: tzinfo

    @classmethod
    def read(cls, text: str, zone: str = "UTC") -> Self:
        """Parses a schedule. Raises ValueError if the text is not in cron's format, if it is never due, or if the time zone is unknown."""
        fields = SHORT.get(text.strip().lower(), text).split()
        if len(fields) != len(FIELDS):
            raise ValueError(
                f"{text!r} is not a schedule: write minute, hour, day of the month, month and day of the week, or {', '.join(SHORT)}"
            )
        minutes, hours, days, months, weekdays = (numbers(field, *known) for field, known in zip(fields, FIELDS, strict=True))
        is_either = not fields[2].startswith("*") and not fields[4].startswith("*")
        cron = cls(minutes, hours, days, months, frozenset(day % 7 for day in weekdays), is_either, time_zone(zone))
        if next(cron.dates(date(2000, 1, 1)), None) is None:
            raise ValueError(f"{text!r} never occurs: none of its months has that day")
        return cron

    def next(self, after: datetime) -> datetime:
        """Returns the first due time after `after`."""
        local = after.astimezone(self.zone).replace(tzinfo=None)
        for day in self.dates(local.date()):
            for hour in sorted(self.hours):
                for minute in sorted(self.minutes):
                    wall = datetime.combine(day, time(hour, minute))
                    # A time that occurs twice when the clock is set back is due only the first time, so the next one may be much later.
                    if wall >= local.replace(second=0, microsecond=0) and (due := instant(wall, self.zone)) > after:
                        return due
        raise ValueError("no due time is left before the year 9999")

    def dates(self, first: date) -> Iterator[date]:
        """Yields all matching days, starting at `first`."""
        for number in range(min(HORIZON, (date.max - first).days)):
            day = first + timedelta(number)
            if day.month in self.months:
                matches = (day.day in self.days, day.isoweekday() % 7 in self.weekdays)
                if any(matches) if self.is_either else all(matches):
                    yield day


def numbers(field: str, name: str, least: int, greatest: int, words: list[str]) -> frozenset[int]:
    """Returns the numbers that a field matches."""

    def number(word: str) -> int:
        found = words.index(word.lower()) + least if word.lower() in words else int(word) if word.isdecimal() else -1
        if not least <= found <= greatest:
            raise ValueError(f"the {name} must be {least} to {greatest}{' or a name such as ' + words[1] if words else ''}, not {word!r}")
        return found

    found = set[int]()
    for part in field.split(","):
        match = PART.fullmatch(part)
        # A step needs a range, because implementations of cron disagree on what 5/10 means.
        if not match or (match[4] and match[2] and not match[3]) or (match[4] and not int(match[4])):
            raise ValueError(f"the {name} must be a number, a range such as 1-5, or either with a step such as */15 or 1-9/2, not {part!r}")
        first, last = (least, greatest) if match[1] else (number(match[2]), number(match[3] or match[2]))
        # Sunday can also end a range, as in fri-sun.
        if words is DAYS and last == 0 < first:
            last = 7
        if first > last:
            raise ValueError(f"the {name} {part!r} ends before it begins")
        found.update(range(first, last + 1, int(match[4] or 1)))
    return frozenset(found)


def time_zone(name: str) -> tzinfo:
    """Reads a name of the tz database in any case, or a fixed offset such as +05:30 or UTC-3. Raises ValueError if it is neither."""
    if name.upper() == "UTC":
        return UTC
    if (offset := OFFSET.fullmatch(name)) and int(offset[2]) <= 14:
        return timezone(timedelta(hours=int(offset[2]), minutes=int(offset[3] or 0)) * (-1 if offset[1] == "-" else 1))
    if known := zone_names().get(name.lower()):
        return ZoneInfo(known)
    raise ValueError(f"the time zone {name!r} is not known here: write one such as Europe/Berlin (on Windows `pip install tzdata`)")


@functools.cache
def zone_names() -> dict[str, str]:
    """Maps the names of time zones in lower case to their real names. Leaves out those that differ between machines."""
    return {name.lower(): name for name in available_timezones() - {"localtime", "Factory"}}


def instant(wall: datetime, zone: tzinfo) -> datetime:
    """Returns the first instant with this local time. If daylight saving skips the time, returns the instant after the gap."""
    due = wall.replace(tzinfo=zone).astimezone(UTC)
    if due.astimezone(zone).replace(tzinfo=None) == wall:
        return due
    # The offset changes between these two instants. Find the change by bisection.
    before, behind = wall.replace(tzinfo=zone, fold=1).astimezone(UTC), due
    while behind - before > timedelta(seconds=1):
        middle = (before + (behind - before) / 2).replace(microsecond=0)
        if middle.astimezone(zone).utcoffset() == before.astimezone(zone).utcoffset():
            before = middle
        else:
            behind = middle
    return behind
