"""Sends requests from a chosen address, over a connection that stays open."""

import http.client
import json
import select
import socket
from collections.abc import Mapping
from contextlib import suppress

from servers import BROKEN, Response

# The script `run` gives these addresses to the loopback interface of the test's own network.
SERVERS, OTHER_MACHINE, LOOPBACK = ("10.9.0.1", "10.9.0.3", "10.9.0.4"), "10.9.0.2", "127.0.0.1"
PEER_PORT, WEB_PORT = 7440, 7480
PROXIED = {"X-Forwarded-For": OTHER_MACHINE}
EVENTS = "text/event-stream"


class Stream:
    """An open response with server-sent events."""

    def __init__(self, connection: socket.socket, response: http.client.HTTPResponse) -> None:
        self.connection, self.response, self.received = connection, response, b""
        connection.setblocking(False)

    def read(self) -> bytes:
        """All bytes that have arrived so far, with the sizes of the chunks."""
        with suppress(OSError):
            while piece := self.response.fp.read1(1 << 16):
                self.received += piece
        return self.received

    def close(self) -> None:
        self.response.close()
        self.connection.close()


class Line:
    """The path from one address to a server. All requests have the `headers`."""

    def __init__(self, source: str, host: str, port: int, headers: Mapping[str, str] | None = None) -> None:
        self.source, self.host, self.port, self.headers = source, host, port, dict(headers or {})
        self.connection = self.new_connection()
        # The stream that the latest request has opened. The next request closes it, unless somebody takes it.
        self.stream: Stream | None = None

    def new_connection(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(self.host, self.port, timeout=60, source_address=(self.source, 0))

    def take_stream(self) -> Stream | None:
        stream, self.stream = self.stream, None
        return stream

    def request(self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Response:
        """Sends a body as JSON unless it is bytes."""
        if stream := self.take_stream():
            stream.close()
        fields = {name.title(): value for name, value in (*self.headers.items(), *(headers or {}).items())}
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
            fields.setdefault("Content-Type", "application/json")
        # An idle connection is readable only if the server has closed it.
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        try:
            return self.exchange(method, path, body, fields)
        except BROKEN:
            # The server may also close it just now, after it has refused a request without reading the body.
            self.connection.close()
            return self.exchange(method, path, body, fields)

    def exchange(self, method: str, path: str, body: bytes | None, headers: dict[str, str]) -> Response:
        self.connection.request(method, path, body, headers)
        connection, response = self.connection.sock, self.connection.getresponse()
        if response.headers.get_content_type() != EVENTS:
            return Response(response.status, response.read(), response.headers)
        self.stream, self.connection = Stream(connection, response), self.new_connection()
        return Response(response.status, b"", response.headers)
