"""The player of the Python client: player.py plain|asyncio|zeromq. Tests/Clients/README.md has the protocol."""

import asyncio
import ctypes
import json
import os
import signal
import sys
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from pathlib import Path
from queue import SimpleQueue

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "Clients/python"))

import starling
from starling import aio, steps
from starling.values import from_json, to_json

# Seconds until what a dead player held is free. A busy machine holds up the living, too.
SESSION = 30


class MainThread:
    """Runs a blocking `work` in the main thread, as programs do. Python handles SIGTERM only there."""

    def __init__(self):
        self.calls, self.is_busy = SimpleQueue(), False

    async def call(self, function, *arguments, **named):
        """Uses another thread if the main thread is busy."""
        if self.is_busy:
            return await asyncio.to_thread(function, *arguments, **named)
        self.is_busy, result = True, Future()
        self.calls.put((partial(function, *arguments, **named), result))
        try:
            return await asyncio.wrap_future(result)
        finally:
            self.is_busy = False

    def serve(self):
        """Runs the calls until `stop`."""
        for function, result in iter(self.calls.get, None):
            try:
                result.set_result(function())
            except Exception as error:
                result.set_exception(error)

    def stop(self):
        self.calls.put(None)


class Player:
    """The requests that the suite can send.

    - call: calls a function of the client, blocking or not, and awaits its result.
    - call_work: the same for `work`.
    """

    def __init__(self, client, call, call_work, say):
        self.client, self.call, self.call_work, self.say = client, call, call_work, say
        self.jobs, self.locks, self.queues, self.subscriptions = {}, {}, {}, []

    async def write(self, space, tuple, lease=None):
        await self.call(self.client.space(space).write, *map(from_json, tuple), lease=lease)

    async def read(self, space, template, timeout):
        return to_json(await self.call(self.client.space(space).read, *fields(template), timeout=timeout))

    async def take(self, space, template, timeout):
        return to_json(await self.call(self.client.space(space).pop, *fields(template), timeout=timeout))

    async def count(self, space, template):
        return await self.call(self.client.space(space).count, *fields(template))

    async def begin(self, space, template, timeout):
        job = await self.call(self.client.space(space).take, *fields(template), timeout=timeout)
        if not job:
            return None
        self.jobs[job.id] = job
        return {"job": job.id, "tuple": to_json(job.fields)}

    async def finish(self, job, results=()):
        writes = [steps.write(space, *map(from_json, tuple)) for space, tuple in results]
        await self.call(self.jobs.pop(job).finish, *writes)

    async def abandon(self, job):
        await self.call(self.jobs.pop(job).release)

    async def knows(self, requests):
        return all(hasattr(self, request) for request in requests)

    async def add(self, queue, jobs, options=None):
        return [str(await self.call(self.client.queue(queue).add, job, **options or {})) for job in jobs]

    async def work(self, queue, attempts=None, concurrency=1):
        self.queues[queue] = self.client.queue(queue)
        is_plain = isinstance(self.client, starling.Client)
        function = self.do if is_plain else self.do_asynchronously
        return await self.call_work(self.queues[queue].work, function, attempts=attempts, concurrency=concurrency, on_failure=self.report)

    def report(self, failure):
        self.say({"failure": [failure.attempt, failure.retry_in is None, failure.headers.get("trace")]})

    async def state(self, queue, job):
        state = await self.call(self.client.queue(queue).state, job)
        times = [state.added_at, state.due_at, state.started_at, state.finished_at]
        return [state.status, state.attempts, state.result, state.error, state.traceback, [time is not None for time in times]]

    async def counts(self, queue):
        return [*await self.call(self.client.queue(queue).counts)][:4]

    async def clear(self, queue):
        return await self.call(self.client.queue(queue).clear)

    async def schedule(self, queue, cron, job, options):
        await self.call(self.client.queue(queue).schedule, "schedule", cron, job, **options)

    async def stop(self, queue):
        self.queues.pop(queue).stop()

    async def result(self, queue, job, timeout):
        return await self.call(self.client.queue(queue).result, int(job), timeout)

    async def failed(self, queue):
        return [[str(id), job, error] for id, job, error in await self.call(self.client.queue(queue).failed)]

    async def cancel(self, queue, job):
        return await self.call(self.client.queue(queue).cancel, job)

    async def retry(self, queue, job):
        again = await self.call(self.client.queue(queue).retry, int(job))
        return None if again is None else str(again)

    def do(self, text, waits=True):
        """A job says in JSON what it does."""
        job = json.loads(text)
        self.say({"begun": job["name"]})
        if job.get("dies"):
            os.kill(os.getpid(), signal.SIGKILL)
        if job.get("exits"):
            sys.exit(3)
        # Without letting other threads run.
        ctypes.PyDLL(None).sleep(job.get("computes", 0))
        if job.get("blocks"):
            # Unlike a sleep, a mutex that is locked twice ignores signals.
            mutex = ctypes.create_string_buffer(128)
            for _ in range(2):
                ctypes.PyDLL(None).pthread_mutex_lock(mutex)
        if waits:
            time.sleep(job.get("waits", 0))
            if job.get("asks"):
                self.client.space("anything").count(starling.ANY)
        if job.get("fails"):
            raise ValueError(job["name"])
        if job.get("later"):
            raise starling.RetryLater(job["later"])
        if job.get("permanent"):
            raise starling.PermanentError(job["name"])
        if "returns" in job:
            return "x" * job["returns"]
        return None if job.get("nothing") else job["name"]

    async def do_asynchronously(self, text):
        result = self.do(text, waits=False)
        job = json.loads(text)
        await asyncio.sleep(job.get("waits", 0))
        if job.get("asks"):
            await self.client.space("anything").count(starling.ANY)
        return result

    async def lock(self, name, timeout):
        return await self.acquire(name, self.client.lock(name, lease=SESSION), timeout)

    async def permits(self, name, calls, seconds, tries):
        limiter = self.client.limiter(name, calls, seconds)
        return sum([await self.call(limiter.wait, 0) for _ in range(tries)])

    async def holds(self, name):
        return self.locks[name].is_held

    async def campaign(self, name, candidate):
        await self.acquire(f"leader of {name}", self.client.election(name, candidate=candidate, lease=SESSION), None)

    async def acquire(self, name, lock, timeout):
        token = await self.call(lock.acquire, timeout)
        if token is not None:
            self.locks[name] = lock
        return token

    async def unlock(self, name):
        await self.call(self.locks.pop(name).release)

    async def resign(self, name):
        await self.unlock(f"leader of {name}")

    async def subscribe(self, space, template):
        space, handle = self.client.space(space), len(self.subscriptions)
        position = await self.call(space.position, *fields(template))

        def tell(event):
            if event.kind == "write":
                self.say({"subscription": handle, "kind": event.kind, "tuple": to_json(event.fields)})

        def follow(events):
            for event in events:
                tell(event)

        async def follow_asynchronously(events):
            async for event in events:
                tell(event)

        is_plain = isinstance(self.client, starling.Client)
        following = self.call(follow if is_plain else follow_asynchronously, space.events(*fields(template), after=position))
        self.subscriptions.append(asyncio.ensure_future(following))
        return {"subscription": handle}


def fields(template):
    """In the tests' templates null is anything, and the rest are values."""
    return [starling.ANY if field is None else from_json(field) for field in template]


async def awaiting(function, *arguments, **named):
    """A call of the client for `asyncio`."""
    return await function(*arguments, **named)


def connect(kind, main_thread, say):
    """The player of a kind."""
    if kind == "plain":
        return Player(starling.connect(session_timeout=SESSION), asyncio.to_thread, main_thread.call, say)
    return Player(aio.connect(transport="zeromq" if kind == "zeromq" else "http", session_timeout=SESSION), awaiting, awaiting, say)


def main(kind):
    """Answers each line of the input, side by side."""
    speaking, main_thread = threading.Lock(), MainThread()

    def say(words):
        with speaking:
            print(json.dumps(words), flush=True)

    async def answer(id, do, **members):
        try:
            if isinstance(player, starling.StarlingError):
                raise player
            say({"id": id, "value": await getattr(player, do)(**members)})
        except starling.StarlingError as error:
            say({"id": id, "error": error.code, "message": error.message})
        except ValueError as error:
            say({"id": id, "error": "malformed", "message": str(error)})

    def listen(stop):
        try:
            for line in sys.stdin:
                asyncio.run_coroutine_threadsafe(answer(**json.loads(line)), loop)
        finally:
            stop()

    try:
        player = connect(kind, main_thread, say)
    except starling.StarlingError as error:
        player = error
    loop = asyncio.new_event_loop()
    loop.set_default_executor(ThreadPoolExecutor(64))
    if kind == "plain":
        threading.Thread(target=loop.run_forever, daemon=True).start()
        serve, stop = main_thread.serve, main_thread.stop
    else:
        serve, stop = loop.run_forever, partial(loop.call_soon_threadsafe, loop.stop)
    threading.Thread(target=listen, args=[stop], daemon=True).start()
    serve()


main(sys.argv[1])
