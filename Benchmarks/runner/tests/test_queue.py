import contextlib
import io
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

import requirements
import work_queue
from failure import Misuse
from matrix import Window
from peer_nats import NATS


class Queue(unittest.TestCase):
    def test_all_systems_are_measured(self):
        options = work_queue.parse(["--windows", "4x2", "--no-build"])
        self.assertEqual((options.only, options.operations), (("starling", "etcd", "etcd-spread", "nats"), ("queue",)))
        self.assertEqual(options.windows, (Window(4, 2),))
        self.assertEqual(work_queue.EtcdSpread(options, None, "d").claim, "spread")

    def test_unknown_options_are_refused(self):
        for arguments in (["--operations", "write"], ["--only", "bare"]):
            with self.subTest(arguments), contextlib.redirect_stderr(io.StringIO()), self.assertRaises(SystemExit):
                work_queue.parse(arguments)

    def test_requirements_need_starling(self):
        with self.assertRaises(Misuse):
            work_queue.parse(["--only", "etcd,nats", "--require"])

    def test_ten_times_is_required_of_both(self):
        rows = [("queue", Window(64, 8), "etcd", 10.0), ("queue", Window(64, 8), "etcd-spread", 9.9)]
        missed = requirements.misses("minimum", rows, True, ("queue",))
        self.assertEqual(missed, ["queues at 64 sessions: starling / etcd-spread is 9.90, 10 is required"])


class Servers(unittest.TestCase):
    def test_nats_listens_on_loopback_and_the_driver_knows_all_servers(self):
        started = []
        processes = SimpleNamespace(start=lambda command, log: started.append(command))
        peer = NATS(SimpleNamespace(size=100), processes, Path("d"))
        with patch("peer_nats.wait_until"):
            peer.start()

        def told(option):
            return [command[command.index(option) + 1] for command in started]

        self.assertEqual(told("--addr"), 3 * ["127.0.0.1"])
        self.assertEqual(told("--routes"), 3 * [",".join(told("--cluster"))])
        driver = peer.command("queue", Window(32, 4), ("--requests", "500"))
        self.assertEqual(driver[driver.index("--endpoints") + 1], ",".join(f"127.0.0.1:{port}" for port in told("--port")))
