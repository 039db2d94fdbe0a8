"""Deletes one job, or all jobs of a queue."""

import asyncio

from .errors import StarlingError
from .jobs import Spaces
from .operations import Complete, Found, Hidden, Locate, ReadAll, Remove, TakeAll, Transaction
from .sessions import Sessions
from .steps import take, take_if_any, transaction
from .templates import ANY, template_json

PAGE = 1000
# The number of queries that `clear` has in flight.
AT_ONCE = 32


async def delete(sessions: Sessions, spaces: Spaces, id: int) -> bool:
    """Deletes a waiting, delayed or failed job. Also frees the unique key of a job that no longer exists."""
    is_gone = False
    # A delayed job may become a waiting one meanwhile.
    while not is_gone and (located := await sessions.cluster.ask(Locate(spaces.jobs, id))):
        if located.reservation is not None:
            if not (is_gone := await sessions.do(Complete(located.reservation))):
                await asyncio.sleep(0.01)
        elif located.is_hidden or await sessions.do(Remove(spaces.jobs, id)) is None:
            return False
        else:
            is_gone = True
    key = take_if_any(spaces.control, "unique", str, id)
    options = take_if_any(spaces.control, "options", id, ANY, ANY, ANY)
    failed = transaction(key, options, guard=take(spaces.failed, str(id), str, str))
    done = await sessions.do(Transaction([transaction(key)] if is_gone else [failed, transaction(key)], 0.0))
    return done is not None and done.alternative == 0


async def clear(sessions: Sessions, spaces: Spaces) -> int:
    """Deletes all waiting, delayed and failed jobs, and frees their unique keys. Returns the number of deleted jobs.

    If another user has delayed a job, this deletes all else, and then raises `not-allowed`.
    """
    count = after = 0
    refusals: list[StarlingError] = []

    async def complete(reservation: int) -> bool:
        try:
            return await sessions.do(Complete(reservation))
        except StarlingError as error:
            if error.code != "not-allowed":
                raise
            refusals[:] = [error]
            return False

    # Delayed jobs come first, because they become waiting ones.
    while hidden := await sessions.cluster.ask(Hidden(spaces.jobs, after, PAGE)):
        delayed = [each.reservation for each in hidden if each.reservation is not None and each.fields[0] == "job"]
        count += sum(await asyncio.gather(*map(complete, delayed)))
        after = hidden[-1].id
    count += await _take_all(sessions, spaces.jobs, "job", str) + await _take_all(sessions, spaces.jobs, "job", str, str, dict)
    count += await _take_all(sessions, spaces.failed, str, str, str)
    await _take_all(sessions, spaces.control, "options", ANY, ANY, ANY, ANY)
    await _free_keys(sessions, spaces)
    if refusals:
        raise refusals[0]
    return count


async def _take_all(sessions: Sessions, space: str, *template: object) -> int:
    count = 0
    while True:
        page = await sessions.do(TakeAll(space, template_json(template), PAGE, False, None))
        count += len(page.tuples)
        if page.next is None:
            return count


async def _free_keys(sessions: Sessions, spaces: Spaces) -> None:
    """Frees the unique keys of all jobs that no longer exist."""

    async def free(key: Found) -> None:
        if await sessions.cluster.ask(Locate(spaces.jobs, key.fields[2])) is None:
            await sessions.do(Remove(spaces.control, key.id))

    after = None
    while True:
        page = await sessions.cluster.ask(ReadAll(spaces.control, template_json(("unique", str, int)), AT_ONCE, False, after))
        await asyncio.gather(*map(free, page.tuples))
        if (after := page.next) is None:
            return
