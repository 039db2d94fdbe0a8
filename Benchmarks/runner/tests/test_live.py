import asyncio
import time
import unittest
from unittest import mock

import live
from failure import Failure


def search(capacity, failures=0):
    rounds, size = [], 500
    while size:
        rounds.append({"members": size, "p99": 99 if size <= capacity else 100, "failures": failures})
        size = live.next_size(rounds)
    return rounds


class LiveTest(unittest.TestCase):
    def test_finds_the_capacity_from_below_in_few_rounds(self):
        for capacity in (130, 500, 1900, 7000):
            rounds = search(capacity)
            self.assertTrue(capacity / live.PRECISION <= live.carried(rounds) <= capacity)
            self.assertLessEqual(len(rounds), 8)

    def test_quick_failures_carry_nobody(self):
        self.assertEqual(live.verdict(search(1000, failures=1)), "No round was fast enough.")

    def test_says_if_it_has_not_found_the_limit(self):
        self.assertIn("at least 1,000", live.verdict(search(5000)[:2]))

    def test_each_member_acts_every_ten_seconds(self):
        actions = [action for _, _, action in live.schedule(1000, 50)]
        self.assertAlmostEqual(len(actions), 5000, delta=250)
        self.assertEqual(set(actions), set(live.ACTIONS))

    def test_counts_each_request_from_when_it_was_due(self):
        load = live.Load()
        asyncio.run(load.act(mock.Mock(act=mock.AsyncMock(return_value=[12, 15])), "like", 10, True))
        self.assertEqual(load.milliseconds, [2000, 3000])

    def test_counts_a_failure_during_the_warm_up(self):
        load = live.Load()
        asyncio.run(load.act(mock.Mock(act=mock.AsyncMock(side_effect=Failure("503"))), "like", time.monotonic(), False))
        self.assertEqual(len(load.failures), 1)
