"""Mock machines on loopback addresses, which record their requests and misbehave when a test says so."""

import asyncio
import contextlib
import json
import socket
import time
import unittest
from types import SimpleNamespace
from unittest import mock

from starling import aio

NAME = "site.test"
DONE = (200, {"count": 7, "id": "1", "session": "5", "tuple": ["tea"]}, {})
BUSY = (503, {"code": "busy", "error": "too much to do"}, {"Retry-After": "1"})
NO_LEADER = (503, {"code": "no-leader", "error": "there is no leader"}, {"Retry-After": "1"})
UNKNOWN = (504, {"code": "outcome-unknown", "error": "no answer in time"}, {})
EVENT = {"kind": "write", "id": "1", "tuple": ["tea"], "caller": "", "position": "5.0"}


class Machine:
    """An HTTP server. `answer` returns the status, JSON and headers for a request, or None to let it wait."""

    def __init__(self, ip, log):
        self.ip, self.log = ip, log
        self.is_frozen = False
        self.delay = 0
        self.connections = 0
        self.members = []
        self.answer = lambda request: DONE
        self.tasks = set()

    async def start(self, port, tls):
        self.server = await asyncio.start_server(self.serve, self.ip, port, ssl=tls)
        return self.server.sockets[0].getsockname()[1]

    async def stop(self):
        self.server.close()
        for task in self.tasks:
            task.cancel()
        await asyncio.gather(*self.tasks, return_exceptions=True)

    async def serve(self, reader, writer):
        self.connections += 1
        self.tasks.add(asyncio.current_task())
        with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError, asyncio.CancelledError):
            while True:
                first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
                headers = dict(line.split(": ", 1) for line in lines)
                await reader.readexactly(int(headers["Content-Length"]))
                await self.respond(SimpleNamespace(ip=self.ip, path=first.split()[1], headers=headers, time=time.monotonic()), writer)

    async def respond(self, request, writer):
        if request.path in ("/livez", "/v1/cluster"):
            answer = (200, {"members": [{"http": member} for member in self.members]}, {})
        else:
            self.log.append(request)
            answer = self.answer(request)
            await asyncio.sleep(self.delay)
        if self.is_frozen or answer is None:
            return
        if answer is DONE and "/events" in request.path:
            writer.write(f"HTTP/1.1 200 OK\r\n\r\nid: 5.0\ndata: {json.dumps(EVENT)}\n\n".encode())
            return
        status, body, headers = answer[0], json.dumps(answer[1]), "".join(f"{name}: {value}\r\n" for name, value in answer[2].items())
        writer.write(f"HTTP/1.1 {status} X\r\n{headers}Content-Length: {len(body)}\r\n\r\n{body}".encode())


class MachineTests(unittest.IsolatedAsyncioTestCase):
    """Three machines with the same port. `NAME` resolves to `self.ips`."""

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.log = []
        self.machines = [Machine(f"127.0.0.{number}", self.log) for number in (2, 3, 4)]
        self.ips = [machine.ip for machine in self.machines]
        self.look_up = socket.getaddrinfo
        self.enterContext(mock.patch("socket.getaddrinfo", self.resolve))
        self.enterContext(mock.patch("random.randrange", return_value=0))

    def resolve(self, host, *more, **named):
        # Lookups run on other threads, while tests change the list.
        return [found for ip in (self.ips.copy() if host == NAME else [host]) for found in self.look_up(ip, *more, **named)]

    async def start(self, tls=None):
        self.port = 0
        for machine in self.machines:
            self.port = await machine.start(self.port, tls)
            self.addAsyncCleanup(machine.stop)

    def answer(self, function):
        for machine in self.machines:
            machine.answer = function

    def connect(self, *hosts, scheme="http", timeout=60, **arguments):
        """A client of these hosts, or of all machines."""
        client = aio.connect(*(f"{scheme}://{host}:{self.port}" for host in hosts or self.ips), token="", timeout=timeout, **arguments)
        self.addAsyncCleanup(client.close)
        # Closing must not wait for misbehaving machines.
        self.addCleanup(self.heal)
        return client

    def heal(self):
        for machine in self.machines:
            machine.is_frozen, machine.delay, machine.answer = False, 0, lambda request: DONE

    def requests(self, part):
        return [request for request in self.log if part in request.path]

    async def until(self, condition):
        async with asyncio.timeout(30):
            while not condition():
                await asyncio.sleep(0.01)
