import unittest

import paired


def run(system, repeat, rate, sessions=1):
    return {
        "operation": "write",
        "sessions": sessions,
        "connections": 1,
        "system": system,
        "repeat": repeat,
        "requests": 10,
        "errors": 0,
        "rate": rate,
        "p50_ms": 1.0,
        "p99_ms": 2.0,
        "others": 0.0,
    }


class Ratios(unittest.TestCase):
    def test_the_median_of_the_pairs_ratios_counts_and_not_the_ratio_of_the_medians(self):
        pairs = [(100.0, 90.0), (200.0, 210.0), (50.0, 50.0)]
        runs = [run(system, repeat, rate) for repeat, pair in enumerate(pairs) for system, rate in zip(paired.SYSTEMS, pair, strict=True)]
        values = paired.summarize(runs)["write", 1]
        self.assertEqual((values["ratio"], values["lowest"], values["highest"]), (1.0, 0.9, 1.05))
        self.assertEqual((values["medians"]["before"]["rate"], values["medians"]["after"]["rate"]), (100.0, 90.0))

    def test_the_order_of_a_pair_does_not_matter(self):
        runs = [run("after", 0, 80.0), run("before", 0, 100.0)]
        self.assertEqual(paired.summarize(runs)["write", 1]["ratio"], 0.8)

    def test_the_table_has_the_ratio_and_both_rates(self):
        lines = paired.comparison(paired.summarize([run("before", 0, 100.0), run("after", 0, 80.0)]))
        self.assertIn("| write, 1 session | 0.800 | 0.800–0.800 | 100 | 80 |", lines[-1])

    def test_two_programs_are_asked_for(self):
        with self.assertRaises(SystemExit):
            paired.parse([])
        self.assertEqual(paired.parse(["--before", "x"]).repeats, 5)


if __name__ == "__main__":
    unittest.main()
