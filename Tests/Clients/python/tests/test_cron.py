import json
import unittest
from datetime import datetime

from starling.testing.cron import Cron

from . import ROOT

CASES = json.loads((ROOT / "Tests/Clients/cron.json").read_text(encoding="utf-8"))


class CronTests(unittest.TestCase):
    """Against the cases that the packages of all languages read."""

    def test_each_schedule_is_due_when_the_cases_say(self):
        for case in CASES:
            if "next" in case:
                with self.subTest(**case):
                    due = Cron.read(case["cron"], case["zone"]).next(datetime.fromisoformat(case["after"]))
                    self.assertEqual(due, datetime.fromisoformat(case["next"]))

    def test_what_is_no_schedule_is_refused(self):
        for case in CASES:
            if "error" in case:
                with self.subTest(**case), self.assertRaises(ValueError):
                    Cron.read(case["cron"], case.get("zone", "UTC"))
