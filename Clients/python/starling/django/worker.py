"""Runs one of Django's tasks as a job."""

import os
import socket
from dataclasses import replace
from datetime import UTC, datetime

from django.db import close_old_connections

from ..attempts import JobFailure
from ..errors import PermanentError
from ..functions import CurrentJob
from ..job_state import JobState, time_of
from .backend import StarlingBackend
from .calls import Call, TaskFailed
from .interface import base, exceptions, normalize_json, signals


class Worker:
    """The function and the hook for `work`, for one queue of a backend."""

    def __init__(self, backend: StarlingBackend, queue: str) -> None:
        self.backend, self.queue = backend, queue
        self.name = f"{socket.gethostname()} {os.getpid()}"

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
            result = call.result(self.backend.alias, self.queue, state)
            signals.task_started.send(type(self.backend), task_result=result)
            context = [base.TaskContext(task_result=result)] if result.task.takes_context else []
            value = result.task.call(*context, *call.args, **call.kwargs)
        except PermanentError:
            raise
        except Exception as error:
            raise TaskFailed(error) from error
        finally:
            close_old_connections()
        try:
            call = replace(call, value=normalize_json(value), worker=self.name, started=started.isoformat())
        except (ValueError, TypeError) as error:
            # The task has done its work, so it must not run again.
            raise PermanentError(f"the task's return value is not JSON: {error}") from error
        done = replace(state, status="done", finished_at=datetime.now(UTC))
        signals.task_finished.send_robust(type(self.backend), task_result=call.result(self.backend.alias, self.queue, done))
        return call.text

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
