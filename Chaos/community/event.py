"""An event in the group. One author is coming, and the other one keeps changing her answer."""

import random
import re
import secrets
import time
from functools import partial
from typing import Any

from admin import Admin
from community import ADMIN
from model import AUTHORS, Violation
from server_process import Server
from writers import Writers

GUEST = AUTHORS[1]
COMING, ANSWERS = 0, 3
DAY = 86_400


class Event:
    def __init__(self, writers: Writers, dice: random.Random) -> None:
        """The reminder is due a day before the start. That is the next full minute, so it falls into the fault of some trials."""
        self.writers, self.community, self.dice = writers, writers.community, dice
        self.id, self.reminder_time = "", (time.time() // 60 + 1) * 60
        # Each member's last acknowledged answer, and those that may still take effect.
        self.answers: dict[str, int] = {}
        self.unanswered: set[tuple[str, int]] = set()
        writers.insist(partial(self.post, key=secrets.token_hex(16)))
        writers.insist(partial(self.answer, member=ADMIN, choice=COMING))
        writers.insist(partial(self.answer, member=GUEST, choice=COMING))
        # A later answer gets a later reminder.
        self.is_answered_in_time = time.time() < self.reminder_time - 1

    def post(self, server: Server, key: str) -> bool:
        start = time.strftime("%Y-%m-%dT%H:%M", time.gmtime(self.reminder_time + DAY))
        fields = {"title": "Rehearsal", "start": start, "zone": "UTC", "place": "Hall", "audience": f"group-!{self.community.group}"}
        if not Admin(self.community).submit(server, "/events/new", "/events/new", key=key, **fields):
            return False
        newest = self.get(server, ADMIN, f"/api/starling/groups/{self.community.group}/statuses?limit=1")
        self.id = newest[0]["poll"]["id"] if newest else ""
        return bool(self.id)

    def get(self, server: Server, member: str, path: str) -> Any:
        response = server.ask("GET", path, self.community.token(member))
        return response.json() if response.status == 200 else None

    def answer(self, server: Server, member: str, choice: int) -> bool:
        if server.ask("POST", f"/api/v1/polls/{self.id}/votes", self.community.token(member), {"choices": [choice]}).status != 200:
            self.unanswered.add((member, choice))
            return False
        self.answers[member] = choice
        return True

    def change_answer(self) -> None:
        self.writers.anywhere(partial(self.answer, member=ADMIN, choice=self.dice.randrange(ANSWERS)))

    def check(self, server: Server) -> None:
        """The server must have all acknowledged changes, and nobody may be writing."""
        until = self.writers.cluster.watch.until
        for member in AUTHORS:
            until(f"{server.name} shows the event to {member}", partial(self.check_answer, server, member))
        until(f"{server.name} lists {GUEST}'s notifications, with any reminder that is due", partial(self.check_notifications, server))

    def check_answer(self, server: Server, member: str) -> bool:
        if not (poll := self.get(server, member, f"/api/v1/polls/{self.id}")):
            return False
        possible = [[self.answers[member]], *([choice] for name, choice in self.unanswered if name == member)]
        if poll["own_votes"] not in possible or poll["votes_count"] != len(AUTHORS):
            raise Violation(f"{member} answered {self.answers[member]}, but {server.name} shows {poll}")
        return True

    def check_notifications(self, server: Server) -> bool:
        is_due = self.is_answered_in_time and time.time() > self.reminder_time
        notifications, path = [], "/api/v1/notifications?types[]=status&types[]=mention&limit=80"
        while path:
            if (response := server.ask("GET", path, self.community.token(GUEST))).status != 200:
                return False
            notifications += [(each["status"]["id"], each.get("reason")) for each in response.json()]
            older = re.search(r'<https?://[^/]+([^>]+)>; rel="next"', response.headers.get("Link", ""))
            path = older[1] if older else ""
        if len(set(notifications)) < len(notifications):
            raise Violation(f"{server.name} notified {GUEST} twice: {notifications}")
        return (self.id, None) in notifications and (not is_due or (self.id, "event_reminder") in notifications)
