"""Scans both ports of a server, with each kind of certificate and each openssl.cnf."""

import subprocess
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from servers import wait_until

from .certificates import authority, issue
from .configurations import TEXTS, configuration
from .keys import Pair
from .programs import attempt, restart
from .scanner import ADDRESS, scan

KINDS = ("P-256", "RSA-2048")
WEAK_PORT = 7400


def weak_server(kind: str) -> None:
    """Shows that a scan can fail: with the lax settings, OpenSSL's own server is weak in every way that this build of OpenSSL knows."""
    own = issue(kind, authority("P-256"))
    words = ["openssl", "s_server", "-www", "-accept", f"{ADDRESS}:{WEAK_PORT}", "-cert", own.certificate, "-key", own.key]
    lax = ["env", f"OPENSSL_CONF={configuration('lax')}"]
    with subprocess.Popen([*lax, *words], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            wait_until(lambda: attempt("ss", "-Hltn", f"sport = {WEAK_PORT}").stdout, "the weak server listens")
            found = scan(WEAK_PORT).weaknesses()
        finally:
            server.kill()
    assert found.keys() == {"protocol", "cipher", "group", "signature", "feature"}, found
    assert "tls1.0" in found["protocol"] and "renegotiation" in found["feature"], found
    assert any(name.endswith("+SHA1") for name in found["signature"]), found


def both_ports(pair: Pair, kind: str, settings: str) -> None:
    pair.trusted.write_text(authority("P-256").certificate.read_text())
    issue(kind, authority("P-256"), pair.name).copy_to(pair.own)
    web = issue(kind, authority("P-256"))
    pages = ["--web-certificate", web.certificate, "--web-certificate-key", web.key]
    restart(pair.a, "--transport", "http", *pages, OPENSSL_CONF=configuration(settings))
    restart(pair.b, "--transport", "http", OPENSSL_CONF=configuration(settings))
    pair.a.wait_until_ready()
    for port, protocols in ((pair.a.web_port, {"tls1.2", "tls1.3"}), (pair.a.peer_port, {"tls1.3"})):
        found = scan(port)
        assert not found.weaknesses(), f"port {port} is weak: {found.weaknesses()}"
        assert found.accepted["protocol"] == protocols, f"port {port}: {found}"
        assert {"x25519", "secp256r1 (NIST P-256)"} <= found.accepted["group"], f"port {port}: {found}"
    pair.a.wait_until_ready()


def checks(program: Path) -> Iterator[tuple[str, Callable[[], None]]]:
    pair = Pair(program, Path("scanned").absolute())
    for kind in KINDS:
        yield f"scan: a weak server with {kind} is found", partial(weak_server, kind)
        for settings in TEXTS:
            yield f"scan: {kind} with the {settings} openssl.cnf", partial(both_ports, pair, kind, settings)
    pair.stop()
