"""Fills a site with marked names and texts, as its members and programs would."""

import json
import re
import struct
import time
import zlib
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from operator import itemgetter
from typing import Any
from urllib.parse import quote, urlsplit

from servers import Failed, mail_server, wait_until
from servers.forms import MULTIPART, multipart
from servers.mail_server import MailServer
from servers.person import PASSWORD, Person

from .markers import PREFIX, Circle, Markers, whole
from .site import Site

# The marked handles are as long as `UNUSED`. None of these members has a public post.
FOUNDER, QUIET, OWNER, LEFT, FORMER, WALKER, UNUSED = (
    f"{PREFIX}{stem}q" for stem in ("admin", "quiet", "owner", "leave", "erase", "plain", "never")
)
MARKED = (QUIET, FOUNDER, OWNER, LEFT, FORMER, WALKER)
# This member has public posts, so visitors may see her profile.
AUTHOR, PUBLIC_TEXT, PUBLIC_TOPIC = "paula", "Everybody may read this", "market"
QUEUE, SPACE, LOCKS = f"{PREFIX}queueq", f"{PREFIX}spaceq", "locks"
GROUPS, STATUSES, ACCOUNTS = "/api/starling/groups", "/api/v1/statuses", "/api/v1/accounts"
# Seconds until something that was written is overdue.
PATIENCE = 30


def picture(number: int) -> bytes:
    """A PNG file that differs from those with other numbers, also after a conversion."""
    side = 8 + number
    rows = b"".join(b"\0" + bytes((number * 37 + x * y) % 256 for x in range(3 * side)) for y in range(side))
    chunks = (b"IHDR" + struct.pack(">IIBBBBB", side, side, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(rows), b"IEND")
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(c) - 4) + c + struct.pack(">I", zlib.crc32(c)) for c in chunks)


def path_of(address: str) -> str:
    return urlsplit(address)._replace(scheme="", netloc="").geturl()


class Filling:
    def __init__(self, site: Site, markers: Markers) -> None:
        self.site, self.markers = site, markers
        self.people: dict[str, Person] = {}
        # The values for the routes' parameters, by their sort. The first of each sort is the most public one.
        self.values: defaultdict[str, list[str]] = defaultdict(list)
        # The pages and resources at which somebody may see markers.
        self.proofs: list[Callable[[], bytes]] = []

    def for_members(self, kind: str, stem: str) -> str:
        return self.markers.word(kind, Circle.MEMBERS, stem)

    def for_few(self, kind: str, stem: str) -> str:
        return self.markers.word(kind, Circle.FEW, stem)

    def day(self, ahead: int) -> str:
        return time.strftime("%Y-%m-%d", time.gmtime(self.site.now() + ahead * 86400))

    def shown(self, name: str, *paths: str) -> None:
        self.proofs += [partial(self.load, name, path) for path in paths]

    def load(self, name: str, path: str) -> bytes:
        return whole(self.people[name].get(path))

    def fill(self) -> None:
        """The admin `FOUNDER` must exist."""
        self.add_people()
        self.add_public_posts()
        self.add_posts_for_members()
        self.add_private_posts()
        self.add_group()
        self.add_personal_data()
        self.add_staff_data()
        self.add_programs_data()

    def unproven(self) -> list[str]:
        """The markers that not even their readers see. The walk could not fail for these."""
        missing = dict(self.markers.all)
        deadline = time.monotonic() + PATIENCE
        while True:
            for proof in self.proofs:
                for value, _ in self.markers.within(proof()):
                    missing.pop(value, None)
            if not missing or time.monotonic() > deadline:
                return [marker.label for marker in missing.values()]
            time.sleep(0.5)

    # People

    def authorize(self, name: str, person: Person) -> None:
        key = person.api("POST", "/api/starling/keys", name=name, password=PASSWORD)["token"]
        person.authorization = {"Authorization": f"Bearer {key}"}
        person.id = person.api("GET", f"{ACCOUNTS}/verify_credentials")["id"]
        self.people[name] = person

    def sign_in(self, name: str) -> None:
        person = self.site.person()
        person.sign_in(name, PASSWORD)
        self.authorize(name, person)

    def add_people(self) -> None:
        self.sign_in(FOUNDER)
        admin = self.people[FOUNDER]
        admin.follow(admin.fill_in("/admin/invitations", "/admin/invitations", places="10"))
        invitation = admin.page.search(r'value="[^"]*(/signup\?invitation=[^"]+)"')
        for name in (AUTHOR, *MARKED):
            if name != FOUNDER:
                person = self.site.person()
                person.require(person.send(person.form(invitation, "/signup"), name=name, password=PASSWORD), 303)
                self.authorize(name, person)
            self.values["name"].append(name)
            self.values["account"].append(self.people[name].id)
        for name in MARKED:
            self.add_profile(name)
        # Only those who approve their followers can keep a post from other members.
        for name in (AUTHOR, OWNER):
            self.people[name].api("PATCH", f"{ACCOUNTS}/update_credentials", locked=True, discoverable=True)
        for follower, followed in ((QUIET, AUTHOR), (QUIET, OWNER), (AUTHOR, QUIET), (AUTHOR, FOUNDER)):
            self.people[follower].api("POST", f"{ACCOUNTS}/{self.people[followed].id}/follow")
            if followed in (AUTHOR, OWNER):
                self.people[followed].api("POST", f"/api/v1/follow_requests/{self.people[follower].id}/authorize")

    def add_profile(self, name: str) -> None:
        person, stem = self.people[name], name[len(PREFIX) : -1]
        self.markers.add("handles", Circle.MEMBERS, name)
        self.markers.add("accounts' ids", Circle.MEMBERS, person.id)
        fields = {"display_name": self.for_members("profiles", f"{stem}name"), "note": self.for_members("profiles", f"{stem}bio")}
        fields |= {"fields_attributes[0][name]": "Town", "fields_attributes[0][value]": self.for_members("profiles", f"{stem}town")}
        files = {kind: self.new_picture(number) for number, kind in enumerate(("avatar", "header"))} if name in (FOUNDER, QUIET) else {}
        body = multipart(files, discoverable="true", indexable="true", **fields)
        account = self.site.must("PATCH", f"{ACCOUNTS}/update_credentials", body, person.authorization | MULTIPART).json()
        for kind in files:
            self.mark_picture(Circle.MEMBERS, name, f"{ACCOUNTS}/{person.id}", itemgetter(kind))
        self.shown(FOUNDER, f"{ACCOUNTS}/{account['id']}")

    # Pictures

    def new_picture(self, more: int = 0) -> bytes:
        return picture(len(self.values["picture"]) + more)

    def mark_picture(self, circle: Circle, reader: str, resource: str, address_in: Callable[[Any], str]) -> None:
        """The marker is the file as its reader gets it. The walk asks for it without the signature that the reader's address has."""

        def address() -> str:
            return path_of(address_in(self.people[reader].api("GET", resource)))

        def load() -> bytes:
            return self.site.must("GET", address(), headers=self.people[reader].authorization).body

        path = urlsplit(address()).path
        self.markers.add("pictures", circle, load(), path)
        self.values["picture"].append(path.split("/")[2])
        self.proofs.append(load)

    def post_picture(self, name: str, circle: Circle, kind: str, stem: str, text: str = "", **more: object) -> None:
        description = self.markers.word(kind, circle, f"{stem}alt")
        body = multipart({"file": self.new_picture()}, description=description)
        upload = self.site.must("POST", "/api/v1/media", body, self.people[name].authorization | MULTIPART).json()
        post = self.post(name, f"{text} {self.markers.word(kind, circle, stem)}", media_ids=[upload["id"]], **more)
        self.mark_picture(circle, name, f"{STATUSES}/{post}", lambda found: found["media_attachments"][0]["url"])

    # Posts

    def add_post(self, name: str, post: str) -> None:
        self.values["post"].append(post)
        self.values[f"author of {post}"] = [name, self.people[name].id]

    def post(self, name: str, text: str, **more: object) -> str:
        """Without further fields, the post has the site's default audience."""
        post: str = self.people[name].api("POST", STATUSES, status=text, **more)["id"]
        self.add_post(name, post)
        self.shown(name, f"{STATUSES}/{post}")
        return post

    def add_public_posts(self) -> None:
        self.public_post = self.post(AUTHOR, f"{PUBLIC_TEXT} #{PUBLIC_TOPIC}", visibility="public", local_only=False)
        self.values["topic"].append(PUBLIC_TOPIC)
        # A site that federates has already sent such a post, and its author's name, to other instances.
        if not self.site.federates:
            deleted = self.people[FORMER].api("POST", STATUSES, status="A mistake", visibility="public", local_only=False)
            self.people[FORMER].api("DELETE", f"{STATUSES}/{deleted['id']}")
        self.people[QUIET].api("POST", f"{STATUSES}/{self.public_post}/favourite")
        if not self.site.federates:
            self.add_post(QUIET, self.people[QUIET].api("POST", f"{STATUSES}/{self.public_post}/reblog")["id"])

    def add_posts_for_members(self) -> None:
        kind, author = "posts for members", self.people[AUTHOR]
        self.values["topic"].append(topic := self.for_members(kind, "topic"))
        pinned = self.post(AUTHOR, f"{self.for_members(kind, 'pinned')} @{QUIET} #{topic} #{PUBLIC_TOPIC}")
        author.api("POST", f"{STATUSES}/{pinned}/pin")
        self.post(QUIET, self.for_members(kind, "reply"), in_reply_to_id=self.public_post)
        self.post(QUIET, self.for_members(kind, "quote"), quoted_status_id=self.public_post)
        self.post_picture(AUTHOR, Circle.MEMBERS, kind, "photo", spoiler_text=self.for_members(kind, "warning"))
        poll = {"options": [self.for_members(kind, "option"), "No"], "expires_in": 86400}
        self.post(FOUNDER, f"Who comes? #{topic} https://b.example/{self.for_members(kind, 'link')}", poll=poll)
        self.post(LEFT, self.for_members(kind, "goodbye"))
        self.proofs.pop()
        self.shown(QUIET, f"{STATUSES}/{self.values['post'][-1]}")
        self.add_event(QUIET, Circle.MEMBERS, kind, "fair", "members-public")
        self.site.operate("admin", "announcement", "add", self.for_members(kind, "announcement"))
        self.shown(WALKER, "/api/v1/announcements", f"{STATUSES}/{pinned}")
        author.api("POST", f"{ACCOUNTS}/{self.people[QUIET].id}/endorse")
        collection = author.api("POST", "/api/v1/collections", name="Friends", discoverable=True, account_ids=[self.people[QUIET].id])
        self.values["collection"].append(collection.get("collection", collection)["id"])

    def add_event(self, name: str, circle: Circle, kind: str, stem: str, audience: str) -> None:
        person = self.people[name]
        title, place = (self.markers.word(kind, circle, stem + part) for part in ("title", "place"))
        times = {"zone": "UTC", "start": f"{self.day(3)}T18:00", "end": f"{self.day(3)}T20:00"}
        person.fill_in("/events/new", "/events/new", title=title, place=place, audience=audience, **times)
        event = wait_until(lambda: [post for post in person.own_posts() if title in post["content"]], "the event is there", PATIENCE)[0]
        self.add_post(name, event["id"])
        self.shown(name, f"/events/{event['id']}")

    def add_private_posts(self) -> None:
        kind = "posts for followers"
        self.values["topic"].append(topic := self.for_few(kind, "circle"))
        self.post(AUTHOR, f"{self.for_few(kind, 'followers')} #{topic} #{PUBLIC_TOPIC}", visibility="private")
        self.post(OWNER, self.for_few(kind, "aside"), visibility="private", in_reply_to_id=self.public_post)
        self.post_picture(AUTHOR, Circle.FEW, "messages", "message", f"@{QUIET}", visibility="direct")
        self.values["conversation"].append(self.people[QUIET].open("/messages").search(r'href="/messages/(\d+)'))
        self.values["conversation"] += [each["id"] for each in self.people[QUIET].api("GET", "/api/v1/conversations")]

    def add_group(self) -> None:
        kind, admin = "private groups", self.people[FOUNDER]
        group = admin.api("POST", GROUPS, title=self.for_few(kind, "choir"), description=self.for_few(kind, "purpose"))
        admin.api("POST", f"{GROUPS}/{group['id']}/members", names=[OWNER, QUIET, AUTHOR])
        admin.api("POST", f"{GROUPS}/{group['id']}/owners", name=OWNER)
        self.group: str = group["name"]
        self.values["group"] += [group["id"], self.group.removeprefix("!")]
        self.values["topic"] += [group["topic"], self.group.removeprefix("!")]
        self.shown(OWNER, f"{GROUPS}/{group['id']}")
        self.post_picture(AUTHOR, Circle.FEW, kind, "rehearsal", self.group)
        self.add_event(OWNER, Circle.FEW, kind, "concert", f"group-{group['topic']}")

    def news(self) -> str:
        """Writes to each audience again, for the streams. Returns the text of the last post, which is public."""
        author, topics = self.people[AUTHOR], " ".join(f"#{topic}" for topic in self.values["topic"][:2])
        posts: list[dict[str, Any]] = [
            {"status": f"{PREFIX}pinnedq {topics}", "in_reply_to_id": self.public_post},
            {"status": f"{PREFIX}followersq #{PUBLIC_TOPIC} #{PREFIX}circleq", "visibility": "private"},
            {"status": f"@{QUIET} {PREFIX}messageq", "visibility": "direct"},
            {"status": f"{self.group} {PREFIX}rehearsalq"},
        ]
        for post in posts:
            author.api("POST", STATUSES, **post)
        self.people[QUIET].api("POST", STATUSES, status=f"{PREFIX}replyq {topics}")
        self.add_jobs()
        text = f"News {time.monotonic_ns()}"
        author.api("POST", STATUSES, status=f"{text} #{PUBLIC_TOPIC}", visibility="public", local_only=False)
        return text

    # Data beside posts

    def add_personal_data(self) -> None:
        kind, person, author = "personal data", self.people[QUIET], self.people[AUTHOR].id
        self.values["list"].append(person.api("POST", "/api/v1/lists", title=self.for_few(kind, "list"))["id"])
        person.api("POST", f"{ACCOUNTS}/{author}/note", comment=self.for_few(kind, "note"))
        keywords = [{"keyword": self.for_few(kind, "keyword")}]
        made = person.api("POST", "/api/v2/filters", title=self.for_few(kind, "filter"), context=["home"], keywords_attributes=keywords)
        self.values["filter"] += [made["id"], made["keywords"][0]["id"]]
        later = person.api("POST", STATUSES, status=self.for_few(kind, "scheduled"), scheduled_at=f"{self.day(5)}T12:00:00Z")
        self.values["scheduled"].append(later["id"])
        self.values["notification"] += [each["id"] for each in person.api("GET", "/api/v1/notifications")[:2]]
        self.values["notification-key"] += [person.api("GET", "/api/v2/notifications")["notification_groups"][0]["group_key"]]
        self.shown(QUIET, "/api/v1/lists", "/api/v2/filters", "/api/v1/scheduled_statuses")
        self.shown(QUIET, f"{ACCOUNTS}/relationships?id[]={author}")

    def add_mail_address(self) -> None:
        """The site must have a public address."""
        person = self.people[QUIET]
        mail = self.site.enter_context(MailServer(self.site.folder))
        self.site.operate("admin", "mail", "set", *mail.options, given=mail_server.PASSWORD + "\n")
        wait_until(lambda: person.open("/account/email").has_form("/account/email"), "the site has mail", PATIENCE)
        person.fill_in("/account/email", "/account/email", address=self.for_few("mail addresses", "mailbox") + "@post.example")
        person.open("/account/email")
        person.expect(f"{PREFIX}mailboxq")

    def add_staff_data(self) -> None:
        kind = "staff's notes"
        report = self.people[OWNER].api("POST", "/api/v1/reports", account_id=self.people[LEFT].id, comment=self.for_few(kind, "report"))
        self.values["report"].append(report["id"])
        self.shown(FOUNDER, "/moderation")
        self.site.operate("admin", "user", "left", LEFT)
        # The earlier invitation has ended, because somebody who used it has left.
        self.people[FOUNDER].fill_in("/admin/invitations", "/admin/invitations", note=self.for_few(kind, "invitation"))
        self.shown(FOUNDER, "/admin/invitations")

    def add_programs_data(self) -> None:
        self.program = self.site.token("worker")
        for stem in ("space", "job", "tuple", "lock"):
            self.for_few("programs' data", stem)
        # Members may read the metrics, which name the queues.
        self.for_members("queues' names", "queue")
        self.add_jobs()
        self.proofs.append(lambda: json.dumps(self.site.spaces()).encode())
        self.proofs += [partial(self.read_as_program, SPACE, 1), partial(self.read_as_program, LOCKS, 3)]
        self.values["space"] = [SPACE, QUEUE, LOCKS, "accounts"]
        self.shown(FOUNDER, f"/admin/queues/{QUEUE}")

    def add_jobs(self) -> None:
        job = self.site.must("POST", f"/v1/queues/{QUEUE}/add", {"job": f"{PREFIX}jobq"}, self.program).json()
        self.values["job"] = [str(job["id"])]
        self.values["tuple"] = [
            self.site.must("POST", f"/v1/spaces/{space}/tuples", {"tuple": fields}, self.program).json()["id"]
            for space, fields in ((SPACE, [f"{PREFIX}tupleq"]), (LOCKS, ["lock", f"{PREFIX}lockq", "holder"]))
        ]

    def read_as_program(self, space: str, fields: int) -> bytes:
        return self.site.must("POST", f"/v1/spaces/{quote(space)}/read-all", {"template": [None] * fields}, self.program).body

    def mark_servers(self) -> None:
        """Marks the servers' keys, and all their addresses but the one at which people reach the site."""
        status = self.site.must("GET", "/v1/cluster", headers=self.people[WALKER].authorization).text
        own = f"{self.site.launch.host}:{self.site.launch.port}"
        addresses = set(re.findall(r'"((?:\d+\.){3}\d+:\d+)"', status)) - {own}
        keys = {server["publicKey"] for server in json.loads(self.site.launch.client_file.read_text())["servers"]}
        if not addresses:
            raise Failed(f"a member sees no server's address: {status}")
        for value in addresses | keys:
            self.markers.add("servers' addresses and keys", Circle.MEMBERS, value)
        self.proofs.append(lambda: self.site.must("GET", "/v1/cluster", headers=self.people[WALKER].authorization).body)
