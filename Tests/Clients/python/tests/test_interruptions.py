import asyncio
import sys
import threading
import time
import unittest
import weakref
from concurrent.futures import Future

from starling import plain
from starling.portal import Portal

from .memory import Memory, connect


class TimeIsUp(Exception):
    """The exception of a signal handler."""


async def take(client):
    return await client.space("jobs").take("job")


async def take_in_time(client):
    async with asyncio.timeout(60):
        return await client.space("jobs").take("job", timeout=None)


async def work(client):
    async with client.space("jobs").take("job"):
        await asyncio.sleep(0)


async def finish(client):
    held = await client.space("jobs").take("job")
    await held.finish()


async def lock(client):
    await client.lock("db").acquire()
    return client.lock("other")


async def lock_block(client):
    async with client.lock("db"):
        await asyncio.sleep(0)


class AsyncInterruptionTests(unittest.IsolatedAsyncioTestCase):
    """Cancelling any call, at any moment, leaves nothing hidden or locked."""

    async def cancel_everywhere(self, action, may_end=False):
        """Cancels an action at each of its turns. - may_end: what it took may be gone for good instead, when it had come so far."""
        turns = 0
        while True:
            memory = Memory()
            client = connect(memory)
            memory.write("jobs", ["job"], None)
            task = asyncio.create_task(action(client))
            for _ in range(turns):
                await asyncio.sleep(0)
            is_done = task.done()
            task.cancel()
            await asyncio.wait({task})
            # Nobody has the result.
            del task
            for _ in range(60):
                await asyncio.sleep(0)
            with self.subTest(action.__name__, turns=turns):
                self.assertEqual(memory.hidden, [])
                self.assertEqual(memory.all("locks"), [])
                if not may_end:
                    self.assertEqual(memory.all("jobs"), [["job"]])
            await client.close()
            if is_done:
                return self.assertGreater(turns, 4)
            turns += 1

    async def test_a_take_returns_the_tuple(self):
        await self.cancel_everywhere(take)
        await self.cancel_everywhere(take_in_time)

    async def test_the_end_of_a_job_is_an_end_or_a_return(self):
        await self.cancel_everywhere(work, may_end=True)
        await self.cancel_everywhere(finish, may_end=True)

    async def test_a_lock_is_free_again(self):
        await self.cancel_everywhere(lock_block)

    async def test_a_lock_that_is_waited_for_is_free_again(self):
        for turns in range(1, 40):
            memory = Memory()
            client = connect(memory)
            first, second = client.lock("db"), client.lock("db")
            await first.acquire()
            waiting = asyncio.create_task(second.acquire())
            await asyncio.sleep(0.0001)
            await first.release()
            for _ in range(turns):
                await asyncio.sleep(0)
            if not waiting.done():
                waiting.cancel()
                await asyncio.wait({waiting})
                for _ in range(60):
                    await asyncio.sleep(0)
                with self.subTest(turns=turns):
                    self.assertEqual((memory.all("locks"), second.token), ([], None))
            await client.close()


class SignalTests(unittest.TestCase):
    """The exception of a signal, such as Ctrl-C, may come at any moment of a plain program."""

    def test_no_task_is_freed_in_the_program_s_thread(self):
        """Python ignores an exception in the callback of a weak reference, and asyncio has one for each task."""
        portal, freed = Portal(), Future()
        self.addCleanup(portal.close)

        async def work():
            weakref.finalize(asyncio.current_task(), lambda: freed.set_result(threading.current_thread()))

        def stay_busy(answer):
            answer.result()
            # The loop has ended the task once it has done two further calls.
            for _ in range(2):
                asyncio.run_coroutine_threadsafe(asyncio.sleep(0), portal.loop).result()

        portal.run(work, meanwhile=stay_busy)
        self.assertIs(freed.result(10), portal.thread)

    def raise_everywhere(self, action, is_clean):
        """Raises at each line of the package, and just when a result has come."""
        moment = 0
        while True:
            memory = Memory()
            client = plain.Client(Portal(), connect(memory))
            client.space("jobs").write("job")
            left, place = moment, ""

            def trace(frame, event, result):
                nonlocal left, place
                name, is_result = frame.f_code.co_filename, frame.f_code is Future.result.__code__
                if "starling" not in name and not is_result:
                    return None
                # Before its first lines, of which the second may be a `try`, a function has done nothing, as if it had not been called.
                lines = sorted({line for *_, line in frame.f_code.co_lines() if line and line > frame.f_code.co_firstlineno})
                is_first = frame.f_lineno in lines[:2]
                if (event == "return" and result is not None) if is_result else (event == "line" and not is_first):
                    left -= 1
                    if left == -1:
                        place = f"{frame.f_code.co_name}, line {frame.f_lineno}"
                        raise TimeIsUp
                return trace

            held = None
            try:
                sys.settrace(trace)
                held = action(client)
            except TimeIsUp:
                pass
            finally:
                sys.settrace(None)
            if held is None:
                deadline = time.monotonic() + 5
                while not is_clean(memory) and time.monotonic() < deadline:
                    time.sleep(0.001)
                with self.subTest(place):
                    self.assertTrue(is_clean(memory))
            client.close()
            if left >= 0:
                return self.assertGreater(moment, 5)
            moment += 1

    def test_a_take_returns_the_tuple(self):
        self.raise_everywhere(lambda client: client.space("jobs").take("job"), lambda memory: not memory.hidden)

    def test_the_end_of_a_job_is_an_end_or_a_return(self):
        for end in (plain.Held.acknowledge, plain.Held.release, plain.Held.finish):
            with self.subTest(end.__name__):
                self.raise_everywhere(lambda client, end=end: end(client.space("jobs").take("job")), lambda memory: not memory.hidden)

    def test_a_lock_is_free_again(self):
        def acquire(client):
            return client.lock("db").acquire()

        def hold(client):
            with client.lock("db"):
                pass

        for action in (acquire, hold):
            with self.subTest(action.__name__):
                self.raise_everywhere(action, lambda memory: not memory.all("locks"))
