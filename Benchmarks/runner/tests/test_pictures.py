import unittest

import pictures
from animation import Animation


def page(growth, during):
    writes = {part: {"p50_ms": 2.0, "p99_ms": 8.0} for part in pictures.PARTS}
    writes["meanwhile"] = {"p50_ms": during, "p99_ms": 16.0}
    return {
        "date": "2026-01-01",
        "command": "script/bench pictures",
        "machine": {"cores": "2"},
        "versions": {"starling": "x"},
        "gigabytes": 10,
        "uploads": 640,
        "seconds": 400,
        "others": 0.01,
        "memory": {"a": {"before": 50_000_000, "highest": 200_000_000, "afterwards": 50_000_000 + growth}},
        "writes": writes,
    }


class PicturesTest(unittest.TestCase):
    def test_judges_memory_and_the_median(self):
        self.assertEqual([row[3] for row in pictures.figures(page(99_000_000, 2.2))], [True, True])
        self.assertEqual([row[3] for row in pictures.figures(page(101_000_000, 3))], [False, False])

    def test_an_animation_has_its_size_and_differs_by_number(self):
        animation = Animation(120, 100, 2)
        versions = {animation.version(number) for number in (0, 1, 127, 128, 1 << 20)}
        self.assertEqual(len(versions), 5)
        self.assertEqual({len(version) for version in versions}, {len(animation.file)})
        self.assertLess(len(Animation().file), 16 << 20)


if __name__ == "__main__":
    unittest.main()
