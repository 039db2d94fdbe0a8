"""Sets up a server with the model's people, topics, groups and follows."""

from collections.abc import Iterable, Sequence
from urllib.parse import quote

from servers import Cluster, wait_until
from servers.instances import CONTEXT, HOST, Instances, actor_id
from servers.person import PASSWORD, Person

from .model import (
    AUTHOR,
    BUILT_IN_GROUP,
    FOLLOWERS,
    GROUPS,
    LEFT_GROUP,
    OPEN_GROUP,
    OWNERS_GROUP,
    READ_ONLY_TOPIC,
    REMOTE,
    REMOTE_FOLLOWER,
    TOPICS,
    VISITOR,
    WRITERS,
)


class Community:
    def __init__(self, cluster: Cluster, members: Iterable[str], options: Sequence[str] = ()) -> None:
        self.cluster, self.server = cluster, cluster.servers["a"]
        self.group_ids = [BUILT_IN_GROUP[1:]]
        cluster.start(options=["--no-request-limits", "--password-rounds", "10", *options])
        cluster.wait()
        cluster.operate("admin", "user", "create", "keeper", "--role", "admin", given=PASSWORD + "\n")
        cluster.operate("admin", "access", "open")
        cluster.operate("admin", "sign-up", "open")
        # Previews ignore `outgoing-host`, so their requests would leave this machine.
        cluster.operate("admin", "site", "--link-previews", "off")
        self.admin = self.join("keeper", "/login")
        self.people = {name: self.join(name) for name in sorted(members)} | {VISITOR: Person(self.server)}
        for name in self.people.keys() & WRITERS:
            self.add_followers(self.people[name])

    def join(self, name: str, path: str = "/signup") -> Person:
        person = Person(self.server)
        person.enter(path, name)
        return person

    def add_followers(self, writer: Person) -> None:
        for name, person in self.people.items():
            if name in FOLLOWERS and person is not writer:
                person.api("POST", f"/api/v1/accounts/{writer.id}/follow")
        # The pages offer *Followers only* only to people who approve their followers.
        writer.api("PATCH", "/api/v1/accounts/update_credentials", locked=True)

    def approve_follower(self, writer: Person) -> None:
        (follower,) = wait_until(lambda: writer.api("GET", "/api/v1/follow_requests"), "a follow waits")
        writer.api("POST", f"/api/v1/follow_requests/{follower['id']}/authorize")

    def add_topics(self) -> None:
        form = self.admin.form("/admin/topics", "/admin/topics")
        for topic, readers in TOPICS.items():
            posters = readers if topic == READ_ONLY_TOPIC else WRITERS
            form.fill(topic=topic, reading="some", readers=" ".join([*WRITERS, *readers]), posting="some", posters=" ".join(posters))
            self.admin.submit(form)

    def add_groups(self) -> None:
        self.cluster.operate("admin", "group", "creators", "members")
        for name in sorted(GROUPS.keys() - {BUILT_IN_GROUP}):
            settings = {"open": name == OPEN_GROUP, "only_owners_post": name == OWNERS_GROUP}
            group = self.admin.api("POST", "/api/starling/groups", title=name[1:].replace("-", " ").title(), **settings)
            path = f"/api/starling/groups/{group['id']}"
            self.admin.api("POST", f"{path}/members", names=[*WRITERS, *(() if name == OPEN_GROUP else GROUPS[name])])
            for writer in WRITERS if name == LEFT_GROUP else ():
                self.people[writer].api("POST", f"{path}/leave")
            if name == OWNERS_GROUP:
                self.admin.api("POST", f"{path}/owners", name=AUTHOR)
            self.group_ids.append(group["id"])

    def federate(self, instances: Instances) -> None:
        files = ["--client-file", self.cluster.client_file, "--operator-file", self.cluster.operator_file]
        # A server announces its public address a moment after its start.
        self.cluster.program.must("admin", "federation", "on", *files)
        wait_until(lambda: self.server.request("GET", "/actor", headers={"Host": HOST}).status == 200, "the site has a key")
        actor = actor_id(REMOTE_FOLLOWER)
        for name in WRITERS:
            follow = CONTEXT | {"id": f"{actor}/{name}", "type": "Follow", "actor": actor, "object": f"https://{HOST}/users/{name}"}
            instances.deliver(self.server, follow)
            self.approve_follower(self.people[name])
        wait_until(lambda: instances.received(REMOTE_FOLLOWER).count('"Accept"') >= len(WRITERS), "the follows are accepted", 60)
        for person in sorted(REMOTE):
            self.admin.api("GET", f"/api/v2/search?resolve=true&q={quote('@' + person)}")
