"""Follows a term with holidays and a change of the clocks in a member's calendar, and on their phone."""

import html
import json
import re
import subprocess
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from servers import Program, wait_until
from servers.clock import Clock
from servers.forms import URL_ENCODED

from .apps import PHONES
from .model import CHOIR, DAY, HOUR, Member
from .site import Site, new_site

FOLDER = Path(__file__).resolve().parent.parent
READER = [FOLDER.parent.parent / ".build/python/clients/bin/python", FOLDER / "read_calendar.py"]
ZONE, WEEKS, HOLIDAYS, REASON = ZoneInfo("Europe/Berlin"), 12, (1, 2, 7), "Holidays; hall closed"
# The first date after the holidays is also the first after the change of the clocks.
WEEK_OF_CHANGE = 3

Row = tuple[str, object, object, bool]


@dataclass
class Term:
    first: date

    @classmethod
    def after(cls, today: date) -> "Term":
        terms = (cls(today + timedelta(weeks=weeks)) for weeks in range(2, 60))
        return next(term for term in terms if term.start(WEEK_OF_CHANGE - 1).dst() != term.start(WEEK_OF_CHANGE).dst())

    def start(self, week: int) -> datetime:
        return datetime.combine(self.first + timedelta(weeks=week), time(19, 30), ZONE)

    def end(self, week: int) -> int:
        return int(self.start(week).timestamp()) + 2 * HOUR

    def entries(self, weeks: range, declined: int | None = None) -> list[list[object]]:
        """The start, the end and the state of each date, and whether its time is free."""
        return [
            [int(self.start(week).timestamp()), self.end(week), "CANCELLED" if week in HOLIDAYS else "CONFIRMED", is_free]
            for week in weeks
            for is_free in [week in HOLIDAYS or week == declined]
        ]


class Season:
    def __init__(self, site: Site, clock: Clock, term: Term, patience: float) -> None:
        self.site, self.clock, self.term, self.patience = site, clock, term, patience
        self.rows: list[Row] = []
        # The last version of each entry, by its start.
        self.known: dict[int, Any] = {}
        site.admit([Member("ben", app=PHONES[0])])
        site.found(CHOIR, ["ben"])
        self.ben = site.people["ben"]
        self.ben.fill_in("/events/calendar", "/events/calendar")
        self.address = html.unescape(self.ben.open("/events/calendar").search(r'href="webcal://[^/]+([^"]+)"'))

    def require(self, what: str, found: object, expected: object) -> None:
        self.rows.append((what, "as required" if found == expected else found, expected, found == expected))

    def read(self, when: str, expected: list[list[object]]) -> None:
        self.site.catch_up()
        file = self.site.visitor().get(self.address).body
        one, other = json.loads(subprocess.check_output(READER, input=file))
        found = [[entry["start"], entry["end"], entry["status"], entry["is free"]] for entry in one]
        self.require(f"{when}, dates that icalendar and vobject read differently", [e for e in one if e not in other], [])
        self.require(f"{when}, wrong or missing dates", [e for e in found + expected if (e in found) != (e in expected)], [])
        self.require(f"{when}, entries and ids", [len(one), len(other), len({entry["uid"] for entry in one})], [len(expected)] * 3)
        self.require(f"{when}, titles", {entry["title"] for entry in one}, {"Choir: Rehearsal"})
        stale = [entry for entry in one if not self.replaces(entry, self.known.get(entry["start"], entry))]
        self.require(f"{when}, dates that would not replace their last version", stale, [])
        self.known |= {entry["start"]: entry for entry in one}

    @staticmethod
    def replaces(entry: Any, former: Any) -> bool:
        return bool(entry == former or (entry["uid"] == former["uid"] and entry["sequence"] > former["sequence"]))

    def go_to(self, seconds: int) -> None:
        self.clock.move(seconds - self.clock.now())
        self.site.await_clock(self.clock)

    def await_push(self, words: str, end: int) -> None:
        found = wait_until(lambda: [one for one in self.site.push.accepted if words in one.message["body"]], words, self.patience)
        expiry = self.clock.now() + int(found[0].headers["TTL"])
        self.require(f"pushes with '{words}', and their urgency", [one.headers["Urgency"] for one in found], ["high"])
        self.require("it expires with its last date", abs(expiry - min(end, self.clock.now() + 28 * DAY)) < self.patience, True)

    def dates(self) -> list[str]:
        return [status["id"] for status in self.site.statuses(CHOIR, "Rehearsal") if status["poll"]]

    def await_dates(self, count: int) -> None:
        wait_until(lambda: len(self.dates()) == count, "the next date appears", self.patience, 0.5)

    def play(self) -> None:
        term, ada = self.term, self.site.admin
        times = {"start": f"{term.first}T19:30", "end": f"{term.first}T21:30", "zone": ZONE.key, "weekly": "yes"}
        ada.fill_in("/events/new", "/events/new", title="Rehearsal", audience=f"group-{self.site.groups[CHOIR]['topic']}", **times)
        self.await_push("Rehearsal", term.end(0))
        self.read("at first", [[*entry[:2], "CONFIRMED", False] for entry in term.entries(range(WEEKS))])

        self.go_to(self.clock.now() + HOUR)
        path = f"/events/{self.dates()[0]}/dates"
        fields = ada.form(path, path).fields | {"reason": REASON, "off": [term.start(week).date() for week in HOLIDAYS]}
        ada.require(ada.request("POST", path, urlencode(fields, doseq=True).encode(), URL_ENCODED), 303)
        self.await_push(REASON, term.end(max(HOLIDAYS)))
        self.require("reasons in the agenda", self.ben.open("/events").text.count(REASON), len(HOLIDAYS))
        self.ben.press("Not coming")
        self.require("the page after an answer in the agenda", re.sub("#.*", "", self.ben.path), "/events")
        self.read("with holidays", term.entries(range(WEEKS), declined=0))

        for week, posts in ((0, 2), (WEEK_OF_CHANGE, 3)):
            self.go_to(term.end(week) + 60)
            self.await_dates(posts)
            expected = term.entries(range(WEEK_OF_CHANGE + posts - 2 + WEEKS), declined=0)
            # A day off leaves the calendar when it is over.
            self.read(f"after week {week}", [entry for number, entry in enumerate(expected) if number > week or number not in HOLIDAYS])


def measure(program: Program, patience: float) -> list[Row]:
    clock, term = Clock(program), Term.after(datetime.now(UTC).date())
    clock.move(term.end(0) - 3 * DAY - clock.now())
    with new_site(program) as site:
        season = Season(site, clock, term, patience)
        season.play()
        return season.rows
