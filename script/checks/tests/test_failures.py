"""The line that stands for a failed job at the end of a run."""

import unittest

from failures import first_error

ENDING = "error: the job ended with status 1"
LOGS = {
    "✔ Test a passed\n✘ Test b recorded an issue at B.swift:1:2\n✘ Test b failed": "✘ Test b recorded an issue at B.swift:1:2",
    "[1/2] Compiling\n\x1b[1mA.swift:1:2: error: no such type\x1b[0m\nerror: fatalError": "A.swift:1:2: error: no such type",
    "FAIL: test_a\n---\nTraceback:\n  File\nAssertionError: 1 != 2\nFAILED (failures=1)": "FAIL: test_a AssertionError: 1 != 2",
    "Traceback:\n  File\nservers.waiting.Failed: waited in vain": "Traceback: servers.waiting.Failed: waited in vain",
    "  ✖ takes (1ms)\n    TypeError: no function": "✖ takes (1ms) TypeError: no function",
    "FAILED: seed 1, story 2\n    1. write\n    LEAK: bob reads it\n1 checks passed": "FAILED: seed 1, story 2 LEAK: bob reads it",
    "starling: seed 7, step 2: one leader\n  last steps:": "starling: seed 7, step 2: one leader",
    "starling: 2 seeds fail: 1, 2\nseed 1, step 9: one leader\n  last steps:": "seed 1, step 9: one leader",
    "waiting\nerror: the job did not end within 2 seconds": "error: the job did not end within 2 seconds",
    "starting\nbash: jq: command not found": "bash: jq: command not found",
    "": ENDING,
}


class FailureTests(unittest.TestCase):
    def test_each_kind_of_log_gives_its_first_error(self):
        for log, expected in LOGS.items():
            self.assertEqual(first_error(f"$ the command\n{log}\n{ENDING}\nerror: its temporary files are in /tmp/a\n"), expected)

    def test_a_long_line_keeps_both_ends(self):
        self.assertRegex(first_error(f"$ a\n✘ title {'x' * 9000} cause\n"), r"^✘ title x{,150}…x{,150} cause$")
