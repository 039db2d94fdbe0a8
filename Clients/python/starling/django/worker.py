"""Runs one of Django's tasks as a job."""

import asyncio
import contextlib
import inspect
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

from asgiref.sync import async_to_sync  # type: ignore[import-not-found]
from django.db import close_old_connections

from ..attempts import JobFailure, log
from ..errors import LeftToOthers, PermanentError, RetryLater, TimeLimitExceeded
from ..functions import CurrentJob
from ..interruptions import is_interruption
from ..job_state import JobState, time_of
from ..jobs import LARGEST, worker_name
from .backend import StarlingBackend
from .calls import Call, NotATask, TaskFailed
from .interface import base, exceptions, normalize_json, signals

# Seconds between two checks of whether an async task must be cancelled.
WATCHING = 0.1
# A task that this worker does not know may belong to a newer version of the application. It comes again after some seconds, for a day.
UNKNOWN = 30.0
UPGRADE = timedelta(days=1)


class Worker:
    """The function and the hook for `work`, for one queue of a backend."""

    def __init__(self, backend: StarlingBackend, queue: str) -> None:
        self.backend, self.queue = backend, queue
        self.name = worker_name()

    def run(self, text: str, job: CurrentJob) -> str:
        """Calls the task, and returns the job's result."""
        started = datetime.now(UTC)
        state = JobState(job.id, "running", text, job.attempt, time_of(job.id), started_at=started, worker=self.name)
        try:
            call = Call.read(text)
        except (ValueError, TypeError) as error:
            raise PermanentError(f"this job is not a task of Django: {error}") from error
        # As around a request, so that no task gets a broken connection to the database.
        close_old_connections()
        try:
            with failing_the_task():
                result = self.find(call, state)
                signals.task_started.send(type(self.backend), task_result=result)
                context = [base.TaskContext(task_result=result)] if result.task.takes_context else []
                if inspect.iscoroutinefunction(result.task.func):
                    value = async_to_sync(until_lost)(job, result.task.acall(*context, *call.args, **call.kwargs))
                else:
                    value = result.task.call(*context, *call.args, **call.kwargs)
        finally:
            close_old_connections()
        try:
            call = replace(call, value=normalize_json(value), worker=self.name, started=started.isoformat())
        except (ValueError, TypeError) as error:
            # The task has done its work, so it must not run again.
            raise PermanentError(f"the task's return value is not JSON: {error}") from error
        stored = result_text(call)
        done = replace(state, status="done", finished_at=datetime.now(UTC))
        signals.task_finished.send_robust(type(self.backend), task_result=call.result(self.backend.alias, self.queue, done))
        return stored

    def find(self, call: Call, state: JobState) -> Any:
        """Returns Django's result for the call. Puts the job off if its task does not exist."""
        try:
            return call.result(self.backend.alias, self.queue, state)
        except NotATask:
            raise
        except ImportError as error:
            due = datetime.fromisoformat(call.run_after).astimezone(UTC) if call.run_after else time_of(state.id)
            if datetime.now(UTC) - max(due, time_of(state.id)) > UPGRADE:
                raise
            log.warning("job %d of queue %r is left to other workers: %s", state.id, self.queue, error)
            raise LeftToOthers(UNKNOWN) from error

    def failed(self, failure: JobFailure) -> None:
        """Sends Django's signal when a task has failed for good."""
        if failure.retry_in is not None:
            return
        try:
            result = self.backend.get_result(f"{self.queue}:{failure.id}")
        except exceptions.TaskResultDoesNotExist:
            # The job is no task, which the worker has logged.
            return
        try:
            raise failure.error
        except BaseException:
            # Receivers such as Django's own logger look at the exception that is being handled.
            signals.task_finished.send_robust(type(self.backend), task_result=result)
        finally:
            close_old_connections()


@contextlib.contextmanager
def failing_the_task() -> Iterator[None]:
    """Turns each exception of a task into `TaskFailed`, even SystemExit. Those that tell the worker something else pass."""
    try:
        yield
    except (PermanentError, RetryLater, TaskFailed, TimeLimitExceeded):
        raise
    except BaseException as error:
        if is_interruption(error):
            raise
        raise TaskFailed(error) from error


async def until_lost(job: CurrentJob, coroutine: Any) -> Any:
    """Awaits an async task, and cancels it if the job is lost. It runs in another thread, which the time limit does not interrupt."""

    async def call() -> Any:
        # SystemExit would end the event loop.
        with failing_the_task():
            return await coroutine

    running = asyncio.create_task(call())
    while not (await asyncio.wait({running}, timeout=WATCHING))[0]:
        if job.is_lost:
            running.cancel()
            break
    return await running


def result_text(call: Call) -> str:
    """Returns the job's result. Leaves out the arguments if the return value needs their room."""
    for stored in (call, replace(call, args=[], kwargs={})):
        if (size := len((text := stored.text).encode())) <= LARGEST:
            return text
    raise PermanentError(f"a task's result has at most {LARGEST} bytes, and this has {size}")
