"""Runs the jobs of a queue."""

import asyncio
import contextlib
import time

from . import outage
from .crew import Crew, Function, Rules, serve
from .errors import StarlingError
from .functions import CLEANING
from .held_job import HeldJob
from .interruptions import FunctionExited
from .job_run import JobRun
from .jobs import worker_name
from .operations import Members
from .reporting import keep_reporting, report_stop
from .seat import Seat
from .sessions import Sessions

# Seconds between two checks of whether a place may take jobs again.
RESTING = 0.1


class Work:
    """Takes and runs jobs, several at a time, until none arrives or it is stopped."""

    def __init__(self, sessions: Sessions, queue: str, function: Function, rules: Rules) -> None:
        self.sessions, self.queue, self.crew = sessions, queue, Crew(sessions, queue, function, rules)
        self.error: Exception | None = None
        self.loop = asyncio.get_running_loop()
        self.places: list[asyncio.Task[None]] = []
        self.was_asked_to_stop = self.was_interrupted = False
        self.has_returned = asyncio.Event()

    def stop(self) -> None:
        """Stops taking jobs, tells the cluster, and begins the grace."""
        if self.was_asked_to_stop:
            return
        self.was_asked_to_stop = True
        self.crew.stop()
        if self.crew.rules.grace is not None:
            self.crew.grace_end = time.monotonic() + self.crew.rules.grace
        if self.crew.jobs:
            self.sessions.go_on(report_stop(self.sessions, self.queue, worker_name()))

    def stop_soon(self) -> None:
        """Calls `stop` from any thread or signal handler."""
        # The loop may have been closed.
        with contextlib.suppress(RuntimeError):
            self.loop.call_soon_threadsafe(self.stop)

    def interrupt(self) -> None:
        """Stops without a grace: the running jobs return at once."""
        self.stop()
        if not self.was_interrupted:
            self.was_interrupted = True
            for place in self.places:
                place.cancel()

    async def run(self) -> int:
        """Returns the number of stored results. Without a limit on attempts, raises the first exception of a job."""
        try:
            await self.run_places()
            # Wait until cancelled takes have ended, so that none of them delays a later job.
            await self.sessions.finish_cleanup(CLEANING)
        finally:
            self.has_returned.set()
        for place in self.places:
            if not (self.was_interrupted and place.cancelled()):
                place.result()
        if self.error:
            raise self.error.error if isinstance(self.error, FunctionExited) else self.error
        return self.crew.done

    async def run_places(self) -> None:
        self.sessions.settle()
        # Start the heartbeat process now, because a job may block this one in a long call in C.
        self.sessions.heartbeat.start()
        ended = asyncio.Event()
        reporting = asyncio.create_task(keep_reporting(self.sessions, self.queue, worker_name(), ended))
        with outage.during(self.crew.outage), serve(self.crew.function):
            self.places = [asyncio.create_task(self.place()) for _ in range(self.crew.rules.concurrency)]
        try:
            with self.sessions.heartbeat.working(self.queue):
                await asyncio.wait(self.places)
        except asyncio.CancelledError:
            self.interrupt()
            await asyncio.wait(self.places)
            await self.sessions.finish_cleanup(CLEANING)
            raise
        finally:
            self.crew.stop()
            ended.set()
            self.sessions.go_on(asyncio.wait({reporting}))

    async def place(self) -> None:
        """Runs one job after another."""
        crew = self.crew
        seat = Seat(self.sessions, self.queue, crew.reporter.notice, crew.outage)
        reply: Members = {"status": "again"}
        idle_since = time.monotonic()
        try:
            while not crew.stopping.is_set() and (reply["status"] != "none" or crew.time_left(idle_since)):
                if reply["status"] != "job":
                    reply = await self.take_unless_stopped(seat, idle_since)
                    continue
                run = JobRun(crew, HeldJob(seat, reply))
                await run.run()
                reply = run.following
                if not run.is_left_to_others:
                    idle_since = time.monotonic()
        except Exception as error:
            # The other places finish their running jobs.
            self.error = self.error or error
            crew.stop()
        finally:
            seat.leave()

    async def take_unless_stopped(self, seat: Seat, idle_since: float) -> Members:
        taking, stopping = asyncio.create_task(self.take(seat, idle_since)), asyncio.create_task(self.crew.stopping.wait())
        try:
            await asyncio.wait({taking, stopping}, return_when=asyncio.FIRST_COMPLETED)
        finally:
            stopping.cancel()
            if taking.cancel():
                # The take must let go of the seat before the place leaves it.
                await asyncio.wait({taking})
        return {"status": "none"} if taking.cancelled() else taking.result()

    async def take(self, seat: Seat, idle_since: float) -> Members:
        while not self.crew.may_take:
            # A job that was set aside must not wait for this place. It also returns if the release fails.
            with contextlib.suppress(StarlingError):
                await seat.vacate()
            # This state is so rare that it needs no signal.
            await asyncio.sleep(RESTING)
        return await seat.take(self.crew.taking, self.crew.time_left(idle_since))
