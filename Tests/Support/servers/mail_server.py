"""A mock of an SMTP server with TLS and a login. It listens on the loopback interface, and passes nothing on."""

import base64
import email
import email.policy
import socket
import ssl
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from email.message import EmailMessage
from functools import cached_property
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, Self

from .instances import openssl

LOGIN, PASSWORD = "club", "the postman rings"


@dataclass
class Mail:
    sender: str
    recipient: str
    source: bytes
    arrival: float  # by `time.monotonic`

    @cached_property
    def message(self) -> EmailMessage:
        return email.message_from_bytes(self.source, policy=email.policy.default)

    @cached_property
    def text(self) -> str:
        return str(self.message.get_content())


class MailServer(ThreadingTCPServer):
    """The mock. Its certificate and key stay in `folder`, because the site stores the certificate."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def __init__(self, folder: Path, port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.certificate, key = folder / "mail.pem", folder / "mail.key"
        if not key.exists():
            kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
            names = ["-subj", "/CN=mail", "-addext", "subjectAltName=IP:127.0.0.1"]
            # Checks move the servers' clocks by months.
            openssl("req", "-x509", "-days", "3650", *kind, *names, "-keyout", key, "-out", self.certificate)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.certificate, key)
        # While this is true, the mock asks for a later attempt.
        self.is_busy = False
        self.refusals = 0
        self.seconds_per_mail = 0.0
        self.accepted: list[Mail] = []

    @property
    def options(self) -> list[str]:
        """The arguments of `starling admin mail set`, which then asks for `PASSWORD`."""
        place = ["127.0.0.1", "--port", str(self.server_address[1]), "--security", "tls", "--authority", str(self.certificate)]
        return [*place, "--from", "club@blog.example", "--login", LOGIN]

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def get_request(self) -> tuple[socket.socket, Any]:
        connection, address = super().get_request()
        return self.context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address


class Handler(StreamRequestHandler):
    """Serves one connection. It accepts mails only after the right login."""

    server: MailServer
    disable_nagle_algorithm = True

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            self.converse()

    def converse(self) -> None:
        self.reply("220 mail")
        addresses: dict[str, str] = {}
        is_signed_in = False
        while line := self.rfile.readline().decode().strip():
            verb = line[:4].upper()
            if verb == "EHLO":
                self.reply("250-mail\r\n250 AUTH PLAIN")
            elif verb == "AUTH":
                is_signed_in = self.credentials(line) == [LOGIN, PASSWORD]
                self.reply("235 welcome" if is_signed_in else "535 wrong login")
            elif verb == "QUIT":
                self.reply("221 bye")
            elif not is_signed_in:
                self.reply("530 sign in first")
            elif self.server.is_busy:
                self.server.refusals += 1
                self.reply("451 try again later")
            elif verb == "DATA":
                self.server.accepted.append(Mail(addresses["MAIL"], addresses["RCPT"], self.source(), time.monotonic()))
                time.sleep(self.server.seconds_per_mail)
                self.reply("250 accepted")
            else:
                addresses[verb] = line.partition("<")[2].partition(">")[0]
                self.reply("250 ok")

    def credentials(self, line: str) -> list[str]:
        """The name and password of `AUTH PLAIN`. They are in the same line or in the next (RFC 4954, section 4)."""
        if not (words := line.split()[2:]):
            self.reply("334 ")
            words = [self.rfile.readline().decode()]
        return base64.b64decode(words[0]).decode().split("\0")[1:]

    def source(self) -> bytes:
        self.reply("354 go on")
        lines = []
        while (line := self.rfile.readline()) != b".\r\n":
            if not line:
                raise ConnectionError("the mail is incomplete")
            lines.append(line.removeprefix(b"."))
        return b"".join(lines)

    def reply(self, text: str) -> None:
        self.wfile.write(text.encode() + b"\r\n")
