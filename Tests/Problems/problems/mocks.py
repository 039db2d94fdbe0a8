"""Services on the loopback interface: a monitor that expects heartbeats, and a load balancer."""

import select
import socket
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseRequestHandler, ThreadingTCPServer
from typing import Self


class Background(ThreadingTCPServer):
    """Serves during a `with` block."""

    allow_reuse_address = daemon_threads = True

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Service(Background, ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"

    def answer(self, method: str, path: str, body: bytes) -> tuple[int, bytes]:
        raise NotImplementedError


class Monitor(Service):
    def __init__(self) -> None:
        super().__init__()
        self.calls: list[tuple[float, str]] = []
        self.status = 200

    def answer(self, method: str, path: str, body: bytes) -> tuple[int, bytes]:
        self.calls.append((time.monotonic(), path))
        return self.status, b""

    def paths_since(self, moment: float) -> list[str]:
        return [path for arrival, path in self.calls if arrival >= moment]


class Handler(BaseHTTPRequestHandler):
    server: Service

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            super().handle()

    def respond(self) -> None:
        status, body = self.server.answer(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))))
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s" % (status, len(body), body))

    do_GET = do_PUT = do_DELETE = respond


class Forwarder(Background):
    """Passes each TCP connection on to the same port of the first host that accepts it."""

    def __init__(self, address: str, port: int, hosts: Sequence[str]) -> None:
        super().__init__((address, port), Relay)
        self.port, self.hosts = port, hosts
        self.connections = 0


class Relay(BaseRequestHandler):
    server: Forwarder

    def handle(self) -> None:
        for host in self.server.hosts:
            with socket.socket() as target:
                if target.connect_ex((host, self.server.port)) == 0:
                    self.server.connections += 1
                    self.copy({self.request: target, target: self.request})
                    return

    def copy(self, other_end: dict[socket.socket, socket.socket]) -> None:
        with suppress(OSError):
            while data := (source := select.select(list(other_end), [], [])[0][0]).recv(1 << 16):
                other_end[source].sendall(data)
