"""Reads the responses that a client has received."""

import json
import re
from dataclasses import dataclass

HEAD = re.compile(rb"HTTP/1\.[01] (\d{3})[^\r\n]*\r\n((?:[^\r\n]+\r\n)*)\r\n")
CHUNK_SIZE = re.compile(rb"([0-9a-f]+)\r\n")


@dataclass
class Response:
    status: int
    # The request's id. None if the request reached no handler of Starling.
    name: str | None
    closes: bool
    body: bytes

    @property
    def is_success(self) -> bool:
        return self.status == 200 and not (self.body.startswith(b"{") and json.loads(self.body).get("count") == 0)

    def __repr__(self) -> str:
        return f"{self.status} for {self.name}" + (", then close" if self.closes else "")


def read_responses(data: bytes) -> tuple[list[Response], bytes]:
    """The final responses, and the bytes after them that are no complete response."""
    responses = []
    while head := HEAD.match(data):
        lines = (line.partition(":") for line in head[2].decode("latin-1").lower().split("\r\n"))
        fields = {name: value.strip() for name, _, value in lines}
        found = read_body(data[head.end() :], fields)
        if found is None:
            break
        body, data = found
        if int(head[1]) != 100:
            responses.append(Response(int(head[1]), fields.get("x-request-id"), fields.get("connection") == "close", body))
    return responses, data


def read_body(data: bytes, fields: dict[str, str]) -> tuple[bytes, bytes] | None:
    """The body and the bytes after it, or None if it is incomplete."""
    # The methods are in dispute, so only the bytes can tell whether this is a response to HEAD. No body begins like a response.
    if not data or data.startswith(b"HTTP/1."):
        return b"", data
    if "transfer-encoding" not in fields:
        length = int(fields.get("content-length", len(data)))
        return (data[:length], data[length:]) if length <= len(data) else None
    body = b""
    while (size := CHUNK_SIZE.match(data)) and len(data) >= (end := size.end() + int(size[1], 16)) + 2:
        body, data = body + data[size.end() : end], data[end + 2 :]
        if end == size.end():
            return body, data
    return None
