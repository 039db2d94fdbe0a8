"""Tasks for test_applications.py, which runs `check` in the shell of the example shop."""

import asyncio
import contextlib
import os
import sys
import threading
import time
from datetime import timedelta
from unittest import mock

from django.conf import settings
from django.core.management import call_command
from django.test import override_settings
from django.utils import timezone

from starling.django.interface import signals, tasks
from starling.django.schedules import Schedules

default_task_backend, task = tasks.default_task_backend, tasks.task

order = []
ended = threading.Event()
meeting = threading.Barrier(2)


@task(takes_context=True)
def flaky(context, name):
    order.append(name)
    if name == "flaky" and context.attempt == 1:
        raise ConnectionError("away")
    return {"name": name, "attempt": context.attempt}


@task
async def add(a, b):
    return a + b


@task
def broken():
    return {}["id"]


def check():
    finished = []
    signals.task_finished.connect(lambda task_result, **_: finished.append(task_result.status), weak=False)
    default_task_backend.options |= {"attempts": 2, "backoff": 0}
    low, retried, high = (flaky.using(priority=priority).enqueue(name) for priority, name in ((-5, "low"), (0, "flaky"), (5, "high")))
    later = add.using(run_after=timezone.now() + timedelta(hours=1)).enqueue(1, 2)
    sum, failed = add.enqueue(2, b=3), broken.enqueue()
    # Only tasks may run.
    default_task_backend.client.queue("default").add('{"task": "time.sleep", "args": [60], "kwargs": {}, "priority": 0, "run_after": null}')
    began = time.monotonic()
    call_command("starling_worker", timeout=0)
    assert time.monotonic() - began < 50

    for result in (low, retried, high, later, sum, failed):
        result.refresh()
    assert order == ["high", "flaky", "flaky", "low"], order
    assert (retried.return_value, retried.attempts) == ({"name": "flaky", "attempt": 2}, 2), retried
    assert retried.enqueued_at <= retried.finished_at and retried.started_at, retried
    assert (sum.return_value, later.status, failed.status) == (5, "READY", "FAILED")
    assert failed.errors[0].exception_class is KeyError and "in broken" in failed.errors[0].traceback, failed.errors
    assert sorted(finished) == ["FAILED"] + ["SUCCESSFUL"] * 4, finished


@task
def exits():
    sys.exit(2)


@task
def interrupts():
    raise KeyboardInterrupt


@task
async def exits_asynchronously():
    sys.exit(2)


@task
def repeat(text, times):
    return text * times


@task
async def hangs():
    try:
        await asyncio.sleep(120)
    finally:
        ended.set()


def check_extremes():
    finished = []
    signals.task_finished.connect(lambda task_result, **_: finished.append(task_result.status), weak=False)
    default_task_backend.options |= {"attempts": 1}
    exited, large, too_large = exits.enqueue(), repeat.enqueue("ü" * 300_000, 1), repeat.enqueue("x", 2_000_000)
    interrupted, exited_asynchronously = interrupts.enqueue(), exits_asynchronously.enqueue()
    broken_text = repeat.enqueue("\ud800", 2)
    default_task_backend.options |= {"limit": 1}
    late = hangs.enqueue()
    call_command("starling_worker", timeout=0)

    for result in (exited, large, too_large, interrupted, exited_asynchronously, broken_text, late):
        result.refresh()
    ends = [result.errors[0].exception_class for result in (exited, interrupted, exited_asynchronously)]
    assert ends == [SystemExit, KeyboardInterrupt, SystemExit], ends
    assert (large.return_value, broken_text.return_value) == ("ü" * 300_000, "\ud800" * 2)
    assert late.errors[0].exception_class is TimeoutError and ended.wait(60), late.errors
    assert finished == ["FAILED", "SUCCESSFUL", "FAILED", "FAILED", "FAILED", "SUCCESSFUL", "FAILED"], finished


@override_settings(TASKS={"default": settings.TASKS["default"] | {"QUEUES": ["default", "mail"]}})
def check_options():
    backend, queue = default_task_backend, default_task_backend.client.queue("default")
    backend.options |= {
        "attempts": 1,
        "backoff": 0,
        "tasks": {"django_checks.flaky": {"attempts": 2}, "django_checks.repeat": {"unique": True}},
        "schedules": {"sum": {"task": "django_checks.add", "cron": "@yearly", "args": [1, 2]}},
    }
    retried, failed, mail = flaky.enqueue("flaky"), broken.enqueue(), add.using(queue_name="mail").enqueue(3, 4)
    first, same, other = repeat.enqueue("a", 2), repeat.enqueue("a", 2), repeat.enqueue("b", 2)
    assert first.id == same.id != other.id
    assert repeat.enqueue([{"a": 1, "b": 2}], 1).id == repeat.enqueue([{"b": 2, "a": 1}], 1).id
    unknown = queue.add('{"task": "shop.tasks.of_tomorrow", "args": [], "kwargs": {}, "priority": 0, "run_after": null}')
    call_command("starling_worker", "--queue", "default", "--queue", "mail", timeout=0)

    for result in (retried, failed, mail):
        result.refresh()
    assert (retried.status, failed.status, failed.attempts, mail.return_value) == ("SUCCESSFUL", "FAILED", 1, 7)
    assert queue.state(unknown).status == "delayed" and queue.delete(unknown)
    unknown = queue.add('{"task": "shop.tasks.of_tomorrow", "args": [], "kwargs": {}, "priority": 0, "run_after": null}')
    with mock.patch("starling.django.worker.UNKNOWN", 0.5):
        # The task returns several times within the timeout, which must end the worker nonetheless.
        call_command("starling_worker", timeout=3)
    assert queue.delete(unknown)
    assert queue.retry(int(failed.id.rpartition(":")[2])) and backend.get_result(failed.id).status == "READY"
    assert [schedule.cron for schedule in queue.schedules()] == ["@yearly"]
    backend.options |= {"schedules": {}}
    call_command("starling_worker", timeout=0)
    assert not queue.schedules()


@task
def overlaps(name):
    """Waits for a task of the other queue. Returns the name under which the queue then lists this one's worker."""
    meeting.wait(30)
    return default_task_backend.client.space(f"{name} running").read(int, str, str, str)[1]


@override_settings(TASKS={"default": settings.TASKS["default"] | {"QUEUES": ["default", "first", "second"]}})
def check_deaths():
    def enqueue(name):
        return overlaps.using(queue_name=name).enqueue(name)

    suspect, neighbour = enqueue("first"), enqueue("second")
    # Two workers have died while they ran this task beside another one.
    default_task_backend.client.space("first control").write("deaths", int(suspect.id.rpartition(":")[2]), 1)
    default_task_backend.client.space("first running").write(int(suspect.id.rpartition(":")[2]), "oak 7 (2 at once)", "", "")
    call_command("starling_worker", "--queue", "first", "--queue", "second", "--grace", "20", timeout=0)

    for result in (suspect, neighbour):
        result.refresh()
        # If this worker had died, the next one would have blamed neither task.
        assert result.return_value.endswith("(2 at once)"), result


def check_deployment():
    backend, queue = default_task_backend, default_task_backend.client.queue("default")

    def version(**crons):
        backend.options["schedules"] = {name: {"task": "django_checks.broken", "cron": cron} for name, cron in crons.items()}
        return Schedules(backend, "default")

    def stored():
        return {each.name.split()[-1]: each.cron for each in queue.schedules()}

    new = version(added="@yearly", changed="0 0 2 1 *")
    with contextlib.ExitStack() as new_worker:
        with version(removed="@yearly", changed="@yearly").kept():
            new_worker.enter_context(new.kept())
        # The old worker restarts.
        version(removed="@yearly", changed="@yearly")
        call_command("starling_worker", timeout=0)
        assert stored().keys() == {"added", "changed", "removed"}, stored()
        new.update()
        assert stored() == {"added": "@yearly", "changed": "0 0 2 1 *"}, stored()
        # A worker with the package of 0.3.0 knows no claims.
        queue.unschedule("django default added")
        new.update()
        assert "added" in stored()
    with version().kept():
        assert not stored()


@task
def crashes():
    os._exit(7)


@override_settings(TASKS={"default": settings.TASKS["default"] | {"QUEUES": ["default", "forked", "other"]}})
def check_processes():
    default_task_backend.options |= {"attempts": 1, "tasks": {"django_checks.hangs": {"limit": 0.5}}}
    failing = [each.using(queue_name="forked").enqueue() for each in (crashes, broken, hangs)]
    sum = add.using(queue_name="other").enqueue(2, 3)
    call_command("starling_worker", "--processes", "--queue", "forked", "--queue", "other", timeout=0)

    for result in (*failing, sum):
        result.refresh()
    assert [result.errors[0].exception_class for result in failing] == [RuntimeError, KeyError, TimeoutError], failing
    assert sum.return_value == 5 and "in broken" in failing[1].errors[0].traceback
