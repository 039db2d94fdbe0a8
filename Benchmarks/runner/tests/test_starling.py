import json
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace

import report
from failure import Failure
from matrix import Matrix, Window
from peer_starling import Starling
from processes import Processes
from servers import Failed

FAKE = str(Path(__file__).resolve().parent / "fake_starling.py")


class Run(unittest.TestCase):
    """A whole run against a program that only speaks Starling's command line."""

    def setUp(self):
        self.processes, self.temporary = Processes(), tempfile.TemporaryDirectory()
        self.addCleanup(self.temporary.cleanup)
        self.addCleanup(self.processes.stop)
        self.options = SimpleNamespace(
            starling=FAKE,
            build=False,
            curve="yes",
            operations=("write", "read"),
            windows=(Window(2, 1), Window(8, 4)),
            repeats=3,
            requests=None,
            seconds=1,
            limit=1,
            size=256,
        )

    def peer(self):
        return Starling(self.options, self.processes, Path(self.temporary.name))

    def test_three_servers_are_started_driven_and_ended(self):
        peer = self.peer()
        peer.build()
        peer.start()
        servers = list(self.processes.running)
        matrix = Matrix(self.options, [peer], self.processes, lambda text: None)
        matrix.measure()
        self.processes.stop()
        self.assertEqual(len(servers), 3)
        self.assertTrue(all(server.poll() is not None for server in servers))
        self.assertEqual(
            [(run["operation"], run["sessions"], run["rate"]) for run in matrix.runs],
            3 * [("write", 2, 2000), ("write", 8, 8000), ("read", 2, 2000), ("read", 8, 8000)],
        )

    def test_a_server_that_ends_is_a_failure_that_says_why(self):
        peer = self.peer()
        peer.curve = ["--nonsense"]
        with self.assertRaisesRegex(Failed, "unknown option"):
            peer.start()

    def test_a_missing_program_is_named(self):
        self.options.starling = "nowhere/starling"
        with self.assertRaisesRegex(Failure, "nowhere/starling is not there"):
            self.peer().build()

    def test_without_encryption_servers_and_clients_are_told(self):
        self.options.curve = "no"
        peer = self.peer()
        peer.build()
        peer.start()
        self.assertIn("--no-curve", peer.command("write", Window(2, 1), ("--seconds", "1")))
        self.assertTrue(all("--no-curve" in server.args for server in self.processes.running))


class Page(unittest.TestCase):
    def setUp(self):
        self.temporary = tempfile.TemporaryDirectory()
        self.addCleanup(self.temporary.cleanup)

    def page(self, others=0.0):
        runs = [
            {
                "operation": operation,
                "sessions": 64,
                "connections": 8,
                "system": system,
                "repeat": 0,
                "requests": 1,
                "errors": 0,
                "rate": rate,
                "p50_ms": 1.5,
                "p99_ms": 2.5,
                "others": others,
            }
            for operation, system, rate in (("write", "starling", 900.0), ("write", "etcd", 300.0), ("read", "starling", 70.0))
        ]
        return {
            "what": "test",
            "date": "2026-01-02",
            "command": "script/bench",
            "encrypted": False,
            "machine": {"cores": "2"},
            "versions": {},
            "size": 256,
            "repeats": 1,
            "length": "1 s",
            "runs": runs,
        }

    def test_the_page_has_rates_ratios_and_a_warning(self):
        text = "\n".join(report.matrix_tables(self.page(others=0.11)))
        self.assertIn("| write, 64 sessions, 8 connections | etcd | 300 | 300–300 | 1.50 | 2.50 | 11 % |", text)
        self.assertIn("| write, 64 sessions | starling / etcd | 3.00 | 3 | 7 |", text)
        self.assertIn("something else used the machine", text)

    def test_a_run_on_an_idle_machine_carries_no_warning(self):
        self.assertNotIn("something else", "\n".join(report.matrix_tables(self.page(others=0.09))))

    def test_a_second_page_of_a_day_does_not_replace_the_first(self):
        paths = {report.write(self.page(), self.temporary.name) for _ in range(2)}
        self.assertEqual([json.loads(path.read_text()) for path in paths], [self.page()] * 2)


if __name__ == "__main__":
    unittest.main()
