"""Waits for the end of a job."""

import asyncio
import math
import time

from . import outage
from .errors import StarlingError
from .jobs import Spaces
from .operations import Members, Transaction, Verb
from .sessions import Sessions
from .steps import read, transaction

# The most seconds between two looks at the state. No tuple announces that a job was deleted.
LOOKING = 5.0


async def final_state(sessions: Sessions, queue: str, id: str, timeout: float | None) -> Members:
    """Returns the reply of `state` when the job or its whole chain is done, has failed or is unknown, or when the time is over."""
    if timeout is not None and not timeout >= 0:
        raise ValueError(f"timeout must be a number of seconds, or None for forever, not {timeout}")
    left, woken = math.inf if timeout is None else timeout, None
    with outage.outlasted(timeout):
        while True:
            began = time.monotonic()
            state = await sessions.cluster.ask(Verb(queue, "state", {"id": id}))
            if state["status"] in ("done", "failed", "unknown") or left <= 0:
                return state
            step, seconds = (Spaces.of(state.get("queue", queue)), state.get("tuple", id)), min(left, LOOKING)
            if step == woken:
                # A stray record has the job's id, and would end each wait at once.
                await asyncio.sleep(seconds)
            elif await ends_within(sessions, id, *step, seconds):
                woken, seconds = step, 0.0
            # The clock of a test may run faster than this one.
            left -= max(seconds, time.monotonic() - began)


async def ends_within(sessions: Sessions, id: str, spaces: Spaces, tuple_id: str, seconds: float) -> bool:
    guards = (read(spaces.results, id, str), read(spaces.failed, tuple_id, str, str))
    try:
        return await sessions.do(Transaction([transaction(guard=guard) for guard in guards], seconds)) is not None
    except StarlingError as error:
        # The transaction only reads, so it does not matter whether it was done.
        if error.code != "session-expired":
            raise
        return False
