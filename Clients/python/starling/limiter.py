"""A rate limiter that all machines share. Its tuples are in the space "limits".

("limit", name, calls, seconds)     the present rate
("permit", name, calls, seconds)    one for each call; it is hidden for `seconds` after each use
("debt", name)                      one for each permit that a lowered rate has yet to remove
("idle", name)                      appears when it is time to check whether anybody still uses the limiter
"""

import time
from typing import cast

from . import outage
from .errors import StarlingError
from .operations import Done, Found, ReadAll, Transaction
from .sessions import Sessions
from .steps import Alternative, Step, absent, bind, bound, read, take, take_if_any, transaction, write
from .templates import ANY, template_json

SPACE = "limits"
# The maximum number of permits that one transaction can write.
MOST = 900
# Seconds without a call after which a limiter is removed.
IDLE = 86_400
# The number of limiters that one call checks. With more than one, the idle ones become fewer.
SWEPT = 2


class Limiter:
    """A rate limiter that all machines share. It serves waiting callers in order. Its first call makes its rate that of the name."""

    def __init__(self, sessions: Sessions, name: str, calls: int, seconds: float) -> None:
        if not isinstance(calls, int) or not 1 <= calls <= MOST:
            raise ValueError(f"calls must be an integer from 1 to {MOST}, not {calls!r}: allow fewer calls in a shorter time")
        if not 0 < seconds <= 366 * 86_400:
            raise ValueError(f"seconds must be above 0 and at most a year, not {seconds!r}")
        self._sessions, self._name, self._rate = sessions, name, (calls, seconds)
        self._is_set = False

    async def wait(self, timeout: float | None = None) -> bool:
        """Waits until the next call is allowed. Returns False if the timeout ends first."""
        began = time.monotonic()
        with outage.outlasted(timeout):
            allowed: bool | None = await self._take(0.0, sweeps=True) or None
            while allowed is None:
                await self._settle()
                allowed = await self._take(timeout and max(0.0, timeout - (time.monotonic() - began)))
        return allowed

    async def _take(self, timeout: float | None, sweeps: bool = False) -> bool | None:
        """Uses a permit. Returns None if the rate has yet to be set, or a debt to be paid.

        - sweeps: if any limiter is due for its check, do that instead, and return None.
        """
        name = self._name
        wanted, found = ((bind("calls"), bind("seconds")), (bound("calls"), bound("seconds"))) if self._is_set else (self._rate, self._rate)
        again = write(SPACE, "permit", name, *found, delay=self._rate[1])
        steps = read(SPACE, "limit", name, *wanted), absent(SPACE, "debt", name), again
        due = [transaction(guard=read(SPACE, "idle", str))] if sweeps else []
        done = await self._do([*due, transaction(*steps, guard=take(SPACE, "permit", name, ANY, ANY))], timeout)
        if not isinstance(done, Done):
            return done
        if done.alternative < len(due):
            await self._sweep()
            return None
        self._rate, self._is_set = tuple(cast(Found, done.results[1]).fields[2:]), True
        return True

    async def _settle(self) -> None:
        """Sets this limiter's rate, unless it has done so and the name still has one."""
        name = self._name
        while True:
            limits = await self._find("limit", name, int, ANY)
            rate = tuple(limits[0].fields[2:]) if limits else (0, 0)
            old = [take(SPACE, "limit", name, rate[0], ANY)] if limits else []
            if len(limits) > 1:
                # Earlier releases made a limiter for each rate.
                await self._run(*old, read(SPACE, "limit", name, int, ANY), *[write(SPACE, "debt", name)] * rate[0])
            elif limits and (self._is_set or rate == self._rate):
                self._rate, self._is_set = rate, True
                return await self._pay(name)
            else:
                more = self._rate[0] - rate[0]
                change = [write(SPACE, "permit", name, *self._rate)] * more + [write(SPACE, "debt", name)] * -more
                new = absent(SPACE, "limit", name, ANY, ANY), write(SPACE, "limit", name, *self._rate)
                if await self._run(*old, *new, *change, take_if_any(SPACE, "idle", name), write(SPACE, "idle", name, delay=IDLE)):
                    self._is_set = True

    async def _pay(self, name: str) -> None:
        """Removes a permit for each debt, as far as there are some."""
        while await self._find("debt", name) and await self._run(take(SPACE, "debt", name), take(SPACE, "permit", name, ANY, ANY)):
            pass

    async def _sweep(self) -> None:
        """Removes limiters that nobody has used since their last check."""
        for idle in await self._find("idle", str, limit=SWEPT):
            name = idle.fields[1]
            await self._pay(name)
            limits, permits = await self._find("limit", name, int, ANY), await self._find("permit", name, ANY, ANY)
            if len(limits) == 1 and permits and permits[0].id < idle.id:
                # This fails if a permit is in use.
                every = [take(SPACE, "permit", name, ANY, ANY)] * limits[0].fields[2]
                await self._run(take(SPACE, "idle", name), take(SPACE, "limit", name, ANY, ANY), absent(SPACE, "debt", name), *every)
            await self._run(write(SPACE, "idle", name, delay=IDLE), guard=take(SPACE, "idle", name))

    async def _find(self, *template: object, limit: int = 2) -> list[Found]:
        """Returns the newest matches."""
        return (await self._sessions.cluster.ask(ReadAll(SPACE, template_json(template), limit, True, None))).tuples

    async def _run(self, *steps: Step, guard: Step | None = None) -> Done | bool | None:
        return await self._do([transaction(*steps, guard=guard)], 0.0)

    async def _do(self, alternatives: list[Alternative], timeout: float | None) -> Done | bool | None:
        """Returns False if no guard matches, and None if a step fails."""
        try:
            return await self._sessions.do(Transaction(alternatives, timeout)) or False
        except StarlingError as error:
            if error.code != "statement-failed":
                raise
            return None
