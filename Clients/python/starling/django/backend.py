"""Adds Django's tasks to queues, and reads their results."""

import threading
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.utils import timezone

from .. import plain
from ..job_state import JobState, time_of
from .calls import Call
from .interface import BaseTaskBackend, exceptions, signals

# The keys of OPTIONS: those for `connect`, and those for each job.
CONNECTING = ("servers", "client_file", "token", "transport", "timeout", "session_timeout")
ADDING = ("attempts", "backoff", "limit", "keep")

# Django creates a backend for each thread. They share one client, by the text of its options.
_clients: dict[str, plain.Client] = {}
_connecting = threading.Lock()


class StarlingBackend(BaseTaskBackend):  # type: ignore[misc]
    """Each of the backend's QUEUES is a queue of Starling. Priorities above 0 are "high", and those below 0 "low"."""

    supports_defer = supports_async_task = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        if unknown := [name for name in self.options if name not in CONNECTING + ADDING]:
            raise ImproperlyConfigured(f"TASKS[{alias!r}] has no option {unknown[0]!r}; there are {', '.join(CONNECTING + ADDING)}")

    @property
    def client(self) -> plain.Client:
        """The client of this process."""
        options = {name: value for name, value in self.options.items() if name in CONNECTING}
        with _connecting:
            if (key := repr(options)) not in _clients:
                servers = options.pop("servers", ())
                _clients[key] = plain.connect(*([servers] if isinstance(servers, str) else servers), **options)
            return _clients[key]

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        """Adds the task's job. A task that raises is not retried, unless OPTIONS has `attempts`."""
        self.validate_task(task)
        call = Call.of(task, args, kwargs)
        at = timezone.make_aware(task.run_after) if task.run_after and timezone.is_naive(task.run_after) else task.run_after
        priority = "high" if task.priority > 0 else "low" if task.priority < 0 else "normal"
        options: dict[str, Any] = {"attempts": 1} | {name: value for name, value in self.options.items() if name in ADDING}
        id = self.client.queue(task.queue_name).add(call.text, at=at, priority=priority, **options)
        result = call.result(self.alias, task.queue_name, JobState(id, "waiting", added_at=time_of(id)))
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> Any:
        """Returns the task's present state. Its id consists of the queue's name and the job's id."""
        queue, _, id = str(result_id).rpartition(":")
        if not (id.isascii() and id.isdecimal() and len(id) <= 18 and queue and (not self.queues or queue in self.queues)):
            raise exceptions.TaskResultDoesNotExist(result_id)
        state = self.client.queue(queue).state(id)
        try:
            return Call.read(state.result or state.job or "").result(self.alias, queue, state)
        except (ValueError, TypeError, ImportError) as error:
            raise exceptions.TaskResultDoesNotExist(result_id) from error
