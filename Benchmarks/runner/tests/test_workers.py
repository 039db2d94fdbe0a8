import unittest

import worker_report
import workers
from failure import Misuse
from worker_report import AFTER, BEFORE, REDIS, Run

RATES = {
    ("python", BEFORE, 1): (100, 200, 100),
    ("python", AFTER, 1): (150, 300, 10),
    ("python", BEFORE, 16): (100,),
    ("python", AFTER, 16): (90,),
    ("swift", AFTER, 1): (100,),
    ("rq", REDIS, 1): (10, 20, 60),
}
PAGE = {
    "date": "2026-01-01",
    "command": "script/bench workers",
    "machine": {},
    "versions": {},
    "jobs": 10,
    "compared": ["python", "swift"],
    "runs": [Run(*case, rate) for case, rates in RATES.items() for rate in rates],
}


class WorkersTest(unittest.TestCase):
    def test_a_slower_or_unmeasured_language_misses_the_minimum(self):
        found = [(measured, is_met) for _, measured, _, is_met in worker_report.figures(PAGE)]
        self.assertEqual(found, [("1.50", True), ("not measured", False), ("0.90", False), ("not measured", False)])

    def test_the_table_has_medians_and_ranges(self):
        self.assertIn("| 1 × rq | redis | 20 | 10–60 |", worker_report.medians(PAGE))

    def test_a_requirement_needs_an_earlier_release(self):
        with self.assertRaisesRegex(Misuse, "--before"):
            workers.parse(["--require"])
        self.assertTrue(workers.parse(["--require", "--before", "old"]).require)
