"""A rate limiter that all machines share. Its tuples are in the space "limits".

("limit", name, calls, seconds)     marks that the permits were created
("permit", name, calls, seconds)    one for each call; it is hidden for `seconds` after each use
"""

from .operations import Transaction
from .sessions import Sessions
from .steps import read, take, transaction, write

SPACE = "limits"
# The maximum number of permits that one transaction can write.
MOST = 900


class Limiter:
    """A rate limiter that all machines share. It serves waiting callers in order."""

    def __init__(self, sessions: Sessions, name: str, calls: int, seconds: float) -> None:
        if not isinstance(calls, int) or not 1 <= calls <= MOST:
            raise ValueError(f"calls must be an integer from 1 to {MOST}, not {calls!r}: allow fewer calls in a shorter time")
        if not 0 < seconds <= 366 * 86_400:
            raise ValueError(f"seconds must be above 0 and at most a year, not {seconds!r}")
        self._sessions, self._rule = sessions, (name, calls, seconds)
        self._is_there = False

    async def wait(self, timeout: float | None = None) -> bool:
        """Waits until the next call is allowed. Returns False if the timeout ends first."""
        _, calls, seconds = self._rule
        if not self._is_there:
            permits = [write(SPACE, "permit", *self._rule) for _ in range(calls)]
            new = transaction(write(SPACE, "limit", *self._rule), *permits)
            there = transaction(guard=read(SPACE, "limit", *self._rule))
            await self._sessions.do(Transaction([there, new], 0.0))
            self._is_there = True
        again = write(SPACE, "permit", *self._rule, delay=seconds)
        return await self._sessions.do(Transaction([transaction(again, guard=take(SPACE, "permit", *self._rule))], timeout)) is not None
