"""The worker's side of its processes."""

import asyncio
import os
import threading
from collections.abc import Callable
from multiprocessing.connection import Connection
from types import FrameType
from typing import Any

from .. import current_job, functions
from ..attempts import WorkerDied
from ..functions import Call, CurrentJob, Outcome, check_blocking, wants_job
from ..portal import Portal
from .keeper import Keeper
from .parcel import Parcel


class Pool:
    """A blocking job function that runs in other processes."""

    def __init__(self, function: Callable[..., object], portal: Portal) -> None:
        check_blocking(function)
        if not hasattr(os, "fork"):
            raise ValueError("processes need a system that can fork: start several workers instead")
        self.function, self.portal, self.wants_job = function, portal, wants_job(function)
        self.all: list[Keeper] = []
        self.idle: list[Keeper] = []

    def grow(self, places: int) -> None:
        for _ in range(places):
            self.all.append(Keeper(self.function))
            self.idle.append(self.all[-1])

    async def __call__(self, what: str, job: current_job.CurrentJob | None) -> object:
        keeper = self.idle.pop()
        try:
            runner = keeper.idle_runner() or (await apart(keeper.start)).get()
            ended = apart(converse, runner, what, job and CurrentJob(self.portal, job))
            try:
                answer = await asyncio.shield(ended)
            except asyncio.CancelledError:
                keeper.interrupt()
                await asyncio.wait({ended}, timeout=functions.CLEANING)
                await apart(keeper.kill)
                raise
            if not isinstance(answer.result, Outcome):
                raise WorkerDied(f"its process {(await apart(keeper.kill)).get()}")
            return answer.result.get()
        finally:
            self.idle.append(keeper)

    def frames(self, task: asyncio.Task[object]) -> list[FrameType]:
        """The stack of another process is unknown."""
        return []

    def close(self) -> None:
        for keeper in self.all:
            keeper.close()


def apart(function: Callable[..., object], *arguments: Any) -> "asyncio.Future[Outcome]":
    """Calls the function in a new thread. The event loop's own threads are too few for a high concurrency."""
    call = Call(function, arguments)
    threading.Thread(target=call.run, name="starling job", daemon=True).start()
    return asyncio.wrap_future(call.ended)


def converse(runner: Connection, what: str, job: CurrentJob | None) -> Outcome:
    """Gives the runner a job, and answers its questions. Raises EOFError or OSError if the runner dies."""
    runner.send((what, job and (job.id, job.attempt, job.headers)))
    while True:
        match runner.recv():
            case ("result", result):
                return Outcome(result)
            case ("error", parcel):
                return Outcome(error=parcel.open())
            case ("is lost", _) if job:
                runner.send(job.is_lost)
            case ("progress" | "finish" as name, (arguments, named)) if job:
                try:
                    getattr(job, name)(*arguments, **named)
                except Exception as error:
                    runner.send(Parcel(error))
                else:
                    runner.send(True)
