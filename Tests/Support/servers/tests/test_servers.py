import os
import signal
import socket
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from servers import RECORDED_PORTS, Failed, Ports, Process, Program, Server


class PortTests(unittest.TestCase):
    def test_every_block_of_a_reservation_is_refused_to_others(self) -> None:
        with Ports(blocks=3) as mine, Ports() as other:
            for first in range(mine.first, mine.first + 300, 100):
                self.assertNotIn(first, RECORDED_PORTS)
                self.assertFalse(other.reserve(first))

    def test_a_block_is_free_only_after_its_last_listener_has_gone(self) -> None:
        with Ports() as ports, socket.create_server(("127.0.1.1", ports.first + 41)):
            ports.close()
            self.assertFalse(ports.reserve(ports.first))
        with Ports(ports.first) as again:
            self.assertEqual(again.first, ports.first)


class ProcessTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, script: str) -> Process:
        process = self.enterContext(Process(["sh", "-c", script], self.folder / "shell.log"))
        process.wait_until(process.output, "the shell prints")
        return process

    def server(self, script: str, has_video: bool = False) -> Server:
        file = self.folder / "starling"
        file.write_text(f"#!/bin/sh\n{script}\n")
        file.chmod(0o755)
        server = Server(Program(file, self.folder, has_video), self.folder, "a", "127.0.0.1", self.enterContext(Ports()).first)
        self.addCleanup(server.kill)
        return server

    def test_a_server_that_ends_fails_the_wait_with_its_log(self) -> None:
        server = self.server("echo no plan >&2; exit 2")
        server.start()
        with self.assertRaisesRegex(Failed, "a has ended with status 2; it said: no plan"):
            server.wait_until_ready()

    def test_a_wait_that_times_out_shows_the_log(self) -> None:
        with self.assertRaisesRegex(Failed, "until it is ready; shell said: loading"):
            self.shell("echo loading; exec sleep 600").wait_until(lambda: False, "it is ready", 0.01)

    def test_a_stop_begins_with_sigterm(self) -> None:
        self.assertEqual(self.shell("echo ready; exec sleep 600").stop(), -signal.SIGTERM)

    def test_a_process_that_ignores_sigterm_is_killed(self) -> None:
        self.assertEqual(self.shell("trap '' TERM; echo ready; exec sleep 600").stop(0.01), -signal.SIGKILL)

    def test_a_server_gets_no_settings_of_the_user_and_a_path_only_for_video(self) -> None:
        for has_video, path in ((False, "/nonexistent"), (True, os.environ["PATH"])):
            with mock.patch.dict(os.environ, STARLING_TOKEN="mine"):
                server = self.server('echo "$STARLING_TOKEN|$HOME|$PATH"', has_video)
            server.prefix = ["env"]
            server.start().wait()
            self.assertEqual(server.output().splitlines()[-1], f"|{self.folder}|{path}")
