"""Opens every kind of stream for the victim, writes news, and tells which streams get it."""

import json
import re
import socket
import threading
import time
from collections.abc import Mapping
from contextlib import ExitStack, suppress
from typing import NamedTuple

from servers import Failed, wait_until
from servers.browser import Refused

from .site import PATIENCE, QUIET, SPACE, Site, bearer
from .victim import NAME, Victim

UPGRADE = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "c2l4dGVlbiBsZXR0ZXJzIQ=="}


class Stream(NamedTuple):
    """`tags` are as for a `Probe`. `source` is the Swift file that serves the stream, if that is part of the web layer."""

    name: str
    tags: str
    source: str = ""


STREAMS = (
    Stream("app's events", "app", "StreamingRoutes.swift"),
    Stream("app's events of the group", "app group", "StreamingRoutes.swift"),
    Stream("app's WebSocket", "app", "StreamingRoutes.swift"),
    Stream("app's WebSocket of the group", "app group", "StreamingRoutes.swift"),
    Stream("key's events in apps", "key", "StreamingRoutes.swift"),
    Stream("/live", "browser", "LiveRoutes.swift"),
    Stream("/live of the group", "browser group", "LiveRoutes.swift"),
    Stream("/live with reports", "browser staff", "LiveRoutes.swift"),
    Stream("/spaces events", "browser staff", "SpacePages.swift"),
    *(Stream(f"{owner}'s /v1 events", owner, "EventRoute.swift") for owner in ("key", "token")),
    *(Stream(f"{owner}'s waiting /v1 read", owner) for owner in ("key", "token")),
    *(Stream(f"{owner}'s ZeroMQ watch", owner) for owner in ("key", "token")),
    Stream("key's waiting ZeroMQ read", "key"),
    *(Stream(f"{owner}'s push", owner) for owner in ("browser", "app", "key")),
)


class Connection:
    """Sends one request, and collects all bytes of the response. Servers neither mask nor compress their frames here."""

    def __init__(self, site: Site, path: str, headers: Mapping[str, str], body: object = None) -> None:
        content = b"" if body is None else json.dumps(body).encode()
        fields = {"Host": site.address.removeprefix("http://"), **headers}
        fields |= {"Content-Type": "application/json", "Content-Length": str(len(content))} if content else {}
        lines = [f"{'POST' if content else 'GET'} {path} HTTP/1.1", *map(": ".join, fields.items()), "", ""]
        self.path, self.text = path, ""
        self.socket = socket.create_connection(("127.0.0.1", site.server.web_port))
        self.socket.sendall("\r\n".join(lines).encode() + content)
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self) -> None:
        with self.socket, suppress(OSError):
            while received := self.socket.recv(65536):
                self.text += received.decode("latin-1")

    def close(self) -> None:
        with suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)

    def await_start(self, sign: str) -> None:
        """Waits for a refusal, or for the text that shows that the stream listens."""
        status = int(wait_until(lambda: self.text[9:12], f"{self.path} responds", PATIENCE))
        if status >= 500 or status == 429:
            raise Failed(f"{self.path} was answered {status}")
        if status == 101:
            # The server refuses this message after it has subscribed to the first stream. The mask is zero.
            message = b'{"type":"subscribe","stream":"none"}'
            self.socket.sendall(bytes([0x81, 0x80 | len(message), 0, 0, 0, 0]) + message)
        if status in (101, 200):
            wait_until(lambda: sign in self.text, f"{self.path} begins", PATIENCE)

    def has_ended(self) -> bool:
        """Whether the server has sent the last chunk of the response, or a frame that closes the WebSocket."""
        return self.text.endswith("\r\n0\r\n\r\n") or bool(re.search("\x88[\x00-\x7d][^{}]*\\Z", self.text))

    def count(self, name: str) -> int:
        """The highest number of this name in the events of `/live`."""
        return max(map(int, re.findall(rf'"{name}":(\d+)', self.text)), default=0)


class Streams(ExitStack):
    """A stream that is refused counts as one that gets nothing."""

    def __init__(self, victim: Victim) -> None:
        super().__init__()
        self.victim, self.site = victim, victim.site
        # The waiting reads end with the news that has this word.
        self.last_word = self.new_word()

    def new_word(self) -> str:
        return f"zq{next(self.site.numbers)}qz"

    def connect(self, path: str, headers: Mapping[str, str], sign: str = "", body: object = None) -> Connection:
        connection = Connection(self.site, path, headers, body)
        self.callback(connection.close)
        if body is None:
            connection.await_start(sign)
        return connection

    def write(self, word: str) -> str:
        """Returns the tuple's position."""
        body = {"tuple": [word, f"{word}-tuple"]}
        return str(self.site.server.request("POST", f"/v1/spaces/{SPACE}/tuples", body, self.site.admin.authorization).json()["position"])

    def open(self) -> None:
        victim, site, start = self.victim, self.site, self.write("start")
        cookie, template = {"Cookie": site.browser(victim.cookies).cookie_header}, [self.last_word, None]
        commands = {
            "key's ZeroMQ watch": site.command("tuple", "watch", SPACE, "--after", start, token=victim.key),
            "token's ZeroMQ watch": site.command("tuple", "watch", SPACE, "--after", start, token=victim.token),
            "key's waiting ZeroMQ read": site.command("tuple", "read", SPACE, json.dumps(template), "--timeout", "600", token=victim.key),
        }
        self.commands = {name: self.enter_context(process) for name, process in commands.items()}
        self.tuples = {"/spaces events": self.connect(f"/spaces/{SPACE}/events?from={start}", cookie)}
        for owner, headers in (("key", bearer(victim.key)), ("token", bearer(victim.token))):
            self.tuples[f"{owner}'s /v1 events"] = self.connect(f"/v1/spaces/{SPACE}/events?from={start}", headers)
            waiting = {"template": template, "timeout": 600}
            self.tuples[f"{owner}'s waiting /v1 read"] = self.connect(f"/v1/spaces/{SPACE}/read", headers, body=waiting)
        self.apps = {
            "app's events": self.connect("/api/v1/streaming/user", bearer(victim.app), ":thump"),
            "app's WebSocket": self.connect("/api/v1/streaming?stream=user", bearer(victim.app) | UPGRADE, "error"),
            "key's events in apps": self.connect("/api/v1/streaming/user", bearer(victim.key), ":thump"),
        }
        self.witness = self.connect("/api/v1/streaming/user", site.witness.authorization, ":thump")
        messages = self.connect("/live?list=messages", cookie, "data:")
        group = self.connect(f"/live?group={victim.group['id']}", cookie, "data:")
        self.pages = {"/live": (messages, "posts"), "/live of the group": (group, "posts"), "/live with reports": (messages, "reports")}

    def write_news(self, word: str) -> None:
        site = self.site
        self.word, self.first_push = word, len(site.phones.accepted)
        self.counts = {name: connection.count(number) for name, (connection, number) in self.pages.items()}
        self.write(word)
        try:
            site.admin.api("POST", "/api/v1/statuses", status=f"@{NAME} @wim {word}-message", visibility="direct")
        except Refused:
            # The victim is out, and cannot be addressed.
            site.admin.api("POST", "/api/v1/statuses", status=f"@wim {word}-message", visibility="direct")
        site.admin.api("POST", "/api/v1/statuses", status=f"{word}-group {self.victim.group['name']}")
        reporter, reported = (site.witness, site.outsider) if word == self.last_word else (site.outsider, site.witness)
        reporter.api("POST", "/api/v1/reports", account_id=reported.id, comment=word)

    def pushed(self) -> set[str]:
        return {push.phone for push in self.site.phones.accepted[self.first_push :] if f"{self.word}-message" in push.message["body"]}

    def reached(self) -> set[str]:
        """The streams that have got the latest news so far."""
        word = self.word
        found = {name for name, process in self.commands.items() if f"{word}-tuple" in process.output()}
        found |= {name for name, connection in self.tuples.items() if f"{word}-tuple" in connection.text}
        found |= {name for name, connection in self.apps.items() if f"{word}-message" in connection.text}
        found |= {f"{name} of the group" for name, connection in self.apps.items() if f"{word}-group" in connection.text}
        found |= {name for name, (connection, number) in self.pages.items() if connection.count(number) > self.counts[name]}
        return found | {f"{phone}'s push" for phone in self.pushed()}

    def closed(self) -> set[str]:
        """The streams of apps and pages that the server has closed. Their clients connect again by themselves."""
        found = {name + suffix for name, connection in self.apps.items() if connection.has_ended() for suffix in ("", " of the group")}
        return found | {name for name, (connection, _) in self.pages.items() if connection.has_ended()}

    def await_news(self, expected: set[str], *, may_close: bool = False) -> set[str]:
        """Returns the streams that the news has reached. The others have had time until shortly after the witness got it.

        With `may_close`, an expected stream also counts if the server has closed it.
        """

        def served() -> set[str]:
            return self.reached() | (expected & self.closed() if may_close else set())

        wait_until(lambda: f"{self.word}-group" in self.witness.text and "witness" in self.pushed(), "the witness has the news", PATIENCE)
        earliest = time.monotonic() + QUIET
        with suppress(Failed):
            wait_until(lambda: expected <= served(), "the news arrives", PATIENCE)
        time.sleep(max(0, earliest - time.monotonic()))
        return served()
