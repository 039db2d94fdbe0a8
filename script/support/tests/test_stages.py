"""script/support/stages, with small scripts."""

import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).parents[3]
BEGIN = r"""
set -euo pipefail
source script/support/stages
folder=$1
fails_once() { # REASON
    [[ -f $folder/failed ]] && return
    touch "$folder/failed"
    printf 'FAILED  a test\n          %s\n' "$1"
    return 1
}
"""


def run(script):
    """Returns the exit code and the output."""
    with tempfile.TemporaryDirectory() as folder:
        command = ["bash", "-c", BEGIN + script, "-", folder]
        done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    return done.returncode, done.stdout


class StageTests(unittest.TestCase):
    def test_a_timeout_gets_a_second_attempt_and_is_reported(self):
        code, output = run("attempts=2; stage one fails_once '[timed out] slow'")
        self.assertEqual(code, 0, output)
        self.assertRegex(output, r"Timed out at the first attempt.*\none\n  FAILED  a test")

    def test_a_second_timeout_fails(self):
        self.assertEqual(run("always() { rm -f $folder/failed; fails_once '[timed out]'; }; attempts=2; stage one always")[0], 1)

    def test_another_failure_is_final_although_a_second_attempt_would_pass(self):
        code, output = run("attempts=2; stage one fails_once 'a job is lost'; stage two true")
        self.assertEqual(code, 1, output)
        self.assertNotIn("== two", output)

    def test_a_lane_runs_meanwhile_and_is_in_the_table(self):
        code, output = run("""
            await() { until [[ -f $folder/$1 ]]; do sleep 0.05; done; }
            side() { stage inner await outer; touch $folder/inner; }
            start_lane side; stage outer touch $folder/outer; await inner; finish_lane side""")
        self.assertEqual(code, 0, output)
        self.assertRegex(output, r"\d  side +inner\n")

    def test_a_failure_in_a_lane_fails_the_script(self):
        code, output = run("side() { stage inner false; stage later true; }; start_lane side; finish_lane side; stage next true")
        self.assertEqual(code, 1, output)
        self.assertIn("inner FAILED", output)
        self.assertNotRegex(output, "== (later|next)")

    def test_a_script_that_goes_on_names_all_failures_and_fails_at_its_end(self):
        script = """
            goes_on=true
            side() { stage inner false; stage later true; }
            start_lane side; finish_lane side; stage outer {}; stage last true"""
        for command, failures in (("false", "inner\nouter\n"), ("true", "inner\n")):
            code, output = run(script.replace("{}", command))
            self.assertEqual(code, 1, output)
            self.assertRegex(output, "(?s)== later.*== last")
            self.assertTrue(output.endswith(f"Failed:\n{failures}"), output)

    def test_a_failure_stops_the_lanes(self):
        # The sleeping process inherits the output as descriptor 3, so `run` would wait for it.
        code, output = run("""
            exec 3>&1
            side() { touch $folder/started; stage inner sleep 300; }
            start_lane side; until [[ -f $folder/started ]]; do sleep 0.05; done; stage outer false""")
        self.assertEqual(code, 1, output)

    def test_skipping_follows_the_order_of_the_output(self):
        script = """
            side() { use_idle_time; stage inner true; }
            before=$(chrt -p $$; nice)
            start_lane side; stage outer true; finish_lane side; stage last true; all_were_found
            [[ $(chrt -p $$; nice) == "$before" ]]"""
        order = ["outer", "inner", "last"]
        for place, first in enumerate(order):
            code, output = run(f"skip_to {first}" + script)
            self.assertEqual(code, 0, output)
            self.assertEqual([line[3:] for line in output.splitlines() if line.startswith("== ")], order[place:])
