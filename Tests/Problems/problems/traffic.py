"""Apps and workers that go on while servers restart. As real clients do, they repeat a request at the next server."""

import itertools
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import Any

from servers import BROKEN, Failed, wait_until

from .alarms import require
from .site import Site

QUEUE = "/v1/queues/shouts"
APPS = WORKERS = 2
# An upgrade has no pause, so no request may take longer than this.
LONGEST_SECONDS = 10


class Traffic:
    """It acts as the admin, and notes what the site has acknowledged."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.posts: dict[str, str] = {}
        self.jobs: dict[int, str] = {}
        self.runs: Counter[str] = Counter()
        self.longest_seconds = 0.0
        self.has_added_all, self.is_done = threading.Event(), threading.Event()
        self.servers = itertools.cycle(site.servers.values())

    def send(self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Any:
        began, fields = time.monotonic(), {**self.site.admin.authorization, **(headers or {})}
        while time.monotonic() < began + LONGEST_SECONDS:
            with suppress(*BROKEN):
                response = next(self.servers).request(method, path, body, fields, timeout=LONGEST_SECONDS)
                if response.status != 503:
                    require(response.status < 300, f"{method} {path} was answered {response.status}: {response.text[:300]}")
                    self.longest_seconds = max(self.longest_seconds, time.monotonic() - began)
                    return response.json()
            time.sleep(0.02)
        raise Failed(f"no server has answered {method} {path} within {LONGEST_SECONDS} s")

    def post(self, name: str) -> None:
        for text in self.texts(name):
            self.posts[self.send("POST", "/api/v1/statuses", {"status": text}, {"Idempotency-Key": text})["id"]] = text
            self.send("GET", "/api/v1/timelines/home")

    def add_jobs(self, name: str) -> None:
        for text in self.texts(name):
            self.jobs[self.send("POST", f"{QUEUE}/add", {"job": text}, {"Idempotency-Key": text})["id"]] = text

    def texts(self, name: str) -> Iterator[str]:
        for number in itertools.count():
            if self.has_added_all.wait(0.05):
                return
            yield f"{name}-{number}"

    def work(self, name: str) -> None:
        session = self.send("POST", "/v1/sessions", {"timeout": 60})["session"]
        for number in itertools.count(1):
            if self.is_done.is_set():
                return
            order = {"Starling-Session": session, "Starling-Sequence": str(number), "Starling-Acknowledged": str(number - 1)}
            taken = self.send("POST", f"{QUEUE}/take", {"worker": name, "timeout": 0.5}, order)
            if taken["status"] == "job":
                self.runs.update([taken["job"]])
                self.send("POST", f"{QUEUE}/finish", {"ticket": taken["ticket"], "result": taken["job"].upper()})

    def stored_posts(self) -> dict[str, str]:
        account = self.send("GET", "/api/v1/accounts/verify_credentials")["id"]
        found: dict[str, str] = {}
        older = ""
        while page := self.send("GET", f"/api/v1/accounts/{account}/statuses?limit=40{older}"):
            found |= {post["id"]: post["content"].removeprefix("<p>").removesuffix("</p>") for post in page}
            older = f"&max_id={page[-1]['id']}"
        return found

    def require_all_once(self) -> None:
        require(self.posts and self.jobs, "nothing was posted, or no job was added")
        require(not (odd := self.stored_posts().items() ^ self.posts.items()), f"these posts are lost or doubled: {sorted(odd)}")
        require(self.runs == Counter(self.jobs.values()), f"these jobs ran again: {self.runs - Counter(self.jobs.values())}")
        for job, text in self.jobs.items():
            state = self.send("POST", f"{QUEUE}/state", {"id": job})
            require(state.get("result") == text.upper(), f"the job {text} has ended as {state}")


@contextmanager
def posting_and_working(site: Site) -> Iterator[Traffic]:
    """Fails if a post or job of the block is refused, lost or doubled."""
    traffic = Traffic(site)
    roles: list[Callable[[str], None]] = [traffic.add_jobs, *[traffic.post] * APPS]
    with ThreadPoolExecutor(len(roles) + WORKERS) as pool:
        adders = [pool.submit(role, f"client{number}") for number, role in enumerate(roles)]
        workers = [pool.submit(traffic.work, f"worker{number}") for number in range(WORKERS)]
        try:
            yield traffic
            traffic.has_added_all.set()
            for adder in adders:
                adder.result()
            wait_until(lambda: len(traffic.runs) >= len(traffic.jobs) or any(each.done() for each in workers), "all jobs have run")
        finally:
            traffic.has_added_all.set()
            traffic.is_done.set()
        for worker in workers:
            worker.result()
    traffic.require_all_once()
