"""A federating site that is killed while deliveries and a push notification wait. A later program must deliver each of them once."""

import json
import re
import signal
import time
from collections.abc import Callable
from typing import Any, TypeVar

from servers import wait_until
from servers.clock import Clock
from servers.instances import ACTIVITY, CONTEXT, SITE, Delivery, Document, actor_id, is_signed

from .cluster import ANSWERING, Cluster
from .filling import Filling
from .peer import Peer
from .personal import PUSH_KEYS

PUBLIC = "https://www.w3.org/ns/activitystreams#Public"
ADA, BEN = f"{SITE}/users/ada", f"{SITE}/users/ben"
BEA, BOB, CARL = "bea@b.example", "bob@b.example", "carl@c.example"
# Seconds by which all clocks are wrong for a moment. Later ids are ahead by as much, also during the check.
WRONG_SECONDS = 7_200

Result = TypeVar("Result")


def until(what: str, condition: Callable[[], Result]) -> Result:
    """Waits for the first true result of a condition."""
    return wait_until(condition, what, ANSWERING)


def admin(cluster: Cluster, *arguments: str, given: str = "") -> str:
    """Returns the output of a `starling admin` command, which must succeed."""
    return cluster.program.must("admin", *arguments, *cluster.connection(operator=True), given=given)


def overview(cluster: Cluster) -> Document:
    """The output of `starling admin federation`."""
    return json.loads(admin(cluster, "federation", "--json"))


def summary(delivery: Delivery) -> str:
    """The type of a delivered activity, and the text or id of its object."""
    if delivery.host == "push.example":
        return f"a notification to {delivery.path}"
    activity = json.loads(delivery.body)
    thing = activity["object"]
    text = thing if isinstance(thing, str) else re.sub("<[^>]+>", "", thing.get("content", thing["id"]))
    return f"{activity['type']}: {text}"


def activity(name: str, kind: str, thing: str | Document, label: str) -> Document:
    """An activity of a remote actor. The label makes its id."""
    return CONTEXT | {"id": f"{actor_id(name)}/activities/{label}", "type": kind, "actor": actor_id(name), "object": thing}


def note(name: str, label: str, text: str, clock: Clock, **members: Any) -> Document:
    """A post of a remote actor. It is public unless the members have `to`."""
    published = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(clock.now()))
    known = {"type": "Note", "attributedTo": actor_id(name), "content": f"<p>{text}</p>", "published": published, "to": [PUBLIC]}
    return {"id": f"{actor_id(name)}/notes/{label}", **known, **members}


def to_ada() -> Document:
    """The members of a remote post that only ada may read."""
    return {"to": [ADA], "tag": [{"type": "Mention", "href": ADA, "name": "@ada@blog.example"}]}


class Federating(Filling):
    """Fills a cluster with people and posts of both sides."""

    def __init__(self, cluster: Cluster, peer: Peer) -> None:
        super().__init__(cluster)
        self.peer = peer
        self.sent: dict[str, Document] = {}

    def operator(self, *arguments: str) -> None:
        admin(self.cluster, *arguments)

    def get(self, name: str, path: str, who: str = "ada") -> None:
        self.ask(name, "GET", path, **{"as": who})

    def receive(self, name: str, kind: str, thing: str | Document, label: str) -> None:
        """Lets a remote actor send an activity."""
        self.sent[label] = activity(name, kind, thing, label)
        until(f"the site accepts the activity {label}", lambda: self.peer.send(self.sent[label]) == 202)

    def receive_note(self, name: str, label: str, text: str, **members: Any) -> Document:
        """Lets a remote actor post, and returns the post as ada sees it."""
        made = note(name, label, text, self.peer.clock, **members)
        self.receive(name, "Create", made, label)
        posts = f"/api/v1/accounts/{self.account(name)}/statuses"
        return until(f"ada sees {label}", lambda: [post for post in self.must("GET", posts, who="ada") if post["uri"] == made["id"]])[0]

    def account(self, name: str) -> str:
        """The id of a local or remote account."""
        return self.must("GET", f"/api/v1/accounts/lookup?acct={name}", who="ada")["id"]

    def delivered(self, host: str, text: str, refused: bool = False) -> Delivery:
        """Waits until a host has accepted or refused a delivery with this text in its summary."""
        deliveries = self.peer.refused if refused else self.peer.accepted
        return until(f"{host} gets {text}", lambda: [each for each in deliveries if each.host == host and text in summary(each)])[0]

    def wrong_clocks(self) -> None:
        """Writes a tuple while all clocks are ahead, so that the cluster has to store a correction for later ids."""

        def is_written_ahead() -> bool:
            written = self.must("POST", "/v1/spaces/clocks/tuples", {"tuple": ["too early"]})
            return (int(written["id"]) >> 16) / 1_000 > self.peer.clock.now() - 60

        self.peer.clock.move(WRONG_SECONDS)
        until("ids follow the wrong clocks", is_written_ahead)
        self.peer.clock.move(-WRONG_SECONDS)
        for name in self.cluster.names:
            log = self.cluster.folder / f"{name}.log"
            until(f"{name} notices both changes of its clock", lambda log=log: log.read_text().count("clock was set") >= 2)
        time.sleep(3)

    def federate(self) -> None:
        """Turns federation on."""
        # Previews ignore `outgoing-host`, so the mock could not answer their requests.
        self.operator("site", "--link-previews", "off")
        turn_on = ["admin", "federation", "on", *self.cluster.connection(operator=True)]
        until("federation is on", lambda: self.cluster.program.run(*turn_on).returncode == 0)

    def follows(self) -> None:
        """Follows in both directions, and a request that waits for approval."""
        self.person("ada", "admin")
        self.person("ben", "user")
        self.federate()
        for name in (BEA, CARL):
            self.receive(name, "Follow", ADA, f"follow-by-{name[:3]}")
            self.delivered(name.split("@")[1], "Accept")
        self.form(f"/api/v1/accounts/{self.account(BEA)}/follow", "ada")
        self.receive(BEA, "Accept", json.loads(self.delivered("b.example", "Follow").body), "accept")
        self.form("/api/v1/accounts/update_credentials", "ben", "PATCH", locked="true")
        self.receive(BOB, "Follow", BEN, "follow-by-bob")
        people = "&".join(f"id[]={self.account(name)}" for name in (BEA, BOB, CARL))
        for who in ("ada", "ben"):
            self.get(f"{who}'s relationships", f"/api/v1/accounts/relationships?{people}", who)
        for what in ("followers", "following"):
            self.get(f"ada's {what}", f"/api/v1/accounts/{self.account('ada')}/{what}")
        self.get("who asks to follow ben", "/api/v1/follow_requests", "ben")
        self.get("a remote account", f"/api/v1/accounts/{self.account(BEA)}")
        self.ask("ada's actor, with the site's key", "GET", "/users/ada", headers={"Accept": ACTIVITY, "Host": "blog.example"})

    def posts(self) -> None:
        """Public posts, replies, likes, boosts and direct messages of both sides."""
        local = self.post("ada", status="delivered long ago #weather")
        remote = self.receive_note(BEA, "public", "hello from elsewhere")
        edited = self.receive_note(BEA, "edited", "before the change")
        later = note(BEA, "edited", "after the change", self.peer.clock)
        self.receive(BEA, "Update", later | {"updated": later["published"]}, "edit")
        private = self.receive_note(BEA, "private", "for my followers", to=[f"{actor_id(BEA)}/followers"])
        deleted = self.receive_note(BEA, "deleted", "not for long")
        self.receive(BEA, "Delete", deleted["uri"], "delete")
        self.receive_note(CARL, "reply", "a reply from elsewhere", inReplyTo=local["uri"])
        self.receive(BEA, "Like", local["uri"], "like")
        self.receive(CARL, "Announce", local["uri"], "boost")
        self.form(f"/api/v1/statuses/{remote['id']}/favourite", "ada")
        self.post("ada", status=f"@{BEA} a reply from here", in_reply_to_id=remote["id"])
        inward = self.receive_note(BEA, "direct", "a direct message from elsewhere", **to_ada())
        outward = self.post("ada", status=f"@{BEA} a direct message from here", visibility="direct", in_reply_to_id=inward["id"])
        self.delivered("b.example", "a direct message from here")
        self.delivered("c.example", "a reply from here")
        posts = {"local": local, "remote": remote, "edited": edited, "private": private, "deleted": deleted}
        for name, post in (posts | {"received direct": inward, "sent direct": outward}).items():
            for who in ("ada", "ben"):
                self.get(f"the {name} post, as {who} sees it", f"/api/v1/statuses/{post['id']}", who)
        for name, post in (("local", local), ("remote", remote)):
            self.get(f"the replies to the {name} post", f"/api/v1/statuses/{post['id']}/context")
        for what in ("conversations", "notifications", "favourites", "timelines/home"):
            self.get(f"ada's {what}", f"/api/v1/{what}")

    def rules(self) -> None:
        """Rules of the admins and of one user, and a collection of people."""
        self.operator("federation", "block", "spam.example", "--comment", "sells <b>pills</b>")
        self.operator("federation", "block", "troll@b.example")
        self.operator("federation", "limit", "loud.example", "--pictures", "off")
        self.operator("federation", "allow", "b.example")
        self.operator("federation", "settings", "--public-rules", "on")
        self.form("/api/v1/domain_blocks", "ben", domain="boring.example")
        self.form("/api/v1/collections", "ada", name="Neighbours", description="People nearby", discoverable="true")
        self.get("the rules for other servers", "/api/v1/admin/domain_blocks")
        self.get("the public rules", "/api/v1/instance/domain_blocks")
        self.get("the servers that ben blocks", "/api/v1/domain_blocks", "ben")
        self.get("ada's collections", f"/api/v1/accounts/{self.account('ada')}/collections")

    def waiting(self) -> int:
        """Leaves work for the next start, and returns the number of requests that the mock must get then.

        b.example is unavailable, so its deliveries wait in their order. c.example fails on each one, so they are retried separately.
        """
        keys = {f"subscription[keys][{name}]": key for name, key in PUSH_KEYS.items()}
        push = {"subscription[endpoint]": "https://push.example/ben", "data[alerts][mention]": "true"}
        self.form("/api/v1/push/subscription", "ben", **push, **keys)
        self.peer.refusals = {"b.example": 503, "c.example": 500, "push.example": 503}
        for text in ("the first that waits", "the second that waits, for @ben"):
            self.post("ada", status=text)
            self.delivered("c.example", text, refused=True)
        self.post("ada", status=f"@{BEA} a direct message that waits", visibility="direct")
        self.delivered("b.example", "the first that waits", refused=True)
        self.delivered("push.example", "/ben", refused=True)
        until("the sender has recorded its work", lambda: overview(self.cluster)["late"] == 2)
        return 6


def fill(cluster: Cluster, peer: Peer) -> tuple[Filling, Document]:
    """Returns the questions, and the notes that `resume` needs. Snapshots have the first half of the data."""
    site = Federating(cluster, peer)
    site.wrong_clocks()
    site.follows()
    site.rules()
    for server in cluster.processes.values():
        server.send_signal(signal.SIGUSR1)
    site.posts()
    waiting = site.waiting()
    key = cluster.ask("GET", "/users/ada", None, {"Accept": ACTIVITY, "Host": "blog.example"})[1]["publicKey"]["publicKeyPem"]
    return site, {"waiting": waiting, "public key": key, "received before": [site.sent["direct"], site.sent["deleted"]]}


def resume(cluster: Cluster, peer: Peer, keys: dict[str, str], notes: Document) -> Document:
    """Returns the activities that the site delivers after its start, and its reactions to further activities."""
    until(f"{notes['waiting']} waiting requests arrive", lambda: len(peer.accepted) >= notes["waiting"])
    until("nothing waits any more", lambda: not any(overview(cluster)[name] for name in ("waiting", "late", "silent")))
    arrived = {host: [summary(each) for each in peer.accepted if each.host == host] for host in {each.host for each in peer.accepted}}
    # Deliveries that are retried separately have no order.
    arrived.get("c.example", []).sort()
    unsigned = [summary(each) for each in peer.accepted if each.host != "push.example" and not is_signed(each, notes["public key"])]
    new = {name: note(name, "new", f"a new message of {name}", peer.clock, **to_ada()) for name in ("troll@b.example", BEA)}
    statuses = {f"{each['id']}, again": peer.send(each) for each in notes["received before"]}
    statuses |= {f"a message of {name}": peer.send(activity(name, "Create", made, "new")) for name, made in new.items()}

    def posts_of_bea() -> list[str]:
        ada = {"Authorization": f"Bearer {keys['ada']}"}
        bea = cluster.ask("GET", f"/api/v1/accounts/lookup?acct={BEA}", None, ada)[1]["id"]
        texts = [post["content"] for post in cluster.ask("GET", f"/api/v1/accounts/{bea}/statuses", None, ada)[1]]
        return sorted(texts) if any("a new message" in text for text in texts) else []

    found = until("ada sees bea's new message", posts_of_bea)
    return {"delivered": arrived, "not signed with the site's key": unsigned, "received": statuses, "bea's posts": found}
