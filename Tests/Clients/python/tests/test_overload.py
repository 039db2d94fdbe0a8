import asyncio
import itertools
import socket
import sys
import time
import unittest
from unittest import mock

from starling import backoff, liveness
from starling.errors import StarlingError
from starling.operations import KeepAlive

from .machines import BUSY, DONE, NAME, NO_LEADER, UNKNOWN, MachineTests


def gaps(requests):
    return [later.time - earlier.time for earlier, later in itertools.pairwise(requests)]


class BackoffTests(unittest.TestCase):
    def pauses(self, error, count=12):
        one = backoff.Backoff()
        return [one.after(error) for _ in range(count)]

    def test_pauses_under_overload_grow_differ_and_end_within_two_seconds(self):
        untimed, timed = self.pauses(StarlingError("busy", "")), self.pauses(StarlingError("busy", "", 1))
        self.assertTrue(0.1 <= untimed[0] <= 0.2 and all(0.8 <= pause < 2 for pause in untimed[3:]), untimed)
        self.assertTrue(all(1 <= pause < 2 for pause in timed), timed)
        self.assertEqual(len(set(timed)), len(timed))
        self.assertGreaterEqual(min(self.pauses(StarlingError("too-many", "", 30))), 30)

    def test_a_failover_ignores_retry_after(self):
        for error in (StarlingError("no-leader", "", 1), StarlingError("busy", "this server is stopping; ask another one", 1)):
            pauses = self.pauses(error)
            self.assertTrue(pauses[0] <= 0.02 and 0.25 <= pauses[-1] <= 0.5, pauses)


class OverloadTests(MachineTests):
    async def asyncSetUp(self):
        await super().asyncSetUp()
        await self.start()

    def refuse_twice(self, request):
        return BUSY if len(self.requests(request.path)) <= 2 else DONE

    async def test_requests_sessions_and_subscriptions_wait_for_retry_after(self):
        writer = self.connect()
        await writer.space("warm").write(1)
        self.log.clear()
        self.answer(self.refuse_twice)
        events = self.connect().space("s").events(str, after="4.0")
        await asyncio.gather(writer.space("s").write(1), self.connect(NAME).space("s").count(str), anext(events), writer._sessions.open())
        await events.aclose()
        for part in ("/tuples", "/count", "/events", "/v1/sessions"):
            with self.subTest(part):
                self.assertEqual(len(self.requests(part)), 3)
                self.assertGreaterEqual(min(gaps(self.requests(part))), 1)

    async def test_heartbeats_wait_for_retry_after_across_their_timeouts(self):
        client = self.connect(session_timeout=3)
        self.answer(lambda request: BUSY if request.path.endswith("keep-alive") else DONE)
        await client.space("s").write(1)
        client._cluster.request_timeout = 0.5
        await self.until(lambda: len(self.requests("keep-alive")) == 2)
        self.assertGreaterEqual(min(gaps(self.requests("keep-alive"))), 1)

    async def test_the_timeout_ends_a_longer_pause_for_all_who_need_the_session(self):
        self.answer(lambda _: (*BUSY[:2], {"Retry-After": "60"}))
        space, began = self.connect(timeout=1).space("s"), time.monotonic()
        errors = await asyncio.gather(*(space.write(number) for number in range(20)), return_exceptions=True)
        self.assertEqual({(error.code, error.may_be_done, error.retry_after) for error in errors}, {("busy", False, 60)})
        self.assertLess(time.monotonic() - began, 10)
        self.assertEqual(len(self.log), 1)

    async def test_an_unknown_outcome_stays_unknown_after_busy(self):
        answers = iter([UNKNOWN])
        self.answer(lambda request: next(answers, BUSY) if "/tuples" in request.path else DONE)
        with self.assertRaises(StarlingError) as raised:
            await self.connect(timeout=1).space("s").write(1)
        self.assertEqual((raised.exception.code, raised.exception.may_be_done), ("outcome-unknown", True))

    async def test_the_first_attempts_without_a_leader_are_quick(self):
        self.answer(lambda _: NO_LEADER if len(self.log) < 7 else DONE)
        self.assertEqual(await self.connect(timeout=5).space("s").count(str), 7)

    async def test_urgent_requests_adapt_to_a_slow_server(self):
        for machine in self.machines:
            machine.delay = 0.3
        cluster = self.connect()._cluster
        await cluster.ask(KeepAlive(5, 0.1))
        self.assertLessEqual(len(self.log), 4)
        self.log.clear()
        await cluster.ask(KeepAlive(5, 0.1))
        self.assertLessEqual(len(self.log), 2)

    @unittest.skipUnless(sys.platform == "linux", "only Linux reports the progress of a connection")
    async def test_a_large_request_is_not_repeated_while_it_fills_a_slow_link(self):
        self.enterContext(mock.patch.multiple(liveness, SILENCE=0.05, QUIET=0.05, ANSWERING=0.3))
        listener = self.enterContext(socket.create_server(("127.0.0.5", self.port)))
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        listener.setblocking(False)
        loop, received = asyncio.get_running_loop(), b""
        counting = asyncio.ensure_future(self.connect("127.0.0.5").space("s").count("x" * 400_000))
        # Only this connection is served, so /livez gets no answer.
        with (await loop.sock_accept(listener))[0] as connection:
            while not received.endswith(b"]}"):
                piece = await loop.sock_recv(connection, 4096)
                self.assertTrue(piece, "the client has given up")
                received += piece
                await asyncio.sleep(0.01)
            await loop.sock_sendall(connection, b'HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\n{"count":7}')
            self.assertEqual(await asyncio.wait_for(counting, 10), 7)
