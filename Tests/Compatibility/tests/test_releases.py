"""A release that is missing anywhere fails the checks."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from compatibility import main, recorded, releases
from compatibility.ordered import Ordered

LISTED = {"aaaaaaa": ["operations", "killed"], "bbbbbbb": ["operations", "killed"]}
FILES = {f"{commit}-{name}.xz" for commit in LISTED for name in ("operations.tar", "killed.tar", "killed.json")}


def manual(*commits):
    rows = [f"| 0.{number}.0 | {commit and f'`{commit}` '}| `0.{number}.0` |" for number, commit in enumerate(commits)]
    return "\n".join(["# Upgrade", "## Releases", "| release | commit | prints |", "| --- | --- | --- |", *rows])


def problems(commits=(*LISTED, ""), files=FILES):
    return list(releases.problems(LISTED, manual(*commits), files))


class Agreement(unittest.TestCase):
    def test_the_next_release_needs_no_commit(self):
        self.assertEqual(problems(), [])
        self.assertEqual(problems(LISTED), [])

    def test_the_manual_must_name_exactly_the_listed_releases(self):
        for commits in (["aaaaaaa", ""], [*LISTED, "ccccccc"], [*LISTED, "", ""], ["bbbbbbb", "aaaaaaa"], []):
            with self.subTest(commits):
                (found,) = problems(commits)
                self.assertIn("upgrade.md names the releases", found)

    def test_each_missing_file_is_named(self):
        for name in FILES:
            self.assertEqual(problems(files=FILES - {name}), [f"data/{name} is missing"])

    def test_a_recording_that_is_not_listed_is_named(self):
        (found,) = problems(files=FILES | {"bbbbbbb-club.tar.xz"})
        self.assertIn("data/bbbbbbb-club.tar.xz would not be checked", found)


class Leftovers(unittest.TestCase):
    def test_only_the_latest_release_has_a_surface(self):
        self.assertEqual([commit for commit in releases.commits() if (recorded.HERE / commit).exists()], [releases.latest()])

    def test_each_intended_difference_belongs_to_a_check(self):
        checked = {check.file for check in main.recorded_checks(None, None)}
        self.assertEqual({entry["file"] for entry in Ordered.read().entries} - checked, set())


class Commands(unittest.TestCase):
    def test_no_check_runs_and_no_plan_is_made_without_the_data_of_a_release(self):
        with tempfile.TemporaryDirectory() as folder:
            root, first = recorded.HERE.parent.parent, releases.commits()[0]
            copy = Path(shutil.copytree(recorded.HERE, Path(folder, "Tests/Compatibility"), ignore=shutil.ignore_patterns("__pycache__")))
            Path(folder, releases.MANUAL).parent.mkdir(parents=True)
            shutil.copy(root / releases.MANUAL, Path(folder, releases.MANUAL))
            listing = subprocess.run([copy / "run", "--list-releases"], capture_output=True, text=True, check=True)
            self.assertEqual(listing.stdout.split(), releases.commits())
            for file in copy.glob(f"data/{first}-*"):
                file.unlink()
            for name, argument in (
                ("run", "--list-releases"),
                ("run", "--list-parts"),
                ("run", sys.executable),
                ("compare", sys.executable),
            ):
                with self.subTest(f"{name} {argument}"):
                    result = subprocess.run([copy / name, argument], capture_output=True, text=True)
                    self.assertEqual((result.returncode, result.stdout), (1, ""))
                    self.assertIn(f"data/{first}-operations.tar.xz is missing", result.stderr)
