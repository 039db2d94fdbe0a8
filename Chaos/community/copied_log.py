"""The files of the log that servers copy beside their backups: see docs/formats/copied-log.md."""

from dataclasses import dataclass
from pathlib import Path

from server_process import Server


@dataclass(frozen=True)
class Piece:
    path: Path
    last: int
    # The site had no later entry before this time, in seconds since 1970.
    time: float


def pieces(backups: Path) -> list[Piece]:
    """Ascending by their last index."""
    named = [(path, path.name.split("-")) for path in backups.glob("copied-log/*.log")]
    return sorted((Piece(path, int(parts[3]), int(parts[5]) / 1000) for path, parts in named), key=lambda piece: piece.last)


def await_copy(server: Server, backups: Path) -> None:
    """Waits until the copy has reached the last entry that the server has now."""
    index = server.metric("log_last_index")
    server.watch.until(f"the log is copied up to index {index:.0f}", lambda: any(piece.last >= index for piece in pieces(backups)))
