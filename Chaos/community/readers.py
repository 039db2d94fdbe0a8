"""Members and visitors who read at any server. The model checks each response."""

import hashlib
import random
import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from itertools import product
from typing import Any

from community import SESSIONS, Community
from model import AUTHORS, FOLLOWER, Floor, Post, Violation
from server_process import Server
from servers import Response
from watch import Watch


class Readers:
    """Each read returns whether the server has served it. During a fault, a server may respond with 5xx, or not at all."""

    def __init__(self, community: Community, watch: Watch, is_restored: bool = False) -> None:
        self.community, self.model, self.watch, self.is_restored = community, community.model, watch, is_restored
        # Guards the model and the floors.
        self.lock = threading.RLock()
        self.count = 0

    def floor(self, server: Server) -> Floor:
        return self.community.floors.get(server.name, Floor())

    def raise_floor(self, server: Server, proof: Floor) -> None:
        with self.lock:
            if not self.is_restored:
                self.community.floors[server.name] = self.floor(server) | proof

    @contextmanager
    def checking(self, server: Server, path: str) -> Iterator[None]:
        """The trial goes on after a wrong response, because later ones may show more."""
        with self.lock:
            try:
                yield
            except Violation as violation:
                self.watch.report(f"{violation}. At {server.name}: GET {path}")

    def get(self, server: Server, path: str, session: str | None) -> Response:
        floor = self.floor(server)
        response = server.ask("GET", path, self.community.tokens[session] if session else None)
        with self.checking(server, path):
            if response.status in (200, 404) or (session and response.status == 401):
                self.count += 1
                if session:
                    self.raise_floor(server, self.model.check_session(floor, session, response.status != 401))
            elif 0 < response.status < 500:
                raise Violation(f"the response is {response.status} {response.body[:200]!r}")
        return response

    def check(self, server: Server, floor: Floor, session: str | None, statuses: list[Any], expected: list[Post]) -> None:
        """Checks the statuses of a response, and the absence of any expected post."""
        versions: dict[Post, int | None] = dict.fromkeys(expected)
        # `Event` checks the only poll.
        for status in (status for status in statuses if not status["poll"]):
            post, version = self.community.identify(status["content"])
            versions[post] = version
            if self.community.ids.setdefault(post, status["id"]) != status["id"]:
                raise Violation(f"{post} exists twice")
            if post in self.community.pictures and not status["media_attachments"] and self.model.is_settled(post):
                raise Violation(f"{post} lacks its picture")
        for post, shown in versions.items():
            self.raise_floor(server, self.model.check_post(floor, post, SESSIONS[session] if session else None, shown))

    def read_post(self, server: Server, session: str | None, post: Post) -> bool:
        floor, path = self.floor(server), f"/api/v1/statuses/{self.community.ids[post]}"
        response = self.get(server, path, session)
        if response.status in (200, 404):
            with self.checking(server, path):
                self.check(server, floor, session, [response.json()] if response.status == 200 else [], [post])
        return response.status in (200, 401, 404)

    def read_profile(self, server: Server, session: str | None, author: str) -> bool:
        """A linearizable list must have all acknowledged posts that the reader may read."""
        with self.lock:
            floor = self.floor(server) if self.is_restored else self.floor(server) | self.model.latest()
            expected = [post for post in self.community.posts if post.author == author]
        status, statuses = self.list_profile(server, session, author)
        if status in (200, 404):
            with self.checking(server, self.profile_path(author)):
                self.check(server, floor, session, statuses, expected)
        return status in (200, 401, 404)

    def profile_path(self, author: str) -> str:
        return f"/api/v1/accounts/{self.community.accounts[author]}/statuses?consistency=linearizable&limit=40"

    def list_profile(self, server: Server, session: str | None, author: str) -> tuple[int, list[Any]]:
        """The status of the last response, and the posts of all pages."""
        page = path = self.profile_path(author)
        statuses = []
        while (response := self.get(server, page, session)).status == 200:
            statuses += response.json()
            if not (older := re.search(r'(max_id=\d+)[^>]*>; rel="next"', response.headers.get("Link", ""))):
                break
            page = f"{path}&{older[1]}"
        return response.status, statuses

    def search(self, server: Server, session: str, post: Post) -> bool:
        """Returns whether the post was found. The search may lag, but must show nothing that is outdated or forbidden."""
        floor, path = self.floor(server), f"/api/v2/search?type=statuses&q=note+{post.number}"
        response = self.get(server, path, session)
        statuses = response.json()["statuses"] if response.status == 200 else []
        with self.checking(server, path):
            self.check(server, floor, session, statuses, [])
        return any(status["id"] == self.community.ids[post] for status in statuses)

    def read_picture(self, server: Server, post: Post) -> bool:
        picture = self.community.pictures[post]
        response = server.ask("GET", picture.path, self.community.token(post.author))
        with self.checking(server, picture.path):
            if response.status == 200 and hashlib.sha256(response.body).hexdigest() != picture.sha256:
                raise Violation(f"the picture of {post} has changed")
        return response.status == 200

    def known_posts(self) -> list[Post]:
        """The posts whose ids are known, the last changed one first."""
        with self.lock:
            subjects = dict.fromkeys(change.subject for change in reversed(self.model.changes))
            return [post for post in subjects if isinstance(post, Post) and post in self.community.ids]

    def read_something(self, server: Server, dice: random.Random) -> None:
        posts = self.known_posts()
        post, session, kind = dice.choice(dice.choice([posts, posts[:6]])), dice.choice([*SESSIONS, None]), dice.random()
        if kind < 0.1:
            self.read_profile(server, session, post.author)
        elif kind < 0.2 and session:
            self.search(server, session, post)
        elif kind < 0.3:
            self.read_picture(server, dice.choice(list(self.community.pictures)))
        else:
            self.read_post(server, session, post)

    def read_recent(self, server: Server) -> None:
        """Reads the last changes as those whom they shut out. All ask at once, because a server may take seconds for each refusal."""
        reads = list(product([f"{FOLLOWER}'s laptop", f"{AUTHORS[0]}'s phone", None], self.known_posts()[:5]))
        with ThreadPoolExecutor(len(reads)) as pool:
            list(pool.map(lambda read: self.read_post(server, *read), reads))
        self.watch.sleep(0.3)

    def read_everything(self, server: Server) -> None:
        """The server must serve both profiles to everybody, all pictures, and searches for the oldest and the newest post."""
        until, name = self.watch.until, server.name
        for session in (*SESSIONS, None):
            for author in AUTHORS:
                until(f"{name} lists {author}'s posts for {session or 'a visitor'}", partial(self.read_profile, server, session, author))
        settled = [post for post in self.community.posts if post in self.community.ids and self.model.is_settled(post)]
        for post in settled:
            if post in self.community.pictures:
                until(f"{name} serves the picture of {post}", partial(self.read_picture, server, post))
        for post in settled[:1] + settled[-1:]:
            until(f"{name} finds {post} in a search", partial(self.search, server, f"{post.author}'s laptop", post))
