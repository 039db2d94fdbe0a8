"""Workers that stop in various ways, for test_deployments.py: python -m deployed WAY. The way's name is also its queue's."""

import asyncio
import contextlib
import hashlib
import os
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import starling
from starling import aio, terminate

NAME = sys.argv[-1]
GO = Path(f"{NAME}.go")


def job(_):
    while not GO.exists():
        time.sleep(0.02)


async def async_job(_):
    while not GO.exists():
        await asyncio.sleep(0.02)


def in_thread(client, daemon=False, **options):
    thread = threading.Thread(target=client.queue(NAME).work, args=[job], kwargs=options, daemon=daemon)
    thread.start()
    return thread


@contextlib.contextmanager
def until_sigterm():
    told = []
    signal.signal(signal.SIGTERM, lambda *_: told.append(True))
    yield
    while not told:
        time.sleep(0.02)


def default():
    starling.connect().queue(NAME).work(job)


def processes():
    starling.connect().queue(NAME).work(job, processes=True)


def handler_stops():
    client = starling.connect()
    signal.signal(signal.SIGTERM, lambda *_: client.queue(NAME).stop())
    client.queue(NAME).work(job)


def handler_closes():
    client = starling.connect()
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    client.queue(NAME).work(job)


def handler_closes_and_exits():
    client = starling.connect()
    signal.signal(signal.SIGTERM, lambda *_: client.close() or os._exit(0))
    client.queue(NAME).work(job, concurrency=2)


def handler_closes_and_raises():
    client = starling.connect()
    signal.signal(signal.SIGTERM, lambda *_: client.close() or sys.exit(0))
    client.queue(NAME).work(job)


def close_interrupted():
    signal.signal(signal.SIGALRM, signal.default_int_handler)
    with contextlib.suppress(KeyboardInterrupt), starling.connect() as client:
        with until_sigterm():
            in_thread(client)
        signal.alarm(1)


def block():
    with starling.connect() as client, until_sigterm():
        in_thread(client)


def block_with_ctrl_c():
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with contextlib.suppress(KeyboardInterrupt), starling.connect() as client:
        in_thread(client)
        time.sleep(600)


async def async_block():
    told = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, told.set)
    async with aio.connect() as client:
        worker = asyncio.create_task(client.queue(NAME).work(async_job))
        await told.wait()
    assert worker.result() == 1


async def async_block_cancelled():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    with contextlib.suppress(asyncio.CancelledError):
        async with aio.connect() as client:
            worker = asyncio.create_task(client.queue(NAME).work(async_job))
            await asyncio.Event().wait()
    assert worker.result() == 0


def second_thread():
    # The job outlasts this time, which must not begin when the main thread's worker returns.
    terminate.CLEANING = 0.2
    client = starling.connect()
    thread = in_thread(client, grace=600)
    client.queue("idle").work(job)
    thread.join()
    time.sleep(600)


def only_threads():
    in_thread(starling.connect()).join()


def pool_of_clients():
    def work(name):
        with starling.connect() as client:
            client.queue(name).work(job)

    with ThreadPoolExecutor() as pool:
        [*pool.map(work, ["idle", NAME])]


def async_thread():
    async def work():
        async with aio.connect() as client:
            await client.queue(NAME).work(async_job)

    threading.Thread(target=asyncio.run, args=[work()]).start()


def twice():
    only_threads()


def daemon_thread():
    with until_sigterm():
        in_thread(starling.connect(), daemon=True)


def grace_exceeded():
    in_thread(starling.connect(), grace=0.1).join()


def killed():
    in_thread(starling.connect(session_timeout=3)).join()


def killed_in_c():
    def compute(_):
        Path(f"{NAME}.begun").touch()
        # This never lets another thread run.
        sum(range(10**13))

    threading.Thread(target=starling.connect(session_timeout=3).queue(NAME).work, args=[compute]).start()


def no_worker():
    client = starling.connect()
    thread = in_thread(client, timeout=0)
    client.queue(NAME).work(job, timeout=0)
    thread.join()
    in_thread(client, timeout=0).join()
    Path(f"{NAME}.begun").touch()
    # A Python handler would not run before the end of this call.
    hashlib.pbkdf2_hmac("sha512", b"", b"", 2**31 - 1, 4096)


def django_queues():
    import django
    from django.conf import settings
    from django.core.management import call_command

    apps = ["starling.django"] + ["django_tasks"] * (django.VERSION < (6,))
    settings.configure(INSTALLED_APPS=apps, TASKS={"default": {"BACKEND": "starling.django.backend.StarlingBackend", "QUEUES": []}})
    django.setup()
    from starling.django.interface import tasks

    globals()["job"] = tasks.task(job)
    call_command("starling_worker", "--queue", "idle", "--queue", NAME)


if __name__ == "__main__" and (coroutine := globals()[NAME]()):
    asyncio.run(coroutine)
