"""The client for `asyncio`. It has the same API as `starling`, with `await` and `async with`."""

from .client import Client, connect
from .counter import Counter
from .current_job import CurrentJob
from .held import Held
from .limiter import Limiter
from .lock import Lock
from .queue import Queue
from .space import Space

__all__ = ["Client", "Counter", "CurrentJob", "Held", "Limiter", "Lock", "Queue", "Space", "connect"]
