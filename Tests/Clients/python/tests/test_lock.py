import asyncio
import os
import threading
import unittest
from unittest import mock

from starling import lock, plain
from starling.errors import StarlingError
from starling.operations import Remove, Renew
from starling.portal import Portal

from .memory import Memory, connect


class LockTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        self.client = connect(self.memory)
        self.addAsyncCleanup(self.client.close)
        self.now = 1000.0
        self.enterContext(mock.patch.object(lock, "now", lambda: self.now))

    async def test_is_not_held_after_its_lease_whatever_slept_meanwhile(self):
        held = self.client.lock("db", lease=6)
        await held.acquire()
        self.now += 5.9
        self.assertTrue(held.is_held)
        self.now += 0.1
        self.assertFalse(held.is_held)

    async def test_an_answer_that_comes_after_the_lease_gives_no_lock(self):
        slow = [10.0, 0.0]

        async def ask(operation, place=None, ask=self.memory.ask):
            result = await ask(operation, place)
            if hasattr(operation, "alternatives"):
                self.now += slow.pop(0)
            return result

        self.memory.ask = ask
        held = self.client.lock("db", lease=6)
        await held.acquire()
        self.assertTrue(held.is_held)
        self.assertEqual(slow, [])

    async def test_a_renewal_counts_from_when_it_was_asked_for(self):
        held = self.client.lock("db", lease=0.03)
        await held.acquire()
        asked = asyncio.Event()

        def before(operation):
            if isinstance(operation, Renew):
                # The answer takes almost as long as the lease.
                self.now += 0.02
                asked.set()

        self.memory.before = before
        await asked.wait()
        # The next renewal follows a late reply at once, and must not count here.
        self.memory.before = mock.Mock(side_effect=StarlingError("not-allowed", "no more"))
        await asyncio.sleep(0.001)
        self.now += 0.0101
        self.assertFalse(held.is_held)

    async def test_the_end_of_a_block_tells_that_the_lock_was_lost(self):
        with self.assertRaises(StarlingError) as raised:
            async with self.client.lock("db") as token:
                self.memory.remove(token, "expire")
        self.assertEqual(raised.exception.code, "lock-lost")
        with self.assertRaisesRegex(ValueError, "of the block"):
            async with self.client.lock("db") as token:
                self.memory.remove(token, "expire")
                raise ValueError("of the block")

    async def test_is_let_go_later_when_the_cluster_is_away_just_then(self):
        held = self.client.lock("db", lease=300)
        await held.acquire()

        def before(operation):
            if isinstance(operation, Remove):
                raise StarlingError("no-leader", "there is no leader")

        self.memory.before = before
        with mock.patch.object(self.client._cluster, "request_timeout", 0.01):
            await held.release()
        self.memory.before = lambda _: None
        while self.memory.all("locks"):
            await asyncio.sleep(0.001)

    async def test_a_block_that_outlasts_its_lease_in_an_outage_is_told(self):
        with self.assertRaisesRegex(StarlingError, "lock-lost"):
            async with self.client.lock("db"):
                self.client._cluster.request_timeout = 0.01
                self.memory.before = mock.Mock(side_effect=StarlingError("no-leader", "there is no leader"))
                self.now += 11

    async def test_endless_waits_outlast_an_outage(self):
        self.client._cluster.request_timeout = 0.05
        self.memory.before = mock.Mock(side_effect=StarlingError("no-leader", "there is no leader"))
        waits = asyncio.gather(self.client.lock("db").acquire(), self.client.limiter("api", 1, 1).wait())
        await asyncio.sleep(0.2)  # The outage must be longer than the timeout.
        self.client._cluster.request_timeout = 10
        self.memory.before = lambda _: None
        self.assertTrue(all(await waits))

    async def test_a_wait_outlasts_a_restore(self):
        token = await self.client.lock("db").acquire()

        def restore(*_):
            self.memory.remove(token, "expire")
            raise StarlingError("position-gone", "the cluster was restored")

        self.memory.events = restore
        self.assertGreater(await self.client.lock("db").acquire(), token)

    async def test_tasks_that_share_an_object_wait_for_one_another(self):
        shared, holders = self.client.lock("db"), 0

        async def hold():
            nonlocal holders
            async with shared:
                holders += 1
                self.assertEqual(holders, 1)
                await asyncio.sleep(0)
                holders -= 1

        await asyncio.gather(*(hold() for _ in range(5)))
        self.assertEqual(await shared.acquire(float("inf")), shared.token)
        with self.assertRaisesRegex(RuntimeError, "already held by this object"):
            await shared.acquire()

    async def test_a_lease_is_a_time(self):
        for wrong in (0, -1, float("inf"), float("nan")):
            with self.subTest(wrong), self.assertRaisesRegex(ValueError, "seconds above 0"):
                self.client.lock("db", lease=wrong)


class PlainLockTests(unittest.TestCase):
    def setUp(self):
        self.memory = Memory()
        self.client = plain.Client(Portal(), connect(self.memory))
        self.addCleanup(self.client.close)

    def test_threads_that_share_an_object_wait_for_one_another(self):
        shared, tokens = self.client.lock("db"), []

        def hold():
            with shared as token:
                tokens.append(token)

        threads = [threading.Thread(target=hold) for _ in range(5)]
        with shared, self.assertRaisesRegex(RuntimeError, "already held by this object"):
            for thread in threads:
                thread.start()
            shared.acquire()
        for thread in threads:
            thread.join()
        self.assertEqual(len(set(tokens)), 5)

    def test_a_forked_process_does_not_have_it(self):
        with self.client.lock("db") as token:
            held = self.client.lock("other")
            held.acquire()
            if not os.fork():
                os._exit(held.is_held)
            self.assertEqual(os.waitstatus_to_exitcode(os.wait()[1]), 0)
            self.assertTrue(held.is_held)
        self.assertGreater(held.token, token)
