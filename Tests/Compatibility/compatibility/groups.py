"""A site with groups, events and announcements. A later program must keep their readers, and send the coming reminder once."""

import signal
from datetime import datetime
from zoneinfo import ZoneInfo

from servers.instances import Document

from .federating import Federating, until
from .filling import Filling, signed_in
from .peer import Peer

GROUPS = "/api/starling/groups"
PEOPLE = ("ada", "ben", "cleo", "dan", "eve")
ZONE = "Europe/Berlin"
HOUR, DAY = 3_600, 86_400
COMING, MAYBE, NOT_COMING = range(3)


class Club(Federating):
    """Fills the site, and later uses its groups and events."""

    def groups(self) -> str:
        """A private, an open and a deleted group, with each kind of membership. Returns the private group's topic."""
        for name in PEOPLE:
            self.person(name, "admin" if name == "ada" else "user")
        self.questions.clear()
        self.operator("group", "creators", "members")
        choir = self.form(GROUPS, "ada", title="Choir", description="We sing.", open="false")
        self.form(GROUPS, "ben", title="Garden", open="true", only_owners_post="true")
        self.form(GROUPS, "ada", title="Former", open="false")
        self.form(f"{GROUPS}/choir/members", "ada", **{"names[]": PEOPLE[1:]})
        self.form(f"{GROUPS}/choir/owners", "ada", name="ben")
        self.form(f"{GROUPS}/choir/notify", "cleo", notify="none")
        self.form(f"{GROUPS}/choir/leave", "dan")
        self.form(f"{GROUPS}/choir/members", "ada", "DELETE", name="eve")
        self.form(f"{GROUPS}/garden/join", "dan")
        self.form(f"{GROUPS}/former/members", "ada", **{"names[]": "ben"})
        authors = {"choir": "ada", "garden": "ben", "former": "ada", "everybody": "ada"}
        posts = {group: self.post(author, status=f"news for !{group}")["id"] for group, author in authors.items()}
        self.post("cleo", status="a reply in the group", in_reply_to_id=posts["choir"])
        self.must("DELETE", f"{GROUPS}/former", who="ada")
        for group, post in posts.items():
            self.get(f"the members of {group}", f"{GROUPS}/{group}/members", "ben")
            self.ask(f"a post in {group}, as a visitor sees it", "GET", f"/api/v1/statuses/{post}")
            for who in ("ben", "dan"):
                self.get(f"a post in {group}, as {who} sees it", f"/api/v1/statuses/{post}", who)
        for who in PEOPLE:
            self.get(f"{who}'s groups", GROUPS, who)
            self.get(f"{who}'s notifications", "/api/v1/notifications", who)
        self.get("the posts of a group", f"{GROUPS}/choir/statuses", "cleo")
        return choir["topic"]

    def announcements(self) -> None:
        """One that ben has read, and one that he has not."""
        self.operator("announcement", "add", "The hall is **closed**.", "--days", "7")
        read = until("ben sees the announcement", lambda: self.must("GET", "/api/v1/announcements", who="ben"))[0]["id"]
        self.form(f"/api/v1/announcements/{read}/dismiss", "ben")
        self.operator("announcement", "add", "The fee is due.", "--days", "30")
        self.get("the announcements", "/api/v1/announcements", "ben")

    def plan(self, title: str, seconds: int) -> dict[str, str]:
        """The form of an event that begins in so many seconds."""
        start, end = (datetime.fromtimestamp(self.peer.clock.now() + seconds + more, ZoneInfo(ZONE)) for more in (0, 2 * HOUR))
        times = {"start": f"{start:%Y-%m-%dT%H:%M}", "end": f"{end:%Y-%m-%dT%H:%M}", "zone": ZONE}
        return times | {"title": title, "place": "The hall", "description": "Bring a pencil."}

    def event(self, title: str, seconds: int, audience: str, **answers: int) -> str:
        """Returns the id of a new event with these people's answers."""
        signed_in(self.cluster, "ada", "/events/new").submit("/events/new", audience=audience, **self.plan(title, seconds))

        def found() -> list[str]:
            return [post["id"] for post in self.must("GET", "/api/v1/timelines/home", who="ada") if title in post["content"]]

        event = until(f"ada sees the event {title}", found)[0]
        for who, choice in answers.items():
            self.form(f"/api/v1/polls/{event}/votes", who, **{"choices[]": choice})
        self.get(f"the event {title}", f"/api/v1/statuses/{event}", "ben")
        return event

    def events(self, topic: str) -> dict[str, str]:
        """Returns their ids. The first two would remind of themselves an hour after the recording."""
        ids = {
            "coming": self.event("Rehearsal", DAY + HOUR, f"group-{topic}", ben=COMING, cleo=MAYBE, ada=NOT_COMING),
            "cancelled": self.event("Picnic", DAY + HOUR, "members-public", ben=COMING, dan=COMING),
            "moved": self.event("Concert", 20 * DAY, "public", dan=COMING, eve=MAYBE),
        }
        signed_in(self.cluster, "ada", f"/events/{ids['cancelled']}/edit").submit(f"/events/{ids['cancelled']}/cancel")
        # Half a year later, the zone has its other offset.
        page = f"/events/{ids['moved']}/edit"
        signed_in(self.cluster, "ada", page).submit(page, **self.plan("Concert", 180 * DAY))
        return ids

    def authorization(self, who: str) -> dict[str, str]:
        return {"Authorization": f"Bearer {self.keys[who]}"}

    def pass_time(self, seconds: int) -> None:
        """Moves the clock by at most a day. The servers follow it a moment later, and a new filter's end shows their time."""

        def has_followed() -> bool:
            made = self.must("POST", "/api/v2/filters", {"title": "clock", "context": ["home"], "expires_in": HOUR}, "ada")
            self.must("DELETE", f"/api/v2/filters/{made['id']}", who="ada")
            return datetime.fromisoformat(made["expires_at"]).timestamp() - HOUR >= now

        self.peer.clock.move(seconds)
        now = self.peer.clock.now()
        until("the servers follow the clock", has_followed)

    # After the start

    def status(self, who: str, path: str, **fields: object) -> int:
        """Returns the status of the response to a request that the site may refuse."""
        return self.cluster.ask("POST", path, fields, self.authorization(who))[0]

    def try_groups(self) -> Document:
        return {
            "a member posts": self.post("cleo", status="more for !choir")["group"]["title"],
            "a member posts where only owners may": self.status("dan", "/api/v1/statuses", status="weeds in the !garden"),
            "a removed member joins": self.status("eve", f"{GROUPS}/choir/join"),
            "an owner adds a member who has left": self.form(f"{GROUPS}/choir/members", "ben", **{"names[]": "dan"})["asked_back"],
            "a member founds a group": self.status("eve", GROUPS, title="Chess"),
        }

    def reminders(self, who: str) -> list[str]:
        notifications = self.must("GET", "/api/v1/notifications", who=who)
        return [each["status"]["id"] for each in notifications if each.get("reason") == "event_reminder"]

    def try_events(self, ids: dict[str, str]) -> Document:
        found: Document = {"reminders before their time": self.reminders("ben")}
        for name, event in ids.items():
            lines = signed_in(self.cluster, "ben", f"/events/{event}/calendar.ics").page.html.splitlines()
            found[f"the calendar file of the {name} event"] = [line for line in lines if not line.startswith("DTSTAMP")]
            found[f"an answer to the {name} event"] = self.status("cleo", f"/api/v1/polls/{event}/votes", choices=[NOT_COMING])
        self.peer.clock.move(HOUR)
        until("each server shows ben's reminder", lambda: all(self.reminders("ben") for _ in self.cluster.names))
        return found | {"reminders": {who: self.reminders(who) for who in PEOPLE}}


def fill(peer: Peer) -> tuple[Filling, Document]:
    """Returns the questions, and the notes that `resume` needs. One server has the data in a snapshot, and the others in their logs."""
    site = Club(peer.cluster, peer)
    events = site.events(site.groups())
    site.announcements()
    site.cluster.processes[site.cluster.names[-1]].send_signal(signal.SIGUSR1)
    return site, events


def resume(peer: Peer, keys: dict[str, str], events: Document) -> Document:
    """Uses the groups and events, and returns the outcomes."""
    site = Club(peer.cluster, peer)
    site.keys = keys
    return {"groups": site.try_groups(), "events": site.try_events(events)}
