"""Tells admins of a worker, by ("worker", name) in "NAME control". Jobs do not depend on this tuple."""

import asyncio
import contextlib

from .errors import StarlingError
from .jobs import Spaces
from .operations import Transaction
from .sessions import Sessions
from .steps import take_if_any, transaction, write

# Seconds until the first report, so that short work sends none; the seconds between two reports; and the lease of a report.
FIRST = 1.0
INTERVAL = 20.0
LEASE = 60.0


async def keep_reporting(sessions: Sessions, spaces: Spaces, name: str, ended: asyncio.Event) -> None:
    """Renews the worker's tuple until the work has ended, and then removes it."""
    removal = take_if_any(spaces.control, "worker", name)
    if await is_set_within(ended, FIRST):
        return
    while True:
        is_last = ended.is_set()
        steps = [removal] if is_last else [removal, write(spaces.control, "worker", name, lease=LEASE)]
        # A report that fails only leaves the worker off the page.
        with contextlib.suppress(StarlingError):
            await sessions.do(Transaction([transaction(*steps)], 0.0))
        if is_last:
            return
        await is_set_within(ended, INTERVAL)


async def is_set_within(event: asyncio.Event, seconds: float) -> bool:
    """Waits for the event, at most this long."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await event.wait()
    return event.is_set()
