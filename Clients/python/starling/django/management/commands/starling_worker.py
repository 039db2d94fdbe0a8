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
from ....plain_queue import prepared
from ....portal import result_of
from ....workers import Workers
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
            works = []
            for name in names:
                queue, worker = backend.client.queue(name), Worker(backend, name)
                hook = in_thread(worker.failed)
                rules = Rules(options["timeout"], 1, options["concurrency"], None, None, None, hook, options["grace"], len(names))
                works.append(stack.enter_context(prepared(queue, worker.run, rules, options["processes"])))
            for name in names:
                self.stderr.write(f"running the tasks of the queue {name}", style_func=str)
                stack.enter_context(Schedules(backend, name).kept())
            run_together(backend.client._inner._workers, works)


def run_together(workers: Workers, works: list[Callable[[], int]]) -> None:
    """Runs the work of each queue. An error ends the command, so it stops all workers."""

    def run(work: Callable[[], int]) -> None:
        try:
            work()
        except BaseException:
            workers.stop()
            raise

    first, *rest = works
    # The main thread serves the first queue, because only there can a time limit end a blocking call.
    with ThreadPoolExecutor(len(works)) as threads:
        others = [threads.submit(run, work) for work in rest]
        run(first)
        for other in others:
            result_of(other)
