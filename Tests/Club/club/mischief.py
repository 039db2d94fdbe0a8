"""The stories of a careless and of an unfriendly member. Neither owns a group."""

import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress

from servers import Failed, wait_until

from .driver import Driver
from .model import ADMIN, ALL_MEMBERS, CARELESS, CHOIR, DAY, UNFRIENDLY, Channel, Event, Kind
from .site import form_time, reader

CHANGES, NEWS_PAUSE = 40, 120
SECRET_PLACE = "Elmgrove"


def places_with(club: Driver, name: str, word: str, event: Event) -> list[str]:
    """The addresses at which a member finds a word."""
    event_id = club.site.ids[event.word]
    paths = ["/home", "/latest", f"/@{event.author}", f"/posts/{event_id}", f"/events/{event_id}/calendar.ics", "/notifications"]
    paths += [f"/api/v1/statuses/{event_id}{part}" for part in ("", "/source", "/history")]
    paths += ["/api/v1/timelines/home", f"/api/v2/search?type=statuses&q={event.word}", "/account/data"]
    club.site.catch_up()
    return [path for path in paths if word.encode() in club.site.people[name].get(path).body]


def careless(club: Driver) -> Iterator[None]:
    """A surprise party goes to all members by mistake. Later, an app re-drafts a quiz to correct its title."""
    party = club.invite(CARELESS, ALL_MEMBERS, 4)
    if not places_with(club, "pages", party.word, party):
        raise Failed(f"{party.word} is nowhere to be found")
    guest = next(member.name for member in club.members if member.app and member.answers)
    club.answer(guest, party)
    club.delete(party)
    club.settle()
    if found := places_with(club, "pages", party.word, party):
        club.fault(f"LEAK: the title of the deleted {party.word} is still in {', '.join(found)}")
    quiz = club.invite(CARELESS, ALL_MEMBERS, 4)
    club.collect_answers(quiz)
    yield
    source = club.delete(quiz)
    club.settle()
    club.note(f"{CARELESS} re-drafts {quiz.word}")
    copy = club.site.people[CARELESS].api("POST", "/api/v1/statuses", status=source.replace("Rehearsal", "Quiz night"))
    club.site.ids[quiz.word], quiz.is_on = copy["id"], True
    quiz.answers.clear()
    club.model.tell(Kind.REINSTATED, quiz)
    yield
    club.move(quiz, DAY)


def flood(club: Driver, event: Event) -> None:
    """Everybody gets the first change and the last one, and the group has one post about them."""
    club.note(f"{event.author} changes the place of {event.word} {CHANGES} times")
    club.inboxes.repeated.add(event.word)
    # Otherwise the night could pass between two of the changes.
    club.site.await_clock(club.clock)
    for number in range(1, CHANGES + 1):
        club.site.change(event, "edit", place=f"Room {number}")
    club.model.tell(Kind.MOVED, event)
    club.settle()
    club.clock.move(NEWS_PAUSE)
    owed = {
        (one.name, one.channel)
        for one in club.model.required
        if (one.word, one.kind) == (event.word, Kind.MOVED) and one.channel in (Channel.MAIL, Channel.PUSH)
    }

    def places() -> dict[tuple[str, Channel], list[str]]:
        """The place in each mail and push about the event, by member and channel."""
        mails = {mail.message["Message-ID"]: (reader(mail), Channel.MAIL, mail.text) for mail in club.site.mail.accepted}
        pushes = [(push.phone, Channel.PUSH, push.message["body"]) for push in club.site.push.accepted]
        found = defaultdict(list)
        for name, channel, text in [*mails.values(), *pushes]:
            if event.word in text:
                found[name, channel] += re.findall(r"Room \d+", text)[:1]
        return found

    def missing() -> list[str]:
        told = places()
        return [f"{name} by {channel}" for name, channel in sorted(owed) if f"Room {CHANGES}" not in told[name, channel]]

    with suppress(Failed):
        wait_until(lambda: not missing(), "everybody learns the last place", club.patience)
    if names := missing():
        club.fault(f"LOST: the last place of {event.word}: {', '.join(names)}")
    if flooded := [(who, told) for who, told in sorted(places().items()) if len(told) > 2]:
        (name, channel), told = flooded[0]
        club.fault(f"FLOOD: {name} has {len(told)} messages by {channel}, beginning with {told[:3]}. Such inboxes: {len(flooded)}")
    if (posts := sum("Room " in status["content"] and not status["poll"] for status in club.site.statuses(event.group, event.word))) != 1:
        club.fault(f"FLOOD: {event.word} has {posts} news posts")


def unfriendly(club: Driver) -> Iterator[None]:
    """A member floods the choir, and is removed. An owner then moves that member's party to a private home."""
    sale, party = club.invite(UNFRIENDLY, CHOIR, 3), club.invite(UNFRIENDLY, CHOIR, 5)
    club.collect_answers(sale)
    club.collect_answers(party)
    yield
    flood(club, sale)
    club.remove(UNFRIENDLY, CHOIR)
    yield
    for place in (f"12 {SECRET_PLACE}", f"14 {SECRET_PLACE}"):
        club.note(f"{ADMIN} moves {party.word} at {form_time(party.start)} to {place}")
        club.site.change(party, "edit", by=ADMIN, place=place)
    club.inboxes.repeated.add(party.word)
    club.model.tell(Kind.MOVED, party)
    club.settle()
    if not places_with(club, "pages", SECRET_PLACE, party):
        club.fault(f"LOST: the new place of {party.word}")
    if found := places_with(club, UNFRIENDLY, SECRET_PLACE, party):
        club.fault(f"LEAK: {UNFRIENDLY} reads the new place of {party.word} in {', '.join(found)}")
    author = club.site.people[UNFRIENDLY]
    if author.request("DELETE", f"/api/v1/statuses/{club.site.ids[party.word]}", headers=author.authorization).status == 200:
        club.fault(f"WRONG: {UNFRIENDLY} deletes {party.word} after the removal")
        party.is_on = False
