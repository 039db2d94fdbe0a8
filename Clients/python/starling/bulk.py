"""Writes many tuples with few requests."""

import json
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

from .operations import Transaction
from .sessions import Sessions
from .steps import Step, transaction

Item = TypeVar("Item")
# A transaction may write 1 MiB of tuples.
BYTES = 900_000


async def write_all(sessions: Sessions, writes: Sequence[Step], at_once: int) -> list[int]:
    """Runs the write steps, and returns the ids of their tuples.

    - at_once: the maximum number of steps in one transaction.
    """
    ids: list[int] = []
    for piece in pieces(writes, at_once, lambda step: step["write"]["tuple"]):
        done = await sessions.do(Transaction([transaction(*piece)], 0.0))
        ids += [id for id in (done.results[1:] if done else []) if isinstance(id, int)]
    return ids


def pieces(items: Sequence[Item], at_once: int, fields: Callable[[Item], object]) -> Iterator[list[Item]]:
    """Splits the items into batches of at most `at_once`, whose tuples have at most `BYTES` bytes. A larger item gets its own batch."""
    piece: list[Item] = []
    size = 0
    for item in items:
        length = len(json.dumps(fields(item), ensure_ascii=False).encode())
        if piece and (len(piece) == at_once or size + length > BYTES):
            yield piece
            piece, size = [], 0
        piece.append(item)
        size += length
    if piece:
        yield piece
