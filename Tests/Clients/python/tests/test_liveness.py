import asyncio
import gc
import unittest
from unittest import mock

from starling import liveness
from starling.errors import Unreachable


async def silence():
    await asyncio.sleep(60)


class LivenessTests(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.enterContext(mock.patch.multiple(liveness, SILENCE=0.01, QUIET=0.01, ANSWERING=0.01))

    async def test_ends_all_that_wait_for_a_silent_server(self):
        server = liveness.Liveness(silence)
        ended = await asyncio.gather(*(server.during(silence()) for _ in range(3)), return_exceptions=True)
        self.assertEqual([type(error) for error in ended], [Unreachable] * 3)

    async def test_gives_a_server_more_time_each_time_that_it_does_not_answer(self):
        server = liveness.Liveness(silence)
        for _ in range(2):
            with self.assertRaises(Unreachable):
                await server.during(silence())
        self.assertEqual(server.answering, 0.04)
        server.hears()
        self.assertEqual(server.answering, 0.04)
        server.answered()
        self.assertEqual(server.answering, 0.01)

    async def test_a_server_that_comes_back_with_a_refusal_is_not_avoided(self):
        server = liveness.Liveness(silence)
        with self.assertRaises(Unreachable):
            await server.during(silence())
        server.prove = mock.AsyncMock(side_effect=Unreachable("wrong key", refused=True))
        self.assertTrue(server.is_avoided())
        await server.checking
        self.assertFalse(server.is_avoided())

    async def test_a_timeout_of_the_caller_is_the_callers(self):
        server = liveness.Liveness(silence)
        with self.assertRaises(TimeoutError):
            async with asyncio.timeout(0.001):
                await server.during(silence())

    async def test_says_nothing_of_a_silent_server_when_nobody_waits_any_longer(self):
        told = []
        asyncio.get_running_loop().set_exception_handler(lambda _, context: told.append(context["message"]))
        server = liveness.Liveness(silence)
        waiting = asyncio.create_task(server.during(silence()))
        await asyncio.sleep(0.015)
        waiting.cancel()
        await asyncio.wait({waiting, server.watching})
        self.assertTrue(waiting.cancelled())
        server.watching = None
        gc.collect()
        self.assertEqual(told, [])
