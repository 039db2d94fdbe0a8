"""Prepares sites with members and posts. Each trial gets a copy, so it is quick and does not depend on earlier trials."""

import copy
import json
import random
import shutil
from functools import partial
from pathlib import Path

from admin import BALLAST_IN_MEMORY, Admin
from cluster import Cluster
from community import ADMIN, PASSWORD, SESSIONS, Community
from model import AUTHORS, FOLLOWER, GROUP
from readers import Readers
from server_process import Build
from watch import Watch
from writers import VISIBILITIES, Writers

POSTS = 30


class Sites:
    """All copies have the same addresses, so only one can run at a time."""

    def __init__(self, build: Build, folder: Path, size: int) -> None:
        self.build, self.folder, self.size = build, folder, size
        # With a loopback address of their own, stopped servers cannot lose their ports to other tests.
        self.host = "127." + ".".join(str(random.SystemRandom().randrange(1, 255)) for _ in range(3))
        self.prepared: dict[Path, Community] = {}

    def copy(self, has_tuple_file: bool, folder: Path, watch: Watch) -> tuple[Cluster, Community]:
        original = self.folder / ("old" if has_tuple_file else "young")
        if original not in self.prepared:
            if has_tuple_file:
                cluster, community = self.copy(False, folder, watch)
            else:
                cluster, community = Cluster(self.build, folder, self.size, self.host, watch), Community()
            with cluster:
                cluster.await_ready()
                (age if has_tuple_file else populate)(cluster, community)
            self.folder.mkdir(exist_ok=True)
            folder.rename(original)
            self.prepared[original] = community
        shutil.copytree(original, folder, ignore=shutil.ignore_patterns("*.log"))
        return Cluster(self.build, folder, self.size, self.host, watch), copy.deepcopy(self.prepared[original])


def create_members(cluster: Cluster, community: Community) -> None:
    server, until, admin = cluster.leader(), cluster.watch.until, Admin(community)

    def sign_in(session: str, member: str) -> bool:
        if (key := server.ask("POST", "/api/starling/keys", body={"name": member, "password": PASSWORD})).status != 200:
            return False
        community.tokens[session] = key.json()["token"]
        if (account := server.ask("GET", "/api/v1/accounts/verify_credentials", community.tokens[session])).status != 200:
            return False
        community.accounts[member] = account.json()["id"]
        return True

    def follow(member: str, author: str) -> bool:
        return server.ask("POST", f"/api/v1/accounts/{community.accounts[author]}/follow", community.token(member), {}).status == 200

    for member in (*AUTHORS, FOLLOWER):
        cluster.plain.operate("admin", "user", "create", member, "--role", "admin" if member == ADMIN else "user", given=PASSWORD + "\n")
    cluster.plain.operate("admin", "access", "open")
    for session, member in SESSIONS.items():
        until(f"{member} signs in", partial(sign_in, session, member))
    for member in (*AUTHORS, FOLLOWER):
        for author in AUTHORS:
            if author != member:
                until(f"{member} follows {author}", partial(follow, member, author))
    until("the admin signs in", partial(admin.sign_in, server))
    until("the admin plans backups", partial(admin.keep_two_backups, server))


def create_group(cluster: Cluster, community: Community) -> None:
    community.group = json.loads(cluster.plain.operate("admin", "group", "create", GROUP, "--owner", ADMIN, "--json"))["id"]
    cluster.plain.operate("admin", "group", "add", community.group, *AUTHORS, FOLLOWER)


def populate(cluster: Cluster, community: Community) -> None:
    create_members(cluster, community)
    create_group(cluster, community)
    readers = Readers(community, cluster.watch)
    writers = Writers(cluster, readers, random.Random("first posts"))
    for number in range(POSTS):
        turn, kind = divmod(number, len(VISIBILITIES))
        writers.insist(partial(writers.post, author=AUTHORS[(turn + kind) % 2], visibility=VISIBILITIES[kind], has_picture=number < 3))
        if number in (0, 2, POSTS - 1):
            community.keepsakes.append(community.posts[-1])
    for server in cluster.servers:
        readers.read_everything(server)


def age(cluster: Cluster, community: Community) -> None:
    """Moves all posts to the tuple file, and waits for a snapshot that leaves them out."""
    admin = Admin(community)
    for _ in range(BALLAST_IN_MEMORY):
        cluster.watch.until("a large tuple is written", partial(admin.age_posts, cluster.servers[0]))
    for _ in range(2):
        index = cluster.leader().metric("log_last_index")
        for server in cluster.servers:
            cluster.watch.until(f"{server.name} takes a snapshot", partial(admin.push_beyond, server, "snapshot_index", index))
            cluster.watch.until(
                f"{server.name} moves the posts to its tuple file", partial(admin.push_beyond, server, "file_tuples", POSTS)
            )
    # The log names the snapshot on disk no later than with the next write.
    for server in cluster.servers:
        cluster.watch.until("a large tuple is written", partial(admin.lengthen_log, server))
