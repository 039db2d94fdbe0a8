import asyncio
import contextlib
import json
import unittest
from datetime import UTC, datetime
from unittest import mock

from starling import ANY, NoMatch, PermanentError, steps
from starling.errors import StarlingError
from starling.operations import Cancel, OpenSession, Verb

from .memory import FIRST, Memory, connect


def known_as(id):
    """The options by which a retried job keeps its id."""
    return {"id": str(id), "first": str(id)}


class QueueTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        self.client = connect(self.memory)
        self.addAsyncCleanup(self.client.close)
        self.queue = self.client.queue("q")
        self.enterContext(mock.patch("starling.testing.working.PAUSE", 0.001))
        # On a slow machine, a worker's reports would be among the requests that tests count.
        self.enterContext(mock.patch("starling.reporting.FIRST", 3600))
        self.enterContext(mock.patch.object(self.client._sessions.heartbeat, "start"))
        # As fast as the tests.
        time = asyncio.create_task(self.go_on())
        self.addCleanup(time.cancel)
        self.seconds_each = 0.01

    async def go_on(self):
        while True:
            await asyncio.sleep(0)
            self.memory.advance(self.seconds_each)

    async def work(self, function=None, **rules):
        """Does all jobs, and returns them in their order."""
        done = []

        async def note(job):
            done.append(job)
            return await function(job) if function else job.upper()

        await self.queue.work(note, **{"timeout": 0} | rules)
        return done

    def assert_clean(self):
        """Nothing is left of any job."""
        left = [self.memory.all(f"q {part}") for part in ("jobs", "running", "control")]
        # The link of a retried or chained job outlives it, because its result and its errors do.
        left[2] = [fields for fields in left[2] if fields[0] not in ("retried", "chain")]
        self.assertEqual((left, self.memory.hidden), ([[], [], []], []))

    # Adding

    async def test_a_job_without_options_is_written_for_old_workers(self):
        await self.queue.add("plain")
        await self.queue.add("urgent", priority="high", attempts=3, limit=5, keep=60, then=["b", "c"])
        options = {"attempts": 3, "limit": 5, "keep": 60, "then": ["b", "c"]}
        self.assertEqual(self.memory.all("q jobs"), [["job", "plain"], ["job", "urgent", "high", options]])

    async def test_what_is_no_job_is_refused_before_anything_is_sent(self):
        wrong = ({"priority": "urgent"}, {"attempts": 0}, {"attempts": 1.5}, {"limit": 0}, {"keep": -1}, {"keep": float("inf")})
        for options in wrong:
            with self.subTest(options), self.assertRaisesRegex(ValueError, next(iter(options))):
                await self.queue.add("job", **options)
        with self.assertRaisesRegex(TypeError, "a job must be a string"):
            await self.queue.add({"url": "x"})
        with self.assertRaisesRegex(ValueError, "field 1: the text has a lone surrogate"):
            await self.queue.add("\ud83d")
        with self.assertRaises(TypeError):
            await self.queue.add("job", dealy=5)
        with self.assertRaisesRegex(ValueError, "not both"):
            await self.queue.add("job", delay=5, at=5)

    async def test_clear_deletes_all_else_if_another_user_has_delayed_a_job(self):
        pages = [{"status": "done", "deleted": 0, "refused": 1, "after": "7"}, {"status": "done", "deleted": 1, "refused": 0}]
        clear = self.enterContext(mock.patch("starling.testing.managing.Managing.clear", side_effect=pages))
        with self.assertRaisesRegex(StarlingError, "another user's.*not-allowed"):
            await self.queue.clear()
        self.assertEqual(clear.mock_calls, [mock.call(), mock.call(after="7")])

    async def test_fail_ends_the_retries_after_a_permanent_error(self):
        await self.queue.add("job", attempts=5)
        self.assertFalse(await self.queue.fail(await self.queue.take(0), PermanentError("no such user"), 5))

    async def test_many_jobs_are_added_by_few_requests(self):
        asked = []
        self.memory.before = lambda operation: asked.append(operation) if isinstance(operation, Verb) else None
        ids = await self.queue.add_all([str(number) for number in range(1200)], priority="low")
        self.assertEqual((len(asked), len(set(ids)), ids), (3, 1200, sorted(ids)))
        await self.queue.add_all(["x" * 400_000] * 5)
        self.assertEqual(len(asked), 6)

    async def test_a_job_for_later_waits_in_the_cluster(self):
        self.seconds_each = 0
        await self.queue.add("in an hour", delay=3600)
        await self.queue.add("in two hours", at=datetime.fromtimestamp((FIRST >> 16) / 1000 + self.memory.time + 7200, UTC))
        self.memory.advance(3599)
        self.assertEqual(await self.work(), [])
        self.memory.advance(1)
        self.assertEqual(await self.work(), ["in an hour"])
        self.memory.advance(3600)
        self.assertEqual(await self.work(), ["in two hours"])

    async def test_a_key_lets_one_job_wait_at_a_time(self):
        first = await self.queue.add("report", unique="report")
        self.assertEqual(await self.queue.add("report again", unique="report"), first)
        self.assertEqual(await self.work(), ["report"])
        self.assert_clean()
        self.assertNotEqual(await self.queue.add("report", unique="report"), first)

    # Working

    async def test_the_most_urgent_job_comes_first_and_no_kind_waits_for_ever(self):
        for number in range(3):
            await self.queue.add(f"plain {number}")
            for priority in ("low", "normal", "high"):
                await self.queue.add(f"{priority} {number}", priority=priority, attempts=1)
        done = await self.work()
        self.assertEqual([job.split()[0] for job in done], ["high"] * 3 + [job.split()[0] for job in done[3:9]] + ["low"] * 3)
        self.assertNotEqual(done[3].split()[0], done[4].split()[0])

    async def test_finishing_a_job_and_taking_the_next_is_one_request(self):
        await self.queue.add_all(["a", "b", "c"])
        asked = []
        self.memory.before = lambda operation: asked.append(operation) if not isinstance(operation, OpenSession) else None
        self.assertEqual(await self.work(), ["a", "b", "c"])
        # The first take, and three ends.
        self.assertEqual(len(asked), 4)
        self.assert_clean()

    async def test_whatever_a_job_does_it_ends_and_the_next_one_is_done(self):
        ids = [await self.queue.add(job) for job in ("number", "surrogate", "surrogate result", "large", "good")]

        async def function(job):
            if job == "surrogate":
                raise ValueError("\ud83d")
            return {"number": 5, "good": "done", "surrogate result": "\ud83d", "large": "x" * (1 << 20)}.get(job)

        self.assertEqual(await self.queue.work(function, timeout=0, attempts=2), 1)
        self.assertEqual(await self.queue.result(ids[-1]), "done")
        failed = await self.queue.failed()
        self.assertEqual(sorted(each.id for each in failed), ids[:-1])
        self.assertIn("a result has at most", next(each.error for each in failed if each.id == ids[3]))
        self.assert_clean()

    async def test_a_job_that_fails_ends_a_worker_without_attempts_and_returns(self):
        await self.queue.add("job")
        with self.assertRaisesRegex(ValueError, "no"):
            await self.queue.work(mock.AsyncMock(side_effect=ValueError("no")), timeout=0)
        self.assertEqual((self.memory.all("q jobs"), self.memory.all("q running"), self.memory.hidden), ([["job", "job"]], [], []))

    async def test_a_failure_that_cannot_be_told_returns_the_job(self):
        await self.queue.add("job")
        self.memory.refuse("not-allowed", "fail", "release")
        with self.assertRaisesRegex(StarlingError, "not-allowed"):
            await self.queue.work(mock.AsyncMock(side_effect=ValueError), timeout=0, attempts=2)
        await asyncio.sleep(0.01)
        self.assertEqual((self.memory.all("q jobs"), self.memory.hidden), ([["job", "job"]], []))

    async def test_a_result_that_is_refused_ends_the_job_and_loses_nothing(self):
        id = await self.queue.add("job")
        self.memory.refuse("not-allowed", "finish")
        self.assertEqual(await self.queue.work(mock.AsyncMock(return_value="done"), timeout=0, attempts=2), 0)
        self.assertEqual([(each.id, each.job) for each in await self.queue.failed()], [(id, "job")])
        self.assert_clean()

    async def test_a_job_that_leaves_no_room_for_a_copy_is_done_all_the_same(self):
        ids = await self.queue.add_all([letter * 1_000_000 for letter in "abc"])
        await self.queue.work(lambda job: job[0].upper(), timeout=0)
        self.assertEqual([await self.queue.result(id) for id in ids], ["A", "B", "C"])
        self.assert_clean()

    async def test_a_job_whose_workers_die_is_given_up(self):
        for job in ("poison", "x" * 600_000):
            await self.queue.add(job, attempts=2)
            for _ in range(2):
                held = await self.queue.take(0)
                self.assertEqual(held.fields[1], job)
                # As when a worker is killed.
                self.memory.ended.add(held.session.id)
                self.memory.release(lambda holder: True)
                held.is_over = True
            self.assertIsNone(await self.queue.take(0))
            (failed,) = await self.queue.failed()
            self.assertEqual(failed.error, "its worker died")
            again = await self.queue.retry(failed.id)
            self.assertEqual(self.memory.all("q jobs"), [["job", job, "normal", {"attempts": 2} | known_as(failed.id)]])
            self.assertTrue(await self.queue.delete(again))

    async def test_a_job_that_was_released_has_not_killed_its_worker(self):
        await self.queue.add("job", attempts=1)
        for _ in range(3):
            await (await self.queue.take(0)).release()
        self.assertEqual(await self.work(), ["job"])

    async def test_a_job_has_so_much_time(self):
        await self.queue.add("slow", limit=0.01)
        await self.queue.add("fast")

        async def function(job):
            if job == "slow":
                await asyncio.sleep(60)
            return "done"

        self.assertEqual(await self.queue.work(function, timeout=0, attempts=1), 1)
        self.assertEqual([each.error for each in await self.queue.failed()], ["TimeoutError: it took longer than its limit of 0.01 s"])

    async def test_many_jobs_at_once(self):
        await self.queue.add_all([str(number) for number in range(20)])
        most = now = 0

        async def function(job):
            nonlocal now, most
            now += 1
            most = max(most, now)
            await asyncio.sleep(0.001)
            now -= 1
            return job

        self.assertEqual(await self.queue.work(function, timeout=0, concurrency=5), 20)
        self.assertEqual(most, 5)
        self.assert_clean()

    async def test_stops_after_the_jobs_at_hand(self):
        await self.queue.add_all(["a", "b", "c"])

        async def function(job):
            self.queue.stop()
            await asyncio.sleep(0)
            return job

        self.assertEqual(await self.queue.work(function), 1)
        self.assertEqual((self.memory.all("q jobs"), self.memory.all("q running")), ([["job", "b"], ["job", "c"]], []))
        waiting = asyncio.create_task(self.client.queue("nothing").work(function))
        waiting.cancel()
        await asyncio.wait({waiting})

    async def test_a_worker_that_waits_stops_at_once(self):
        waiting = asyncio.create_task(self.queue.work(mock.AsyncMock()))
        await asyncio.sleep(0.01)
        self.queue.stop()
        self.assertEqual(await waiting, 0)

    async def test_a_stopped_worker_does_not_delay_later_jobs(self):
        waiting = asyncio.create_task(self.queue.work(mock.AsyncMock(), concurrency=3))
        await asyncio.sleep(0.01)
        ask = self.memory.ask

        async def ask_with_slow_cancellation(operation, place=None):
            if isinstance(operation, Cancel):
                await asyncio.sleep(0.02)
            return await ask(operation, place)

        self.enterContext(mock.patch.object(self.memory, "ask", ask_with_slow_cancellation))
        self.queue.stop()
        await waiting
        await self.queue.add("first")
        await asyncio.sleep(0.002)
        self.assertEqual(self.memory.hidden, [])

    async def test_a_worker_that_is_cancelled_returns_its_job(self):
        for turns in range(60):
            memory = Memory()
            client = connect(memory)
            with mock.patch.object(client._sessions.heartbeat, "start"):
                await client.queue("q").add("job")
                working = asyncio.create_task(client.queue("q").work(lambda _: asyncio.sleep(0.001, "done")))
                for _ in range(turns):
                    await asyncio.sleep(0)
                working.cancel()
                await asyncio.wait({working})
                for _ in range(60):
                    await asyncio.sleep(0)
            with self.subTest(turns=turns):
                self.assertEqual((memory.hidden, memory.all("q running")), ([], []))
            await client.close()

    async def test_says_how_far_it_is_and_knows_its_attempt(self):
        id, told = await self.queue.add("job"), []

        async def function(what, job):
            await job.progress(f"{what}: half")
            told.append((job.id, job.attempt, job.is_lost, await self.queue.progress(id)))
            if job.attempt == 1:
                raise ValueError("the first time")
            return "done"

        await self.queue.work(function, timeout=0, attempts=3)
        self.assertEqual(told, [(id, 1, False, "job: half"), (id, 2, False, "job: half")])
        self.assertIsNone(await self.queue.progress(id))

    async def test_results_end_after_a_week_or_when_the_job_says(self):
        self.seconds_each = 0
        ids = [await self.queue.add("usual"), await self.queue.add("short", keep=60)]
        await self.work()
        self.memory.advance(60)
        self.assertEqual([await self.queue.result(id) for id in ids], ["USUAL", None])
        self.memory.advance(7 * 86_400)
        self.assertIsNone(await self.queue.result(ids[0]))

    async def test_a_result_goes_through_other_queues(self):
        id = await self.queue.add("a", then=["second", "third"])
        await self.work()
        for name in ("second", "third"):
            await self.client.queue(name).work(mock.AsyncMock(side_effect=lambda job: job + "!"), timeout=0)
        self.assertEqual([await self.client.queue(name).result(id) for name in ("q", "second", "third")], ["A", "A!", "A!!"])

    # Asking

    async def test_a_question_has_an_answer_or_an_error(self):
        working = asyncio.create_task(self.queue.work(mock.AsyncMock(side_effect=["4", ValueError("no")]), attempts=1))
        self.assertEqual(await self.queue.ask("2+2"), "4")
        with self.assertRaisesRegex(StarlingError, "ValueError: no") as raised:
            await self.queue.ask("2/0")
        self.assertEqual(raised.exception.code, "job-failed")
        # Nobody reads it again.
        self.assertEqual(self.memory.all("q results"), [])
        self.queue.stop()
        await working
        with self.assertRaises(NoMatch):
            await self.queue.ask("?", timeout=0.01)
        self.assertEqual(self.memory.all("q jobs"), [])

    # Managing

    async def test_a_paused_queue_gives_no_job(self):
        await self.queue.add("job")
        await self.queue.pause()
        await self.queue.pause()
        self.assertEqual(await self.work(), [])
        await self.queue.resume()
        self.assertEqual(await self.work(), ["job"])

    async def test_jobs_are_deleted_and_tried_again(self):
        self.assertFalse(await self.queue.delete(7))
        waiting = await self.queue.add("waits", unique="key")
        self.assertTrue(await self.queue.delete(waiting))
        self.assertTrue(await self.queue.delete(await self.queue.add("in an hour", delay=3600, unique="key")))
        self.assert_clean()
        self.assertFalse(self.memory.tuples)
        id = await self.queue.add("bad")
        await self.queue.work(mock.AsyncMock(side_effect=ValueError), timeout=0, attempts=1)
        again = await self.queue.retry(id)
        self.assertEqual((await self.queue.failed(), self.memory.all("q jobs")), ([], [["job", "bad", "normal", known_as(id)]]))
        self.assertEqual(again, id)
        self.assertIsNone(await self.queue.retry(id))
        await self.work()
        self.assertEqual(await self.queue.result(again), "BAD")

    async def given_up(self, job="bad", **options):
        """The id of a job that has failed."""
        id = await self.queue.add(job, **options)
        await self.queue.work(mock.AsyncMock(side_effect=ValueError("x" * 2000)), timeout=0, attempts=1)
        self.assertIn(id, [each.id for each in await self.queue.failed()])
        return id

    async def test_a_job_that_is_retried_has_its_options_again(self):
        options = {"priority": "high", "attempts": 1, "limit": 5.5, "keep": 60, "then": ["second"], "unique": "key"}
        id = await self.given_up(**options)
        self.assertEqual([len(fields) for fields in self.memory.all("q failed")], [3])
        again = await self.queue.retry(id)
        self.assertEqual(self.memory.all("q jobs"), [["job", "bad", options.pop("priority"), options | known_as(id)]])
        self.assertEqual(await self.queue.add("other", unique="key"), again)
        await self.work()
        self.assertEqual(await self.queue.result(again), "BAD")
        self.assert_clean()
        # The second job of the chain is given up, too. Its result still has the id of the first one.
        second = self.queue = self.client.queue("second")
        await second.work(mock.AsyncMock(side_effect=ValueError), timeout=0, attempts=1)
        (failed,) = await second.failed()
        await second.retry(failed.id)
        await self.work()
        self.assertEqual(await second.result(again), "BAD")

    async def test_a_job_is_not_retried_while_another_has_its_key(self):
        id = await self.given_up(unique="key")
        other = await self.queue.add("other", unique="key")
        self.assertIsNone(await self.queue.retry(id))
        self.assertEqual([each.id for each in await self.queue.failed()], [id])
        self.assertEqual([fields[1] for fields in self.memory.all("q jobs")], ["other"])
        await self.queue.delete(other)
        self.assertIsNotNone(await self.queue.retry(id))
        self.assertEqual(await self.work(), ["bad"])
        self.assert_clean()

    async def test_nothing_is_left_of_a_failed_job_that_is_deleted(self):
        self.assertTrue(await self.queue.delete(await self.given_up(priority="low", unique="key")))
        self.assertFalse(await self.queue.failed())
        self.assert_clean()

    async def test_programs_of_earlier_releases_know_no_options(self):
        id = await self.given_up(priority="high")
        # They retry a job by its text, and leave its options.
        await self.client.space("q failed").pop(str(id), str, str)
        self.assertIsNone(await self.queue.retry(id))
        # They give up a job without writing its options.
        await self.client.space("q failed").write("7", "old", "error")
        self.assertIsNotNone(await self.queue.retry(7))
        self.assertEqual(self.memory.all("q jobs"), [["job", "old", "normal", known_as(7)]])

    async def test_the_largest_jobs_can_be_given_up(self):
        for size in (1_047_000, 1_048_500):
            id = await self.given_up("x" * size, priority="high")
            with self.subTest(size):
                self.assertEqual(len(self.memory.all("q control")), 1)
                self.assertLess(len(json.dumps(self.memory.all("q failed"))), 1 << 20)
            await self.queue.delete(id)

    async def test_a_job_that_is_too_large_to_be_given_up_comes_again_later(self):
        id = await self.queue.add("x" * 1_048_560)
        await self.queue.work(mock.AsyncMock(side_effect=ValueError), timeout=0, attempts=1)
        self.assertEqual(await self.queue.failed(), [])
        self.assertTrue(await self.queue.delete(id))

    async def test_a_unique_job_whose_end_is_refused_keeps_its_key(self):
        await self.queue.add("job", unique="key")
        self.memory.refuse("not-allowed", "finish", "fail")
        await self.queue.work(mock.AsyncMock(return_value="done"), timeout=0, attempts=2)
        (later,) = (id for id, entry in self.memory.tuples.items() if entry.space == "q jobs")
        self.assertEqual(await self.queue.add("other", unique="key"), later)

    async def test_old_ways_to_end_a_job_end_all_of_it(self):
        for end in ("acknowledge", "finish", "finish_unless_done"):
            await self.queue.add("job", unique="key")
            held = await self.queue.take(0)
            await getattr(held, end)(*([steps.write("done", end)] if end != "acknowledge" else []))
            with self.subTest(end):
                self.assert_clean()
        await self.queue.add("job")
        with self.assertRaisesRegex(TypeError, "a job's result must be a string"):
            await self.queue.finish(await self.queue.take(0), 5)
        self.assertEqual(self.memory.all("q jobs"), [["job", "job"]])


class ScheduleTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        self.client = connect(self.memory)
        self.addAsyncCleanup(self.client.close)
        self.queue = self.client.queue("q")

    async def jobs(self):
        """Returns the jobs that are due by now."""
        found = []
        while held := await self.queue.take(0):
            found.append(held.fields[1])
            await held.acknowledge()
        return found

    async def test_comes_again_and_again_and_once_for_what_was_missed(self):
        await self.queue.schedule("report", "0 * * * *", "weather")
        self.assertEqual(await self.jobs(), [])
        self.memory.advance(3600)
        self.assertEqual(await self.jobs(), ["weather"])
        self.assertEqual(await self.jobs(), [])
        self.memory.advance(5 * 3600)
        self.assertEqual(await self.jobs(), ["weather"])
        self.memory.advance(3600)
        self.assertEqual(await self.jobs(), ["weather"])

    async def test_the_same_again_changes_nothing_and_another_replaces_it(self):
        for _ in range(3):
            await self.queue.schedule("report", "0 * * * *", "weather", "Europe/Berlin", priority="high")
        self.assertEqual(sum(entry.fields[0] == "tick" for entry in self.memory.tuples.values()), 1)
        self.assertEqual(await self.queue.schedules(), [("report", "0 * * * *", "Europe/Berlin", "weather", {"priority": "high"})])
        await self.queue.schedule("report", "0 * * * *", "news")
        self.memory.advance(3600)
        self.assertEqual(await self.jobs(), ["news"])
        self.assertTrue(await self.queue.unschedule("report"))
        self.assertFalse(await self.queue.unschedule("report"))
        self.memory.advance(3600)
        self.assertEqual(await self.jobs(), [])
        self.assertEqual(self.memory.all("q jobs"), [])

    async def test_a_schedule_that_a_worker_does_not_understand_is_left_to_others(self):
        await self.queue.schedule("report", "0 * * * *", "weather")
        (schedule,) = (entry for entry in self.memory.tuples.values() if entry.fields[0] == "schedule")
        schedule.fields[3] = "Mars/Olympus"
        self.memory.advance(3600)
        self.assertEqual(await self.jobs(), [])
        schedule.fields[3] = "UTC"
        self.memory.advance(60)
        self.assertEqual(await self.jobs(), ["weather"])

    async def test_what_is_no_schedule_is_refused(self):
        with self.assertRaisesRegex(ValueError, "the minute must be 0 to 59"):
            await self.queue.schedule("report", "99 * * * *", "weather")


class CounterTests(unittest.IsolatedAsyncioTestCase):
    async def test_many_add_at_once(self):
        client = connect(Memory())
        visits = client.counter("visits")
        self.assertEqual(await visits.value(), 0)
        sums = await asyncio.gather(*(visits.add() for _ in range(100)))
        self.assertEqual(sorted(sums), [*range(1, 101)])
        self.assertEqual((await visits.add(-100), await visits.value()), (0, 0))
        await client.close()

    async def test_idle_limiters_are_removed_and_come_back(self):
        memory = Memory()
        client = connect(memory)
        idle, used = client.limiter("idle", 3, 10), client.limiter("used", 3, 10)
        self.assertTrue(await idle.wait(0) and await used.wait(0))
        for day in range(2):
            memory.advance(86_400)
            self.assertTrue(await used.wait(0) and await client.limiter(f"day {day}", 1, 10).wait(0))
            memory.advance(10)
            self.assertTrue(await client.limiter(f"night {day}", 1, 10).wait(0))
        counts = [await client.space("limits").count(kind, name, ANY, ANY) for name in ("idle", "used") for kind in ("limit", "permit")]
        self.assertEqual(counts, [0, 0, 1, 3])
        self.assertEqual([await idle.wait(0) for _ in range(4)], [True, True, True, False])

    async def test_a_limiter_allows_so_many_calls(self):
        memory = Memory()
        client = connect(memory)
        limiter = client.limiter("api", 3, 10)
        self.assertEqual([await limiter.wait(0) for _ in range(4)], [True, True, True, False])
        self.assertFalse(await client.limiter("api", 3, 10).wait(0))
        memory.advance(10)
        self.assertTrue(await limiter.wait(0))
        for wrong in ((0, 1), (901, 1), (1, 0), (1, float("inf"))):
            with self.subTest(wrong), self.assertRaises(ValueError):
                client.limiter("api", *wrong)
        with contextlib.suppress(StarlingError):
            await client.close()
