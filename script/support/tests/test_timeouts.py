"""Which failures get a second attempt. Where it is cheap, the logs come from the real test runners."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from timeouts import failures_in


def is_retried(log):
    failures = failures_in(log)
    return bool(failures) and all(failure.is_timeout for failure in failures)


def output_of(name, source, *command):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, name).write_text(source)
        return subprocess.run([*command, name], cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout


class SwiftTests(unittest.TestCase):
    SLOW = "Expectation failed: (ContinuousClock.now - began → 31.5 seconds) < (.seconds(30) → 30.0 seconds)"
    DOUBLED = "Expectation failed: (posts.count → 2) == 1"

    def log(self, *issues, total=None):
        lines = [f'\x1b[91m✘\x1b[0m Test "a" recorded an issue at A.swift:1:2: {issue}\n' for issue in issues]
        return "".join(lines) + f"✘ Test run with 9 tests in 2 suites failed after 1.0 seconds with {total or len(issues)} issues.\n"

    def test_timeouts_are_retried(self):
        for issue in (
            self.SLOW,
            "Caught error: [timed out] server a is not ready",
            "Issue recorded\n↳ // A comment in the source.\n↳ [timed out] it was too slow",
        ):
            self.assertTrue(is_retried(self.log(issue)), issue)

    def test_other_failures_are_final(self):
        for issue in (
            self.DOUBLED,
            "Expectation failed: (posts.count → 2) < (limit → 2)",
            "Issue recorded\n↳ never came true: the post arrives",
            "Time limit was exceeded: 300.000 seconds",
            "Caught error: the session has ended (session-expired)",
            "Caught error: the cluster did not confirm in time (outcome-unknown)",
            "Caught error: no server leads (no-leader)",
            self.DOUBLED + "\n↳ the server's log: [timed out] (no-leader)",
        ):
            self.assertFalse(is_retried(self.log(issue)), issue)
            self.assertFalse(is_retried(self.log(self.SLOW, issue, self.SLOW)), issue)

    def test_a_crash_or_an_unreadable_issue_is_final(self):
        self.assertFalse(is_retried(self.log(self.SLOW).splitlines()[0] + "\nFatal error: Index out of range\n"))
        self.assertFalse(is_retried(self.log(self.SLOW, total=2)))
        self.assertFalse(is_retried("Segmentation fault\n"))


class PythonTests(unittest.TestCase):
    SLOW = "self.assertLess(time.monotonic() - began, 5)"
    LEADERLESS = "raise StarlingError('no server leads (no-leader)')"
    DOUBLED = "self.assertEqual([1, 1], [1])"

    def log(self, *bodies):
        source = "import time, unittest\nbegan = time.monotonic() - 9\nclass StarlingError(Exception): pass\nclass T(unittest.TestCase):\n"
        source += "".join(f"  def test_{number}(self):\n    {body}\n" for number, body in enumerate(bodies))
        return output_of("test_sample.py", source, sys.executable, "-m", "unittest", "-q")

    def test_timeouts_are_retried(self):
        self.assertTrue(is_retried(self.log(self.SLOW, "pass")))

    def test_one_other_failure_is_final(self):
        self.assertFalse(is_retried(self.log(self.SLOW, self.DOUBLED)))
        self.assertFalse(is_retried(self.log(self.SLOW, self.LEADERLESS)))

    def test_a_timeout_while_cleaning_up_hides_no_failure(self):
        self.assertFalse(is_retried(self.log(f"try: {self.DOUBLED}\n    finally: {self.SLOW}")))


class NodeTests(unittest.TestCase):
    SLOW = "assert.ok(performance.now() - began < 5000);"
    LEADERLESS = "Object.assign(new Error('no server leads'), { code: 'no-leader' })"

    def log(self, *bodies):
        source = "import { describe, test } from 'node:test';\nimport assert from 'node:assert/strict';\nconst began = -9000;\n"
        tests = "".join(f"test('{number}', () => {{\n{body}\n}});\n" for number, body in enumerate(bodies))
        return output_of("sample.test.mjs", f"{source}describe('all', () => {{\n{tests}}});\n", "node", "--test", "--test-reporter=spec")

    def test_timeouts_are_retried(self):
        self.assertTrue(is_retried(self.log(self.SLOW, "", "assert.ok(false, '[timed out] 3100 ms');")))

    def test_one_other_failure_is_final(self):
        self.assertFalse(is_retried(self.log(self.SLOW, "assert.deepEqual([1, 1], [1]);")))
        self.assertFalse(is_retried(self.log(f"throw {self.LEADERLESS};")))
        self.assertFalse(is_retried(self.log(f"assert.equal({self.LEADERLESS}, undefined);")))


class OwnRunnerTests(unittest.TestCase):
    SLOW = "passed  one (1.0 s)\nFAILED  two (180.0 s)\n          [timed out] server a was not ready after 180 s\n"

    def promise(self, error):
        lines = ("Traceback (most recent call last):", '  File "promises.py", line 1, in test', "    self.check()", error)
        return "FAILED  python: each job is done once (9.0 s)\n" + "".join(f"          {line}\n" for line in lines)

    def test_timeouts_are_retried(self):
        self.assertTrue(is_retried(self.SLOW))

    def test_one_other_failure_is_final(self):
        self.assertFalse(is_retried(self.SLOW + self.promise("promises.player.PlayerError: no server leads (no-leader)")))
        self.assertFalse(is_retried(self.SLOW + self.promise("AssertionError: unexpectedly None : a job is lost")))
        self.assertFalse(is_retried(self.SLOW + self.promise("TimeoutError")))
        self.assertFalse(is_retried("FAILED  data (9.0 s)\n          a post is gone\n          [timed out] server a was not ready\n"))
        self.assertFalse(is_retried(self.SLOW + "Traceback (most recent call last):\nKeyError: 1\n"))
