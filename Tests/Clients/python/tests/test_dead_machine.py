import asyncio
import os
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from unittest import mock

from starling import liveness, names
from starling.errors import StarlingError

from .machines import DONE, NAME, NO_LEADER, MachineTests


class DeadMachineTests(MachineTests):
    async def test_a_new_client_passes_an_address_that_drops_packets_only_once(self):
        await self.start()
        # The kernel drops connection attempts while a listener's backlog is full.
        full = self.enterContext(socket.create_server(("127.0.0.5", self.port), backlog=0))
        self.enterContext(socket.create_connection(full.getsockname()))
        self.ips.insert(0, "127.0.0.5")
        space, began = self.connect(NAME).space("s"), time.monotonic()
        self.assertEqual(await space.count(str), 7)
        self.assertLess(time.monotonic() - began, 5)
        with mock.patch.object(names, "HEAD_START", 60):
            self.assertEqual(await asyncio.wait_for(asyncio.gather(*(space.count(str) for _ in range(10))), 5), [7] * 10)
        self.assertEqual({request.headers["Host"] for request in self.log}, {f"{NAME}:{self.port}"})

    async def test_writes_takes_and_events_move_to_another_address_of_the_name(self):
        await self.start()
        dead, space = self.machines[0], self.connect(NAME).space("s")
        await asyncio.gather(*(space.write("warm") for _ in range(8)))
        dead.answer = lambda request: None if "/take" in request.path or "/events" in request.path else DONE
        waiting = asyncio.gather(space.pop(str, timeout=None), anext(space.events(str, after="4.0")))
        await self.until(lambda: self.requests("/take") and self.requests("/events"))
        dead.is_frozen, began = True, time.monotonic()
        self.log.clear()
        await asyncio.gather(space.write("tea"), waiting)
        self.assertLess(time.monotonic() - began, 5)
        # The number of the write stays the same, so the cluster does it once.
        self.assertEqual(len({request.headers["Starling-Sequence"] for request in self.requests("/tuples")}), 1)
        self.assertEqual([request.ip == dead.ip for request in self.requests("/tuples")], [True, False])

    async def test_a_silent_machine_is_skipped_during_an_election_and_used_when_it_is_back(self):
        self.enterContext(mock.patch.multiple(liveness, SILENCE=0.05, QUIET=0.05, LONGEST_ANSWERING=1))
        await self.start()
        for hosts in ([NAME], self.ips):
            with self.subTest(hosts):
                self.log.clear()
                dead = self.machines[0]
                self.answer(lambda request: DONE if request.ip == self.ips[0] else NO_LEADER)
                dead.is_frozen = True
                counting = asyncio.ensure_future(self.connect(*hosts).space("s").count(str))
                await self.until(lambda: len(self.log) > 6)
                self.assertEqual([request.ip for request in self.log].count(dead.ip), 1)
                dead.is_frozen = False
                self.assertEqual(await counting, 7)

    async def test_a_machine_that_is_cut_off_from_the_others_is_left(self):
        await self.start()
        self.machines[0].answer = lambda _: NO_LEADER
        self.assertEqual(await self.connect(NAME).space("s").count(str), 7)

    async def test_the_name_is_looked_up_again(self):
        await self.start()
        self.ips = self.ips[:1]
        space = self.connect(NAME).space("s")
        await space.count(str)
        self.machines[0].is_frozen, self.ips = True, [self.machines[1].ip]
        self.assertEqual(await space.count(str), 7)

    async def test_a_name_server_that_hangs_does_not_hold_up_the_move(self):
        await self.start()
        space = self.connect(NAME).space("s")
        await space.count(str)
        self.machines[0].is_frozen, released = True, threading.Event()
        self.addCleanup(released.set)
        with mock.patch("socket.getaddrinfo", lambda *arguments: released.wait() and self.resolve(*arguments)):
            self.assertEqual(await asyncio.wait_for(space.count(str), 10), 7)

    async def test_a_healthy_site_needs_one_connection(self):
        await self.start()
        self.enterContext(mock.patch.multiple(names, HEAD_START=60, REFRESH=0))
        client = self.connect(NAME)
        await client.space("s").count(str)
        await client._cluster.learning
        for _ in range(10):
            self.ips.reverse()
            await client.space("s").count(str)
        self.assertEqual({request.ip for request in self.log}, {self.machines[0].ip})
        self.assertEqual([machine.connections for machine in self.machines[1:]], [0, 0])

    async def test_the_certificate_is_checked_against_the_name(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=test -addext"
        subprocess.run([*command.split(), f"subjectAltName=DNS:{NAME}"], cwd=folder, check=True, capture_output=True)
        self.enterContext(mock.patch.dict(os.environ, SSL_CERT_FILE=f"{folder}/cert"))
        tls, indicated = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), set()
        tls.load_cert_chain(f"{folder}/cert", f"{folder}/key")
        tls.sni_callback = lambda _, name, __: indicated.add(name)
        await self.start(tls)
        self.machines[0].answer = lambda _: NO_LEADER
        self.assertEqual(await self.connect(NAME, scheme="https").space("s").count(str), 7)
        self.assertEqual(indicated, {NAME})
        with self.assertRaisesRegex(StarlingError, "CERTIFICATE_VERIFY_FAILED"):
            await self.connect(self.ips[1], scheme="https").space("s").count(str)

    async def test_the_helper_process_knows_the_servers_that_the_client_has_found(self):
        await self.start()
        self.machines[0].members = [f"{ip}:{self.port}" for ip in self.ips]
        client = self.connect(self.ips[0])
        await client.space("s").count(str)
        await client._cluster.learning
        self.machines[0].is_frozen = True
        heartbeat = client._sessions.heartbeat
        heartbeat.keep(self, {"id": 9, "seconds": 3})
        heartbeat.start()
        await self.until(lambda: heartbeat.until(self) > 0)
