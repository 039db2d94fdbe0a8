"""The verdicts of script/bench groups."""

import unittest

from groups import PAGE, POST, WITH, WITHOUT, figures


class FigureTests(unittest.TestCase):
    def test_each_figure_has_its_own_bound(self) -> None:
        costs = {WITH: [150.0, 300.0, 900.0], WITHOUT: [100.0, 200.0, 100.0]}
        self.assertEqual([met for *_, met in figures({POST: costs, PAGE: costs}, 1.01)], [True, True, False])

    def test_a_second_log_entry_is_a_miss(self) -> None:
        self.assertFalse(figures({}, 2)[0][3])
