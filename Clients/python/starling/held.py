"""Tuples that are taken, but not yet acknowledged."""

import functools
import os
from collections.abc import Awaitable, Callable, Coroutine, Generator
from typing import Any, Generic, TypeVar

from .errors import FULL, NoMatch, StarlingError
from .operations import Done, Found, Transaction, Write
from .session import Session
from .sessions import Sessions
from .steps import Alternative, Step, transaction
from .templates import tuple_json

Fields = TypeVar("Fields")
Result = TypeVar("Result")


class Held(Generic[Fields]):
    """A taken tuple that is hidden from other clients.

    The tuple returns to its space if it is released, if this program dies, or if this object is garbage-collected (an exception may arrive
    together with the tuple).

    As a context manager, it yields the tuple's fields. It acknowledges the tuple when the block ends, and releases it if the block raises.
    """

    is_over = True
    # The error of a `finish` after which the tuple was still held.
    refusal: str | None = None

    def __init__(self, sessions: Sessions, session: Session, space: str, found: Found, fields: Fields) -> None:
        """`fields` are the tuple's fields, converted to the types of the template."""
        self.sessions, self.session, self.space, self.found = sessions, session, space, found
        self.id: int = found.id
        self.fields: Fields = fields
        self.process = os.getpid()
        self.is_over = False
        sessions.heartbeat.holds()

    def __del__(self) -> None:
        if not self.is_over:
            self.sessions.abandon(functools.partial(self.sessions.drop, self.session))

    async def acknowledge(self) -> None:
        """Removes the tuple permanently. Raises `session-expired` if it has already returned to its space."""
        await self.end(self.session.acknowledge)

    async def release(self) -> None:
        """Puts the tuple back in its place in the space."""
        if self.process == os.getpid():
            await self.end(self.session.release)

    async def finish(self, *steps: Step, result: str | None = None) -> None:
        """Atomically removes the tuple and runs the steps, as in `finish(write("results", "cat.png", 42))`.

        Raises `session-expired` if the tuple has already returned to its space. If a step fails (`statement-failed`) or is refused, nothing
        is written, and the tuple returns as the newest in its space. After `busy` it is still held: repeat this, or release it.

        Only a queue's job can have a `result`. The default is the empty one.
        """
        refuse_result(result)
        await self.end(lambda: self._finish([transaction(*steps)]))

    async def finish_unless_done(self, *steps: Step, result: str | None = None) -> bool:
        """Like `finish`, for steps that fail if the work was already done. In that case it still removes the tuple, and returns False."""
        refuse_result(result)
        return await self.end(lambda: self._finish([transaction(*steps)], may_fail=True)) is not None

    async def _finish(self, alternatives: list[Alternative], may_fail: bool = False) -> Done | None:
        """With `may_fail`, a failed step makes this return None, and the tuple is removed anyway."""
        taken = self.session.let_go()
        try:
            return await self.session.do(Transaction(alternatives, 0.0))
        except StarlingError as error:
            if may_fail and error.code == "statement-failed":
                return None
            if error.is_overload:
                self.session.keep_on(taken)
                self.is_over, self.refusal = False, str(error)
            # An acknowledgement counts even if the command that carries it fails. But the command may have been refused before that.
            if error.is_final:
                self.session.keep_on(taken)
                await self._save(error)
                await self.session.acknowledge()
            raise

    async def write_back(self, _: StarlingError) -> None:
        """Writes the tuple again, because it was acknowledged although its results were refused."""
        await self.sessions.do(Write(self.space, tuple_json(self.found.fields), None))

    async def _save(self, refusal: StarlingError) -> None:
        """Writes the tuple back, or says that it is lost."""
        try:
            await self.write_back(refusal)
        except StarlingError as error:
            # A full cluster has acknowledged nothing, so the tuple returns with the end of its session.
            if refusal.code in FULL:
                raise
            told = f"tuple {self.id} may be gone, so write its fields again. `finish` failed: {refusal}. Writing it back failed: {error}"
            raise StarlingError("tuple-lost", told) from error

    async def end(self, how: Callable[[], Awaitable[Result]]) -> Result | None:
        """Runs `how` at most once, and to completion even if the caller is cancelled. If its outcome is unknown, ends the session, too."""
        if self.is_over:
            return None
        if self.process != os.getpid():
            raise RuntimeError(f"tuple {self.id} is held by the process that took it, and this one was forked")
        self.is_over = True
        return await self.sessions.surely(self._end(how))

    async def _end(self, how: Callable[[], Awaitable[Result]]) -> Result:
        try:
            result = await how()
        except StarlingError as error:
            if not self.is_over:
                raise
            self.sessions.give_back(self.session) if error.is_final and not self.session.held else self.sessions.drop(self.session)
            if error.code == "session-expired":
                raise self._expiry() from None
            raise
        except BaseException:
            self.sessions.drop(self.session)
            raise
        finally:
            if self.is_over:
                self.sessions.heartbeat.lets_go()
        self.sessions.give_back(self.session)
        return result

    def _expiry(self) -> StarlingError:
        told = f"the cluster has not heard from this program for {self.session.seconds:g} s: tuple {self.id} is back in its place"
        return StarlingError("session-expired", told)

    async def __aenter__(self) -> Fields:
        return self.fields

    async def __aexit__(self, kind: object, *_: object) -> None:
        # The block may have caught the refusal. An acknowledgement would drop the tuple without its results.
        await (self.release() if kind or self.refusal else self.acknowledge())


def refuse_result(result: str | None) -> None:
    if result is not None:
        raise TypeError("only a queue's job has a result: write a tuple's result in a step")


class Taking(Generic[Fields]):
    """A take that has not started yet. `async with` holds the tuple during a block; `await` returns a `Held`, or None."""

    def __init__(self, take: Callable[[], Coroutine[Any, Any, Held[Fields] | None]], what: str) -> None:
        self.take, self.what = take, what
        self.held: Held[Fields] | None = None

    def __await__(self) -> Generator[Any, None, Held[Fields] | None]:
        return self.take().__await__()

    async def __aenter__(self) -> Fields:
        self.held = await self
        if self.held is None:
            raise NoMatch(f"no tuple matched {self.what} in time")
        return self.held.fields

    async def __aexit__(self, kind: object, *rest: object) -> None:
        if self.held:
            await self.held.__aexit__(kind, *rest)
