"""Runs small plans through the real command line, Ninja and namespaces."""

import fcntl
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import execution

PROGRAM = """
import sys
sys.path.insert(0, {folder!r})
import command
from job import Job, Kind
from requirements import Requirement
command.durations = lambda: {{"long": 100, "longer": 200}}
jobs = [{jobs}]
default = command.Plan(lambda: [job for job in jobs if not job.name.startswith("more/")], ["echo", "installing little"])
sys.exit(command.main("check", "", command.Plan(lambda: jobs, ["echo", "installing everything"]), default))
"""


def step(name, options="", then="true"):
    return f"Job({name!r}, {f'echo {name} >>.build/ran; {then}'!r}, {options})"


class PoolTests(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet"], cwd=self.folder, check=True)
        (self.folder / ".gitignore").write_text(".build\n")

    def start(self, jobs, *options):
        (self.folder / ".build/ran").unlink(missing_ok=True)
        program = PROGRAM.format(folder=str(Path(execution.__file__).parent), jobs=", ".join(jobs))
        command = [sys.executable, "-c", program, "--cores", "1", *options]
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def check(self, jobs, *options, status=0):
        process = self.start(jobs, *options)
        output = process.communicate(timeout=120)[0]
        self.assertEqual(process.returncode, status, output)
        return output

    def ran(self):
        return (self.folder / ".build/ran").read_text().split()

    def wait_until(self, holds):
        deadline = time.monotonic() + 60
        while not holds():
            self.assertGreater(deadline, time.monotonic())
            time.sleep(0.05)  # Another process makes it true.

    def is_unlocked(self):
        with (self.folder / ".build/held").open() as file:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return False
        return True

    def test_a_failure_is_explained_and_stops_only_the_jobs_that_need_it(self):
        jobs = [step("a/bad", then="echo the cause; false"), step("after", "needs=('a/bad',)"), step("other")]
        output = self.check(jobs, status=1)
        self.assertCountEqual(self.ran(), ["a/bad", "other"])
        self.assertRegex(output, r"(?s)FAILED a/bad\n.*the cause.*log: +.build/checks/jobs/a/bad.log\n +repeat: check a/bad\n")
        self.assertIn("1 job passed, 1 failed, 1 not run", output.splitlines()[-1])
        self.check(jobs, "a/bad", status=1)
        self.assertEqual(self.ran(), ["a/bad"])

    def test_the_last_lines_name_each_failed_job_and_its_first_error(self):
        causes = {"a": "no disk", "b": "no port", "c": "no disk"}
        jobs = [step(name, then=f"seq 50; echo error: {cause}; seq 50; echo error: later; false") for name, cause in causes.items()]
        self.assertEqual(self.check(jobs, status=1).splitlines()[-3:-1], ["FAILED a, c: error: no disk", "FAILED b: error: no port"])

    def test_the_short_run_names_the_rest_which_repeats_no_job(self):
        jobs = [step("build", "Kind.BUILD"), step("a", "needs=('build',)"), step("more/b", "needs=('a',)"), step("more/c")]
        self.assertRegex(self.check(jobs), r"(?s)installing little.*left out 2 jobs. To run them: check all --continue\n +more \(2\)")
        self.assertEqual(self.ran(), ["build", "a"])
        self.assertRegex(self.check(jobs, "all", "--continue"), r"(?s)installing everything.*\n\ncheck: 4 jobs passed;")
        self.assertCountEqual(self.ran(), ["more/b", "more/c"])
        self.assertRegex(self.check(jobs, "--also", "more/c"), r"(?s)installing little.*left out 1 job\.")
        self.assertCountEqual(self.ran(), ["build", "a", "more/c"])
        self.assertIn("installing little", self.check(jobs, "a"))
        self.assertEqual(self.check(jobs, "--list").split(), ["a", "build", "more/b", "more/c"])

    def test_a_job_follows_another_without_needing_it(self):
        jobs = [step("longer", "Kind.BUILD, follows=('first',)"), step("first", "Kind.BUILD", "sleep 1; echo built >>.build/ran")]
        self.check(jobs)
        self.assertEqual(self.ran(), ["first", "built", "longer"])
        self.check(jobs, "longer")
        self.assertEqual(self.ran(), ["longer"])

    def test_a_job_that_hangs_fails(self):
        self.assertIn("did not end within 2 seconds", self.check([step("hangs", "timeout_seconds=2", "sleep 600")], status=1))

    def test_the_longest_jobs_go_first(self):
        self.check([step(name, "Kind.COMPUTING") for name in ("short", "longer", "long")])
        self.assertEqual(self.ran(), ["longer", "long", "short"])

    def test_a_timed_job_waits_even_for_a_build_that_fails(self):
        self.check([step("timed", "is_timed=True"), step("build", "Kind.BUILD", "sleep 1; echo built >>.build/ran; false")], status=1)
        self.assertEqual(self.ran(), ["build", "built", "timed"])

    def test_a_job_without_a_slot_starts_while_all_are_taken(self):
        waiting = "timeout 60 sh -c 'until grep -q pack .build/ran; do sleep 0.1; done'"
        builds = [step(name, "Kind.BUILD", waiting) for name in ("long", "longer")]
        self.assertIn("3 jobs passed;", self.check([*builds, step("pack", "Kind.BUILD, takes_slot=False")]))

    def test_an_exclusive_job_runs_only_beside_computing_jobs(self):
        computing = "Job('computing', 'until grep -q exclusive .build/ran; do sleep 0.1; done', Kind.COMPUTING)"
        self.check([step("exclusive", "Kind.EXCLUSIVE"), computing, step("real", then="sleep 1; echo ended >>.build/ran")])
        self.assertEqual(self.ran(), ["real", "ended", "exclusive"])

    def test_an_interrupted_run_leaves_no_process_and_continues(self):
        holding = "test -e .build/began || flock .build/held sh -c 'touch .build/began; sleep 600'"
        jobs = [step("first"), step("second", "needs=('first',)", holding)]
        for number in (signal.SIGINT, signal.SIGKILL):
            (self.folder / ".build/began").unlink(missing_ok=True)
            process = self.start(jobs)
            self.wait_until((self.folder / ".build/began").exists)
            self.assertIn("already running", self.check(jobs, status=1))
            process.send_signal(number)
            self.assertNotEqual(process.wait(60), 0)
            self.wait_until(self.is_unlocked)
            self.assertIn("2 jobs passed;", self.check(jobs, "--continue"))
            self.assertEqual(self.ran(), ["second"])
        (self.folder / "new-file").touch()
        self.check(jobs, "--continue")
        self.assertEqual(self.ran(), ["first", "second"])

    def test_what_is_left_out_is_named_first_and_last(self):
        output = self.check([step("a", "requires=(Requirement(False, 'wings'),)"), step("b", "needs=('a',)"), step("c")]).splitlines()
        self.assertEqual(self.ran(), ["c"])
        self.assertEqual([output[:2], output[-3:-1]], 2 * [["Left out, because they need wings", "    a b"]])

    def test_an_unknown_name_gets_advice(self):
        self.assertIn("Did you mean unit/Raft?", self.check([step("unit/Raft")], "raft", status=2))

    def test_unlisted_skips_and_jobs_without_tests_fail(self):
        (self.folder / "test_it.py").write_text(
            "import unittest\nclass T(unittest.TestCase):\n def test_a(self): self.skipTest('lazy')\n"
            " def test_b(self): self.skipTest('root may read every file')\n"
        )
        (self.folder / "it.js").write_text("require('node:test')('it', {skip: 'lazy'}, () => {})")
        commands = {
            "python": "python3 -m unittest -v -k test_a",
            "quiet": "python3 -m unittest -k test_a",
            "node": "node --test --test-reporter=spec it.js",
            "own": "echo SKIPPED it: lazy; echo 1 check passed",
            "empty": "true",
            "listed": "python3 -m unittest -v -k test_b",
        }
        output = self.check([step(name, "has_tests=True", command) for name, command in commands.items()], status=1)
        self.assertIn("1 job passed, 5 failed", output)
        self.assertIn("passed  listed", output)
        for name in ("python", "quiet", "node, own"):
            self.assertRegex(output, f"\nFAILED {name}: .*does not list the reason")
