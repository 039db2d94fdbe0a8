import unittest

from starling import steps
from starling.errors import StarlingError
from starling.operations import Transaction, Write

from .memory import Memory, connect


class HeldTests(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.memory = Memory()
        client = self.client = connect(self.memory)
        self.addAsyncCleanup(client.close)
        self.jobs = client.space("jobs")
        await self.jobs.write("resize", 640)

    async def test_is_back_when_a_step_fails_unless_that_says_that_it_was_done(self):
        impossible = steps.take("nowhere", "anything")
        held = await self.jobs.take("resize", int)
        with self.assertRaisesRegex(StarlingError, "step 1"):
            await held.finish(impossible)
        self.assertEqual((self.memory.all("jobs"), self.memory.hidden), ([["resize", 640]], []))
        held = await self.jobs.take("resize", int)
        self.assertFalse(await held.finish_unless_done(impossible))
        self.assertEqual((self.memory.all("jobs"), self.memory.hidden), ([], []))

    async def test_is_back_as_it_was_when_its_results_are_refused(self):
        def refuse(operation):
            if isinstance(operation, Transaction):
                raise StarlingError("tuple-too-large", "a tuple has at most 1 MiB")

        self.memory.before = refuse
        # Asked for as a float, it was written as a whole number.
        held = await self.jobs.take("resize", float)
        self.assertEqual(repr(held.fields), "('resize', 640.0)")
        with self.assertRaisesRegex(StarlingError, "1 MiB"):
            await held.finish()
        self.assertEqual((repr(self.memory.all("jobs")), self.memory.hidden), ("[['resize', 640]]", []))

    async def test_says_that_it_is_lost_if_it_cannot_be_written_back(self):
        def refuse(operation):
            if isinstance(operation, Write):
                raise StarlingError("limit-reached", "the memory is full")

        held = await self.jobs.take("resize", int)
        self.memory.before = refuse
        with self.assertRaisesRegex(StarlingError, "step 1.*memory is full.*tuple-lost"):
            await held.finish(steps.take("nowhere", "anything"))

    async def test_is_still_held_after_busy(self):
        def refuse(operation):
            if isinstance(operation, Transaction):
                raise StarlingError("busy", "nothing was done")

        async def meet_busy(held):
            self.memory.before = refuse
            with self.assertRaisesRegex(StarlingError, "busy"):
                await held.finish(steps.write("done", 1))
            self.memory.before = lambda _: None
            await self.jobs.pop("other", timeout=0)
            self.assertEqual(self.memory.hidden, [["resize", 640]])

        self.client._cluster.request_timeout = 0.3
        async with (held := await self.jobs.take("resize", int)):
            await meet_busy(held)
        self.assertEqual(self.memory.all("jobs"), [["resize", 640]])
        await meet_busy(held := await self.jobs.take("resize", int))
        await held.finish(steps.write("done", 1))
        self.assertEqual((self.memory.all("jobs"), self.memory.hidden, self.memory.all("done")), ([], [], [[1]]))

    async def test_returns_when_nothing_refers_to_it_any_longer(self):
        held = await self.jobs.take("resize", int)
        self.assertEqual(self.memory.all("jobs"), [])
        del held
        self.assertEqual((await self.jobs.read("resize", int, timeout=60)), ("resize", 640))
