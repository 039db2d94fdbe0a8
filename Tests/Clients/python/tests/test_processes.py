"""Jobs in processes. A pipe shows when these have ended: it closes with the last process that has it open."""

import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from unittest import mock

from starling import PermanentError, RetryLater, StarlingError, testing

from . import ROOT

WORKER = """
import signal, subprocess
from starling import testing
signal.signal(signal.SIGINT, signal.default_int_handler)
queue = testing.connect().queue("q")
id = queue.add("job")
try:
    queue.work(lambda _: str(subprocess.run("echo begun; sleep 60", shell=True)), concurrency=2, processes=True)
except KeyboardInterrupt:
    print(queue.state(id).status, queue.state(id).attempts)
"""


class ProcessTests(unittest.TestCase):
    def setUp(self):
        self.queue = self.enterContext(testing.connect()).queue("q")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch("starling.job_run.WATCHING", 0.02))
        self.failures = []

    def work(self, function, **options):
        return self.queue.work(function, **{"timeout": 0, "attempts": 1, "processes": True, "on_failure": self.failures.append} | options)

    def test_one_other_process_does_many_jobs_and_outlives_sigterm(self):
        def function(_, job):
            job.progress("half")
            signal.raise_signal(signal.SIGTERM)
            return f"{job.id} {job.attempt} {job.headers['trace']} {job.is_lost}|{os.getpid()}"

        self.addCleanup(socket.setdefaulttimeout, socket.getdefaulttimeout())
        socket.setdefaulttimeout(5)
        ids = self.queue.add_all(["a", "b" * 500_000], headers={"trace": "t"})
        self.assertEqual(self.work(function), 2)
        told, pids = zip(*(self.queue.result(id).split("|") for id in ids), strict=True)
        self.assertEqual((told, pids[0]), (tuple(f"{id} 1 t False" for id in ids), pids[1]))
        self.assertRaises(ProcessLookupError, os.kill, int(pids[0]), 0)

    def test_the_grace_ends_a_job_with_and_without_processes(self):
        def function(_):
            (self.folder / "pipe").write_text("begun")
            subprocess.run(["sleep", "60"])

        os.mkfifo(self.folder / "pipe")
        id = self.queue.add("job")
        for processes in (True, False):
            threading.Thread(target=lambda: (self.folder / "pipe").read_text() and self.queue.stop()).start()
            with self.assertLogs("starling"):
                self.assertEqual(self.work(function, grace=0.1, processes=processes), 0)
            self.assertEqual((self.queue.state(id).status, self.queue.state(id).attempts, self.failures), ("waiting", 0, []))

    def test_a_cancellation_ends_a_stubborn_job_with_its_programs(self):
        def function(_):
            signal.signal(signal.SIGURG, signal.SIG_IGN)
            with (self.folder / "pipe").open("w") as output:
                subprocess.run("trap '' TERM; echo; sleep 60", shell=True, stdout=output)

        def read():
            return os.read(pipe, 1) if select.select([pipe], [], [], 30)[0] else "still open"

        self.enterContext(mock.patch("starling.functions.CLEANING", 0.1))
        os.mkfifo(self.folder / "pipe")
        pipe, id = os.open(self.folder / "pipe", os.O_RDONLY | os.O_NONBLOCK), self.queue.add("job")
        self.addCleanup(os.close, pipe)
        threading.Thread(target=lambda: read() and self.queue.cancel(id)).start()
        self.work(function, on_failure=lambda failure: self.failures.append((str(failure.error), read())))
        self.assertEqual(self.failures, [("it was cancelled", b"")])

    def test_an_attempt_has_cleaned_up_before_the_next_begins(self):
        def function(_, job):
            if job.attempt == 2:
                return (self.folder / "cleaned").read_text()
            try:
                return str(subprocess.run(["sleep", "60"]))
            finally:
                # An early retry would come during this time.
                subprocess.run(["sleep", "0.2"])
                (self.folder / "cleaned").write_text(f"lost: {job.is_lost}")

        id = self.queue.add("job", attempts=2, backoff=0, limit=2)
        self.work(function, concurrency=2)
        self.assertEqual(self.queue.result(id), "lost: True")

    def test_a_crash_costs_only_its_own_job_an_attempt(self):
        def with_keeper():
            os.kill(os.getppid(), signal.SIGKILL)
            os._exit(0)

        jobs = {"exit": lambda: os._exit(3), "kill": lambda: signal.raise_signal(signal.SIGKILL), "both": with_keeper, "good": str}
        self.queue.add_all(jobs)
        self.assertEqual(self.work(lambda job: jobs[job]()), 1)
        errors = [each.error.removeprefix("its process ") for each in self.queue.failed()]
        self.assertEqual(errors, ["exited with status 3", "was ended by signal 9", "died"])

    def test_exceptions_keep_their_meaning_and_their_traceback(self):
        class Local(PermanentError):
            pass

        def function(job):
            if job == "invalid":
                return threading.Lock()
            raise errors[job]

        errors = {"key": KeyError("id"), "own": StarlingError("busy", "no"), "local": Local("never"), "later": RetryLater(3600)}
        ids = self.queue.add_all([*errors, "invalid"], attempts=2, backoff=3600)
        self.work(function)
        states = [*map(self.queue.state, ids)]
        self.assertEqual(
            [f"{each.status} {each.attempts}" for each in states], ["delayed 1", "delayed 1", "failed 1", "delayed 0", "failed 1"]
        )
        self.assertEqual([each.error for each in states[:3]], ["KeyError: 'id'", "StarlingError: no (busy)", "Local: never"])
        self.assertEqual((type(self.failures[0].error), self.failures[1].error.code), (KeyError, "busy"))
        self.assertIn("raise errors[job]", states[0].traceback)
        self.queue.add("exit")
        with self.assertRaisesRegex(SystemExit, "exit"):
            self.work(sys.exit, attempts=None)

    def test_jobs_end_with_their_worker(self):
        for ending, output in ((signal.SIGKILL, ""), (signal.SIGINT, "waiting 0\n")):
            worker = subprocess.Popen([sys.executable, "-c", WORKER], cwd=ROOT / "Clients/python", stdout=subprocess.PIPE, text=True)
            self.addCleanup(worker.kill)
            self.assertEqual(worker.stdout.readline(), "begun\n")
            worker.send_signal(ending)
            self.assertEqual(worker.communicate(timeout=30)[0], output)
