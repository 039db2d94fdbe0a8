"""Every job that Python finishes has a result, on real servers and in the tuplespace in memory."""

import asyncio
import logging
import sys
import unittest

from .application import ROOT, SOON, Application

sys.path.insert(0, str(ROOT / "Clients/python"))
import starling
from starling import StarlingError, steps, testing

logging.getLogger("starling").addHandler(logging.NullHandler())


class Results:
    def setUp(self):
        self.client, self.name = self.enterContext(self.connect()), f"{type(self).__name__} {self._testMethodName[5:60]}"
        self.queue, self.next = self.client.queue(self.name), self.client.queue(f"{self.name} 2")
        self.ledger, self.pay = self.client.space(f"{self.name} ledger"), steps.write(f"{self.name} ledger", "paid")

    def test_each_ending_has_a_result_and_continues_the_chain(self):
        endings = [
            (lambda job: job.acknowledge(), ""),
            (lambda job: job.finish(self.pay), ""),
            (lambda job: job.finish(self.pay, result="both"), "both"),
            (lambda job: self.assertTrue(job.finish_unless_done(self.pay, result="first")), "first"),
            (lambda job: self.assertFalse(job.finish_unless_done(steps.take("nowhere", 1), self.pay)), ""),
        ]
        for end, result in endings:
            id = self.queue.add("job", then=f"{self.name} 2")
            end(self.queue.take(SOON))
            self.next.work(lambda text: text + "!", timeout=0)
            self.assertEqual(self.queue.wait(id, SOON), result + "!")
        self.assertEqual(self.ledger.count("paid"), 3)

    def test_only_a_job_has_a_result(self):
        self.ledger.write("open")
        held = self.ledger.take("open")
        with self.assertRaisesRegex(TypeError, "only a queue's job"):
            held.finish(self.pay, result="lost")
        held.finish(self.pay)
        self.assertEqual((self.ledger.count("open"), self.ledger.count("paid")), (0, 1))

    def test_a_step_that_writes_the_result_gets_no_second_one(self):
        id = self.queue.add("job")
        self.queue.take(SOON).finish(steps.write(f"{self.name} results", str(id), "own"))
        self.assertEqual((self.queue.wait(id, SOON), self.client.space(f"{self.name} results").count(str, str)), ("own", 1))

    def test_steps_that_a_duplicate_skips_are_reported(self):
        for id in self.queue.add_all(["a", "b", "c"]):
            self.client.space(f"{self.name} results").write(str(id), "early")
        with self.assertRaisesRegex(StarlingError, "ended without its steps"):
            self.queue.take(SOON).finish(self.pay)
        self.assertFalse(self.queue.take(SOON).finish_unless_done(self.pay))
        with self.assertLogs("starling", "ERROR"):
            self.assertEqual(self.queue.work(lambda _, job: job.finish(self.pay), timeout=0), 0)
        self.assertEqual((self.ledger.count("paid"), self.queue.counts()[:4]), (0, (0, 0, 0, 0)))

    def test_a_function_finishes_its_job_with_steps(self):
        def function(text, job):
            if job.attempt == 1:
                job.finish(self.pay, steps.take("nowhere", 1))
            job.finish(self.pay, result=text)
            if text == "raises":
                job.finish(self.pay)

        for options in ({}, {"concurrency": 2}, {"processes": True}):
            ids = self.queue.add_all(["returns", "raises"], attempts=3, backoff=0)
            self.assertEqual(self.queue.work(function, timeout=0, **options), 2)
            states = [(state.result, state.attempts, "statement-failed" in state.error) for state in map(self.queue.state, ids)]
            self.assertEqual(states, [("returns", 2, True), ("raises", 2, True)])
        self.assertEqual(self.ledger.count("paid"), 6)

    def test_a_function_cannot_finish_a_job_that_is_over(self):
        jobs, id = [], self.queue.add("job", attempts=1)
        self.queue.work(lambda _, job: jobs.append(job) or 1 / 0, timeout=0)
        with self.assertRaisesRegex(StarlingError, "session-expired"):
            jobs[0].finish(self.pay)
        self.assertEqual((self.queue.state(id).status, self.ledger.count("paid")), ("failed", 0))

    def test_the_hook_and_the_list_name_the_id_that_add_has_returned(self):
        id, ids = self.queue.add("job", attempts=1, then=f"{self.name} 2"), []
        for queue in (self.queue, self.next):
            for _ in range(2):
                queue.work(lambda _: 1 / 0, timeout=0, on_failure=lambda failure: ids.append(failure.id))
                ids.extend(failed.id for failed in queue.failed())
                self.assertEqual(queue.retry(ids[-2]), id)
            if queue is self.queue:
                queue.work(str, timeout=0)
        # The worker of the second step dies.
        job = self.next.take(SOON)
        self.client._portal.run(job._inner.session.end)
        self.next.work(str, timeout=0, on_failure=lambda failure: ids.append(failure.id))
        self.assertEqual([*ids, self.next.failed()[0].id], [id] * 10)


class HTTPTests(Results, Application):
    def connect(self):
        return starling.connect(client_file=self.cluster.client_file)

    def test_an_async_function_finishes_its_job_and_goes_on(self):
        async def function(_, job):
            await job.finish(self.pay, result="paid")
            # Meanwhile the worker asks for the job, and then its time is over.
            await asyncio.sleep(SOON)

        async def work():
            async with starling.aio.connect(client_file=self.cluster.client_file) as client:
                return await client.queue(self.name).work(function, timeout=0, limit=2.5)

        id = self.queue.add("job", attempts=1)
        with self.assertNoLogs("starling"):
            self.assertEqual((asyncio.run(work()), self.queue.wait(id, SOON), self.ledger.count("paid")), (1, "paid", 1))


class ZeroMQTests(Results, Application):
    def connect(self):
        return starling.connect(client_file=self.cluster.client_file, transport="zeromq")


class MemoryTests(Results, unittest.TestCase):
    def connect(self):
        return testing.connect()
