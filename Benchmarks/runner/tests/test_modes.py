import re
import subprocess
import sys
import unittest
from pathlib import Path

from check import arguments_of
from modes import DEFAULT, MODES
from publish_parts import PARTS

ROOT = Path(__file__).resolve().parents[3]


class ModesTest(unittest.TestCase):
    def test_each_mode_has_a_short_form_that_builds_nothing_and_asks_for_no_speed(self):
        for name, mode in MODES.items():
            with self.subTest(name):
                self.assertTrue(mode.short_forms)
                for form in mode.short_forms:
                    options = vars(mode.parse(arguments_of(form, "programs", Path("out"))))
                    self.assertFalse(options.get("build") or options.get("require"))
                    self.assertNotIn(".build/release", str(options.get("starling")))

    def test_the_list_for_script_verify_has_each_mode(self):
        listed = subprocess.check_output([sys.executable, "Benchmarks/runner", "check", "--list-parts"], cwd=ROOT, text=True)
        self.assertEqual(listed.split(), list(MODES))

    def test_the_script_names_each_mode(self):
        named = re.findall(r"^#   script/bench ([a-z-]+)", (ROOT / "script/bench").read_text(encoding="utf-8"), re.MULTILINE)
        self.assertCountEqual([DEFAULT, *named], [*MODES, "check"])

    def test_each_published_part_is_a_mode_that_takes_its_arguments(self):
        for name, part in PARTS.items():
            MODES[name].parse(part.arguments.removeprefix(name).split())
