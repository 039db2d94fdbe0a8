"""The command `manage.py starling_worker`."""

import contextlib
from argparse import ArgumentParser
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connections

from ....crew import Rules
from ....functions import in_thread
from ....plain_queue import Queue, prepared
from ....portal import result_of
from ....terminate import termination
from ...backend import StarlingBackend
from ...interface import tasks
from ...schedules import Schedules
from ...worker import Worker


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs the tasks of one or more queues, and their schedules. SIGTERM ends it after the running tasks."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--queue", action="append", help="a queue's name; can be repeated (default: default)")
        parser.add_argument("--backend", default="default", help="the backend's name in TASKS")
        parser.add_argument("--concurrency", type=int, default=1, help="the number of tasks of each queue that run at the same time")
        parser.add_argument("--processes", action="store_true", help="run tasks in processes, which time limits can always end")
        parser.add_argument("--grace", type=float, help="after SIGTERM, return running tasks to their queues after this many seconds")
        parser.add_argument("--timeout", type=float, help="end after this many seconds without a task")

    def handle(self, *_: Any, **options: Any) -> None:
        backend, names = tasks.task_backends[options["backend"]], [*dict.fromkeys(options["queue"] or ["default"])]
        if not isinstance(backend, StarlingBackend):
            raise CommandError(f"TASKS[{options['backend']!r}] must have the BACKEND starling.django.backend.StarlingBackend")
        for name in names:
            if backend.queues and name not in backend.queues:
                raise CommandError(f"the backend has no queue {name!r}; its QUEUES are {', '.join(sorted(backend.queues))}")
        if options["processes"]:
            # The processes must not share a connection.
            connections.close_all()
        with contextlib.ExitStack() as stack:
            works = {}
            for name in names:
                queue, worker = backend.client.queue(name), Worker(backend, name)
                hook = in_thread(worker.failed)
                rules = Rules(options["timeout"], 1, options["concurrency"], None, None, None, hook, options["grace"], len(names))
                works[queue] = stack.enter_context(prepared(queue, worker.run, rules, options["processes"]))
            for name in names:
                self.stderr.write(f"running the tasks of the queue {name}", style_func=str)
                stack.enter_context(Schedules(backend, name).kept())
            run_together(works)


def run_together(works: dict[Queue, Callable[[], int]]) -> None:
    """Runs the work of each queue. An error or SIGTERM stops all."""

    def stop() -> None:
        for queue in works:
            queue.stop()

    def run(work: Callable[[], int]) -> None:
        try:
            work()
        except BaseException:
            stop()
            raise

    first, *rest = works.values()
    # The main thread serves the first queue, because only it gets signals.
    with termination.later(stop), ThreadPoolExecutor(len(works)) as threads:
        others = [threads.submit(run, work) for work in rest]
        run(first)
        for other in others:
            result_of(other)
