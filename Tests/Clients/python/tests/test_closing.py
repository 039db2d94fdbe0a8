"""`close` stops a client's workers, whoever calls it. Tests/Clients/applications/test_deployments.py has real processes."""

import asyncio
import signal
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from starling import StarlingError, plain
from starling.portal import Portal

from .memory import Memory, connect


class AsyncClosingTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        self.client = await self.enterAsyncContext(connect(self.memory))
        self.queue, self.begun, self.go = self.client.queue("q"), asyncio.Event(), asyncio.Event()
        await self.queue.add_all(["a", "b"], attempts=1)

    async def function(self, text):
        self.begun.set()
        await self.go.wait()
        return text

    async def begin(self, **options):
        worker = asyncio.create_task(self.queue.work(self.function, **options))
        await self.begun.wait()
        return worker

    def left(self):
        return [fields[1] for fields in self.memory.all("q jobs")], self.memory.all("q errors") + self.memory.all("q running")

    async def test_stop_reaches_the_workers_of_its_queue_only(self):
        other, worker = asyncio.create_task(self.client.queue("other").work(str)), await self.begin()
        self.client.queue("q").stop()
        self.go.set()
        self.assertEqual((await asyncio.wait_for(worker, 30), other.done()), (1, False))

    async def test_a_job_may_close_its_client(self):
        self.assertEqual(await asyncio.wait_for(self.queue.work(lambda _: self.client.close()), 30), 1)
        self.assertEqual(self.left(), (["b"], []))
        with self.assertRaisesRegex(StarlingError, "closed"):
            await self.queue.work(str)

    async def test_each_close_waits_and_no_new_work_takes_a_job(self):
        worker, closings = await self.begin(), asyncio.gather(self.client.close(), self.client.close())
        await asyncio.sleep(0)
        self.assertEqual((await self.queue.work(str, timeout=0), closings.done()), (0, False))
        self.go.set()
        await closings
        self.assertEqual((worker.result(), self.left()), (1, (["b"], [])))

    async def test_a_cancelled_close_returns_the_jobs(self):
        worker = await self.begin()
        with self.assertRaises(TimeoutError):
            await asyncio.wait_for(self.client.close(), 0.01)
        self.assertEqual((await worker, self.left()), (0, (["a", "b"], [])))

    async def test_close_ends_during_an_outage(self):
        worker = await self.begin(grace=0)
        self.client._cluster.request_timeout = 0.1
        self.memory.before = mock.Mock(side_effect=StarlingError("no-leader", "away"))
        await asyncio.wait_for(self.client.close(), 30)
        with self.assertRaisesRegex(StarlingError, "no-leader"):
            await worker


class PlainClosingTests(unittest.TestCase):
    def connect(self):
        self.memory = Memory()
        self.client = self.enterContext(plain.Client(Portal(), connect(self.memory)))
        self.queue = self.client.queue("q")
        self.queue.add("a", attempts=1)

    def test_a_job_or_the_hook_may_close_the_client(self):
        for concurrency in (1, 2):
            self.connect()
            self.assertEqual(self.queue.work(lambda _: self.client.close(), concurrency=concurrency), 1)
            with self.assertRaisesRegex(StarlingError, "closed"):
                self.queue.add("b")
        self.connect()
        self.assertEqual(self.queue.work(lambda _: 1 / 0, on_failure=lambda _: self.client.close()), 0)

    def test_threads_and_a_signal_handler_may_close_at_the_same_time(self):
        def function(_):
            begun.set()
            while not self.client._inner._workers.closing:
                time.sleep(0.001)
            others.append(pool.submit(self.client.close))
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
            handled.wait(30)

        self.connect()
        begun, handled, others = threading.Event(), threading.Event(), []
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, lambda *_: self.client.close() or handled.set()))
        with ThreadPoolExecutor() as pool:
            worker = pool.submit(self.queue.work, function)
            begun.wait(30)
            self.client.close()
            self.assertEqual((worker.result(30), others[0].result(30), handled.is_set()), (1, None, True))
