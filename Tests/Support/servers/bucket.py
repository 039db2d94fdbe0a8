"""An S3 bucket in memory, on the loopback interface. It demands a signature, but does not check it.

moto does not fit: it refuses each signed listing whose prefix has a slash, even from Amazon's own client.
"""

import re
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Self
from urllib.parse import parse_qsl, unquote, urlsplit

NAME = "backups"


class MockBucket(ThreadingHTTPServer):
    """Serves during a `with` block."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/{NAME}"
        # Each object's content and time, by its key.
        self.objects: dict[str, tuple[bytes, str]] = {}
        self.accepts_key = True
        self.is_public = False
        self.refuses_deletions = False

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def download(self, folder: Path) -> Path:
        """Makes a file of each object, as `aws s3 sync` would."""
        for key, (content, _) in self.objects.copy().items():
            (folder / key).parent.mkdir(parents=True, exist_ok=True)
            (folder / key).write_bytes(content)
        return folder

    def listing(self, query: dict[str, str]) -> bytes:
        items = [
            f"<Contents><Key>{key}</Key><LastModified>{written}</LastModified><Size>{len(content)}</Size></Contents>"
            for key, (content, written) in sorted(self.objects.copy().items())
            if key.startswith(query.get("prefix", "")) and key > query.get("start-after", "")
        ]
        return f"<ListBucketResult><IsTruncated>false</IsTruncated>{''.join(items)}</ListBucketResult>".encode()


class Handler(BaseHTTPRequestHandler):
    server: MockBucket

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            super().handle()

    def answer(self) -> tuple[int, bytes]:
        address, objects = urlsplit(self.path), self.server.objects
        key = unquote(address.path).removeprefix(f"/{NAME}/")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not self.server.accepts_key:
            return 403, b"<Error><Code>InvalidAccessKeyId</Code></Error>"
        is_allowed = "Authorization" in self.headers or (self.server.is_public and self.command == "GET")
        if not is_allowed or (self.command == "DELETE" and self.server.refuses_deletions):
            return 403, b"<Error><Code>AccessDenied</Code></Error>"
        if address.path == f"/{NAME}":
            return 200, self.server.listing(dict(parse_qsl(address.query)))
        if self.command == "PUT":
            objects[key] = (body, time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime()))
            return 200, b""
        if self.command == "DELETE":
            objects.pop(key, None)
            return 204, b""
        if not (found := objects.get(key)):
            return 404, b"<Error><Code>NoSuchKey</Code></Error>"
        if part := re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", "")):
            return 206, found[0][int(part[1]) : int(part[2]) + 1]
        return 200, found[0]

    def respond(self) -> None:
        status, body = self.answer()
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s" % (status, len(body), body))

    do_GET = do_PUT = do_DELETE = respond
