"""The session in which a worker takes and ends one job after another."""

import asyncio
import math
import os
import time
from collections.abc import Callable, Coroutine
from dataclasses import replace
from typing import Any

from . import outage
from .backoff import Backoff
from .errors import FULL, StarlingError
from .operations import Members, Verb
from .session import Session
from .sessions import Sessions

# Seconds until a worker repeats a request for which the cluster had no memory, or was too old.
REFUSED = 1.0
# The longest timeout of one take, unless it is endless.
LONGEST_TAKE = 3600.0


class Seat:
    """Holds at most one job, and replaces its session when that expires. Its owner must call `leave`."""

    def __init__(
        self, sessions: Sessions, queue: str, tell: Callable[[Members], Coroutine[Any, Any, None]], worker: outage.Outage | None = None
    ) -> None:
        """`tell` gets the notices of takes. With `worker`, requests wait for free memory, and for an upgrade of the servers."""
        self.sessions, self.queue, self.tell, self.worker = sessions, queue, tell, worker
        self.process = os.getpid()
        self.session: Session | None = None
        # Whether the session may have a job, either begun or set aside.
        self.may_hold = False
        self.ending: asyncio.Task[Members] | None = None
        self.backoff = Backoff()

    async def open(self) -> Session:
        self.sessions.settle()
        self.session = self.session or await self.sessions.borrow()
        return self.session

    async def take(self, arguments: Members, timeout: float) -> Members:
        """Sends at most one take. After any delay it replies `again` instead, so that the caller can reconsider."""
        verb = Verb(self.queue, "take", arguments, None if timeout == math.inf else min(timeout, LONGEST_TAKE))
        try:
            if session := self.session:
                return await self.receive(await self.ask(session, verb))
            await self.open()
        except StarlingError as error:
            await self.recover(error)
        return {"status": "again"}

    async def ask(self, session: Session, take: Verb) -> Members:
        async def undo(_: Session, reply: Members) -> None:
            heir = Seat(self.sessions, self.queue, self.tell)
            heir.session = session
            await heir.receive(reply)
            await heir.vacate()

        try:
            return await self.sessions.undoing(session, session.do(take), undo)
        except asyncio.CancelledError:
            self.session, self.may_hold = None, False
            raise

    async def receive(self, reply: Members) -> Members:
        """Notes the reply of a take."""
        self.may_hold = reply["status"] != "none"
        self.backoff = Backoff()
        if "notice" in reply:
            # Only this worker gets the notice, so a stop must not drop it.
            await self.sessions.surely(self.tell(reply["notice"]))
        return reply

    async def end(self, verb: Verb) -> Members:
        """Ends the job, even if the caller is cancelled. After a refusal, the job is still held."""
        self.sessions.settle()
        self.ending = self.sessions.go_on(self.deliver(verb))
        return await asyncio.shield(self.ending)

    async def deliver(self, verb: Verb) -> Members:
        awaited = time.monotonic()
        while True:
            try:
                reply = await (await self.open()).do(verb)
                break
            except StarlingError as error:
                if outage.is_awaited():
                    awaited = time.monotonic()
                elif time.monotonic() - awaited > self.sessions.cluster.request_timeout:
                    raise
                await self.recover(error)
            # The worker may no longer want another job.
            verb = replace(verb, arguments=verb.arguments | {"next": None})
        await self.receive(reply.get("next", {"status": "none"}))
        return reply

    async def recover(self, error: StarlingError) -> None:
        """Returns when the request can be sent again. Raises the error if that would not help."""
        if not error.is_final and not error.is_overload:
            self.drop()
        if error.code == "session-expired":
            # Sessions that expire at once must not cause a flood of requests.
            await asyncio.sleep(self.backoff.after())
        elif self.worker and (error.code in FULL or error.code == "unsupported"):
            self.worker.note_refusal(error.message)
            # Nothing announces free memory or an upgrade.
            await asyncio.sleep(REFUSED)
        else:
            raise error

    def drop(self) -> None:
        """Ends the session. The next take counts a death if its job had begun."""
        if self.session:
            self.sessions.drop(self.session)
        self.session, self.may_hold = None, False

    def leave(self) -> None:
        """Calls `vacate` in the background."""
        if self.process == os.getpid():
            self.sessions.go_on(self.vacate())

    async def vacate(self) -> None:
        """Returns the job to its queue, and the session to the pool."""
        try:
            if self.ending:
                # This raises if the ending has failed. The function has run, so a release would give it a free attempt.
                await self.ending
            if session := self.session:
                if self.may_hold:
                    await session.do(Verb(self.queue, "release"))
                self.sessions.heartbeat.limit(session, None)
                self.sessions.give_back(session)
                self.session = None
        finally:
            self.drop()
