"""Tells the cluster of a worker: that it is there, for the page of its queue, and that it stops."""

import asyncio
import contextlib

from .errors import StarlingError
from .operations import Verb
from .sessions import Sessions

# Seconds until the first report, so that short work sends none, and the seconds between two reports.
FIRST = 1.0
INTERVAL = 20.0


async def keep_reporting(sessions: Sessions, queue: str, name: str, ended: asyncio.Event) -> None:
    """Renews the worker's tuple until the work has ended, and then removes it."""
    if await is_set_within(ended, FIRST):
        return
    while True:
        is_last = ended.is_set()
        # A report that fails only leaves the worker off the page.
        with contextlib.suppress(StarlingError):
            await sessions.do(Verb(queue, "report", {"worker": name, "leave": is_last}))
        if is_last:
            return
        await is_set_within(ended, INTERVAL)


async def report_stop(sessions: Sessions, queue: str, name: str) -> None:
    """If this fails, as with servers of 0.4.0, the worker's death counts as a crash."""
    with contextlib.suppress(StarlingError):
        await sessions.do(Verb(queue, "stopping", {"worker": name}))


async def is_set_within(event: asyncio.Event, seconds: float) -> bool:
    """Waits for the event, at most this long."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await event.wait()
    return event.is_set()
