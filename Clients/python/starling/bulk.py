"""Writes many tuples with few requests."""

import json
from collections.abc import Iterator, Sequence

from .operations import Transaction
from .sessions import Sessions
from .steps import Step, transaction

# A transaction may write 1 MiB of tuples.
BYTES = 900_000


async def write_all(sessions: Sessions, writes: Sequence[Step], at_once: int) -> list[int]:
    """Runs the write steps, and returns the ids of their tuples.

    - at_once: the maximum number of steps in one transaction.
    """
    ids: list[int] = []
    for piece in pieces(writes, at_once):
        done = await sessions.do(Transaction([transaction(*piece)], 0.0))
        ids += [id for id in (done.results[1:] if done else []) if isinstance(id, int)]
    return ids


def pieces(writes: Sequence[Step], at_once: int) -> Iterator[list[Step]]:
    """Splits the steps into batches of at most `at_once` steps and `BYTES` bytes. A larger step gets its own batch."""
    piece: list[Step] = []
    size = 0
    for step in writes:
        length = len(json.dumps(step["write"]["tuple"], ensure_ascii=False).encode())
        if piece and (len(piece) == at_once or size + length > BYTES):
            yield piece
            piece, size = [], 0
        piece.append(step)
        size += length
    if piece:
        yield piece
