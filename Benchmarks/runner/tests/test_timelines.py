import unittest

import timelines


class TimelinesTest(unittest.TestCase):
    def test_compares_pairs(self):
        rates = {timelines.HOME: {"after": [300, 900, 400], "before": [100, 100, 100]}}
        lines = timelines.comparison(rates)
        self.assertIn("| home timeline | 100 | 400 | 4.00 |  |", lines)

    def test_compares_with_nginx(self):
        rates = {timelines.POST: {"after": [30, 60, 20], "nginx": [100, 100, 100]}}
        self.assertIn("| post |  | 30 |  | 0.30 |", timelines.comparison(rates))

    def test_requires_nearly_the_rate_of_the_last_release_and_nothing_against_nginx(self):
        rates = {timelines.HOME: {"after": [95], "before": [100], "nginx": [10**6]}, timelines.POST: {"after": [94], "before": [100]}}
        self.assertEqual(timelines.missed(rates), ["post: 0.94 of before, 0.95 is required"])

    def test_measures_one_program_alone(self):
        lines = timelines.comparison({timelines.HOME: {"after": [300]}})
        self.assertIn("| home timeline |  | 300 |  |  |", lines)


if __name__ == "__main__":
    unittest.main()
