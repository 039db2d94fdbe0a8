"""Helpers that the tests of clients share."""

import os
import struct
import sys
import time
import zlib

# Only a test that kills servers may repeat a request. In all others, the first failure is final.
SERVERS_DIE = "SERVERS_DIE" in os.environ


def note_retry(request: str) -> None:
    """MastodonClientTests counts these lines."""
    print(f"[repeated] {request}", file=sys.stderr)


def eventually(what, condition):
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        found = condition()
        if found:
            return found
        time.sleep(0.05)
    raise AssertionError(f"never came true: {what}")


def picture(width=2, height=3, *, noise=False):
    """A PNG, red; or noise, which no compression makes smaller: 3 bytes a pixel."""

    def chunk(kind, data):
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    rows = b"".join(b"\0" + (os.urandom(3 * width) if noise else b"\xff\0\0" * width) for _ in range(height))
    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
        + chunk(b"IDAT", zlib.compress(rows, 1))
        + chunk(b"IEND", b"")
    )
