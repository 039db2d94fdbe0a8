import unittest

from compatibility.job_journal import FAILED, judge, parse


def problems(journal, outcomes, **killed):
    return [difference.where for difference in judge(outcomes, parse(journal), killed)]


class JobJournalTests(unittest.TestCase):
    def test_a_retry_and_a_permanent_failure_are_right(self):
        self.assertEqual(problems("flaky a 1\nbad a 1\nflaky b 2\nhalf", {"flaky": ["flaky by b"], "bad": [FAILED]}), [])

    def test_a_lost_doubled_or_foreign_outcome_is_found(self):
        for found in ([], ["x by a"] * 2, ["x by a", FAILED], ["x by b"]):
            self.assertEqual(problems("x a 1\n", {"x": found}), ["the outcomes of x"])
        self.assertEqual(problems("", {"x": []}), ["the outcomes of x"])

    def test_a_kill_explains_only_the_jobs_that_ran_at_once(self):
        journal, outcomes = "x a 1\ny a 1\nx b 1\ny b 1\n", {"x": ["x by b"], "y": ["y by b"]}
        self.assertEqual(problems(journal, outcomes, a=2), [])
        for killed in ({}, {"a": 1}):
            self.assertEqual(problems(journal, outcomes, **killed), ["the jobs of a that ran again"])
