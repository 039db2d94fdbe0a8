import asyncio
import socket
import time
import unittest
from contextlib import closing
from unittest import mock

import live
import live_round
from failure import Failure
from live_connections import LAST_CHUNK, OpenStreams, exchange
from live_events import TimedPosts
from live_members import ACTIONS, Member


def search(capacity, first_sizes=(500,), **faults):
    rounds = []
    while size := live.next_size(rounds, first_sizes):
        rounds.append({"members": size, "p99": 99 if size <= capacity else 100, "failures": 0, "event": 999, "closed": 0, **faults})
    return rounds


class LiveTest(unittest.TestCase):
    def test_finds_the_capacity_from_below_in_few_rounds(self):
        for capacity in (130, 500, 1900, 7000):
            rounds = search(capacity)
            self.assertTrue(capacity / live.PRECISION <= live.carried(rounds) <= capacity)
            self.assertLessEqual(len(rounds), 8)

    def test_tries_the_given_numbers_until_one_fails(self):
        rounds = search(2100, first_sizes=(500, 2000, 2500, 3000))
        self.assertEqual([one["members"] for one in rounds], [500, 2000, 2500, 2250])
        self.assertIn("The ratio is 2.67.", live.comparison(rounds, search(750)))

    def test_quick_failures_and_closed_streams_carry_nobody(self):
        for fault in ("failures", "closed"):
            self.assertEqual(live.verdict(search(1000, **{fault: 1})), "Every round had a failure or a closed stream.")

    def test_late_events_carry_nobody(self):
        self.assertEqual(live.verdict(search(1000, event=1000)), "No round was fast enough.")

    def test_says_if_it_has_not_found_the_limit(self):
        self.assertIn("at least 1,000", live.verdict(search(5000)[:2]))

    def test_each_member_acts_every_ten_seconds(self):
        actions = [action for _, _, action in live_round.schedule(1000, 50)]
        self.assertAlmostEqual(len(actions), 5000, delta=250)
        self.assertEqual(set(actions), set(ACTIONS))

    def test_counts_each_request_from_when_it_was_due(self):
        load = live_round.Load()
        asyncio.run(load.act(mock.Mock(act=mock.AsyncMock(return_value=[12, 15])), "like", 10, True))
        self.assertEqual(load.milliseconds, [2000, 3000])

    def test_counts_a_failure_during_the_warm_up(self):
        load = live_round.Load()
        asyncio.run(load.act(mock.Mock(act=mock.AsyncMock(side_effect=Failure("503"))), "like", time.monotonic(), False))
        self.assertEqual(len(load.failures), 1)


class ConnectionTest(unittest.TestCase):
    def setUp(self):
        self.client, self.server = map(self.enterContext, socket.socketpair())
        self.client.setblocking(False)

    def test_a_short_response_is_a_failure(self):
        self.server.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nabc")
        self.server.shutdown(socket.SHUT_WR)
        with self.assertRaises(EOFError):
            asyncio.run(exchange(self.client, b"GET"))

    def test_notices_the_end_of_a_stream(self):
        with closing(OpenStreams()) as streams:
            streams.add(self.client)
            for part, ended in ((b"2\r\n:\n\r\n", 0), (LAST_CHUNK, 1)):
                self.server.sendall(part)
                streams.read_batch()
                self.assertEqual(streams.ended, ended)

    def test_times_a_post_until_it_is_whole_in_the_stream(self):
        reader = Member(1, 0, has_app=True)
        with closing(TimedPosts(reader, "", [reader], [0])) as posts:
            posts.add(self.client)
            posts.due[12] = time.monotonic() - 2
            for part, missing in ((f"data: {posts.prefix}1", 1), ("2x", 0), (f"{posts.prefix}12x again", 0)):
                self.server.sendall(part.encode())
                posts.read_batch()
                self.assertEqual(posts.missing, missing)
                self.assertGreaterEqual(posts.longest_milliseconds(), 2000)
