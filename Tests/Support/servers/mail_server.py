"""A mock of an SMTP server with TLS and a login. It listens on the loopback interface, and passes nothing on."""

import base64
import email
import email.policy
import math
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
from typing import Any, Literal, NamedTuple, Self

from .instances import openssl

LOGIN, PASSWORD = "club", "the postman rings"
# END is the end of the message.
Step = Literal["AUTH", "MAIL", "RCPT", "DATA", "END"]


class Block(NamedTuple):
    """The mock gives this reply at this step, whatever the mail."""

    step: Step
    reply: str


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
        self.block: Block | None = None
        self.unknown_addresses: set[str] = set()
        self.busy_addresses: set[str] = set()
        # Logins count only if they succeed.
        self.logins = self.refusals = self.hang_ups = 0
        self.logins_left = self.mails_left = math.inf
        self.lock = threading.Lock()
        self.seconds_per_mail = 0.0
        self.accepted: list[Mail] = []

    @property
    def options(self) -> list[str]:
        """The arguments of `starling admin mail set`, which then asks for `PASSWORD`."""
        place = ["127.0.0.1", "--port", str(self.server_address[1]), "--security", "tls", "--authority", str(self.certificate)]
        return [*place, "--from", "club@blog.example", "--login", LOGIN]

    def hang_up(self) -> None:
        """Each open connection ends at its next command, as after a timeout. So the next mail needs a login."""
        self.hang_ups += 1

    def refusal(self, step: Step, recipient: str) -> str:
        """Returns an empty string if the step passes, and then counts it toward the limits."""
        with self.lock:
            if (block := self.block) and block.step == step:
                reply = block.reply
            elif step != "AUTH" and self.is_busy:
                reply = "451 try again later"
            elif step == "AUTH" and self.logins_left < 1:
                reply = "454 4.7.0 Too many login attempts, please try again later"
            elif step == "RCPT" and recipient in self.unknown_addresses:
                reply = f"550 5.1.1 <{recipient}>: Recipient address rejected: User unknown"
            elif step == "RCPT" and recipient in self.busy_addresses:
                reply = f"450 4.2.1 <{recipient}>: Mailbox is busy"
            elif step == "DATA" and self.mails_left < 1:
                reply = "550 5.4.5 Daily user sending limit exceeded"
            else:
                self.logins += step == "AUTH"
                self.logins_left -= step == "AUTH"
                self.mails_left -= step == "DATA"
                return ""
            self.refusals += 1
            return reply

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
        hang_ups, is_signed_in = self.server.hang_ups, False
        self.reply("220 mail")
        addresses: dict[str, str] = {}
        while line := self.rfile.readline().decode().strip():
            verb = line[:4].upper()
            if hang_ups != self.server.hang_ups:
                self.close("421 4.4.2 timeout exceeded")
            elif verb == "EHLO":
                self.reply("250-mail\r\n250 AUTH PLAIN")
            elif verb == "AUTH":
                if self.credentials(line) != [LOGIN, PASSWORD]:
                    self.reply("535 wrong login")
                elif is_signed_in := self.passes("AUTH"):
                    self.reply("235 welcome")
            elif verb == "QUIT":
                self.reply("221 bye")
            elif not is_signed_in:
                self.reply("530 sign in first")
            elif verb == "DATA":
                self.receive(addresses["MAIL"], addresses["RCPT"])
            elif verb in ("MAIL", "RCPT"):
                addresses[verb] = line.partition("<")[2].partition(">")[0]
                if self.passes("MAIL" if verb == "MAIL" else "RCPT", addresses[verb]):
                    self.reply("250 ok")
            else:
                self.reply("250 ok")

    def passes(self, step: Step, recipient: str = "") -> bool:
        """Sends the refusal, if there is one."""
        if (refusal := self.server.refusal(step, recipient)).startswith("421"):
            self.close(refusal)
        elif refusal:
            self.reply(refusal)
        return not refusal

    def receive(self, sender: str, recipient: str) -> None:
        if not self.passes("DATA"):
            return
        source = self.source()
        if self.passes("END"):
            self.server.accepted.append(Mail(sender, recipient, source, time.monotonic()))
            time.sleep(self.server.seconds_per_mail)
            self.reply("250 accepted")

    def close(self, reply: str) -> None:
        self.reply(reply)
        raise ConnectionError(reply)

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
