"""The members of script/bench live: what they do in a browser or an app, and the requests that this takes."""

import json
import random
import re
import socket
import time
import urllib.parse
from collections.abc import Mapping
from typing import NamedTuple

import mix_steps
from failure import Failure
from live_connections import Reply, connect, exchange
from microblog import PASSWORD

# Of a hundred actions.
ACTIONS = {"home": 30, "marker": 25, "thread": 12, "like": 12, "notifications": 10, "profile": 5, "search": 2, "post": 2, "reply": 2}
FOLLOWS = 50


class Audience(NamedTuple):
    word: str  # that begins an app's post
    option: str  # in the form's menu of readers


class Member:
    """Stays at one server. Each has a loopback address of its own, because a server lets addresses take turns."""

    def __init__(self, number: int, port: int, has_app: bool) -> None:
        self.name, self.port, self.has_app = f"member{number}", port, has_app
        self.address = f"127.1.{number // 250}.{number % 250 + 1}"
        self.random = random.Random(number)
        # The people whose posts the member opens, likes and replies to.
        self.neighbours: list[Member] = []
        # Each new post goes to one of these. Without any, it is public.
        self.audiences: list[Audience] = []
        self.cookie = self.form_token = self.key = self.account = self.newest_post = ""

    async def send(self, connection: socket.socket, path: str, body: str | None = None) -> Reply:
        """A body makes the request a POST."""
        lines = [f"{'GET' if body is None else 'POST'} {path} HTTP/1.1", f"Host: 127.0.0.1:{self.port}", "Accept-Encoding: gzip"]
        if not path.startswith(("/api/", "/v1/")):
            lines += [f"Cookie: {self.cookie}", "Accept: text/html", "Sec-Fetch-Site: same-origin"]
            # The page's script asks only for the changed post. Earlier releases still redirect to the whole page.
            lines += ["Prefer: return=minimal"] if path.endswith("/favourite") else []
        elif self.key:
            lines.append(f"Authorization: Bearer {self.key}")
        if body is not None:
            kind = "json" if body.startswith("{") else "x-www-form-urlencoded"
            lines += [f"Content-Type: application/{kind}", f"Content-Length: {len(body)}"]
        reply = await exchange(connection, "\r\n".join([*lines, "", body or ""]).encode())
        # A redirect is a success only for a form, and not if it asks the member to sign in.
        is_led_on = reply.status == "303" and body is not None and not reply.headers("location")[0].startswith("/login")
        # Two markers of one member have overlapped. Apps and the page's script ignore that.
        is_overtaken = reply.status == "409" and path in ("/api/v1/markers", "/home/marker")
        if not reply.status.startswith("2") and not is_led_on and not is_overtaken:
            raise Failure(f"{lines[0]} got {reply.status}")
        return reply

    async def ask(self, path: str, body: Mapping[str, str] | str | None = None) -> Reply:
        with connect(self.address, self.port) as connection:
            return await self.send(connection, path, urllib.parse.urlencode(body) if isinstance(body, Mapping) else body)

    async def open_stream(self) -> socket.socket:
        connection = connect(self.address, self.port)
        try:
            await self.send(connection, "/api/v1/streaming/user" if self.has_app else f"/live?list=home&from={self.newest_at_home()}")
        except BaseException:
            connection.close()
            raise
        return connection

    async def sign_up(self) -> None:
        login = {"name": self.name, "password": PASSWORD}
        cookies = (await self.ask("/signup", login)).headers("set-cookie")
        self.cookie = "; ".join(cookie.partition(";")[0] for cookie in cookies)
        self.key = json.loads((await self.ask("/api/starling/keys", login)).text())["token"]
        for _ in range(2):
            await self.post_by_app({})
        if not self.has_app:
            await self.read_form_token()

    async def read_form_token(self) -> None:
        self.form_token = re.findall(r'name="?token"? value="?([^"\s>]+)', (await self.ask("/bookmarks")).text())[0]

    async def follow(self, members: list["Member"]) -> None:
        """One transaction saves the time of fifty requests."""
        chosen = self.random.sample(members, min(len(members), FOLLOWS + 1))
        self.neighbours = [other for other in chosen if other is not self][:FOLLOWS]
        steps = [{"write": {"space": "relations", "tuple": ["follow", self.name, other.name]}} for other in self.neighbours]
        await self.ask("/v1/statements", json.dumps({"alternatives": [{"steps": steps}]}))

    def newest_at_home(self) -> str:
        return max((other.newest_post for other in self.neighbours), key=int)

    def post_page(self) -> str:
        return f"/@{self.name}/{self.newest_post}"

    def message(self) -> str:
        return " ".join(self.random.choices(mix_steps.WORDS, k=22))

    async def post_by_app(self, more: Mapping[str, str]) -> None:
        # A reply stays in its group by itself.
        word = f"{self.random.choice(self.audiences).word} " if self.audiences and not more else ""
        status = json.loads((await self.ask("/api/v1/statuses", {"status": word + self.message(), **more})).text())
        self.newest_post, self.account = status["id"], status["account"]["id"]

    async def act(self, action: str) -> list[float]:
        """Returns the times at which the action's requests ended."""
        other, word = self.random.choice(self.neighbours), self.random.choice(mix_steps.WORDS)
        reads = {
            "home": ("/home", "/api/v1/timelines/home?limit=40"),
            "thread": (other.post_page(), f"/api/v1/statuses/{other.newest_post}/context"),
            "notifications": ("/notifications", "/api/v2/notifications"),
            "profile": (f"/@{other.name}", f"/api/v1/accounts/{other.account}/statuses"),
            "search": (f"/search?q={word}", f"/api/v2/search?q={word}"),
        }
        ends = []
        if action in reads:
            await self.ask(reads[action][self.has_app])
        elif self.has_app:
            await self.write_by_app(action, other.newest_post)
        elif page := await self.write_by_form(action, other):
            ends.append(time.monotonic())
            await self.ask(page)
        return [*ends, time.monotonic()]

    async def write_by_app(self, action: str, post: str) -> None:
        if action == "marker":
            await self.ask("/api/v1/markers", {"home[last_read_id]": self.newest_at_home()})
        elif action == "like":
            await self.ask(f"/api/v1/statuses/{post}/favourite", {})
        else:
            await self.post_by_app({"in_reply_to_id": post} if action == "reply" else {})

    async def write_by_form(self, action: str, other: "Member") -> str:
        """Returns the page that the browser loads next, if any."""
        post = other.newest_post
        if action == "marker":
            path, fields = "/home/marker", {"post": self.newest_at_home()}
        elif action == "like":
            path, fields = f"/posts/{post}/favourite", {"set": "1", "back": "/home"}
        else:
            path, fields = "/posts", {"message": self.message(), "key": self.random.randbytes(16).hex(), "back": "/home"}
            if action == "reply":
                fields |= {"answers": post, "back": other.post_page()}
            elif self.audiences:
                fields["visibility"] = self.random.choice(self.audiences).option
        page, _, anchor = "".join((await self.ask(path, {"token": self.form_token, **fields})).headers("location")).partition("#")
        if path == "/posts" and anchor.startswith("post-"):
            self.newest_post = anchor.removeprefix("post-")
        return page
