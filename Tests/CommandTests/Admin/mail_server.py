"""Debian's aiosmtpd on 127.0.0.1: STARTTLS at the given port, TLS at the next, and no encryption at the third.

It prints each mail as Python's parser reads it. While the file `hold` exists, it leaves the end of a mail unanswered.
"""

import asyncio
import email
import email.policy
import ssl
import subprocess
import sys
from pathlib import Path

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session


class Handler:
    async def handle_DATA(self, _server: SMTP, session: Session, envelope: Envelope) -> str:
        if envelope.rcpt_tos == ["gone@example.org"]:
            return "550-5.1.1 no such\r\n550 5.1.1 mailbox"
        if is_held():
            print(f"holding the socket {client_socket(session.peer[1])}.", flush=True)
            await asyncio.Future()
        mail = email.message_from_bytes(envelope.original_content, policy=email.policy.strict)
        print(f"mail for {envelope.rcpt_tos[0]} ({mail['Subject']})\n{mail.get_content()}", flush=True)
        return "250 OK"


def is_held() -> bool:
    return Path("hold").exists()


def client_socket(port: int) -> str:
    """Returns the inode of a client's socket, by which the test finds the server that sends."""
    rows = [line.split() for line in Path("/proc/net/tcp").read_text("ascii").splitlines()]
    return next(row[9] for row in rows if row[1].endswith(f":{port:04X}") and row[2].endswith(f":{int(sys.argv[1]):04X}"))


def authenticate(_server: SMTP, _session: Session, _envelope: Envelope, _mechanism: str, data: LoginPassword) -> AuthResult:
    if (data.login, data.password) == (b"club", b"the postman rings"):
        return AuthResult(success=True)
    # A careless server repeats the password.
    return AuthResult(success=False, handled=False, message=f"535 {data.password.decode()} is wrong")


def certificate() -> ssl.SSLContext:
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "mail.key"]
    names = ["-subj", "/CN=mail", "-addext", "subjectAltName=IP:127.0.0.1"]
    subprocess.run(["openssl", "req", "-x509", *key, *names, "-out", "mail.pem"], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("mail.pem", "mail.key")
    return context


async def serve(port: int, context: ssl.SSLContext) -> None:
    listen = asyncio.get_running_loop().create_server
    login = {"hostname": "mail", "authenticator": authenticate, "auth_required": True}
    await listen(lambda: SMTP(Handler(), tls_context=context, require_starttls=True, **login), "127.0.0.1", port)
    await listen(lambda: SMTP(Handler(), auth_require_tls=False, **login), "127.0.0.1", port + 1, ssl=context)
    await listen(lambda: SMTP(Handler(), hostname="mail"), "127.0.0.1", port + 2)
    print("listening", flush=True)
    await asyncio.Future()


if __name__ == "__main__":
    asyncio.run(serve(int(sys.argv[1]), certificate()))
