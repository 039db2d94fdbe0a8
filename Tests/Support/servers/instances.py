"""A mock of the other hosts that a site talks to: ActivityPub instances, and also relays, blocklists and push services.

It listens on the loopback interface, and the setting `outgoing-host` sends the servers' requests there.
"""

import base64
import contextlib
import email.utils
import hashlib
import json
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Collection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, NamedTuple, Self
from urllib.parse import parse_qs, urlsplit

from .server import Response, Server
from .waiting import Failed

HOST = "blog.example"
SITE = f"https://{HOST}"
ACTIVITY = "application/activity+json"
CONTEXT = {"@context": "https://www.w3.org/ns/activitystreams"}
# Seconds for which the mock asks to be left alone when it refuses a request.
RETRY_AFTER = 900

Document = dict[str, Any]


class Delivery(NamedTuple):
    """A POST request that the mock received."""

    host: str
    path: str
    headers: dict[str, str]
    body: bytes


def openssl(*arguments: str | Path, given: bytes = b"") -> bytes:
    result = subprocess.run(["openssl", *arguments], input=given, capture_output=True)
    if result.returncode:
        raise Failed(f"openssl {arguments[0]} has failed: {result.stderr.decode().strip()}")
    return result.stdout


def digest(body: bytes) -> str:
    return "SHA-256=" + base64.b64encode(hashlib.sha256(body).digest()).decode()


def signed_text(target: str, headers: dict[str, str], names: list[str]) -> bytes:
    """The text that the HTTP signature covers. `target` is the method in lower case and the path."""
    known = {**headers, "(request-target)": target}
    return "\n".join(f"{name}: {known[name]}" for name in names).encode()


def is_signed(delivery: Delivery, public_key: str) -> bool:
    """Whether the owner of this key signed the request and its body."""
    parts = dict(re.findall(r'(\w+)="([^"]*)"', delivery.headers.get("signature", "")))
    names = parts.get("headers", "").split()
    if "digest" not in names or delivery.headers.get("digest") != digest(delivery.body):
        return False
    with tempfile.TemporaryDirectory() as folder:
        key, signature = Path(folder, "key"), Path(folder, "signature")
        key.write_text(public_key)
        signature.write_bytes(base64.b64decode(parts["signature"]))
        text = signed_text(f"post {delivery.path}", delivery.headers, names)
        try:
            openssl("dgst", "-sha256", "-verify", key, "-signature", signature, given=text)
        except Failed:
            return False
    return True


def host_of(name: str) -> str:
    """The host of a full name such as bea@b.example, in ASCII."""
    return name.partition("@")[2].encode("idna").decode()


def actor_id(name: str) -> str:
    return f"https://{host_of(name)}/users/{name.partition('@')[0]}"


class Instances(ThreadingHTTPServer):
    """Serves during a `with` block. Start the site's servers with its `options`."""

    request_queue_size = 128

    def __init__(
        self, key: Path, hosts: Collection[str] = (), *, people: Collection[str] = (), port: int = 0, now: Callable[[], float] = time.time
    ) -> None:
        """All actors sign with the `key`, which is made if the file is missing.

        - hosts: at these, every name is a person's.
        - people: the full names of the only people at further hosts.
        """
        super().__init__(("127.0.0.1", port), Handler)
        self.key, self.hosts, self.actors, self.now = key, hosts, set(map(actor_id, people)), now
        if not key.exists():
            openssl("genrsa", "-out", key, "2048")
        self.public_key = openssl("rsa", "-in", key, "-pubout").decode()
        routes = [f"{host}=http://127.0.0.1:{self.server_port}" for host in sorted({*hosts, *map(host_of, people)})]
        self.options = ["--public-address", SITE, "--outgoing-host", ",".join(routes)]
        # By host, the status with which it refuses POST requests.
        self.refusals: dict[str, int] = {}
        # By URL, the body and the content type of further documents.
        self.documents: dict[str, tuple[bytes, str]] = {}
        # By URL, the event until which a document is held back.
        self.held: dict[str, threading.Event] = {}
        self.accepted: list[Delivery] = []
        self.refused: list[Delivery] = []

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def has(self, name: str) -> bool:
        return host_of(name) in self.hosts or actor_id(name) in self.actors

    def actor(self, name: str) -> Document:
        """The actor with this full name."""
        user, host, actor = name.partition("@")[0], host_of(name), actor_id(name)
        return CONTEXT | {
            "id": actor,
            "type": "Person",
            "preferredUsername": user,
            "name": user.capitalize(),
            "summary": f"<p>I live at {host}.</p>",
            "inbox": f"{actor}/inbox",
            "followers": f"{actor}/followers",
            "endpoints": {"sharedInbox": f"https://{host}/inbox"},
            "publicKey": {"id": f"{actor}#main-key", "owner": actor, "publicKeyPem": self.public_key},
        }

    def publish(self, document: Document) -> None:
        """Serves an ActivityPub object at its id."""
        self.documents[document["id"]] = json.dumps(CONTEXT | document).encode(), ACTIVITY

    def inbox(self, name: str) -> list[str]:
        """The bodies that this person's host has accepted."""
        host = host_of(name)
        return [delivery.body.decode() for delivery in self.accepted if delivery.host == host]

    def received(self, name: str) -> str:
        return "\n".join(self.inbox(name))

    def deliver(self, server: Server, activity: Document) -> Response:
        """Posts an activity to the site's inbox, with its actor's signature."""
        body = json.dumps(activity).encode()
        headers = self.signed(activity["actor"], "post /inbox", digest=digest(body))
        return server.request("POST", "/inbox", body, headers | {"content-type": ACTIVITY})

    def fetch(self, server: Server, name: str, path: str) -> Response:
        """Asks the site for an object, with this person's signature."""
        return server.request("GET", path, headers=self.signed(actor_id(name), f"get {path}") | {"accept": ACTIVITY})

    def signed(self, actor: str, target: str, **more: str) -> dict[str, str]:
        headers = {"host": HOST, "date": email.utils.formatdate(self.now(), usegmt=True), **more}
        names = ["(request-target)", *headers]
        proof = base64.b64encode(openssl("dgst", "-sha256", "-sign", self.key, given=signed_text(target, headers, names))).decode()
        parts = {"keyId": f"{actor}#main-key", "algorithm": "rsa-sha256", "headers": " ".join(names), "signature": proof}
        return headers | {"signature": ",".join(f'{name}="{value}"' for name, value in parts.items())}


class Handler(BaseHTTPRequestHandler):
    """Answers one request to the mock."""

    server: Instances

    def do_GET(self) -> None:
        host, address = self.headers["Host"], urlsplit(self.path)
        url, account = f"https://{host}{address.path}", parse_qs(address.query.lower()).get("resource", [""])[0].removeprefix("acct:")
        if document := self.server.documents.get(url):
            self.reply(200, *document, release=self.server.held.get(url))
        elif address.path == "/.well-known/webfinger" and self.server.has(account):
            link = {"rel": "self", "type": ACTIVITY, "href": actor_id(account)}
            self.reply(200, json.dumps({"subject": f"acct:{account}", "links": [link]}).encode(), "application/jrd+json")
        elif (user := re.fullmatch(r"/users/([\w.-]+)", address.path)) and self.server.has(name := f"{user[1]}@{host}"):
            self.reply(200, json.dumps(self.server.actor(name)).encode(), ACTIVITY)
        else:
            self.reply(404)

    def do_POST(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        delivery = Delivery(headers["host"], self.path, headers, self.rfile.read(int(headers["content-length"])))
        refusal = self.server.refusals.get(delivery.host)
        (self.server.refused if refusal else self.server.accepted).append(delivery)
        self.reply(refusal or 201)

    def reply(self, status: int, body: bytes = b"", kind: str = "text/plain", release: threading.Event | None = None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        if status == 503:
            self.send_header("Retry-After", str(RETRY_AFTER))
        # The site may have hung up.
        with contextlib.suppress(OSError):
            self.end_headers()
            # A byte each second keeps the site from giving up on a silent host.
            while release and body and not release.wait(1):
                self.wfile.write(body[:1])
                body = body[1:]
            self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Logs nothing."""
