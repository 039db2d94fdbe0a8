"""The verdicts of script/bench groups."""

import unittest

from groups import PAGE, WITH, WITHOUT, figures

CANCELLED = {"members": 2000, "told": 2000, "reached": 2000, "missing": 0, "seconds": 600}


class FigureTests(unittest.TestCase):
    def test_each_figure_has_its_own_bound(self) -> None:
        costs = {WITH: [150.0, 300.0, 900.0], WITHOUT: [100.0, 200.0, 100.0]}
        self.assertEqual([met for *_, met in figures({"a post": costs, PAGE: costs}, 1.01, CANCELLED)], [True, True, False, True, True])

    def test_a_second_log_entry_is_a_miss(self) -> None:
        self.assertFalse(figures({}, 2, CANCELLED)[0][3])

    def test_a_late_or_incomplete_cancellation_is_a_miss(self) -> None:
        for change in ({"seconds": 601}, {"missing": 1}, {"reached": 1999}):
            self.assertFalse(all(met for *_, met in figures({}, 1, CANCELLED | change)), change)
