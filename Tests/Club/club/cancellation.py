"""Measures how soon a cancellation reaches members with default settings, while the leader dies."""

import time
from contextlib import suppress
from typing import TypedDict

from servers import Failed, Program, wait_until

from .apps import PHONES
from .model import ADMIN, CHOIR, DAY, Answer, Channel, Event, Member
from .site import Site, new_site, reader

# Of every 79 members, 44 never answer.
ANSWERS = [Answer.COMING] * 24 + [Answer.MAYBE] * 5 + [Answer.NOT_COMING] * 6 + [None] * 44
SECONDS_PER_MAIL = 0.1


class Result(TypedDict):
    members: int
    told: int  # also those who find only a notification on the site
    reached: int  # by mail or push
    missing: int  # mails and pushes
    seconds: float  # until the last one that arrived


class Arrivals:
    """The time of each member's first mail and first push with the cancellation."""

    def __init__(self, site: Site) -> None:
        self.site, self.mails, self.pushes = site, len(site.mail.accepted), len(site.push.accepted)
        self.times: dict[tuple[str, Channel], float] = {}

    def count(self) -> int:
        for mail in self.site.mail.accepted[self.mails :]:
            self.mails += 1
            if "Cancelled: " in mail.message["Subject"]:
                self.times.setdefault((reader(mail), Channel.MAIL), mail.arrival)
        for push in self.site.push.accepted[self.pushes :]:
            self.pushes += 1
            # Release 0.4.0 pushes an edit.
            if "Cancelled: " in push.message["body"] or push.message["notification_type"] == "update":
                self.times.setdefault((push.phone, Channel.PUSH), push.arrival)
        return len(self.times)


def is_notified(site: Site, name: str) -> bool:
    return any(one.get("reason") == "event_change" for one in site.people[name].api("GET", "/api/v1/notifications"))


def measure(program: Program, count: int, patience: float) -> Result:
    """All members have confirmed an address, and every third also has a phone."""
    members = [Member(f"member{n}", gets_mail=True, app=None if n % 3 else PHONES[n % len(PHONES)]) for n in range(count)]
    expected = count + sum(member.has(Channel.PUSH) for member in members)
    with new_site(program) as site:
        site.admit(members)
        site.found(CHOIR, [member.name for member in members])
        site.mail.seconds_per_mail = SECONDS_PER_MAIL
        site.invite(event := Event("in spring", ADMIN, CHOIR, int(time.time()) + 3 * DAY))
        for number, member in enumerate(members):
            if (answer := ANSWERS[number % len(ANSWERS)]) is not None:
                site.answer(member.name, event, answer)
        site.use(site.leader())
        arrivals, began = Arrivals(site), time.monotonic()
        site.change(event, "cancel", cancelled="yes")
        site.kill(site.server)
        with suppress(Failed):
            wait_until(lambda: arrivals.count() == expected, "all mails and pushes have arrived", patience)
        reached = {name for name, _ in arrivals.times}
        return {
            "members": count,
            "told": sum(member.name in reached or is_notified(site, member.name) for member in members),
            "reached": len(reached),
            "missing": expected - len(arrivals.times),
            "seconds": max(arrivals.times.values(), default=began) - began,
        }


def figures(result: Result, limit: float) -> list[tuple[str, str, str, bool]]:
    """Each row has a name, the measured and the required value, and whether that is met."""
    told = f"{result['told']:,} ({result['reached']:,} by mail or push)"
    last = f"{result['missing']:,} have not arrived" if result["missing"] else f"{result['seconds']:.0f} s"
    return [
        ("members told of a cancellation", told, f"{result['members']:,}", result["reached"] == result["members"]),
        ("until its last mail or push", last, f"at most {limit:g} s", not result["missing"] and result["seconds"] <= limit),
    ]
