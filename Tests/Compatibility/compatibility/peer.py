"""A mock of all hosts that a federating cluster talks to: two ActivityPub servers, a relay, a blocklist and a push service.

It listens on the loopback interface, and the setting `outgoing-host` sends the servers' requests there.
"""

import base64
import email.utils
import hashlib
import json
import re
import subprocess
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, NamedTuple, Self
from urllib.parse import parse_qs, urlsplit

from servers import Failed

from .clock import Clock
from .cluster import Cluster

SITE = "https://blog.example"
HOSTS = ("b.example", "c.example", "relay.example", "lists.example", "push.example")
ACTIVITY = "application/activity+json"
CONTEXT = {"@context": "https://www.w3.org/ns/activitystreams"}
# A cluster has a hundred ports, and its servers use only the first 43.
PORT_OFFSET = 20
# Seconds for which the mock asks to be left alone when it refuses a request.
RETRY_AFTER = 900

Document = dict[str, Any]


class Delivery(NamedTuple):
    """A POST request that the mock received."""

    host: str
    path: str
    headers: dict[str, str]
    body: bytes


def openssl(*arguments: str | Path, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(["openssl", *arguments], input=given, capture_output=True)


def digest(body: bytes) -> str:
    return "SHA-256=" + base64.b64encode(hashlib.sha256(body).digest()).decode()


def signed_text(path: str, headers: dict[str, str], names: list[str]) -> bytes:
    """The text that the HTTP signature of a POST request covers."""
    known = {**headers, "(request-target)": f"post {path}"}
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
        text = signed_text(delivery.path, delivery.headers, names)
        return openssl("dgst", "-sha256", "-verify", key, "-signature", signature, given=text).returncode == 0


def actor_id(name: str) -> str:
    """The id of the actor with a full name such as bea@b.example."""
    user, host = name.split("@")
    return f"https://{host}/users/{user}"


class Peer(ThreadingHTTPServer):
    """The mock. All its actors have the same key, which is stored beside the cluster's data."""

    def __init__(self, cluster: Cluster, clock: Clock) -> None:
        port = int(cluster.http[cluster.names[0]].split(":")[1]) + PORT_OFFSET
        super().__init__(("127.0.0.1", port), Handler)
        self.cluster, self.clock, self.key = cluster, clock, cluster.folder / "peer.pem"
        if not self.key.exists():
            openssl("genrsa", "-out", self.key, "2048").check_returncode()
        self.public_key = openssl("rsa", "-in", self.key, "-pubout").stdout.decode()
        self.options = ["--public-address", SITE, "--outgoing-host", ",".join(f"{host}=http://127.0.0.1:{port}" for host in HOSTS)]
        # By host, the status with which it refuses POST requests.
        self.refusals: dict[str, int] = {}
        # By URL, the body and the content type of further documents.
        self.documents: dict[str, tuple[str, str]] = {}
        self.accepted: list[Delivery] = []
        self.refused: list[Delivery] = []

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def actor(self, name: str) -> Document:
        """The actor with this full name."""
        (user, host), actor = name.split("@"), actor_id(name)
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

    def send(self, activity: Document) -> int:
        """Signs an activity, posts it to the site's inbox, and returns the status of the response."""
        body = json.dumps(activity).encode()
        headers = {"host": urlsplit(SITE).netloc, "date": email.utils.formatdate(self.clock.now(), usegmt=True), "digest": digest(body)}
        names = ["(request-target)", *headers]
        signed = openssl("dgst", "-sha256", "-sign", self.key, given=signed_text("/inbox", headers, names))
        if signed.returncode:
            raise Failed(f"openssl cannot sign: {signed.stderr.decode().strip()}")
        parts = {"keyId": f"{activity['actor']}#main-key", "algorithm": "rsa-sha256", "headers": " ".join(names)}
        parts["signature"] = base64.b64encode(signed.stdout).decode()
        headers |= {"signature": ",".join(f'{name}="{value}"' for name, value in parts.items()), "content-type": ACTIVITY}
        return self.cluster.ask("POST", "/inbox", body, headers)[0]


class Handler(BaseHTTPRequestHandler):
    """Answers one request to the mock."""

    server: Peer

    def do_GET(self) -> None:
        host, address = self.headers["Host"], urlsplit(self.path)
        if address.path == "/.well-known/webfinger":
            subject = parse_qs(address.query)["resource"][0]
            link = {"rel": "self", "type": ACTIVITY, "href": actor_id(subject.removeprefix("acct:"))}
            self.reply(200, json.dumps({"subject": subject, "links": [link]}), "application/jrd+json")
        elif user := re.fullmatch(r"/users/(\w+)", address.path):
            self.reply(200, json.dumps(self.server.actor(f"{user[1]}@{host}")), ACTIVITY)
        elif document := self.server.documents.get(f"https://{host}{address.path}"):
            self.reply(200, *document)
        else:
            self.reply(404)

    def do_POST(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        delivery = Delivery(headers["host"], self.path, headers, self.rfile.read(int(headers["content-length"])))
        refusal = self.server.refusals.get(delivery.host)
        (self.server.refused if refusal else self.server.accepted).append(delivery)
        self.reply(refusal or 201)

    def reply(self, status: int, body: str = "", kind: str = "text/plain") -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body.encode())))
        if status == 503:
            self.send_header("Retry-After", str(RETRY_AFTER))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        """Logs nothing."""
