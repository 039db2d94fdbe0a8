"""A counter that many clients can change at the same time.

It is stored as ("counter", name, number) in the space "counters".
"""

from .operations import Found, Read, Transaction
from .sessions import Sessions
from .steps import bind, bound, read, replace, transaction, write
from .templates import template_json

SPACE = "counters"


class Counter:
    """A shared counter that starts at 0. No addition is lost or applied twice, even if servers fail."""

    def __init__(self, sessions: Sessions, name: str) -> None:
        self._sessions, self.name = sessions, name

    async def add(self, n: int = 1) -> int:
        """Adds an integer, which may be negative. Returns the new value."""
        more = transaction(
            replace(0, "counter", self.name, bound("sum", plus=n)), guard=read(SPACE, "counter", self.name, bind("sum", int))
        )
        first = transaction(write(SPACE, "counter", self.name, n))
        done = await self._sessions.do(Transaction([more, first], 0.0))
        old = done.results[0] if done else None
        return n + old.fields[2] if isinstance(old, Found) else n

    async def value(self) -> int:
        """Returns the current value, which is 0 if nothing was added yet."""
        found = await self._sessions.cluster.ask(Read(SPACE, template_json(("counter", self.name, int)), 0.0))
        return found.fields[2] if found else 0
