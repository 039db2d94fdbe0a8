import unittest

from matrix import Window
from requirements import misses

WINDOWS = (Window(1, 1), Window(64, 8), Window(512, 32))


def rows(etcd, bare):
    return [
        ("write", window, other, ratio)
        for other, values in (("etcd", etcd), ("bare", bare))
        for window, ratio in zip(WINDOWS, values, strict=True)
    ]


def missed_writes(measured, encrypted=False):
    return misses("minimum", measured, encrypted, ("write",))


class Requirements(unittest.TestCase):
    def test_exactly_the_thresholds_will_do(self):
        self.assertEqual(missed_writes(rows((1, 3, 3), (0.45, 0.45, 0.45))), [])

    def test_each_ratio_below_its_threshold_is_named(self):
        self.assertEqual(
            missed_writes(rows((1, 2.99, 3), (0.45, 0.45, 0.44))),
            [
                "writes at 64 sessions: starling / etcd is 2.99, 3 is required",
                "writes at 512 sessions: starling / bare is 0.44, 0.45 is required",
            ],
        )

    def test_what_was_not_measured_is_not_met(self):
        self.assertEqual(
            misses("minimum", rows((1, 5, 8), (0.5, 0.5, 0.5)), False),
            ["reads at 512 sessions: starling / etcd was not measured, 3 is required"],
        )

    def test_an_encrypted_starling_is_compared_with_an_encrypted_etcd(self):
        both = [*rows((1, 3, 5), (0.5, 0.5, 0.5)), ("write", WINDOWS[1], "etcd-tls", 2.5)]
        self.assertEqual(
            missed_writes(both, encrypted=True),
            [
                "writes at 1 sessions: starling / etcd-tls was not measured, 1 is required",
                "writes at 64 sessions: starling / etcd-tls is 2.50, 3 is required",
                "writes at 512 sessions: starling / etcd-tls was not measured, 3 is required",
            ],
        )


if __name__ == "__main__":
    unittest.main()
