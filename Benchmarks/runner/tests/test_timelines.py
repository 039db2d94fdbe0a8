import unittest

import timelines

PAGE = {
    "title": "t",
    "date": "2026-01-01",
    "posts": 1000,
    "connections": 64,
    "command": "script/bench timelines",
    "machine": {"cores": "2"},
    "versions": {"after": "x"},
}


class TimelinesTest(unittest.TestCase):
    def test_compares_pairs(self):
        rates = {timelines.HOME: {"after": [300, 900, 400], "before": [100, 100, 100]}}
        text = timelines.markdown({**PAGE, "rates": rates}, "timelines.svg")
        self.assertIn("| home timeline | 100 | 400 | 4.00 |  |", text)

    def test_compares_with_nginx(self):
        rates = {timelines.POST: {"after": [30, 60, 20], "nginx": [100, 100, 100]}}
        self.assertIn("| post |  | 30 |  | 0.30 |", timelines.markdown({**PAGE, "rates": rates}, "timelines.svg"))

    def test_measures_one_program_alone(self):
        text = timelines.markdown({**PAGE, "rates": {timelines.HOME: {"after": [300]}}}, "timelines.svg")
        self.assertIn("| home timeline |  | 300 |  |  |", text)


if __name__ == "__main__":
    unittest.main()
