"""The client for tests, as programs use it, and what it shows of workers."""

import asyncio
import concurrent.futures
import datetime
import json
import threading
import time
import unittest
from unittest import mock

from starling import PermanentError, StarlingError, between, functions, prefix, testing


class TestingTests(unittest.TestCase):
    def setUp(self):
        self.client = self.enterContext(testing.connect())
        self.queue = self.client.queue("mail")

    def test_delays_retries_and_schedules_follow_the_clock_of_the_test(self):
        id = self.queue.add("ann", delay=3600, attempts=2, backoff=86_400)
        done = []

        def send(job, current):
            if job == "ann" and current.attempt == 1:
                raise ConnectionError("away")
            done.append(job)

        self.queue.work(send, timeout=0)
        self.assertEqual(self.queue.state(id).status, "delayed")
        self.client.advance(3600)
        self.queue.work(send, timeout=0)
        self.assertIn("in send", self.queue.state(id).traceback)
        # Set an hour earlier, it would run twice late on a Saturday.
        self.queue.schedule("digest", "@weekly", "digest", unique="digest")
        self.client.advance(7 * 86_400)
        self.queue.work(send, timeout=0)
        self.assertEqual(sorted(done), ["ann", "digest"])
        self.assertEqual(self.queue.counts(), (0, 0, 0, 0, False))

    def test_attempts_are_counted_across_long_pauses(self):
        id = self.queue.add("ann", attempts=3, backoff=20 * 86_400)
        for _ in range(3):
            self.queue.work(mock.Mock(side_effect=ValueError), timeout=0)
            self.client.advance(20 * 86_400)
        self.assertEqual((self.queue.state(id).status, self.queue.state(id).attempts), ("failed", 3))

    def test_an_invalid_result_or_a_permanent_error_does_not_run_the_function_again(self):
        self.queue.add_all(["dict", "hopeless"], attempts=3)
        function = mock.Mock(side_effect=[{"sent": True}, PermanentError("no such address")])
        with self.assertLogs("starling") as logs:
            self.queue.work(function, timeout=0, on_failure=mock.Mock(side_effect=OSError("the tracker is away")))
        self.assertEqual((function.call_count, len(self.queue.failed()), len(logs.output)), (2, 2, 4))

    def test_exceptions_that_mean_something_to_futures_are_ordinary_failures(self):
        for kind in (StopIteration, concurrent.futures.CancelledError, asyncio.CancelledError, TimeoutError):

            def send(_, kind=kind):
                raise kind

            with self.subTest(kind):
                id = self.queue.add("ann", attempts=2, backoff=0)
                self.queue.work(send, timeout=0, on_failure=send)
                state = self.queue.state(id)
                self.assertEqual((state.status, state.attempts), ("failed", 2))
                self.assertIn("in send", state.traceback)

    def test_a_blocking_client_refuses_an_asynchronous_hook(self):
        with self.assertRaisesRegex(TypeError, "use starling.aio"):
            self.queue.work(print, timeout=0, on_failure=asyncio.sleep)

    def test_the_traceback_of_a_time_limit_shows_where_the_function_was(self):
        def hangs(_):
            for _ in range(3000):
                time.sleep(0.01)

        for concurrency in (1, 2):
            id = self.queue.add("ann", attempts=1, limit=0.5)
            self.queue.work(hangs, timeout=0, concurrency=concurrency)
            self.assertIn("in hangs", self.queue.state(id).traceback)

    def test_results_that_are_stored_at_the_same_time_are_all_counted(self):
        barrier = threading.Barrier(4, timeout=30)
        self.queue.add_all(["ann"] * 20)
        self.assertEqual(self.queue.work(lambda job: str(barrier.wait()) * 5000, timeout=0, concurrency=4), 20)

    def test_options_that_would_be_ignored_or_fail_after_the_work_are_refused(self):
        for options in ({"attempts": True}, {"limit": True}, {"keep": 400 * 86_400}, {"then": [5]}, {"then": "x" * 128}, {"then": "a\n"}):
            with self.subTest(options), self.assertRaisesRegex(ValueError, next(iter(options))):
                self.queue.add("ann", **options)
        with self.assertRaisesRegex(ValueError, "keep"):
            self.queue.work(print, timeout=0, keep=400 * 86_400)
        for arguments in ((5, "@daily", "digest"), ("digest", "@daily", "digest", datetime.UTC)):
            with self.subTest(arguments), self.assertRaisesRegex(TypeError, "must be strings"):
                self.queue.schedule(*arguments)

    def test_delays_that_a_server_refuses_are_refused(self):
        for delay in (-1, float("nan"), 400 * 86_400):
            with self.subTest(delay), self.assertRaisesRegex(StarlingError, "delay"):
                self.queue.add("ann", delay=delay)

    def test_the_death_of_a_worker_is_logged_if_the_job_has_no_attempts(self):
        id = self.queue.add("ann")
        self.client.space("mail running").write(id, "dead worker", "ann", "")
        with self.assertLogs("starling", "WARNING") as logs:
            self.assertEqual(self.queue.work(str.upper, timeout=0), 1)
        self.assertIn("its worker died", logs.output[0])

    def test_ids_may_be_strings(self):
        id = json.loads(json.dumps(str(self.queue.add("ann"))))
        self.assertEqual(self.queue.state(id).status, "waiting")
        with self.assertRaisesRegex(ValueError, "a job's id must be"):
            self.queue.state(float(id))
        self.assertTrue(self.queue.delete(id))

    def test_a_unique_key_that_has_outlived_its_job_can_be_freed(self):
        for free in (self.queue.delete, lambda _: self.queue.clear()):
            id = self.queue.add("report", unique="report")
            self.client.space("mail jobs").take_all("job", str, str, dict)
            free(id)
            self.assertEqual(self.client.space("mail control").count("unique", str, int), 0)

    def test_invalid_options_are_refused(self):
        for options in ({"backoff": -1}, {"backoff": "1"}, {"backoff": [1e9]}, {"headers": {"a": 1}}, {"headers": {"a": "x" * 9000}}):
            with self.subTest(options), self.assertRaisesRegex((ValueError, TypeError), next(iter(options))):
                self.queue.add("ann", **options)

    def test_spaces_locks_and_counters_work(self):
        space = self.client.space("photos")
        space.write("cat.png", 900)
        space.write("cat.png", 640)
        self.assertEqual(space.pop(prefix("cat"), between(1, 800)), ("cat.png", 640))
        self.assertIsNone(space.read("dog.png", int, timeout=0.02))
        with self.client.lock("db"):
            self.assertIsNone(self.client.lock("db").acquire(0))
        self.assertEqual([self.client.counter("visits").add(), self.client.counter("visits").add(4)], [1, 5])


class AsyncTestingTests(unittest.IsolatedAsyncioTestCase):
    async def test_a_worker_goes_on_if_a_function_ignores_its_cancellation(self):
        self.enterContext(mock.patch.object(functions, "CLEANING", 0.05))
        released = asyncio.Event()

        async def stubborn(job):
            while job == "slow" and not released.is_set():
                try:
                    await released.wait()
                except asyncio.CancelledError:
                    continue

        async with testing.connect_async() as client:
            queue = client.queue("mail")
            await queue.add("slow", limit=0.2, attempts=1)
            await queue.add("quick", attempts=1)
            self.assertEqual(await queue.work(stubborn, timeout=0), 1)
            released.set()

    async def test_a_function_that_awaits_a_cancelled_task_fails(self):
        async def send(_):
            task = asyncio.create_task(asyncio.sleep(60))
            task.cancel()
            await task

        async with testing.connect_async() as client:
            queue = client.queue("mail")
            id = await queue.add("ann", attempts=2, backoff=0)
            await asyncio.wait_for(queue.work(send, timeout=0), 30)
            self.assertIn("in send", (await queue.state(id)).traceback)

    async def test_the_traceback_of_a_time_limit_shows_where_the_coroutine_was(self):
        async def hangs(_):
            await asyncio.sleep(30)

        async with testing.connect_async() as client:
            queue = client.queue("mail")
            id = await queue.add("ann", attempts=1, limit=0.1)
            await queue.work(hangs, timeout=0)
            self.assertIn("in hangs", (await queue.state(id)).traceback)
