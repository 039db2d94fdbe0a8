"""One server, through all of its starts."""

import http.client
import json
import shutil
import ssl
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from .ports import CLIENT_OFFSET, HTTP_OFFSET
from .process import Process, kill_all
from .program import Program
from .waiting import PATIENCE

# The errors of a request whose server is down, or dies.
BROKEN = (OSError, http.client.HTTPException)


@dataclass(frozen=True)
class Response:
    status: int
    body: bytes = b""
    headers: http.client.HTTPMessage = field(default_factory=http.client.HTTPMessage)

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace")

    def json(self) -> Any:
        return json.loads(self.body)


def request(
    site: str, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None, timeout: float = 60
) -> Response:
    """Sends one request, with a body as JSON unless it is bytes. It verifies no certificate, and reads no stream of events."""
    address, fields = urlsplit(site), dict(headers or {})
    if body is not None and not isinstance(body, bytes):
        body = json.dumps(body).encode()
        fields.setdefault("Content-Type", "application/json")
    connection = http.client.HTTPConnection(address.netloc, timeout=timeout)
    if address.scheme == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(address.netloc, timeout=timeout, context=context)
    try:
        connection.request(method, path, body, fields)
        with connection.getresponse() as response:
            is_stream = response.headers.get_content_type() == "text/event-stream"
            return Response(response.status, b"" if is_stream else response.read(), response.headers)
    finally:
        connection.close()


class Server:
    """Has its data in `folder/NAME`, and its log in `folder/NAME.log`. A check may change any attribute before the next start."""

    def __init__(self, program: Program, folder: Path, name: str, host: str, port: int, plan: Path | None = None) -> None:
        self.program, self.folder, self.name, self.host, self.plan = program, folder, name, host, plan
        self.peer_port, self.client_port, self.web_port = port, port + CLIENT_OFFSET, port + HTTP_OFFSET
        self.data, self.log = folder / name, folder / f"{name}.log"
        # A command that ends by executing its arguments, such as `ip netns exec NAME`.
        self.prefix: Sequence[str | Path] = ()
        # Such a server also checks its own health every two seconds, as under `starling up`.
        self.ends_with_check = True
        self.process: Process | None = None
        self.is_secure = False

    def command(self, *options: str | Path) -> list[str]:
        """All releases understand these flags."""
        plan = ["--plan", self.plan] if self.plan else []
        words = [*self.prefix, self.program.path, "serve", "--name", self.name, "--data", self.data, *plan, *options]
        first, *rest = map(str, words)
        return [shutil.which(first) or first, *rest]

    def start(self, *options: str | Path, more: Mapping[str, str] | None = None, **how: Any) -> Process:
        """Does not wait. `more` has further variables, and `how` has options of `Popen`."""
        self.kill()
        self.is_secure = "--web-certificate" in options
        environment = {**self.program.server_environment, **(more or {})}
        command = self.command(*options, *(["--ends-with-input"] if self.ends_with_check else []))
        self.process = Process(command, self.log, env=environment, cwd=self.program.home, stdin=subprocess.PIPE, **how)
        return self.process

    def kill(self) -> None:
        if self.process:
            kill_all([self.process])

    def has_ended(self) -> bool:
        return self.process is None or self.process.poll() is not None

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def request(
        self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None, timeout: float = 60
    ) -> Response:
        scheme = "https" if self.is_secure else "http"
        host = f"[{self.host}]" if ":" in self.host else self.host
        return request(f"{scheme}://{host}:{self.web_port}", method, path, body, headers, timeout)

    def is_ready(self) -> bool:
        """Whether the server has caught up and knows a leader."""
        try:
            return self.request("GET", "/readyz", timeout=30).status == 200
        except BROKEN:
            return False

    def wait_until_ready(self, seconds: float = PATIENCE) -> None:
        assert self.process, f"server {self.name} was never started"
        self.process.wait_until(self.is_ready, f"server {self.name} is ready", seconds)
