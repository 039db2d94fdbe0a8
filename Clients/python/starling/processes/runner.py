"""The process that calls a job's function. It serves one job after another, until one is interrupted."""

import contextlib
import os
import signal
import sys
import threading
from collections.abc import Callable
from multiprocessing.connection import Connection

from ..errors import PermanentError, StarlingError, TimeLimitExceeded
from ..functions import Call
from ..jobs import checked_result
from ..steps import Step
from .parcel import Parcel


class RemoteJob:
    """Has the members of `CurrentJob`, and asks the worker for those that change."""

    def __init__(self, worker: Connection, id: int, attempt: int, headers: dict[str, str]) -> None:
        self.id, self.attempt, self.headers = id, attempt, headers
        self._worker, self._lock = worker, threading.Lock()
        self._is_over = False

    @property
    def is_lost(self) -> bool:
        return bool(self._ask("is lost")) or self._is_over

    def progress(self, text: str) -> None:
        self._ask("progress", str(text))

    def finish(self, *steps: Step, result: str | None = None) -> None:
        if not self._ask("finish", *steps, result=result):
            raise StarlingError("session-expired", f"job {self.id} is no longer with this function, so it cannot be finished")

    def _ask(self, question: str, *arguments: object, **named: object) -> object:
        with self._lock:
            if self._is_over:
                return None
            self._worker.send((question, (arguments, named)))
            answer = self._worker.recv()
        if isinstance(answer, Parcel):
            raise answer.open()
        return answer


class Runner:
    def __init__(self, worker: Connection, function: Callable[..., object]) -> None:
        self.worker, self.function, self.pid = worker, function, os.getpid()
        self.job: RemoteJob | None = None
        self.is_interrupted = False

    def serve(self) -> None:
        signal.signal(signal.SIGURG, self.interrupt)
        signal.signal(signal.SIGTERM, self.ignore)
        while True:
            what, members = self.worker.recv()
            job = self.job = RemoteJob(self.worker, *members) if members else None
            call = Call(self.function, (what, job) if job else (what,))
            call.run()
            flush()
            if self.is_interrupted:
                return
            if job:
                # A thread that outlives the function must not read the next job as its answer.
                with job._lock:
                    job._is_over = True
            self.worker.send(answer(call))

    def interrupt(self, *_: object) -> None:
        self.is_interrupted = True
        if self.job:
            self.job._is_over = True
        raise TimeLimitExceeded("the job has exceeded its time limit")

    def ignore(self, number: int, _: object) -> None:
        """A supervisor may send SIGTERM to all processes, and the job should still finish. Its children would inherit SIG_IGN."""
        if os.getpid() != self.pid:
            signal.signal(number, signal.SIG_DFL)
            signal.raise_signal(number)


def answer(call: Call) -> tuple[str, object]:
    try:
        result = call.ended.result().get()
    except Exception as error:
        return "error", Parcel(error)
    try:
        return "result", checked_result(result)
    except (StarlingError, TypeError, ValueError) as error:
        return "error", Parcel(PermanentError(str(error)))


def flush() -> None:
    """Writes buffered output, which a fork would repeat and a kill would lose."""
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(AttributeError, OSError, ValueError):
            stream.flush()
