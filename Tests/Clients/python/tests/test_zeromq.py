import asyncio
import os
import time
import unittest
from unittest import mock

from starling import aio
from starling.binary import sized, text, varint
from starling.binary_reader import CODES, Reader
from starling.errors import StarlingError

from .machines import NAME, MachineTests

try:
    import zmq.asyncio
except ImportError:
    zmq = None

# The first byte of a reply that is a failure.
FAILURE = 6


@unittest.skipUnless(zmq, "pyzmq is missing")
class ZeroMQTests(MachineTests):
    """The machines speak ZeroMQ here, and refuse each request with `self.code`."""

    async def asyncSetUp(self):
        await super().asyncSetUp()
        self.enterContext(mock.patch.dict(os.environ, STARLING_CURVE="no"))
        context, self.port, self.code = zmq.asyncio.Context(), "*", "not-allowed"
        self.greeted = set()
        self.addCleanup(context.destroy, 0)
        for machine in self.machines:
            router = context.socket(zmq.ROUTER)
            router.bind(f"tcp://{machine.ip}:{self.port}")
            self.port = router.last_endpoint.decode().rpartition(":")[2]
            self.addCleanup(asyncio.create_task(self.serve(machine, router)).cancel)

    async def serve(self, machine, router):
        while True:
            peer, frame = await router.recv_multipart()
            if machine.is_frozen:
                continue
            if frame[0] == 1:
                answer = b"\x81" + bytes(34)
                self.greeted.add(peer)
            elif peer not in self.greeted:
                answer = bytes([255, CODES.index("not-allowed")]) + text("the first frame of a connection must be a hello")
            elif frame[0] == 3:
                answer = b"\x83" + frame[1:]
            else:
                self.log.append(machine.ip)
                failure = bytes([FAILURE, CODES.index(self.code)]) + text("no")
                answer = b"\x82" + varint(Reader(frame[1:]).varint()) + b"\1\0\0" + sized(failure)
            await router.send_multipart([peer, answer])

    def space(self, *hosts, timeout=60):
        client = aio.connect(*(f"{host}:{self.port}" for host in hosts), token="", transport="zeromq", timeout=timeout)
        self.addAsyncCleanup(client.close)
        return client.space("s")

    async def test_a_client_moves_through_the_addresses_of_a_name(self):
        space = self.space(NAME)
        # The first machine dies before the client connects, and the second one afterwards.
        for dead in self.machines[:2]:
            dead.is_frozen, began = True, time.monotonic()
            with self.assertRaisesRegex(StarlingError, "not-allowed"):
                await space.count(str)
            self.assertLess(time.monotonic() - began, 5)
        self.assertEqual(self.log, self.ips[1:])

    async def test_a_client_that_the_server_has_forgotten_says_hello_again(self):
        space, self.code = self.space(self.ips[0]), "malformed"
        for _ in range(2):
            with self.assertRaisesRegex(StarlingError, "malformed"):
                await space.count(str)
            self.greeted.clear()

    async def test_pauses_grow_after_busy(self):
        self.code = "busy"
        with self.assertRaises(StarlingError):
            await self.space(*self.ips, timeout=1.4).count(str)
        self.assertIn(len(self.log), range(1, 5))
