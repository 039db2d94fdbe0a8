"""Adds Django's tasks to queues, and reads their results."""

import hashlib
import json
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
ADDING = ("attempts", "backoff", "limit", "keep", "unique")
# The options of single tasks by their dotted names, and the schedules by theirs.
OTHERS = ("tasks", "schedules")
SCHEDULING = ("task", "cron", "zone", "args", "kwargs")

# Django creates a backend for each thread. They share one client, by the text of its options.
_clients: dict[str, plain.Client] = {}
_connecting = threading.Lock()


class StarlingBackend(BaseTaskBackend):  # type: ignore[misc]
    """Each of the backend's QUEUES is a queue of Starling. Priorities above 0 are "high", and those below 0 "low"."""

    supports_defer = supports_async_task = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        self.check_names("", self.options, CONNECTING + ADDING + OTHERS)
        for name, options in self.options.get("tasks", {}).items():
            self.check_names(f"the task {name!r} of ", options, ADDING)
        for name, schedule in self.options.get("schedules", {}).items():
            self.check_names(f"the schedule {name!r} of ", schedule, SCHEDULING)
            if "task" not in schedule or "cron" not in schedule:
                raise ImproperlyConfigured(f"the schedule {name!r} of TASKS[{alias!r}] needs 'task' and 'cron'")

    def check_names(self, place: str, options: dict[str, Any], known: tuple[str, ...]) -> None:
        if unknown := [name for name in options if name not in known]:
            raise ImproperlyConfigured(f"{place}TASKS[{self.alias!r}] has no option {unknown[0]!r}; there are {', '.join(known)}")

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
        id = self.client.queue(task.queue_name).add(call.text, at=at, **self.job_options(call))
        result = call.result(self.alias, task.queue_name, JobState(id, "waiting", added_at=time_of(id)))
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    def job_options(self, call: Call) -> dict[str, Any]:
        """Returns the options of a task's job. With `unique`, its key stands for the task and its arguments."""
        options = {"attempts": 1} | {name: value for name, value in self.options.items() if name in ADDING}
        options |= self.options.get("tasks", {}).get(call.task, {})
        if options.pop("unique", False):
            # Keys can be sorted only after JSON has made strings of them.
            arguments = json.dumps(json.loads(json.dumps([call.args, call.kwargs])), sort_keys=True)
            digest = hashlib.sha256(arguments.encode()).hexdigest()
            options["unique"] = f"{call.task} {digest}"
        return options | {"priority": "high" if call.priority > 0 else "low" if call.priority < 0 else "normal"}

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
