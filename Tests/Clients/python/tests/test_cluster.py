import asyncio
import unittest
from types import SimpleNamespace
from unittest import mock

from starling.cluster import Cluster
from starling.errors import StarlingError


class Server:
    """Has no leader when it is asked first, and then is silent."""

    def __init__(self):
        self.questions = 0

    def is_avoided(self):
        return False

    def restart(self):
        pass

    async def ask(self, *_):
        self.questions += 1
        if self.questions > 1:
            await asyncio.sleep(60)
        raise StarlingError("no-leader", "there is no leader")


class ClusterTests(unittest.IsolatedAsyncioTestCase):
    async def test_an_attempt_that_had_no_time_hides_no_reason(self):
        server = Server()
        # The request's time passes only during its second attempt.
        self.enterContext(mock.patch("starling.cluster.time", monotonic=lambda: 0.3 if server.questions > 1 else 0))
        operation = SimpleNamespace(timeout=0, hurry=None, changes=False, later=lambda _: operation, explained=lambda error: error)
        with self.assertRaisesRegex(StarlingError, "there is no leader"):
            await Cluster([server], "", 0.3).ask(operation)
        self.assertEqual(server.questions, 2)
