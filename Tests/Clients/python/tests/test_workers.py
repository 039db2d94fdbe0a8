"""What workers do when the cluster refuses a verb, or forgets their sessions."""

import asyncio
import gc
import unittest
from unittest import mock

from starling import StarlingError, steps
from starling.operations import EndSession

from .memory import Memory, connect


class WorkerTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        self.client = await self.enterAsyncContext(connect(self.memory))
        self.queue = self.client.queue("q")
        self.addCleanup(asyncio.create_task(self.memory.go_on()).cancel)
        for name in ("seat.REFUSED", "job_run.WATCHING", "work.RESTING"):
            self.enterContext(mock.patch(f"starling.{name}", 0.001))

    async def state(self, id):
        state = await self.queue.state(id)
        return state.status, state.attempts

    def expire_sessions(self):
        for session in self.client._sessions.all:
            session.heard -= session.seconds
            self.memory.do(EndSession(session.id), None)

    async def test_a_full_memory_repeats_the_request_and_never_the_job(self):
        for verb, outcome, status in (("take", "", "done"), ("finish", "", "done"), ("fail", ValueError, "failed")):
            id, function = await self.queue.add("job", attempts=1), mock.Mock(side_effect=[outcome])
            refused = self.memory.refuse("limit-reached", verb, times=3)
            with self.subTest(verb), self.assertLogs("starling") as logs:
                await self.queue.work(function, timeout=0)
                self.assertEqual((await self.state(id), function.call_count, len(refused)), ((status, 1), 1, 3))
                self.assertEqual(str(logs.output).count("waits for the cluster"), 1)

    async def test_progress_without_room_fails_no_job(self):
        await self.queue.add("job")
        refused = self.memory.refuse("limit-reached", "progress")
        self.assertEqual((await self.queue.work(lambda _, job: job.progress("half"), timeout=0), refused), (1, ["progress"]))

    async def test_a_result_that_a_stopped_worker_cannot_store_costs_no_attempt(self):
        id = await self.queue.add("job", attempts=1)
        self.memory.refuse("limit-reached", "finish")
        self.client._cluster.request_timeout = 0.5
        with mock.patch("starling.seat.REFUSED", 0.6), self.assertRaisesRegex(StarlingError, "limit-reached"):
            await self.queue.work(lambda _: self.queue.stop())
        await self.client._sessions.finish_cleanup(30)
        job = await self.queue.take(0)
        self.assertEqual((job.id, await self.state(id)), (id, ("running", 1)))

    async def test_a_job_returns_after_the_grace_also_with_an_older_server(self):
        async def function(_):
            self.queue.stop()
            await asyncio.Event().wait()

        id, refused = await self.queue.add("job", attempts=1), self.memory.refuse("not-found", "stopping")
        with self.assertLogs("starling"):
            self.assertEqual(await self.queue.work(function, grace=0.01, limit=30), 0)
        self.assertEqual((await self.state(id), refused), (("waiting", 0), ["stopping"]))
        with self.assertRaisesRegex(ValueError, "grace"):
            await self.queue.work(function, grace=-1)

    async def test_a_wait_follows_a_chain_and_ends_at_its_failure(self):
        self.enterContext(mock.patch("starling.waiting.LOOKING", 3600))
        id, second = await self.queue.add("a", attempts=1, then="second"), self.client.queue("second")
        waiting = asyncio.create_task(self.queue.wait(id))
        await self.queue.work(str.upper, timeout=0)
        self.assertIsNone(await self.queue.wait(id, 0.01))
        await second.fail(await second.take(0), "no", 1)
        with self.assertRaisesRegex(StarlingError, r"no \(job-failed"):
            await asyncio.wait_for(waiting, 30)
        self.assertEqual(((await self.queue.state(id)).queue, await second.result(id), await self.queue.retry(id)), ("second", None, id))
        await second.work(lambda text: text + "!", timeout=0)
        self.assertEqual((await self.queue.wait(id), await self.queue.result(id)), ("A!", "A"))
        with self.assertRaisesRegex(StarlingError, "job-unknown"):
            await self.queue.wait(7)

    async def test_a_refused_finish_is_an_ordinary_failure_if_the_program_chooses_no_other_ending(self):
        id, impossible = await self.queue.add("job", attempts=3, backoff=0), steps.take("nowhere", 1)
        async with (job := await self.queue.take(0)):
            with self.assertRaisesRegex(StarlingError, "statement-failed"):
                await job.finish(impossible)
        self.assertEqual(await self.state(id), ("waiting", 1))
        with self.assertRaisesRegex(StarlingError, "statement-failed"):
            await (await self.queue.take(0)).finish(impossible)
        await asyncio.sleep(0)
        gc.collect()
        job = await self.queue.take(5)
        self.assertEqual(await self.state(id), ("running", 3))
        self.assertIn("statement-failed", (await self.queue.state(id)).error)

    async def test_with_an_older_server_calls_raise_and_a_worker_waits(self):
        for code, message in (("not-found", "no such route"), ("malformed", "unknown operation"), ("unsupported", "upgrade")):
            await self.queue.add("job")
            self.memory.refuse(code, "add", "take", times=3, message=message)
            with self.assertRaisesRegex(StarlingError, "upgrade.*unsupported"):
                await self.queue.add("other")
            with self.assertLogs("starling") as logs:
                self.assertEqual(await self.queue.work(str.upper, timeout=0), 1)
            self.assertEqual(["upgrade" in line for line in logs.output], [True])

    async def test_a_worker_that_was_cut_off_stores_its_result_and_counts_no_death(self):
        async def function(_, job):
            self.expire_sessions()
            # The other places get time to reach this job.
            await asyncio.sleep(0.2)
            self.queue.stop()
            return f"lost: {job.is_lost}"

        id = await self.queue.add("job", attempts=1)
        with self.assertNoLogs("starling"):
            self.assertEqual(await asyncio.wait_for(self.queue.work(function, concurrency=3), 30), 1)
        self.assertEqual(await self.queue.result(id), "lost: False")

    async def test_a_job_that_another_worker_has_reached_is_lost(self):
        async def function(_, job):
            self.expire_sessions()
            await self.queue.finish(await self.queue.take(0), "second")
            while not job.is_lost:
                # The worker asks meanwhile.
                await asyncio.sleep(0.001)
            return "first"

        id = await self.queue.add("job")
        self.assertEqual((await self.queue.work(function, timeout=0, limit=30), await self.queue.result(id)), (0, "second"))

    async def test_a_taken_job_outlasts_a_full_memory_and_its_session(self):
        await self.queue.add("job")
        job = await self.queue.take(0)
        self.memory.refuse("limit-reached", "finish", times=1)
        with self.assertRaisesRegex(StarlingError, "limit-reached"):
            await self.queue.finish(job, "done")
        self.assertEqual(await self.state(job.id), ("running", 1))
        self.expire_sessions()
        self.assertTrue(await self.queue.finish(job, "done"))

    async def test_a_taken_job_says_that_it_is_lost_or_that_its_steps_fail(self):
        await self.queue.add_all(["a", "b"])
        lost, impossible = await self.queue.take(0), steps.take("nowhere", 1)
        self.expire_sessions()
        first, second = await self.queue.take(0), await self.queue.take(0)
        with self.assertRaisesRegex(StarlingError, "session-expired"):
            await lost.acknowledge()
        self.assertFalse(await first.finish_unless_done(impossible))
        with self.assertRaisesRegex(StarlingError, "statement-failed"):
            await second.finish(impossible)
        self.assertEqual([await self.state(job.id) for job in (first, second)], [("done", 2), ("running", 1)])
        self.assertTrue(await self.queue.fail(second, "sold out", 3))

    async def test_a_forgotten_job_returns_without_a_death(self):
        id = await self.queue.add("job", attempts=1)
        await self.queue.take(0)
        self.assertEqual((await self.queue.take(30)).id, id)

    async def test_a_changed_schedule_keeps_its_due_run(self):
        await self.queue.schedule("billing", "@daily", "invoices", attempts=3)
        self.memory.advance(86_400)
        await self.queue.schedule("billing", "@weekly", "invoices", attempts=5)
        self.assertEqual(await self.queue.work(str.upper, timeout=0), 1)
