"""Collects what the members have heard, on every channel."""

import re
from collections import defaultdict
from datetime import UTC, datetime

from servers import Failed
from servers.mail_server import Mail

from .model import DAY, Channel, Event, Hearing, Kind, Member, Model
from .site import Site, links, reader, written

WORD = re.compile(r"zq\d+qz")
# The first match counts. News in the wrong language looks like a second copy of the post.
HEADLINES = {
    "en": {
        Kind.DATES: "Dates cancelled: ",
        Kind.REINSTATED: "No longer cancelled: ",
        Kind.CANCELLED: "Cancelled: ",
        Kind.MOVED: "Moved: ",
        Kind.REMINDER: "[Rr]emind",
        Kind.GONE: "no longer on this site",
        Kind.EDITED: "changed an event|edited a post",
    },
    "de": {
        Kind.DATES: "Termine abgesagt: ",
        Kind.REINSTATED: "Findet doch statt: ",
        Kind.CANCELLED: "Abgesagt: ",
        Kind.MOVED: "Verlegt: ",
        Kind.REMINDER: "Erinnerung",
        Kind.GONE: "nicht mehr auf dieser Website",
    },
}
# More than the notifications between two looks.
LISTED = 16
# Seconds by which the servers' clocks may differ from the test's.
TOLERANCE = 30


def stop_link(mail: Mail) -> str:
    """The link behind a mail program's button for unsubscribing (RFC 8058), or an empty string."""
    is_one_click = mail.message["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"
    return str(mail.message.get("List-Unsubscribe", "")).strip("<> ") if is_one_click else ""


def names_day(text: str, event: Event) -> bool:
    """As in 2027-01-05, Jan 5 or 5. Jan."""
    start = datetime.fromtimestamp(event.start, UTC)
    return bool(re.search(rf"{start:%Y-%m-%d}|{start:%b}\w* {start.day}\b|, {start.day}\. ", text))


class Inboxes:
    def __init__(self, site: Site, model: Model) -> None:
        self.site, self.members, self.bundled = site, model.members, model.bundled
        self.heard: set[Hearing] = set()
        self.mails: dict[Hearing, Mail] = {}  # in the order of arrival
        # The words of vanished events, by their times. A notice has no title.
        self.vanished: dict[str, str] = {}
        # The dates of each series, by the word in their title.
        self.series: dict[str, list[Event]] = {}
        # The words of events with quick changes. The first and the last of these each have a mail.
        self.repeated: set[str] = set()
        # Each member's latest hourly and daily mail.
        self.bundles: dict[tuple[str, str], Mail] = {}
        self.faults: list[str] = []
        self.first_mail = len(site.mail.accepted)
        self.read_mails, self.read_pushes = self.first_mail, 0

    def dated(self, word: str, source: str) -> str:
        """Tells the dates of a series apart. The latest day counts, because a post also shows when it was written."""
        if word not in self.series:
            return word
        dates = self.series[word]
        # A page shows each post once. Its other notifications have only a title and a link.
        if link := re.search(r'class="said" href="[^"]*/(\d+)"', source):
            found = [date for date in dates if self.site.ids.get(date.word) == link[1]]
        else:
            found = [date for date in dates if names_day(source, date)]
        return found[-1].word if found else f"{word} without a date"

    def hearings(self, member: Member, channel: Channel, source: str) -> set[Hearing]:
        text = re.sub("<[^>]*>", "", source) if channel == Channel.PAGE else source
        kind = next((kind for kind, words in HEADLINES[member.language].items() if re.search(words, text)), Kind.POST)
        # Only the last date of a series cancels later ones.
        words = [self.series[word][-1].word if kind == Kind.DATES else self.dated(word, source) for word in WORD.findall(text)]
        if kind == Kind.GONE and not words:
            words = [word for time, word in self.vanished.items() if time in text] or ["an unknown event"]
        return {Hearing(word, kind, member.name, channel) for word in words}

    def receive(self) -> None:
        for mail in self.site.mail.accepted[self.read_mails :]:
            self.read_mails += 1
            self.read_mail(mail)
        for push in self.site.push.accepted[self.read_pushes :]:
            self.read_pushes += 1
            member, message = self.members[push.phone], push.message
            if member.app and (member.app.shows_any_push or message["notification_type"] in member.app.types):
                self.heard |= self.hearings(member, Channel.PUSH, f"{message['title']} {message['body']}")

    def read_mail(self, mail: Mail) -> None:
        text, messages = f"{mail.message['Subject']} {mail.text}", self.site.messages
        if leaked := sorted(set(WORD.findall(text)) & set(messages.values())):
            self.faults.append(f"LEAK: a mail to {reader(mail)} has the text of the private messages {leaked}")
        hearings = self.hearings(self.members[reader(mail)], Channel.MAIL, text)
        linked = [messages[post] for post in re.findall(r"/posts/(\d+)", text) if post in messages]
        hearings |= {Hearing(word, Kind.POST, reader(mail), Channel.MAIL) for word in linked}
        if words := sorted(hearing.word for hearing in hearings if hearing.word in self.bundled):
            self.check_bundle(mail, words)
        for hearing in hearings:
            self.heard.add(hearing)
            # A server that dies may repeat a mail, but mail programs hide a copy with the same id.
            is_second = self.mails.setdefault(hearing, mail).message["Message-ID"] != mail.message["Message-ID"]
            if is_second and not (hearing.kind == Kind.MOVED and hearing.word in self.repeated):
                self.faults.append(f"TWICE: {hearing.name} has two mails with {hearing.kind} {hearing.word}")
            if not stop_link(mail):
                self.faults.append(f"WRONG: {hearing.name} cannot unsubscribe from {hearing.kind} {hearing.word} with one click")

    def check_bundle(self, mail: Mail, words: list[str]) -> None:
        """The model allows a text from its start on, so only this finds a mail that comes too soon."""
        posts, name = [self.bundled[word] for word in words], reader(mail)
        if (early := min(time + rule.delay for rule, time in posts) - written(mail)) > TOLERANCE:
            self.faults.append(f"EARLY: {name} has the mail with {words} {early} s too soon")
        rule = min((rule for rule, _ in posts), key=lambda rule: rule.period)
        former, self.bundles[name, rule.name] = self.bundles.get((name, rule.name), mail), mail
        gap = abs(written(mail) - written(former))
        if former.message["Message-ID"] != mail.message["Message-ID"] and gap < rule.period - TOLERANCE:
            self.faults.append(f"FLOOD: {name} has the {rule.name} mail with {words} only {gap} s after the last")

    def busiest_day(self) -> tuple[int, int]:
        """The most mails on one day, and the number of their readers."""
        days: dict[int, dict[str, str]] = defaultdict(dict)
        for mail in self.site.mail.accepted[self.first_mail :]:
            days[written(mail) // DAY][mail.message["Message-ID"]] = reader(mail)
        return max(((len(day), len(set(day.values()))) for day in days.values()), default=(0, 0))

    def scan(self, mail: Mail) -> None:
        """Opens every link, as a mail scanner does."""
        for link in sorted({*links(mail), stop_link(mail)}):
            if (status := self.site.visitor().get(link).status) >= 500:
                raise Failed(f"{link} was answered {status}")

    def look(self, member: Member) -> None:
        """The member opens the list of notifications."""
        person = self.site.people[member.name]
        if member.uses_pages:
            rows = person.open("/notifications").html.partition('class="posts notifications"')[2].partition("</main>")[0]
            for row in re.split(r'<article|<div class="summary"', rows):
                self.heard |= self.hearings(member, Channel.PAGE, row)
        if member.app:
            listed = person.api("GET", f"/api/v1/notifications?limit={LISTED}")
            known = [one for one in listed if one["type"] in member.app.types]
            for one in [] if member.app.is_brittle and known != listed else known:
                self.heard |= self.hearings(member, Channel.APP, f"{one.get('reason')} {(one.get('status') or {}).get('content')}")
