import unittest

import restore
from restore import AFTER, ALONE, BEFORE, COMMAND, MICROSECONDS, REPLAYED, SERVING


def figures(lost: list[float], series: restore.Series) -> list[tuple[str, bool]]:
    rows = restore.figures({"posts": 2, "later": 1, "lost": lost, "series": series})
    return [(measured, is_met) for _, measured, _, is_met in rows]


class Figures(unittest.TestCase):
    def test_the_worst_loss_counts(self) -> None:
        self.assertEqual(figures([1, 15, 2], {}), [("15.0 s", True)])
        self.assertEqual(figures([1, 15.1, 2], {}), [("15.1 s", False)])

    def test_a_cost_is_compared_within_each_pair(self) -> None:
        self.assertEqual(figures([], {MICROSECONDS: {BEFORE: [100, 200, 400], AFTER: [110, 150, 440]}}), [("1.10", False)])
        self.assertEqual(figures([], {MICROSECONDS: {AFTER: [110]}}), [])

    def test_only_the_time_until_the_site_serves_has_a_limit(self) -> None:
        series: restore.Series = {COMMAND: {ALONE: [1], REPLAYED: [3]}, SERVING: {ALONE: [2], REPLAYED: [5]}}
        self.assertEqual(figures([], series), [("2.50", False), ("3.00", True)])
