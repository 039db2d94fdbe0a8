"""Tries each row of the table with real servers, at their start and as a renewal."""

import socket
import ssl
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from servers import Server, wait_until

from .certificates import Identity, authority, issue
from .key_table import ROWS, WORKS, Row
from .programs import HOST, TIMEOUT, attempt, member_name, plan_cluster, restart

RELOADED, KEPT = "was reloaded", "in use: "


def require_refusal(text: str, file: Path, reason: str) -> None:
    assert any(str(file) in line and reason in line for line in text.splitlines()), f"no line names {file} and '{reason}': {text}"


def require_refused_start(server: Server, file: Path, reason: str) -> None:
    wait_until(lambda: server.has_ended() or "page at" in server.output(), "the server starts or ends")
    assert server.has_ended(), f"the server has started: {server.output()}"
    assert server.process and server.process.returncode == 1, server.output()
    require_refusal(server.output(), file, reason)


def renew(server: Server, replace: Callable[[], None], file: Path, reason: str, nudge: Callable[[], object] = lambda: None) -> None:
    """Replaces files of a running server, and waits until it has taken or refused them."""
    known = len(server.output())
    replace()

    def is_decided() -> bool:
        nudge()
        # A server that looks between two replacements refuses the files for another reason, and reads them again.
        lines = server.output()[known:].splitlines()
        return any(RELOADED in line or (reason and KEPT in line and str(file) in line and reason in line) for line in lines)

    wait_until(is_decided, f"the server takes the new files, or refuses {file} for '{reason}'")
    assert reason == WORKS or RELOADED not in server.output()[known:], f"the server has taken the files: {server.output()}"


class Pair:
    """Two members with the transport http. Both must dial and accept, or there is no leader. Only a's files change."""

    def __init__(self, program: Path, folder: Path) -> None:
        self.a, self.b = plan_cluster(program, folder, "a", "b")
        self.name = member_name(self.a)
        self.own = Identity(folder / "a.cert.pem", folder / "a.key.pem")
        self.trusted = folder / "authority.cert.pem"
        self.good = issue("P-384", authority("P-256"), self.name)
        issue("P-256", authority("P-256"), member_name(self.b)).copy_to(Identity(folder / "b.cert.pem", folder / "b.key.pem"))

    def stop(self) -> None:
        self.a.kill()
        self.b.kill()

    def reconnect(self) -> None:
        restart(self.b, "--transport", "http")
        self.b.wait_until_ready()

    def check(self, identity: Identity, issuer: Identity, file: Path, reason: str) -> None:
        self.trusted.write_text(authority("P-256").certificate.read_text() + issuer.certificate.read_text())
        if not self.b.process:
            # A new server opens its pages only after it has met the others of its plan.
            self.good.copy_to(self.own)
            restart(self.a, "--transport", "http")
            self.reconnect()
            self.a.wait_until_ready()
            self.a.kill()
        identity.copy_to(self.own)
        restart(self.a, "--transport", "http")
        if reason == WORKS:
            self.reconnect()
            self.a.kill()
        else:
            require_refused_start(self.a, file, reason)
        self.good.copy_to(self.own)
        restart(self.a, "--transport", "http")
        wait_until(lambda: "page at" in self.a.output(), "the server starts with a good certificate")
        renew(self.a, partial(identity.copy_to, self.own), file, reason)
        self.reconnect()


def member(pair: Pair, row: Row) -> None:
    made = issue(row.kind, authority("P-256"), pair.name)
    # The key itself is fine if only the certificate spells out its curve.
    file = pair.own.certificate if row.private == "explicit" else pair.own.key
    pair.check(Identity(made.certificate, row.convert(made.key)), authority("P-256"), file, row.private)


def outside_authority(pair: Pair, row: Row) -> None:
    pair.check(issue("P-256", authority(row.kind), pair.name), authority(row.kind), pair.trusted, row.public)


def member_with_sha1(pair: Pair) -> None:
    pair.check(issue("P-256", authority("P-256"), pair.name, "sha1"), authority("P-256"), pair.own.certificate, "too weak")


def cert_node(pair: Pair, issuer: Identity, reason: str, culprit: str) -> None:
    folder = Path(tempfile.mkdtemp(dir=".")).absolute()
    issuer.copy_to(Identity(folder / "authority.cert.pem", folder / "authority.key.pem"))
    done = attempt(pair.a.program.path, "cert", "node", "--authority", folder, "--plan", pair.a.plan, "--out", folder / "out")
    made = Identity(folder / "out/a.cert.pem", folder / "out/a.key.pem")
    assert done.returncode == (0 if reason == WORKS else 1), done.stdout
    if reason == WORKS:
        pair.check(made, issuer, made.key, WORKS)
    else:
        require_refusal(done.stdout, folder / culprit, reason)
        assert not made.key.exists(), "the refused command has written a key"


def own_authority(pair: Pair, row: Row) -> None:
    made = authority(row.kind)
    culprit = "authority.cert.pem" if row.private == "explicit" else "authority.key.pem"
    cert_node(pair, Identity(made.certificate, row.convert(made.key)), row.private, culprit)


def shown_certificate(server: Server) -> str:
    """Verifies the certificate that the server shows to browsers, and returns it as PEM."""
    context = ssl.create_default_context(cafile=authority("P-256").certificate)
    with socket.create_connection((HOST, server.web_port), TIMEOUT) as plain, context.wrap_socket(plain, server_hostname=HOST) as secure:
        return ssl.DER_cert_to_PEM_cert(secure.getpeercert(binary_form=True) or b"")


def web(server: Server, transport: str, row: Row, digest: str | None = None) -> None:
    made, good = issue(row.kind, authority("P-256"), digest=digest), issue("P-384", authority("P-256"))
    identity, own = Identity(made.certificate, row.convert(made.key)), Identity(server.folder / "web.pem", server.folder / "web.key")
    options = ["--transport", transport, "--web-certificate", own.certificate, "--web-certificate-key", own.key]
    file = own.certificate if digest or row.private == "explicit" else own.key
    identity.copy_to(own)
    restart(server, *options)
    if row.private == WORKS:
        server.wait_until_ready()
        assert shown_certificate(server) == made.certificate.read_text()
        if row.warning:
            wait_until(lambda: row.warning in server.output(), f"the log warns of {row.warning}")
        server.kill()
    else:
        require_refused_start(server, file, row.private)
    good.copy_to(own)
    restart(server, *options)
    server.wait_until_ready()
    # Only a new connection makes the server look at the files.
    renew(server, partial(identity.copy_to, own), file, row.private, partial(shown_certificate, server))
    assert shown_certificate(server) == (made if row.private == WORKS else good).certificate.read_text()


def checks(program: Path) -> Iterator[tuple[str, Callable[[], None]]]:
    pair = Pair(program, Path("pair").absolute())
    for row in ROWS:
        yield f"keys: a member with {row}", partial(member, pair, row)
        yield f"keys: cert node with {row}", partial(own_authority, pair, row)
        if not row.form:
            yield f"keys: an outside authority with {row}", partial(outside_authority, pair, row)
    yield "keys: a member with SHA-1", partial(member_with_sha1, pair)
    barred = authority("P-256", usage="digitalSignature")
    yield "keys: cert node with an authority that may not sign", partial(cert_node, pair, barred, "refuse", "authority.cert.pem")
    pair.stop()
    for transport in ("zeromq", "http"):
        (server,) = plan_cluster(program, Path(transport).absolute(), "a")
        issue("P-256", authority("P-256"), member_name(server)).copy_to(Identity(server.folder / "a.cert.pem", server.folder / "a.key.pem"))
        (server.folder / "authority.cert.pem").write_text(authority("P-256").certificate.read_text())
        for row in ROWS:
            yield f"keys: pages with {row}, over {transport}", partial(web, server, transport, row)
        yield f"keys: pages with SHA-1, over {transport}", partial(web, server, transport, Row("P-256", "SHA-1"), "sha1")
        server.kill()
