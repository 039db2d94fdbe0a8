"""The one server of script/bench large, whose data can be kept and extended."""

import argparse
import http.client
import json
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypedDict

import large_steps
import mix_site
from cluster import Cluster, Progress
from failure import Failure
from large_steps import BLOCK, PEOPLE
from microblog import account, ask
from mix_steps import count
from processes import Processes, Say

NAME = "a"
# The first post of each so many blocks is remembered, to be read again later.
SAMPLED = 10
# A server is at rest once it uses less than this share of a core.
RESTING = 0.1


class Contents(TypedDict):
    """What `site.json` says about the data beside it."""

    token: str  # of alice, who reads and posts as an app does
    importer: str  # a token in the name of the servers, because only they may write accounts, pictures and remote posts
    posts: int
    samples: list[str]  # ids of posts with replies, the oldest first


class LargeSite:
    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path, say: Say) -> None:
        self.options, self.say, self.note = options, say, directory / "site.json"
        known: Contents | None = json.loads(self.note.read_text()) if self.note.exists() else None
        self.cluster = Cluster(options.starling, processes, directory, say, names=[NAME])
        self.contents: Contents = known or {"token": "", "importer": "", "posts": 0, "samples": []}
        self.port = self.cluster.http_port(NAME)
        self.url = f"http://127.0.0.1:{self.port}"
        self.limits = mix_site.Site(mebibytes=options.memory_limit)

    @property
    def pid(self) -> int:
        return self.cluster.servers[NAME].pid

    def start(self) -> float:
        return self.cluster.start([NAME], self.limits.flags())

    def status(self) -> str:
        return Path(f"/proc/{self.pid}/status").read_text()

    def wait_for_rest(self) -> float:
        """Waits until the index, the search and the move to disk have nothing to do. Returns the seconds."""
        began, server = time.monotonic(), self.cluster.servers[NAME]
        while time.monotonic() < began + self.options.patience:
            used = server.processor_seconds()
            time.sleep(3)
            self.cluster.check()
            if server.processor_seconds() - used < 3 * RESTING:
                return time.monotonic() - began
        self.say(f"warning: the server is still busy after {self.options.patience} s")
        return time.monotonic() - began

    def send(self, steps: list[str]) -> bytes:
        """Runs a transaction as the importer, and returns the response."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=300)
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.contents['importer']}"}
        body = large_steps.statement(steps)
        try:
            for attempt in range(200):
                connection.request("POST", "/v1/statements", body, headers)
                response = connection.getresponse()
                said = response.read()
                if response.status == 200:
                    return said
                if response.status != 503:
                    break
                time.sleep(0.01 * (attempt + 1))
            raise Failure(f"posts were refused: {response.status} {said[:500]!r}")
        finally:
            connection.close()

    def api(self, path: str, fields: dict[str, Any] | None = None) -> Any:
        return ask(self.url + path, fields, self.contents["token"])

    def set_up(self) -> None:
        self.contents["token"] = account(self.options, self.cluster, self.url)
        files = [f"--{kind}-file={self.cluster.directory}/{kind}.json" for kind in ("client", "operator")]
        command = ["admin", "token", "create", "--user=starling-server", "--role=admin", f"--servers={self.cluster.client_addresses()[0]}"]
        self.contents["importer"] = self.cluster.processes.run([self.options.starling, *command, *files], 60).strip()
        # The first post that is not public empties the space of remote posts.
        self.api("/api/v1/statuses", {"status": "first", "visibility": "private"})
        accounts = large_steps.accounts()
        for first in range(0, PEOPLE, 1000):
            self.send(accounts[first : first + 1000])
        self.send(large_steps.follows("alice", 500))
        for person in range(PEOPLE if self.options.follows else 0):
            self.send(large_steps.follows(f"user{person}", self.options.follows))

    def add_block(self, block: int) -> str | None:
        """Returns the id of the block's first post if it is a sample."""
        first = block * BLOCK
        if count(self.options.remote_share, block):
            self.send(large_steps.remote_block(first))
            return None
        mix_site.write_picture_files(self.cluster.data(NAME), iter(large_steps.pictured(first)))
        pictures = [int(result["id"]) for result in json.loads(self.send(large_steps.pictures(first)))["results"] if result]
        response = self.send(large_steps.local_block(first, pictures))
        return None if block % SAMPLED else str(next(result for result in json.loads(response)["results"] if result)["id"])

    def fill(self) -> None:
        """Adds posts until the site has as many as the options say."""
        if not self.contents["token"]:
            self.set_up()
        blocks = range(self.contents["posts"] // BLOCK, self.options.posts // BLOCK)
        progress, own = Progress(self.say, f"adding {len(blocks) * BLOCK:,} posts"), time.process_time()
        pool = ThreadPoolExecutor(4)
        try:
            for block, sample in zip(blocks, pool.map(self.add_block, blocks), strict=True):
                self.contents["posts"] = (block + 1) * BLOCK
                self.contents["samples"] += [sample] if sample else []
                progress.show((block - blocks.start) / len(blocks))
        finally:
            pool.shutdown(cancel_futures=True)
            self.note.write_text(json.dumps(self.contents))
        progress.end()
        self.say(f"  this script used {time.process_time() - own:.1f} s of processor time for that")
