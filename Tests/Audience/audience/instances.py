"""A mock of the other instances, on the loopback interface."""

import base64
import email.utils
import hashlib
import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Self
from urllib.parse import parse_qs, urlsplit

from .model import REMOTE

HOST = "blog.example"
ACTIVITY = "application/activity+json"
CONTEXT = {"@context": "https://www.w3.org/ns/activitystreams"}


def host_of(person: str) -> str:
    return person.partition("@")[2].encode("idna").decode()


def actor_of(person: str) -> str:
    return f"https://{host_of(person)}/actor"


def openssl(*arguments: str | Path, given: str = "") -> bytes:
    return subprocess.run(["openssl", *arguments], input=given.encode(), capture_output=True, check=True).stdout


class Instances(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.key = folder / "instances.pem"
        openssl("genrsa", "-out", self.key, "2048")
        self.public_key = openssl("rsa", "-in", self.key, "-pubout").decode()
        self.people = {host_of(person): person for person in REMOTE}
        self.inboxes: dict[str, list[str]] = {person: [] for person in REMOTE}
        routes = ",".join(f"{host}=http://127.0.0.1:{self.server_port}" for host in self.people)
        self.options = ["--public-address", f"https://{HOST}", "--outgoing-host", routes]

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def received(self, person: str) -> str:
        return "\n".join(self.inboxes[person])

    def signed(self, person: str, path: str, body: bytes = b"") -> dict[str, str]:
        """The headers of this person's request to the site."""
        headers = {"host": HOST, "date": email.utils.formatdate(usegmt=True)}
        if body:
            headers["digest"] = "SHA-256=" + base64.b64encode(hashlib.sha256(body).digest()).decode()
        covered = {"(request-target)": f"{'post' if body else 'get'} {path}", **headers}
        proof = openssl("dgst", "-sha256", "-sign", self.key, given="\n".join(f"{name}: {value}" for name, value in covered.items()))
        signature = f'keyId="{actor_of(person)}#key",headers="{" ".join(covered)}",signature="{base64.b64encode(proof).decode()}"'
        return headers | {"signature": signature, "content-type" if body else "accept": ACTIVITY}


class Handler(BaseHTTPRequestHandler):
    server: Instances

    def do_GET(self) -> None:
        person, address = self.server.people[self.headers["Host"]], urlsplit(self.path)
        name, actor = person.partition("@")[0], actor_of(person)
        subject = f"acct:{name}@{host_of(person)}"
        if parse_qs(address.query.lower()).get("resource") == [subject]:
            self.reply(200, {"subject": subject, "links": [{"rel": "self", "type": ACTIVITY, "href": actor}]}, "application/jrd+json")
        elif address.path == "/actor":
            key = {"id": f"{actor}#key", "owner": actor, "publicKeyPem": self.server.public_key}
            self.reply(200, CONTEXT | {"id": actor, "type": "Person", "preferredUsername": name, "inbox": f"{actor}/in", "publicKey": key})
        else:
            self.reply(404, {})

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.inboxes[self.server.people[self.headers["Host"]]].append(body.decode())
        self.reply(202, {})

    def reply(self, status: int, document: object, kind: str = ACTIVITY) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Logs nothing."""
