"""The three servers of script/bench costly, and their posts."""

import argparse
import json
import os
import shutil
import time
from pathlib import Path
from typing import Any

from cluster import Cluster, Progress
from failure import Failure, Misuse
from microblog import PASSWORD
from processes import Processes, Say
from servers import NAMES

# This topic has two thirds of the posts, but never more than one request may examine.
LARGE_TOPIC, LARGE_TOPIC_POSTS = "chat", 199_000
# This author writes every third post, and none in the large topic.
BUSY_AUTHOR = "reporter"
# This member is in a private topic whose name is no hashtag, so their texts need the slowest check.
PRIVATE_READER, PRIVATE_TOPIC = "treasurer", "2027"
MEMBERS_MAY_ALL = '{"write":"signed-in","read":"signed-in","take":"signed-in"}'
BATCH = 1000
TEXT = "The ferry left the harbour at seven, and we watched the starlings gather above the old pier until it was too dark to count them."


def post(number: int) -> list[str]:
    is_in_large_topic = number % 3 and number * 2 < LARGE_TOPIC_POSTS * 3
    author, topic = (f"user{number % 50}", LARGE_TOPIC) if is_in_large_topic else (BUSY_AUTHOR, "news")
    return [author, topic, f"{number}: {TEXT}"]


class CostlySite:
    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path, say: Say) -> None:
        self.options, self.say = options, say
        self.cluster = Cluster(options.starling, processes, directory, say)

    def start(self) -> None:
        self.cluster.start(flags=["--no-request-limits", "--memory-mebibytes", str(self.options.memory_limit)])
        self.cluster.wait_ready(600)

    def close(self) -> None:
        """Stops the servers, and frees their ports for a copy of the site."""
        self.cluster.stop()
        if self.cluster.planned.ports:
            self.cluster.planned.ports.close()

    def send(self, path: str, body: object, token: str | None = None) -> Any:
        """Sends a request that must succeed, again while the servers are busy."""

        def attempt() -> bytes | None:
            headers = {"Authorization": f"Bearer {token}"} if token else {}
            response = self.cluster.planned.servers[NAMES[0]].request("POST", path, body, headers)
            if response.status not in (200, 201, 503):
                raise Failure(f"{path} was refused: {response.status} {response.body[:300]!r}")
            return None if response.status == 503 else response.body

        return json.loads(self.cluster.wait(attempt, f"the servers accept {path}", pause=0.2))

    def sign_up(self, name: str, role: str = "user") -> str:
        """Creates an account, and returns its token."""
        self.cluster.planned.operate("admin", "user", "create", name, "--role", role, given=PASSWORD)
        if role == "admin":
            self.cluster.planned.operate("admin", "access", "open")
        return str(self.send("/api/starling/keys", {"name": name, "password": PASSWORD})["token"])

    def fill(self) -> None:
        token, posts = self.sign_up("importer", "admin"), self.options.posts
        # The loads use spaces of their own. By default, a server would refuse them before they cost anything.
        self.cluster.planned.operate("admin", "policy", "set", "--default", MEMBERS_MAY_ALL)
        progress = Progress(self.say, f"adding {posts:,} posts")
        for first in range(0, posts, BATCH):
            steps = [{"write": {"space": "blog", "tuple": post(number)}} for number in range(first, min(first + BATCH, posts))]
            self.send("/v1/statements", {"alternatives": [{"steps": steps}]}, token)
            progress.show(first / posts)
        progress.end()
        self.sign_up(PRIVATE_READER)
        self.cluster.planned.operate("admin", "topic", "create", PRIVATE_TOPIC, "--private")
        self.cluster.planned.operate("admin", "topic", "grant", PRIVATE_TOPIC, "--post", PRIVATE_READER)
        # The first snapshot starts the move to the tuple file. The second one spares the next start that move.
        for _ in range(2):
            self.wait_for_rest(600)
            self.send("/v1/spaces/marks/tuples", {"tuple": ["snapshot"]}, token)
            self.cluster.take_snapshots(NAMES)
        self.wait_for_rest(600)

    def wait_for_rest(self, seconds: int) -> bool:
        """Whether the servers together use less than a fifth of a core within this time."""
        for second in range(1, seconds + 1):
            before = self.processor_seconds()
            # The use of the processor is measured over this second.
            time.sleep(1)
            if self.processor_seconds() - before < 0.2:
                return True
            if second % 10 == 0:
                self.say(f"waiting for the servers to finish their work: {second} s")
        return False

    def processor_seconds(self) -> float:
        return sum(server.processor_seconds() for server in self.cluster.servers.values())


def prepare(options: argparse.Namespace, processes: Processes, directory: Path, say: Say) -> int:
    """Fills a site in the directory unless it has one. Returns its number of posts."""
    note = directory / "posts"
    if not note.exists():
        if directory.exists() and any(directory.iterdir()):
            raise Misuse(f"{directory} is not empty, and has no finished site of this benchmark: name another folder with --data")
        site = CostlySite(options, processes, directory, say)
        site.start()
        site.fill()
        site.close()
        note.write_text(str(options.posts))
    return int(note.read_text())


def start_copy(options: argparse.Namespace, processes: Processes, prepared: Path, directory: Path, say: Say) -> CostlySite:
    """Loads run on a copy, because a server that one of them stops would hang again at each start."""
    say("starting a copy of the site")
    shutil.rmtree(directory, ignore_errors=True)
    shutil.copytree(prepared, directory)
    # Otherwise the servers' syncs would wait for the copy.
    os.sync()
    site = CostlySite(options, processes, directory, say)
    site.start()
    site.wait_for_rest(600)
    return site
