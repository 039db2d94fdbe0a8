"""The site's public address."""

import itertools
import threading
from collections.abc import Iterable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Self
from urllib.parse import urlsplit

from servers import BROKEN, Server


class Balancer(ThreadingHTTPServer):
    """Gives each request to the next running server, and repeats none."""

    request_queue_size = 128

    def __init__(self, port: int, servers: Iterable[Server]) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.turns = itertools.cycle(servers)
        # The server that got the latest request for each path.
        self.latest: dict[str, Server] = {}

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    server: Balancer

    def handle(self) -> None:
        # Browsers and servers end at any moment.
        with suppress(*BROKEN):
            super().handle()

    def do_GET(self) -> None:
        target = next(server for server in itertools.islice(self.server.turns, 100) if not server.has_ended())
        self.server.latest[urlsplit(self.path).path] = target
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
        response = target.request(self.command, self.path, body, dict(self.headers))
        self.send_response_only(response.status)
        for name, value in response.headers.items():
            if name.lower() not in ("connection", "transfer-encoding"):
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.body)

    do_POST = do_GET
