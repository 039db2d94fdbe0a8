"""Runs nginx and Caddy with the recipes of the manual. Only places, certificates and the access log differ."""

import contextlib
import json
import os
import re
import socket
import ssl
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from cases import HOST
from server import TIMEOUT, running

from servers import Process

MANUAL = Path(__file__).resolve().parents[2] / "docs/administration/proxies-and-tls.md"


def replaced(text: str, pattern: str, replacement: str) -> str:
    result, count = re.subn(pattern, replacement, text)
    if count == 0:
        raise RuntimeError(f"the recipe in {MANUAL} no longer has {pattern}")
    return result


class Proxy:
    """A proxy at port 443 of loopback. All three servers of the recipe are the same one."""

    name: str

    def __init__(self, folder: Path) -> None:
        self.folder, self.access_log = folder, folder / "access.log"
        request = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN={HOST}"
        subprocess.run([*request.split(), "-addext", f"subjectAltName=DNS:{HOST}"], cwd=folder, check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=folder / "cert.pem")

    def configure(self, recipe: str) -> list[str]:
        """Writes the configuration, and returns the command."""
        raise NotImplementedError

    def read_entry(self, line: str) -> tuple[str, str | None]:
        """The client's address and the request's id in a line of the access log."""
        raise NotImplementedError

    @contextlib.contextmanager
    def running(self, server_port: int) -> Iterator[None]:
        recipe = MANUAL.read_text().partition(f"```{self.name}\n")[2].partition("```")[0]
        command = self.configure(replaced(recipe, r"127\.0\.0\.1:748\d", f"127.0.0.1:{server_port}"))
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder)}
        with running(Process(command, self.folder / "proxy.log", cwd=self.folder, env=environment), self.is_ready):
            yield
            # nginx logs a connection's last request only once it has seen the client close. One more handshake comes after that.
            self.is_ready()

    def is_ready(self) -> bool:
        with self.connect("127.0.0.1"):
            return True

    def connect(self, source: str) -> ssl.SSLSocket:
        return self.tls.wrap_socket(socket.create_connection(("127.0.0.1", 443), TIMEOUT, (source, 0)), server_hostname=HOST)

    def found_requests(self) -> dict[str, list[str | None]]:
        """The ids of the requests that the proxy has found, for each client's address. Call this after the proxy has stopped."""
        found = defaultdict(list)
        for address, name in map(self.read_entry, self.access_log.read_text().splitlines()):
            found[address].append(name)
        return found


class Nginx(Proxy):
    name = "nginx"

    def configure(self, recipe: str) -> list[str]:
        recipe = replaced(recipe, r"/etc/letsencrypt/\S+/fullchain\.pem", "cert.pem")
        recipe = replaced(recipe, r"/etc/letsencrypt/\S+/privkey\.pem", "key.pem")
        places = "".join(f"{kind}_temp_path {kind};\n" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        log = "log_format ids '$remote_addr $http_x_request_id';\naccess_log access.log ids;\n"
        process = "daemon off;\nmaster_process off;\npid nginx.pid;\nevents {}\n"
        (self.folder / "nginx.conf").write_text(f"{process}http {{\n{places}{log}{recipe}}}\n")
        return ["nginx", "-p", str(self.folder), "-c", "nginx.conf", "-e", "stderr"]

    def read_entry(self, line: str) -> tuple[str, str | None]:
        address, _, name = line.partition(" ")
        return address, None if name == "-" else name


class Caddy(Proxy):
    name = "caddy"

    def configure(self, recipe: str) -> list[str]:
        site = f"{HOST} {{\ntls cert.pem key.pem\nlog {{\noutput file access.log {{\nroll_disabled\n}}\n}}"
        options = "{\nadmin off\nauto_https disable_redirects\n}\n"
        (self.folder / "Caddyfile").write_text(options + replaced(recipe, re.escape(f"{HOST} {{"), site))
        return ["caddy", "run", "--config", "Caddyfile"]

    def read_entry(self, line: str) -> tuple[str, str | None]:
        request = json.loads(line)["request"]
        return request["remote_ip"], request["headers"].get("X-Request-Id", [None])[0]
