"""The plans, and the census that checks them."""

import contextlib
import os
import re
import tempfile
import unittest
from pathlib import Path, PurePath
from unittest import mock

import builds
import census
import full_plan
import selection
import short_plan
import slow_plan
import swift_tests
import tally
from requirements import released_program

REPORT = """<testsuites><testsuite><testcase classname="ATests.Suite" name="ran(_:)"><failure message="&#27;" /></testcase>
<testcase classname="ATests.Suite" name="off()"><skipped /></testcase></testsuite></testsuites>"""


class PlanTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.full, cls.slow = full_plan.jobs(), slow_plan.jobs()

    def test_the_scripts_share_only_builds(self):
        self.assertEqual([job for job in self.slow if job.name in {each.name for each in self.full}], builds.full_jobs())

    def test_each_name_selects_one_job_and_what_it_needs(self):
        for plan in (short_plan.jobs(), self.full, self.slow):
            names = {job.name for job in plan}
            self.assertEqual(len(names), len(plan))
            for job in plan:
                self.assertLessEqual(set(job.needs), names)
                self.assertEqual(selection.named([job.name], plan), selection.with_needs([job], plan))

    def test_the_rest_of_all_needs_no_build_of_the_short_run(self):
        short = short_plan.jobs()
        self.assertLessEqual(set(short), set(self.full))
        needed = {name for job in self.full if job not in short for name in job.needs}
        self.assertEqual(needed & {job.name for job in builds.short_jobs()}, set())

    def test_the_short_run_opens_the_data_of_the_last_release(self):
        rows = re.findall(r"^\|.*`([0-9a-f]{7,8})`", Path("docs/administration/upgrade.md").read_text(), re.MULTILINE)
        self.assertEqual(short_plan.LAST_RELEASE, rows[-1])

    def test_script_test_leaves_nothing_out_on_any_machine(self):
        self.assertEqual([job.name for job in self.full if job.requires or job.downloads], [])

    def test_a_packed_release_is_found_only_through_its_variable(self) -> None:
        with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), mock.patch.dict(os.environ, STARLING_RELEASES=folder):
            Path("abc-starling.xz").touch()
            self.assertTrue(released_program("abc").is_met)
            self.assertFalse(released_program("def").is_met)
            del os.environ["STARLING_RELEASES"]
            self.assertFalse(released_program("abc").is_met)
            self.assertIn("set STARLING_RELEASES", released_program("abc").text)

    def test_traits_are_found_only_in_attributes(self):
        source = """import TestPlan
            @Test func plain() { run(.timed) }
            @Test("a func named, .thorough") func titled() {}
            @Test(
                "slow", .thorough, arguments: [1])
            func slow(_ number: Int) {}"""
        self.assertEqual(swift_tests.marked_in(source, "A", "B"), [swift_tests.MarkedTest("A", "B", "slow", True, False)])

    def test_a_file_without_a_job_is_found(self):
        lost = ["packaging/check_new.py", "Tests/New/run", "script/checks/tests/deep/test_a.py", "Tests/New/ATests.swift", "a.test.js"]
        files = [*lost, "script/checks/tests/test_new.py", "Tests/TLS/run", "Tests/Engine/RaftTests/NewTests.swift"]
        self.assertEqual(census.files_without_job(list(map(PurePath, files)), self.full + self.slow), lost)

    def test_each_test_file_of_this_checkout_has_a_job(self):
        self.assertEqual(census.files_without_job(census.source_files(), self.full + self.slow), [])

    def test_a_swift_test_without_a_job_is_found(self):
        built = ["ATests.Suite/ran(_:)", "ATests.Suite/slow()", "ATests.Suite/lost()/A.swift:1:2"]
        thorough = [swift_tests.MarkedTest("A", "A", "slow", True, False)]
        self.assertEqual(census.swift_tests_without_job(built, [REPORT], thorough), ["ATests.Suite.lost()"])

    def test_a_swift_test_needs_a_reason_to_be_skipped(self):
        self.assertIn("ATests.Suite.off() was skipped", tally.count("", REPORT).problems(has_tests=True)[0])
