"""A server's snapshots and log, as in docs/formats/write-ahead-log.md."""

import signal
import struct
from collections.abc import Callable
from pathlib import Path

from servers import Server

from ..cluster import ANSWERING
from .wire import Reader

FILE_HEADER, FIRST_RECORD = 80, 4096
# The header of a record: length, type, index and term.
RECORD = struct.Struct("<IB3xQQ16x")
ENTRY = 2


def snapshots(directory: Path) -> dict[int, Path]:
    """By their log indices."""
    return {int(file.name.split("-")[1], 16): file for file in directory.glob("snapshot-*") if not file.suffix}


def capture(server: Server, index: int, meanwhile: Callable[[], None] = lambda: None) -> tuple[int, bytes]:
    """Has a running server take a snapshot at this log index or later. Returns its index and its stream."""
    process = server.process
    assert process

    def taken() -> tuple[int, bytes] | None:
        files = snapshots(server.data)
        if files and max(files) >= index:
            return max(files), files[max(files)].read_bytes()
        meanwhile()
        process.send_signal(signal.SIGUSR1)
        return None

    reached, content = process.wait_until(taken, f"server {server.name} has a snapshot of entry {index}", ANSWERING)
    reader, chunks = Reader(content, FILE_HEADER + Reader(content, 12).number(4)), []
    while length := reader.number(4):
        chunks.append(reader.raw(4 + length)[4:])
    return reached, b"".join(chunks)


def identity(directory: Path) -> tuple[int, int]:
    """The ids of the cluster and the node."""
    return struct.unpack_from("<QQ", (directory / "identity").read_bytes(), 16)


def terms(directory: Path) -> dict[int, int]:
    """The term of each entry, by its index."""
    found = {}
    for file in sorted(directory.glob("segment-*")):
        segment, at = file.read_bytes(), FIRST_RECORD
        while at + RECORD.size <= len(segment) and any(header := RECORD.unpack_from(segment, at)):
            length, kind, index, term = header
            at += RECORD.size + (length + 7) // 8 * 8
            if kind == ENTRY:
                found[index] = term
    return found
