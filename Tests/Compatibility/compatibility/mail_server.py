"""A mock of an SMTP server with TLS and a login. It listens on the loopback interface, and passes nothing on."""

import base64
import email
import email.policy
import socket
import ssl
import threading
from contextlib import suppress
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, NamedTuple, Self

from servers.instances import openssl

from .cluster import Cluster
from .peer import PORT_OFFSET

LOGIN, PASSWORD = "club", "the postman rings"


class Mail(NamedTuple):
    sender: str
    recipient: str
    text: str


class MailServer(ThreadingTCPServer):
    """The mock. Its certificate and key are stored beside the cluster's data, because the site stores the certificate."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, cluster: Cluster) -> None:
        self.port = int(cluster.http[cluster.names[0]].split(":")[1]) + PORT_OFFSET + 1
        super().__init__(("127.0.0.1", self.port), Handler)
        self.certificate, key = cluster.folder / "mail.pem", cluster.folder / "mail.key"
        if not key.exists():
            kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
            names = ["-subj", "/CN=mail", "-addext", "subjectAltName=IP:127.0.0.1"]
            openssl("req", "-x509", *kind, *names, "-keyout", key, "-out", self.certificate)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.certificate, key)
        # While this is true, the mock asks for a later attempt.
        self.is_busy = False
        self.accepted: list[Mail] = []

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

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            self.converse()

    def converse(self) -> None:
        self.reply("220 mail")
        addresses, is_signed_in = {}, False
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
                self.reply("451 try again later")
            elif verb == "DATA":
                self.server.accepted.append(Mail(addresses["MAIL"], addresses["RCPT"], self.text()))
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

    def text(self) -> str:
        """Reads a mail, and returns its decoded body."""
        self.reply("354 go on")
        lines = []
        while (line := self.rfile.readline()) not in (b".\r\n", b""):
            lines.append(line.removeprefix(b"."))
        return email.message_from_bytes(b"".join(lines), policy=email.policy.default).get_content()

    def reply(self, text: str) -> None:
        self.wfile.write(text.encode() + b"\r\n")
