"""The command `manage.py starling_worker`."""

import itertools
from argparse import ArgumentParser
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from ....attempts import log
from ....errors import PASSING, StarlingError
from ....plain_queue import share_turns
from ....terminate import termination
from ...backend import StarlingBackend
from ...interface import tasks
from ...worker import Worker


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs the tasks of one or more queues, and their schedules. SIGTERM ends it after the running tasks."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--queue", action="append", help="a queue's name; can be repeated (default: default)")
        parser.add_argument("--backend", default="default", help="the backend's name in TASKS")
        parser.add_argument("--concurrency", type=int, default=1, help="the number of tasks of each queue that run at the same time")
        parser.add_argument("--timeout", type=float, help="end after this many seconds without a task")

    def handle(self, *_: Any, **options: Any) -> None:
        backend, names = tasks.task_backends[options["backend"]], [*dict.fromkeys(options["queue"] or ["default"])]
        if not isinstance(backend, StarlingBackend):
            raise CommandError(f"TASKS[{options['backend']!r}] must have the BACKEND starling.django.backend.StarlingBackend")
        for name in names:
            if backend.queues and name not in backend.queues:
                raise CommandError(f"the backend has no queue {name!r}; its QUEUES are {', '.join(sorted(backend.queues))}")
        for name in names:
            self.stderr.write(f"running the tasks of the queue {name}", style_func=str)
            set_schedules(backend, name)
        queues = {name: backend.client.queue(name) for name in names}
        share_turns(queues.values(), options["concurrency"])

        def stop() -> None:
            for queue in queues.values():
                queue.stop()

        def work(name: str) -> None:
            worker = Worker(backend, name)
            try:
                queues[name].work(worker.run, options["timeout"], attempts=1, concurrency=options["concurrency"], on_failure=worker.failed)
            except BaseException:
                stop()
                raise

        # The main thread serves the first queue, because only it gets signals.
        with termination.later(stop), ThreadPoolExecutor(len(names)) as threads:
            others = [threads.submit(work, name) for name in names[1:]]
            work(names[0])
            for other in others:
                other.result()


def set_schedules(backend: StarlingBackend, queue: str) -> None:
    """Sets the queue's schedules, and waits for the cluster if it must."""
    for attempt in itertools.count():
        try:
            backend.set_schedules(queue)
            return
        except StarlingError as error:
            if error.code not in PASSING:
                raise
            if attempt == 0:
                log.warning("the worker of queue %r waits for the cluster: %s", queue, error.message)
