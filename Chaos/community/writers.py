"""Members who post, edit, delete, block, leave their group and sign out. They tell the model about each change before they send it."""

import hashlib
import random
import struct
import threading
import time
import zlib
from collections.abc import Callable
from urllib.parse import urlsplit

from cluster import Cluster
from community import Picture, text
from model import AUTHORS, FOLLOWER, GROUP, Floor, Kind, Post
from readers import Readers
from server_process import Server
from servers import Response
from servers.forms import MULTIPART, multipart

VISIBILITIES = ("public", "private", "direct", "group")


def random_picture(dice: random.Random) -> bytes:
    """A PNG of 16 by 16 pixels."""
    rows = b"".join(b"\0" + dice.randbytes(16 * 3) for _ in range(16))
    chunks = [b"IHDR" + struct.pack(">IIBBBBB", 16, 16, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(rows), b"IEND"]
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(one) - 4) + one + struct.pack(">I", zlib.crc32(one)) for one in chunks)


class Writers:
    """Each change returns whether it was acknowledged."""

    def __init__(self, cluster: Cluster, readers: Readers, dice: random.Random) -> None:
        self.cluster, self.readers, self.dice = cluster, readers, dice
        self.community, self.model = readers.community, readers.model
        # The model needs one change at a time. Hold this to keep all others from writing.
        self.turn = threading.RLock()
        self.count = 0

    def change(self, server: Server, kind: Kind, subject: Post | str, send: Callable[[int], Response]) -> bool:
        with self.turn:
            with self.readers.lock:
                change = self.model.begin(kind, subject)
            if (response := send(change.position)).status != 200:
                return False
            with self.readers.lock:
                if isinstance(subject, Post):
                    self.community.ids[subject] = response.json()["id"]
                self.model.acknowledge(change, time.time())
                self.readers.raise_floor(server, Floor(0, frozenset([change])))
            self.count += 1
            return True

    def upload(self, server: Server, token: str) -> Picture | None:
        response = server.ask("POST", "/api/v1/media", token, multipart({"file": random_picture(self.dice)}), MULTIPART)
        if response.status != 200:
            return None
        path = urlsplit(response.json()["url"])._replace(scheme="", netloc="").geturl()
        stored = server.ask("GET", path, token)
        return Picture(response.json()["id"], path, hashlib.sha256(stored.body).hexdigest()) if stored.status == 200 else None

    def post(self, server: Server, author: str = "", visibility: str = "", has_picture: bool = False) -> bool:
        author = author or self.dice.choice(AUTHORS)
        token = self.community.token(author)
        picture = self.upload(server, token) if has_picture else None
        if has_picture and not picture:
            return False
        with self.turn:
            post = Post(len(self.community.posts), author, visibility or self.dice.choice(VISIBILITIES))
            self.community.posts.append(post)
            if picture:
                self.community.pictures[post] = picture
            return self.write(server, post, "POST", "/api/v1/statuses")

    def write(self, server: Server, post: Post, method: str, path: str) -> bool:
        token, picture = self.community.token(post.author), self.community.pictures.get(post)
        # Only the text names the group, so a server that had forgotten the group would publish the post.
        visibility = "public" if post.visibility == "group" else post.visibility
        fields = {"visibility": visibility, "media_ids": [picture.id] if picture else []}
        return self.change(server, "write", post, lambda version: server.ask(method, path, token, fields | {"status": text(post, version)}))

    def changeable(self) -> list[Post]:
        return [post for post in self.community.posts if post not in self.community.keepsakes and self.model.is_settled(post)]

    def edit(self, server: Server, author: str) -> bool:
        """Prefers old posts that the follower could read."""
        with self.turn:
            posts = [post for post in self.changeable() if post.author == author and post.visibility != "direct"]
            if not posts:
                return self.post(server, author, "private")
            post = self.dice.choice(posts[:4])
            return self.write(server, post, "PUT", f"/api/v1/statuses/{self.community.ids[post]}")

    def delete(self, server: Server) -> bool:
        with self.turn:
            if not (posts := self.changeable()):
                return self.post(server)
            post = self.dice.choice(posts)
            path, token = f"/api/v1/statuses/{self.community.ids[post]}", self.community.token(post.author)
            return self.change(server, "delete", post, lambda _: server.ask("DELETE", path, token))

    def block(self, server: Server, author: str) -> bool:
        path, token = f"/api/v1/accounts/{self.community.accounts[FOLLOWER]}/block", self.community.token(author)
        return self.once(server, "block", author, lambda _: server.ask("POST", path, token, {}))

    def leave(self, server: Server) -> bool:
        """The follower leaves the group, or its owner removes him."""
        method, action, member = self.dice.choice([("POST", "leave", FOLLOWER), ("DELETE", f"members?name={FOLLOWER}", AUTHORS[0])])
        path, token = f"/api/starling/groups/{self.community.group}/{action}", self.community.token(member)
        return self.once(server, "leave", GROUP, lambda _: server.ask(method, path, token))

    def sign_out(self, server: Server, author: str) -> bool:
        session = f"{author}'s phone"
        return self.once(server, "sign out", session, lambda _: server.ask("DELETE", "/api/starling/keys", self.community.tokens[session]))

    def once(self, server: Server, kind: Kind, subject: str, send: Callable[[int], Response]) -> bool:
        with self.turn:
            return bool(self.model.history(subject)) or self.change(server, kind, subject, send)

    def anywhere(self, change: Callable[[Server], bool]) -> bool:
        """Chooses a ready server, as a load balancer would."""
        with self.turn:
            server = self.dice.choice(self.cluster.servers)
            return server.is_ready() and change(server)

    def insist(self, change: Callable[[Server], bool]) -> None:
        self.cluster.watch.until("a change is acknowledged", lambda: self.anywhere(change))

    def change_something(self) -> None:
        """The first author's block and sign-out are left for `withdraw`."""
        weights: dict[Callable[[Server], bool], int] = {
            self.post: 12,
            lambda server: self.post(server, has_picture=True): 1,
            lambda server: self.edit(server, self.dice.choice(AUTHORS)): 12,
            self.delete: 8,
            self.leave: 1,
            lambda server: self.block(server, AUTHORS[1]): 1,
            lambda server: self.sign_out(server, AUTHORS[1]): 1,
        }
        self.anywhere(self.dice.choices(list(weights), list(weights.values()))[0])

    def withdraw(self) -> None:
        """Makes one change of each kind, so that any earlier view shows something that it must not."""
        with self.turn:
            self.insist(lambda server: self.post(server, AUTHORS[1], "group"))
            self.insist(self.leave)
            self.insist(self.delete)
            self.insist(lambda server: self.sign_out(server, AUTHORS[0]))
            self.insist(lambda server: self.block(server, AUTHORS[0]))
            self.insist(lambda server: self.edit(server, AUTHORS[0]))
            self.insist(self.post)
