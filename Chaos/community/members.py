"""The members of a site that will lose its disks. The model also has their answers to the event and their jobs, so a restore must keep
these in the same order as the posts."""

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from community import ADMIN, SESSIONS
from event import ANSWERS, COMING, Event
from model import AUTHORS, FOLLOWER, Change, Observation, Post, Violation
from restoring import OWN_ACCOUNT
from server_process import Server
from servers import Response
from writers import Writers

EVENT = "the event"
QUEUE = "/v1/queues/letters"
# Seconds between two changes.
PAUSE = 0.1


def chosen_answer(applied: frozenset[Change]) -> int:
    """The position of a change decides its answer."""
    return max(change.position for change in applied) % ANSWERS if applied else COMING


class Members:
    def __init__(self, writers: Writers, event: Event) -> None:
        self.writers, self.event, self.community, self.model = writers, event, writers.community, writers.model
        self.watch = writers.cluster.watch
        # The ids of the acknowledged jobs, by their subjects in the model.
        self.jobs: dict[str, str] = {}

    def answer(self, server: Server) -> bool:
        path, token = f"/api/v1/polls/{self.event.id}/votes", self.community.token(ADMIN)
        return self.writers.change(
            server, "answer", EVENT, lambda position: server.ask("POST", path, token, {"choices": [position % ANSWERS]})
        )

    def add_job(self, server: Server) -> bool:
        job = f"job {len(self.model.changes) + 1}"

        def send(_: int) -> Response:
            if (response := server.ask("POST", f"{QUEUE}/add", self.community.token(ADMIN), {"job": job})).status == 200:
                self.jobs[job] = response.json()["id"]
            return response

        return self.writers.change(server, "add job", job, send)

    def change_until(self, is_over: Callable[[], bool]) -> None:
        while not is_over():
            if (kind := self.writers.dice.random()) < 0.2:
                self.writers.anywhere(self.answer if kind < 0.1 else self.add_job)
            else:
                self.writers.change_something()
            self.watch.sleep(PAUSE)

    def change_for(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        self.change_until(lambda: time.monotonic() > end)

    def change_each_kind(self) -> None:
        self.writers.insist(partial(self.writers.post, has_picture=True))
        self.writers.insist(self.answer)
        self.writers.insist(self.add_job)
        self.writers.withdraw()

    def observe(self, server: Server) -> list[Observation]:
        """Everything that a change can have altered. Nobody may be writing."""
        site = [seen for author in AUTHORS for reader in (author, FOLLOWER) for seen in self.observe_posts(server, reader, author)]
        for session in SESSIONS:
            response = self.ask(server, "GET", OWN_ACCOUNT, session, (200, 401))
            site.append(self.model.observe_session(session, response.status == 200))
        return [*site, self.observe_answer(server), *(self.observe_job(server, job) for job in self.jobs)]

    def observe_posts(self, server: Server, reader: str, author: str) -> list[Observation]:
        versions: dict[Post, int | None] = {post: None for post in self.community.posts if post.author == author}

        def look() -> bool:
            status, statuses = self.writers.readers.list_profile(server, f"{reader}'s laptop", author)
            versions.update(self.community.identify(each["content"]) for each in statuses if not each["poll"])
            return status in (200, 404)

        self.watch.until(f"the restored site lists {author}'s posts for {reader}", look)
        return [self.model.observe_post(post, reader, version) for post, version in versions.items()]

    def observe_answer(self, server: Server) -> Observation:
        votes = self.ask(server, "GET", f"/api/v1/polls/{self.event.id}", f"{ADMIN}'s laptop", (200,)).json()["own_votes"]
        return Observation(f"{ADMIN}'s answer is {votes}", self.model.history(EVENT), lambda applied: votes == [chosen_answer(applied)])

    def observe_job(self, server: Server, job: str) -> Observation:
        state = self.ask(server, "POST", f"{QUEUE}/state", f"{ADMIN}'s laptop", (200,), {"id": self.jobs[job]}).json()["status"]
        return Observation(f"{job} is {state}", self.model.history(job), lambda applied: state == ("waiting" if applied else "unknown"))

    def ask(self, server: Server, method: str, path: str, session: str, statuses: tuple[int, ...], body: Any = None) -> Response:
        """Repeats a read while the server is not able to respond."""
        responses = [Response(0)]

        def is_served() -> bool:
            responses.append(server.ask(method, path, self.community.tokens[session], body))
            return 0 < responses[-1].status < 500

        self.watch.until(f"the restored site responds to {method} {path}", is_served)
        if (response := responses[-1]).status not in statuses:
            raise Violation(f"the restored site responds to {method} {path} with {response.status} {response.body[:200]!r}")
        return response
