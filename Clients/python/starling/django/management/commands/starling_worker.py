"""The command `manage.py starling_worker`."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from ...backend import StarlingBackend
from ...interface import tasks
from ...worker import Worker


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs the tasks of one queue. SIGTERM ends it after the running tasks."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--queue", default="default", help="the queue's name; start a worker for each queue")
        parser.add_argument("--backend", default="default", help="the backend's name in TASKS")
        parser.add_argument("--concurrency", type=int, default=1, help="the number of tasks that run at the same time, each in a thread")
        parser.add_argument("--timeout", type=float, help="end after this many seconds without a task")

    def handle(self, *_: Any, **options: Any) -> None:
        backend, queue = tasks.task_backends[options["backend"]], options["queue"]
        if not isinstance(backend, StarlingBackend):
            raise CommandError(f"TASKS[{options['backend']!r}] must have the BACKEND starling.django.backend.StarlingBackend")
        if backend.queues and queue not in backend.queues:
            raise CommandError(f"the backend has no queue {queue!r}; its QUEUES are {', '.join(sorted(backend.queues))}")
        worker = Worker(backend, queue)
        self.stderr.write(f"running the tasks of the queue {queue}", style_func=str)
        jobs = backend.client.queue(queue)
        jobs.work(worker.run, options["timeout"], attempts=1, concurrency=options["concurrency"], on_failure=worker.failed)
