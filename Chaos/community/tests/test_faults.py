import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace

from disk import Disk, Effect, build_library
from fault import Fault
from model import Violation
from points import QUICK
from watch import Watch

THREE_SYNCS = """
import os, sys
file = os.open(sys.argv[1], os.O_CREAT | os.O_WRONLY)
for _ in range(3):
    try:
        os.fsync(file)
        print("ok", flush=True)
    except OSError:
        print("failed", flush=True)
"""


class FaultTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        cls.library = build_library(cls.folder)
        (cls.folder / "a").mkdir()

    def setUp(self):
        self.disk = Disk(self.folder / "a", self.library)

    def start(self, effect, file="a/segment-1"):
        self.disk.arm("sync *segment-*", 2, effect)
        words = [sys.executable, "-c", THREE_SYNCS, self.folder / file]
        process = self.enterContext(subprocess.Popen(words, env=self.disk.environment, stdout=subprocess.PIPE, text=True))
        self.addCleanup(self.disk.release)
        return process

    def test_the_chosen_occurrence_fails_alone_or_with_all_later_ones(self):
        self.assertEqual(self.start(Effect.FAIL_ONCE).stdout.read().split(), ["ok", "failed", "ok"])
        self.assertEqual(self.start(Effect.FAIL).stdout.read().split(), ["ok", "failed", "failed"])
        self.assertIn("sync segment-1", self.disk.operations())

    def test_a_kill_comes_before_the_operation_returns(self):
        process = self.start(Effect.KILL)
        self.assertEqual((process.stdout.read(), process.wait()), ("ok\n", -signal.SIGKILL))

    def test_a_held_operation_succeeds_after_its_release(self):
        process = self.start(Effect.HOLD)
        Watch(60).until("the point fires", self.disk.has_fired)
        self.assertRaises(subprocess.TimeoutExpired, process.wait, 0.2)
        self.disk.release()
        self.assertEqual(process.stdout.read().split(), ["ok"] * 3)

    def test_other_files_and_directories_are_left_alone(self):
        for file in ("a/identity", "a-segment-1"):
            self.assertEqual(self.start(Effect.FAIL, file).stdout.read().split(), ["ok"] * 3)
            self.assertFalse(self.disk.has_fired())

    def test_a_point_that_never_fires_is_a_violation(self):
        with self.assertRaisesRegex(Violation, "in vain until the point .* fires"):
            Fault(QUICK[0], SimpleNamespace(name="a", disk=self.disk), Watch(0)).provoke()
