"""The requests that h11 finds in the bytes of a connection."""

from dataclasses import dataclass

import h11
from cases import QUESTION, QUESTION_PATH


@dataclass
class Request:
    name: str | None
    method: bytes
    target: bytes
    # None if the body is broken or incomplete.
    body: bytes | None
    is_last: bool

    def deserves_success(self) -> bool:
        """Whether Starling's routes answer this request with success. The route /livez does not wait for a body."""
        if QUESTION_PATH.encode() in self.target:
            return self.method == b"POST" and self.body is not None and self.body.strip(b" \t\r\n") == QUESTION
        return self.method in (b"GET", b"HEAD")


def find_requests(data: bytes) -> list[Request]:
    requests: list[Request] = []
    while True:
        # Each request gets a new parser, because h11 has no keep-alive for HTTP/1.0. Nor does it skip empty lines (RFC 9112, 2.2).
        parser = h11.Connection(h11.SERVER)
        parser.receive_data(data.lstrip(b"\r\n"))
        request = read_request(parser)
        if request is None:
            return requests
        requests.append(request)
        if request.is_last or request.body is None:
            return requests
        data = parser.trailing_data[0]


def next_event(parser: h11.Connection) -> object:
    try:
        return parser.next_event()
    except h11.RemoteProtocolError:
        return None


def read_request(parser: h11.Connection) -> Request | None:
    head = next_event(parser)
    if not isinstance(head, h11.Request):
        return None
    body = b""
    while isinstance(event := next_event(parser), h11.Data):
        body += event.data
    options = {option.strip().lower() for name, value in head.headers if name == b"connection" for option in value.split(b",")}
    # RFC 9112, 9.3.
    is_last = b"close" in options or (head.http_version < b"1.1" and b"keep-alive" not in options)
    name = next((value.decode("latin-1") for name, value in head.headers if name == b"x-request-id"), None)
    return Request(name, head.method, head.target, body if isinstance(event, h11.EndOfMessage) else None, is_last)
