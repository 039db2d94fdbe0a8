"""The files of the log that servers copy beside their backups: see docs/formats/copied-log.md."""

import random
from dataclasses import dataclass
from pathlib import Path

from server_process import Server

# A piece may end with the digest of the state and its checksum.
DIGEST_BYTES = 12


@dataclass(frozen=True)
class Piece:
    path: Path
    first: int
    last: int
    # The site had no later entry before this time, in seconds since 1970.
    time: float


def pieces(backups: Path) -> list[Piece]:
    """Ascending by their last index."""
    named = [(path, path.name.split("-")) for path in backups.glob("copied-log/*.log")]
    found = (Piece(path, int(parts[4]), int(parts[3]), int(parts[5]) / 1000) for path, parts in named)
    return sorted(found, key=lambda piece: piece.last)


def copies_of(piece: Piece, backups: Path) -> list[Piece]:
    """The piece, and any merged one that has its entries, too."""
    return [other for other in pieces(backups) if other.first <= piece.last <= other.last]


def flip_bit(piece: Piece, dice: random.Random) -> None:
    """Spares the digest, because a replay needs only the entries."""
    content = bytearray(piece.path.read_bytes())
    content[dice.randrange(len(content) - DIGEST_BYTES)] ^= 1 << dice.randrange(8)
    piece.path.write_bytes(content)


def lasting_files(backups: Path) -> dict[Path, bytes]:
    """The contents of the backups, their indexes and the copied log. No server may be writing."""
    patterns = ("*.snapshot", "*.index", "copied-log/*.log", "copied-log/*.media")
    return {path: path.read_bytes() for pattern in patterns for path in backups.glob(pattern)}


def await_copy(server: Server, backups: Path) -> None:
    """Waits until the copy has reached the last entry that the server has now."""
    # A server publishes its metrics twice a second.
    server.watch.sleep(1)
    index = server.metric("log_last_index")
    server.watch.until(f"the log is copied up to index {index:.0f}", lambda: any(piece.last >= index for piece in pieces(backups)))
