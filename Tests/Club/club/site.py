"""Three servers with a mail server and a push service, and what people do there."""

import json
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from servers import Cluster, Failed, Program, Server, mail_server, wait_until
from servers.browser import Browser
from servers.clock import Clock
from servers.mail_server import Mail, MailServer
from servers.page import Page
from servers.person import PASSWORD, Person
from servers.push_service import PushService

from .model import ADMIN, ALL_MEMBERS, HOUR, Answer, Event, Member, Message, Post

GROUPS, CONFIRMATION = "/api/starling/groups", "/account/email/confirm"
AT_ONCE = 100


def reader(mail: Mail) -> str:
    return mail.recipient.partition("@")[0]


def written(mail: Mail) -> int:
    """By the site's clock, in seconds since 1970."""
    return int(mail.message["Date"].datetime.timestamp())


def links(mail: Mail, part: str = "") -> list[str]:
    return [link for link in re.findall(r"https?://\S+", mail.text) if part in link]


def form_time(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M", time.gmtime(seconds))


class Site:
    def __init__(self, cluster: Cluster, mail: MailServer, push: PushService) -> None:
        self.cluster, self.mail, self.push = cluster, mail, push
        self.people: dict[str, Person] = {}
        self.groups: dict[str, Any] = {}
        self.ids: dict[str, str] = {}  # of events, by their words
        self.messages: dict[str, str] = {}  # the words of private messages, by their ids
        # All people use this server.
        self.server = cluster.servers["a"]
        address = f"http://127.0.0.1:{self.server.web_port}"
        self.options = ["--no-request-limits", "--password-rounds", "10", "--public-address", address, *push.options]
        self.revive()
        cluster.operate("admin", "user", "create", ADMIN, "--role", "admin", given=PASSWORD + "\n")
        cluster.operate("admin", "access", "open")
        cluster.operate("admin", "sign-up", "open")
        # Previews ignore `outgoing-host`, so their requests would leave this machine.
        cluster.operate("admin", "site", "--link-previews", "off")
        cluster.operate("admin", "mail", "set", *mail.options, given=mail_server.PASSWORD + "\n")
        self.admin = self.people[ADMIN] = Person(self.server)
        self.admin.sign_in(ADMIN, PASSWORD)
        self.authorize(ADMIN)
        self.catch_up()

    # Servers

    @property
    def living(self) -> list[Server]:
        return [server for server in self.cluster.servers.values() if not server.has_ended()]

    def leader(self) -> Server:
        def agreed() -> Server | None:
            named = {server.request("GET", "/v1/cluster", headers=self.admin.authorization).json().get("leader") for server in self.living}
            return next((server for server in self.living if named == {server.name}), None)

        return wait_until(agreed, "the servers agree on a leader")

    def use(self, server: Server) -> None:
        self.server = server
        for person in self.people.values():
            person.server = server
        self.catch_up()

    def catch_up(self) -> None:
        """This route waits until its server's index has all earlier writes."""
        self.admin.api("GET", GROUPS)

    def now(self) -> float:
        """The server's time, which follows a jump of the machines' clocks a moment later. A new filter's end shows it."""
        made = self.admin.api("POST", "/api/v2/filters", title="clock", context=["home"], expires_in=HOUR)
        self.admin.api("DELETE", f"/api/v2/filters/{made['id']}")
        return datetime.fromisoformat(made["expires_at"]).timestamp() - HOUR

    def await_clock(self, clock: Clock) -> None:
        wait_until(lambda: self.now() > clock.now() - 5, "the server's clock has followed")

    def waiting_mails(self) -> Any:
        return json.loads(self.cluster.operate("admin", "mail", "status", "--json"))["waiting"]

    def await_empty_queue(self, patience: float) -> None:
        """A member's hour counts from the moment when a mail was handed over, so the clock must not jump just before that."""
        wait_until(lambda: not self.waiting_mails(), "no mail waits", patience, 0.2)

    def kill(self, server: Server) -> None:
        server.kill()
        self.use(self.leader())

    def revive(self) -> None:
        for server in self.cluster.servers.values():
            if server.has_ended():
                server.start(*self.options)
        self.cluster.wait()

    # People

    def visitor(self) -> Browser:
        return Browser(self.server.request)

    def authorize(self, name: str) -> None:
        key = self.people[name].api("POST", "/api/starling/keys", name=name, password=PASSWORD)
        self.people[name].authorization = {"Authorization": f"Bearer {key['token']}"}

    def sign_up(self, member: Member) -> None:
        person = self.people[member.name] = Person(self.server)
        person.headers["Accept-Language"] = member.language
        address, form = f"{member.name}@example.org", person.form("/signup", "/signup")
        if member.gets_mail and "email" in form.controls:
            form.fill(email=address)
        person.submit(form, name=member.name, password=PASSWORD)
        if member.gets_mail and "email" not in form.controls:
            person.fill_in("/account/email", "/account/email", address=address, password=PASSWORD)
        self.authorize(member.name)
        if member.app and member.app.alerts:
            data = {"alerts": dict.fromkeys(member.app.alerts, True)}
            person.api("POST", "/api/v1/push/subscription", subscription=self.push.subscription(member.name), data=data)

    def confirm(self, name: str, first_mail: int) -> None:
        def found() -> list[str]:
            return [link for mail in self.mail.accepted[first_mail:] if reader(mail) == name for link in links(mail, CONFIRMATION)]

        self.people[name].fill_in(wait_until(found, f"{name} is asked to confirm the address")[0], CONFIRMATION)

    def admit(self, members: Sequence[Member]) -> None:
        """The members sign up, and confirm their addresses. They change no setting."""
        for first in range(0, len(members), AT_ONCE):
            batch, first_mail = members[first : first + AT_ONCE], len(self.mail.accepted)
            for member in batch:
                self.sign_up(member)
            for member in batch:
                if member.gets_mail:
                    self.confirm(member.name, first_mail)

    def mute(self, name: str, other: str) -> None:
        account = self.people[other].api("GET", "/api/v1/accounts/verify_credentials")
        self.people[name].api("POST", f"/api/v1/accounts/{account['id']}/mute")

    def read_all(self, name: str, group: str) -> None:
        """The page *Notifications* lacks messages, and the ordinary posts of groups."""
        self.catch_up()
        conversations = sorted(set(re.findall(r'href="(/messages/\d[^"#]*)', self.people[name].open("/messages").html)))
        for path in ("/notifications", f"/groups/{self.groups[group]['id']}", *conversations):
            self.people[name].open(path)

    # Groups and posts

    def path(self, group: str) -> str:
        return f"{GROUPS}/{self.groups[group]['id']}"

    def found(self, group: str, names: Sequence[str]) -> None:
        self.groups[group] = self.admin.api("POST", GROUPS, title=group)
        for first in range(0, len(names), AT_ONCE):
            self.admin.api("POST", f"{self.path(group)}/members", names=names[first : first + AT_ONCE])

    def post(self, post: Post) -> None:
        author, text = self.people[post.author], f"Please bring the score {post.word}"
        if isinstance(post, Message):
            sent = author.api("POST", "/api/v1/statuses", status=f"@{post.group} {text}", visibility="direct")
            self.messages[sent["id"]] = post.word
        elif post.group == ALL_MEMBERS:
            author.fill_in("/admin/announcements", "/admin/announcements", message=text)
        else:
            author.api("POST", "/api/v1/statuses", status=f"{text} {self.groups[post.group]['name']}")

    def statuses(self, group: str, word: str) -> list[Any]:
        """The group's posts with this word, oldest first."""
        found: list[Any] = []
        while page := self.admin.api("GET", f"{self.path(group)}/statuses" + (f"?max_id={found[-1]['id']}" if found else "")):
            found += page
        return [status for status in reversed(found) if word in status["content"]]

    def attach(self, post: Post, pdf: bytes) -> str:
        """Posts a file, and returns the address that apps show."""
        author = self.people[post.author]
        form = author.form(f"/groups/{self.groups[post.group]['id']}", "/posts")
        form.files["picture1"] = pdf
        author.submit(form, message=f"The minutes {post.word}")
        return Page("".join(status["content"] for status in self.statuses(post.group, post.word))).search(r"(/files/\d+)")

    def dates(self, event: Event) -> list[Any]:
        """All events of a series."""
        return [status for status in self.statuses(event.group, event.title_word) if status["poll"]]

    def end_series(self, name: str, event: Event) -> None:
        path = f"/events/{self.ids[event.word]}/edit"
        form = self.people[name].form(path, path)
        if not form.fields.pop("weekly", None):
            raise Failed(f"{path} does not show the event as weekly")
        self.people[name].submit(form)

    def invite(self, event: Event) -> None:
        audience = "members-public" if event.group == ALL_MEMBERS else f"group-{self.groups[event.group]['topic']}"
        fields = {"title": f"Rehearsal {event.word}", "start": form_time(event.start), "zone": "UTC", "place": "Town hall"}
        fields |= {"weekly": "yes"} if event.is_weekly else {}
        response = self.people[event.author].fill_in("/events/new", "/events/new", audience=audience, **fields)
        self.ids[event.word] = re.findall(r"\d+", response.headers["Location"])[-1]

    def change(self, event: Event, action: str, by: str = "", **fields: str) -> None:
        author, path = self.people[by or event.author], f"/events/{self.ids[event.word]}"
        author.submit(author.form(f"{path}/edit", f"{path}/{action}"), **fields)

    def answer(self, name: str, event: Event, answer: Answer) -> None:
        self.people[name].api("POST", f"/api/v1/polls/{self.ids[event.word]}/votes", choices=[answer])

    def counts(self, event: Event) -> list[int]:
        """How many people have given each answer."""
        poll = self.admin.api("GET", f"/api/v1/polls/{self.ids[event.word]}")
        return [option["votes_count"] for option in poll["options"]]


@contextmanager
def new_site(program: Program) -> Iterator[Site]:
    with MailServer(program.home) as mail, PushService() as push, Cluster(program, program.home / "site") as cluster:
        yield Site(cluster, mail, push)
