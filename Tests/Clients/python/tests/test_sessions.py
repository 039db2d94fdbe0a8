import asyncio
import unittest

from starling.errors import StarlingError
from starling.operations import OpenSession, Release

from .memory import Memory, connect


class SessionsTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory, self.asked = Memory(), []
        self.memory.before = self.asked.append
        self.client = connect(self.memory)
        self.addAsyncCleanup(self.client.close)

    def count(self, kind):
        return sum(isinstance(operation, kind) for operation in self.asked)

    async def test_many_who_wait_have_a_session_each_and_do_not_overrun_the_servers(self):
        opening = most = 0

        def before(operation):
            nonlocal opening, most
            opening = opening + 1 if isinstance(operation, OpenSession) else 0
            most = max(most, opening)

        self.memory.before = before
        jobs = self.client.space("jobs")
        waiting = [asyncio.create_task(jobs.pop("job", timeout=None)) for _ in range(300)]
        await asyncio.gather(*(jobs.write("job") for _ in range(300)))
        self.assertEqual(await asyncio.gather(*waiting), [("job",)] * 300)
        self.assertLessEqual(most, 33)

    async def test_many_who_write_at_once_share_a_session(self):
        space = self.client.space("letters")
        await asyncio.gather(*(space.write(number) for number in range(200)))
        self.assertEqual(len(self.memory.all("letters")), 200)
        self.assertEqual(self.count(OpenSession), 1)

    async def test_goes_on_in_another_session_when_one_has_ended(self):
        space = self.client.space("letters")
        await space.write(1)
        self.memory.ended.add(self.client._sessions.common.id)
        await space.write(2)
        self.assertEqual(self.memory.all("letters"), [[1], [2]])

    async def test_a_job_whose_session_has_ended_is_said_to_be_back(self):
        space = self.client.space("jobs")
        await space.write("job")
        held = await space.take("job")
        self.memory.ended.add(held.session.id)
        with self.assertRaisesRegex(StarlingError, "back in its place") as raised:
            await held.finish()
        self.assertEqual(raised.exception.code, "session-expired")

    async def test_what_is_released_is_not_acknowledged_by_that(self):
        space = self.client.space("jobs")
        await space.write("job")
        held = await space.take("job")
        await held.release()
        self.assertEqual((self.count(Release), self.memory.all("jobs")), (1, [["job"]]))


class LoopTests(unittest.TestCase):
    def test_a_client_goes_on_in_another_event_loop(self):
        memory = Memory()
        client = connect(memory)
        for number in range(3):
            asyncio.run(client.space("letters").write(number))
        self.assertEqual(memory.all("letters"), [[0], [1], [2]])

    def test_one_client_in_two_loops_at_once_is_told_what_to_do(self):
        client = connect(Memory())

        async def write():
            await client.space("letters").write(1)
            await asyncio.to_thread(asyncio.run, client.space("letters").write(2))

        with self.assertRaisesRegex(RuntimeError, "call connect in each loop"):
            asyncio.run(write())
