"""A client for Starling, a replicated tuplespace.

    import starling

    client = starling.connect()  # finds the cluster of `starling demo`, without an address or a key
    jobs = client.space("jobs")
    jobs.write("resize", "cat.png", 640)
    with jobs.take("resize", str, range(1, 801), timeout=10) as (_, file, width):
        print(f"resizing {file} to {width}")  # the tuple is removed when the block ends, or put back if it raises

`starling.aio` has the same API for `asyncio`. See docs/programming/python.md.
"""

from . import aio, steps
from .attempts import JobFailure
from .errors import ConfigurationError, NoMatch, PermanentError, RetryLater, StarlingError, TimeLimitExceeded
from .functions import CurrentJob
from .job_state import Counts, JobState
from .operations import Done, Event, Found, Page
from .plain import Client, Counter, Held, Limiter, Lock, Queue, Space, connect
from .queue import Failed, Schedule
from .templates import ANY, Pattern, between, prefix, regex
from .values import Symbol

__all__ = [
    "ANY",
    "Client",
    "ConfigurationError",
    "Counter",
    "Counts",
    "CurrentJob",
    "Done",
    "Event",
    "Failed",
    "Found",
    "Held",
    "JobFailure",
    "JobState",
    "Limiter",
    "Lock",
    "NoMatch",
    "Page",
    "Pattern",
    "PermanentError",
    "Queue",
    "RetryLater",
    "Schedule",
    "Space",
    "StarlingError",
    "Symbol",
    "TimeLimitExceeded",
    "aio",
    "between",
    "connect",
    "prefix",
    "regex",
    "steps",
]
