"""A mock of a push service, and of the phones behind it."""

import base64
import hmac
import json
import subprocess
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from email.message import Message
from functools import cached_property
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Self

HOST = "push.example"
# The base point of P-256, whose private key is 1. So the shared secret is the sender's x coordinate, and needs no library.
PUBLIC_KEY = bytes.fromhex(
    "046b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c2964fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"
)
SECRET = b"sixteen letters!"


def hkdf(salt: bytes, material: bytes, info: bytes) -> bytes:
    return hmac.digest(hmac.digest(salt, material, "sha256"), info + b"\1", "sha256")


@dataclass
class Push:
    phone: str
    body: bytes
    arrival: float  # by `time.monotonic`
    headers: Message

    @cached_property
    def message(self) -> Any:
        """Decrypts the body (RFC 8291). It does not verify the tag, and without that, GCM is CTR from block 2."""
        salt, server_key, record = self.body[:16], self.body[21:86], self.body[86:-16]
        material = hkdf(SECRET, server_key[1:33], b"WebPush: info\0" + PUBLIC_KEY + server_key)
        key, nonce = (hkdf(salt, material, b"Content-Encoding: %s\0" % name) for name in (b"aes128gcm", b"nonce"))
        command = ["openssl", "enc", "-d", "-aes-128-ctr", "-K", key[:16].hex(), "-iv", nonce[:12].hex() + "00000002"]
        return json.loads(subprocess.check_output(command, input=record).rpartition(b"\2")[0])


class PushService(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.options = ["--outgoing-host", f"{HOST}=http://127.0.0.1:{self.server_port}"]
        self.accepted: list[Push] = []

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    @staticmethod
    def subscription(phone: str) -> dict[str, object]:
        """The parameter of this name for `POST /api/v1/push/subscription`."""
        key, secret = (base64.urlsafe_b64encode(value).decode().rstrip("=") for value in (PUBLIC_KEY, SECRET))
        return {"endpoint": f"https://{HOST}/{phone}", "standard": True, "keys": {"p256dh": key, "auth": secret}}


class Handler(BaseHTTPRequestHandler):
    server: PushService

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            super().handle()

    def do_POST(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        if length and len(body := self.rfile.read(length)) == length:
            self.server.accepted.append(Push(self.path[1:], body, time.monotonic(), self.headers))
            self.wfile.write(b"HTTP/1.1 201 Created\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
