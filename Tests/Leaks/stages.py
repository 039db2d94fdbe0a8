"""The stages at which a connection can end, for each kind of port."""

import re
import xmlrpc.client
from dataclasses import dataclass

from connections import Connection, Port

from processes import until

WEBSOCKET = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"


def get(path: str, fields: str = "") -> bytes:
    return f"GET {path} HTTP/1.1\r\nHost: localhost\r\n{fields}\r\n".encode()


def post(path: str, kind: str, body: str, fields: str = "") -> bytes:
    return f"POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\n{fields}\r\n{body}".encode()


def fetch(port: Port, path: str) -> bytes:
    return port.ask(get(path, "Connection: close\r\n"))


def waiting_requests(port: Port) -> int:
    return int(re.findall(r"\nstarling_http_waiting_requests (\d+)", fetch(port, "/metrics").decode())[0])


@dataclass(frozen=True)
class Stage:
    name: str
    # The client sends the request, reads up to the marker, and then sends the rest.
    request: bytes = b""
    marker: bytes = b""
    rest: bytes = b""
    # If set, the client sends only this fraction of the first message of TLS.
    hello: float | None = None
    # Whether only the server's count of waiting requests shows that connections have reached this stage.
    is_counted: bool = False
    # Whether the server lets a silent client stay for ever. Then only a client that vanishes gets a timeout.
    allows_silence: bool = False

    def open(self, port: Port, count: int, held: int = 0) -> list[Connection]:
        """Returns connections that have reached this stage. `held` earlier ones are still there."""
        if self.is_counted:
            # A handler ends a moment after its connection.
            until("the requests of closed connections have ended", lambda: waiting_requests(port) == held)
        connections = [self.begin(port) for _ in range(count)]
        for connection in connections:
            connection.read_until(self.marker)
            if self.rest:
                connection.socket.sendall(self.rest)
        if self.is_counted:
            until(f"{count} more requests wait", lambda: waiting_requests(port) == held + count)
        return connections

    def begin(self, port: Port) -> Connection:
        connection = Connection(port)
        if self.hello is not None:
            connection.send_hello(self.hello)
        elif self.request:
            connection.secure()
            connection.socket.sendall(self.request)
        return connection


def early_stages(port: Port) -> list[Stage]:
    # A record of the handshake begins with the number 22.
    handshake = [Stage("inside the first TLS message", hello=0.5), Stage("inside the TLS handshake", marker=b"\x16", hello=1)]
    return [
        Stage("before a byte"),
        *(handshake if port.contexts else []),
        Stage("inside the head", b"POST / HTTP/1.1\r\nHost: loc"),
        Stage("after a refusal", b"GET / HTTP/1.1\r\nno field\r\n\r\n", b" 400 "),
    ]


def inside_body(path: str, kind: str) -> Stage:
    head = post(path, kind, " " * 100, "Expect: 100-continue\r\n")[:-100]
    return Stage("inside the body", head, b"100 Continue\r\n\r\n", b" " * 50)


def web_stages(port: Port) -> list[Stage]:
    # A timer of the client's choice must not outlive its connection.
    read = post("/v1/spaces/s/read", "application/json", '{"template":["never"],"timeout":3600}')
    return [
        *early_stages(port),
        inside_body("/v1/spaces/s/read", "application/json"),
        Stage("while the handler waits", read, is_counted=True, allows_silence=True),
        # The buffers of this network are too small for the style sheet.
        Stage("inside the response", get("/assets/starling.css"), b" 200 "),
        Stage("inside a stream", get("/v1/spaces/s/events"), b": starling\n\n", allows_silence=True),
        # The client sends the beginning of a masked text of 9 bytes.
        Stage("inside a WebSocket", get("/api/v1/streaming?stream=public", WEBSOCKET), b" 101 ", b"\x81\x89\0\0\0\0{"),
        Stage("when idle", get("/livez"), b"ok\n"),
    ]


def peer_stages(port: Port) -> list[Stage]:
    head = b"POST /v1/peers/main HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
    return [*early_stages(port), Stage("inside a frame", head, b"HTTP/1.1 ", b"9\r\n\0\0")]


def call(method: str, *arguments: object, fields: str = "") -> bytes:
    return post("/", "text/xml", xmlrpc.client.dumps(arguments, method, allow_none=True), fields)


def adaptor_stages(port: Port) -> list[Stage]:
    # An adaptor has no metrics. Its request for the body shows that the handler runs.
    head, end, body = call("_rd", ["never"], 3600, fields="Expect: 100-continue\r\n").partition(b"\r\n\r\n")
    return [
        *early_stages(port),
        inside_body("/", "text/xml"),
        Stage("while the handler waits", head + end, b"100 Continue", body, allows_silence=True),
        Stage("when idle", call("_rdp", ["never"]), b"</methodResponse>"),
    ]
