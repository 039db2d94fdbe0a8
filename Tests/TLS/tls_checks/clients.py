"""Browsers and programs load a page if they trust the server's authority, and only then."""

import json
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from servers import Server, wait_until

from .certificates import Identity, authority, issue
from .programs import HOST, TIMEOUT, attempt, plan_cluster, restart, run

# Each client takes an address and the file of the only authority that it trusts. It returns the page, or its error.
Client = Callable[[str, Path], str]
PAGE = "<footer"
PYTHON = """import ssl, sys, urllib.request
print(urllib.request.urlopen(sys.argv[1], context=ssl.create_default_context(cafile=sys.argv[2])).read())"""
NODE = """const [url, file] = process.argv.slice(1)
require("https").get(url, { ca: require("fs").readFileSync(file) }, (response) => response.pipe(process.stdout))"""


def trust(database: Path, trusted: Path) -> None:
    """Both browsers read authorities from a database of NSS."""
    database.mkdir(parents=True, exist_ok=True)
    run("certutil", "-N", "--empty-password", "-d", f"sql:{database}")
    run("certutil", "-A", "-n", "trusted", "-t", "C,,", "-i", trusted, "-d", f"sql:{database}")


def chromium(url: str, trusted: Path) -> str:
    home = Path(tempfile.mkdtemp(dir=".")).absolute()
    trust(home / ".pki/nssdb", trusted)
    return attempt("chromium", "--headless", "--no-sandbox", "--disable-gpu", "--dump-dom", url, HOME=str(home)).stdout


def marionette(port: int, commands: list[tuple[str, dict[str, object]]]) -> str:
    """Sends commands in Firefox's own protocol. Returns the first error, or the last result."""
    with socket.create_connection(("127.0.0.1", port), TIMEOUT) as connection, connection.makefile("rb") as replies:

        def receive() -> bytes:
            return replies.read(int(b"".join(iter(lambda: replies.read(1) or b":", b":"))))

        receive()
        for name, parameters in commands:
            message = json.dumps([0, 1, name, parameters]).encode()
            connection.sendall(b"%d:%s" % (len(message), message))
            _, _, error, result = json.loads(receive())
            if error:
                return str(error)
        return str(result)


def firefox(url: str, trusted: Path) -> str:
    profile = Path(tempfile.mkdtemp(dir=".")).absolute()
    trust(profile, trusted)
    (profile / "user.js").write_text('user_pref("marionette.port", 0);\n')
    words = ["firefox-esr", "--headless", "--marionette", "--profile", profile, "about:blank"]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            port = profile / "MarionetteActivePort"
            wait_until(lambda: port.exists() and port.read_text().strip(), "Firefox has started")
            visit = [("WebDriver:NewSession", {}), ("WebDriver:Navigate", {"url": url}), ("WebDriver:GetPageSource", {})]
            return marionette(int(port.read_text()), visit)
        finally:
            process.terminate()


def curl(version: str, url: str, trusted: Path) -> str:
    return attempt("curl", "-sS", f"--tlsv{version}", "--tls-max", version, "--cacert", trusted, url).stdout


# Each client, with its words for a certificate that it does not trust.
CLIENTS: dict[str, tuple[Client, str]] = {
    "curl with TLS 1.2": (partial(curl, "1.2"), "SSL certificate problem"),
    "curl with TLS 1.3": (partial(curl, "1.3"), "SSL certificate problem"),
    "Python": (lambda url, trusted: attempt(sys.executable, "-c", PYTHON, url, trusted).stdout, "CERTIFICATE_VERIFY_FAILED"),
    "Node": (lambda url, trusted: attempt("node", "-e", NODE, url, trusted).stdout, "UNABLE_TO_GET_ISSUER_CERT"),
    "Chromium": (chromium, "ERR_CERT_AUTHORITY_INVALID"),
    "Firefox": (firefox, "insecure certificate"),
}


def visit(server: Server, kind: str, client: Client, refusal: str) -> None:
    """The clients know only the root, so the server must send the intermediate certificate."""
    root = authority(kind)
    middle = authority("P-384", by=root)
    own = issue(kind, middle)
    chain = Identity(server.folder / "chain.pem", own.key)
    chain.certificate.write_text(own.certificate.read_text() + middle.certificate.read_text())
    restart(server, "--web-certificate", chain.certificate, "--web-certificate-key", chain.key)
    server.wait_until_ready()
    url = f"https://{HOST}:{server.web_port}/about"
    page = client(url, root.certificate)
    assert PAGE in page and refusal not in page, page[-2000:]
    page = client(url, authority("P-384").certificate)
    assert refusal in page and PAGE not in page, page[-2000:]


def checks(program: Path) -> Iterator[tuple[str, Callable[[], None]]]:
    (server,) = plan_cluster(program, Path("visited").absolute(), "a")
    for kind in ("P-256", "RSA-2048"):
        for name, (client, refusal) in CLIENTS.items():
            yield f"clients: {name} verifies {kind}", partial(visit, server, kind, client, refusal)
    server.kill()
