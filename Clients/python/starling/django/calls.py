"""Converts between Django's tasks and the texts of jobs and results, which are JSON."""

import json
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any, Self

from django.conf import settings
from django.utils import timezone
from django.utils.module_loading import import_string

from ..job_state import JobState
from .interface import base, normalize_json

STATUS = {"waiting": "READY", "delayed": "READY", "running": "RUNNING", "done": "SUCCESSFUL", "failed": "FAILED"}


class TaskFailed(Exception):
    """Carries a task's exception to the worker. Its message begins with the exception's full name, which the job's state does not have."""

    def __init__(self, error: BaseException) -> None:
        super().__init__(f"{type(error).__module__}.{type(error).__qualname__}: {error}")


class NotATask(ImportError):
    """A job names something that exists, but is no task."""


@dataclass
class Call:
    """A task with its arguments. The result of a job repeats it, together with the task's return value."""

    task: str
    args: list[Any]
    kwargs: dict[str, Any]
    priority: int
    run_after: str | None
    value: Any = None
    worker: str = ""
    started: str | None = None

    @classmethod
    def of(cls, task: Any, args: object, kwargs: object) -> Self:
        run_after = task.run_after and task.run_after.isoformat()
        return cls(task.module_path, normalize_json(args), normalize_json(kwargs), task.priority, run_after)

    @classmethod
    def read(cls, text: str) -> Self:
        return cls(**json.loads(text))

    @property
    def text(self) -> str:
        # Escapes would make most scripts two or three times as large. Only lone surrogates need them.
        return json.dumps(asdict(self), ensure_ascii=False).encode(errors="backslashreplace").decode()

    def result(self, backend: str, queue: str, state: JobState) -> Any:
        """Returns Django's `TaskResult`. Raises ImportError if the task does not exist."""
        task = import_string(self.task)
        # A job can name anything, but only tasks may run.
        if not isinstance(task, base.Task):
            raise NotATask(f"{self.task} is not a task")
        run_after = datetime.fromisoformat(self.run_after) if self.run_after else None
        started = local(datetime.fromisoformat(self.started) if self.started else state.started_at)
        result = base.TaskResult(
            task=task.using(priority=self.priority, queue_name=queue, run_after=run_after, backend=backend),
            id=f"{queue}:{state.id}",
            status=base.TaskResultStatus[STATUS[state.status]],
            enqueued_at=local(state.added_at),
            started_at=started,
            last_attempted_at=started,
            finished_at=local(state.finished_at),
            args=self.args,
            kwargs=self.kwargs,
            backend=backend,
            errors=[task_error(state.error, state.traceback)] if state.error else [],
            worker_ids=[state.worker or self.worker] * state.attempts,
        )
        object.__setattr__(result, "_return_value", self.value)
        return result


def task_error(error: str, traceback: str | None) -> Any:
    """Returns Django's `TaskError`. Errors that no task has raised, such as the death of a worker, count as RuntimeError."""
    kind, _, rest = error.partition(": ")
    names = {"TaskFailed": rest.partition(": ")[0], "PermanentError": "starling.PermanentError", "TimeoutError": "builtins.TimeoutError"}
    return base.TaskError(exception_class_path=names.get(kind, "builtins.RuntimeError"), traceback=traceback or error)


def local(moment: datetime | None) -> datetime | None:
    """Removes the time zone if the project uses none."""
    return timezone.make_naive(moment) if moment and not settings.USE_TZ else moment
