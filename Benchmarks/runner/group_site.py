"""The three servers of script/bench groups, with their people and posts."""

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import idle
from cluster import Cluster
from microblog import DOOR, MESSAGE, PASSWORD, REST, ask, sign_in
from processes import Processes, Say, pin

GROUPS_PATH = "/api/starling/groups"
OWNER, MEMBER, LONER = "alice", "member", "loner"
AUTHORS = [OWNER, *(f"author{number}" for number in range(6))]
FOLLOWS = 50
ADDED_AT_ONCE = 100


class GroupSite:
    def __init__(self, program: str, processes: Processes, place: Path, say: Say) -> None:
        self.cluster = Cluster(program, processes, place, say)
        self.cluster.start(flags=["--no-request-limits"])
        self.cluster.wait_ready()
        self.leader = self.cluster.leader()
        self.url = f"http://127.0.0.1:{self.cluster.http_port(self.leader)}"
        self.tokens = {name: self.sign_up(name) for name in (*AUTHORS, MEMBER, LONER)}
        self.importer = self.cluster.planned.operate("admin", "token", "create", "--user=starling-server", "--role=admin").strip()
        for name, server in self.cluster.servers.items():
            pin(server, DOOR if name == self.leader else REST)

    def sign_up(self, name: str) -> str:
        self.cluster.planned.operate("admin", "user", "create", name, "--role", "admin" if name == OWNER else "user", given=PASSWORD)
        if name == OWNER:
            self.cluster.planned.operate("admin", "access", "open")
        return str(ask(f"{self.url}/api/starling/keys", {"name": name, "password": PASSWORD})["token"])

    def cookie(self, name: str) -> str:
        return sign_in(self.cluster.http_port(self.leader), name)

    def api(self, name: str, path: str, fields: dict[str, Any] | None = None) -> Any:
        return ask(self.url + path, fields, self.tokens[name])

    def post(self, name: str, group: str = "") -> Any:
        return self.api(name, "/api/v1/statuses", {"status": f"{MESSAGE} {group}".strip()})

    def write(self, space: str, tuples: Sequence[list[Any]]) -> None:
        for first in range(0, len(tuples), 1000):
            steps = [{"write": {"space": space, "tuple": fields}} for fields in tuples[first : first + 1000]]
            ask(f"{self.url}/v1/statements", {"alternatives": [{"steps": steps}]}, self.importer)

    def add_group(self, title: str, names: Sequence[str]) -> str:
        """Creates a private group, and returns the word that posts to it."""
        group = self.api(OWNER, GROUPS_PATH, {"title": title})
        for first in range(0, len(names), ADDED_AT_ONCE):
            self.api(OWNER, f"{GROUPS_PATH}/{group['id']}/members", {"names": names[first : first + ADDED_AT_ONCE]})
        return str(group["name"])

    def fill_homes(self, groups: int) -> None:
        """Both readers follow the same people. Every second post goes to one of the member's groups, and stays unread."""
        others = [f"other{number}" for number in range(FOLLOWS - len(AUTHORS))]
        self.write("blog", [[name, "general", MESSAGE] for name in others * 50])
        self.write("relations", [["follow", reader, name] for reader in (MEMBER, LONER) for name in AUTHORS + others])
        words = [self.add_group(f"team{number}", [MEMBER, *AUTHORS[1:]]) for number in range(groups)]
        for number, word in enumerate(words * 10):
            for target in ("", word):
                self.post(AUTHORS[number % len(AUTHORS)], target)

    def add_crowd(self, count: int) -> str:
        """Adds a group whose members also follow its owner with notifications. Returns the group's word."""
        names = [f"user{number}" for number in range(count - 1)]
        self.write("accounts", [[name, name, "user", "active", {"map": {}}] for name in names])
        self.write("relations", [["follow", name, OWNER] for name in names])
        self.write("own", [["wishes", name, OWNER, {"map": {"notify": True}}] for name in (*names, MEMBER)])
        return self.add_group("crowd", [*names, MEMBER, AUTHORS[1]])

    def microseconds(self) -> float:
        """The processor time of all three servers."""
        return sum(spent for server in self.cluster.servers.values() for _, spent, _ in idle.threads(server.pid).values()) / 1000

    def log_index(self) -> float:
        # A server renews its metrics only from time to time.
        time.sleep(1.5)
        return self.cluster.metrics(self.leader)["starling_log_last_index"]
