import asyncio
import json
import socket
import time
import unittest
from contextlib import closing
from unittest import mock

import live
import live_round
from failure import Failure
from live_club import EVERYBODY, Club
from live_connections import LAST_CHUNK, OpenStreams, Reply, exchange
from live_members import ACTIONS, Member


def search(capacity, failures=0, first_sizes=(500,)):
    rounds = []
    while size := live.next_size(rounds, first_sizes):
        rounds.append({"members": size, "p99": 99 if size <= capacity else 100, "failures": failures})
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

    def test_quick_failures_carry_nobody(self):
        self.assertEqual(live.verdict(search(1000, failures=1)), "No round was fast enough.")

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


class ClubTest(unittest.TestCase):
    def test_neighbours_share_all_groups_although_they_join_in_different_rounds(self):
        groups = {}

        async def ask(member, path, body):
            if isinstance(body, str):
                groups[path.split("/")[-2]] += json.loads(body)["names"]
                return None
            groups[body["title"]] = [member.name]
            return Reply("", json.dumps({"id": body["title"], "name": body["title"]}).encode())

        club, members = Club(), [Member(number, 0, has_app=True) for number in range(300)]
        with mock.patch.object(Member, "ask", ask), mock.patch.object(Club, "check_form"):
            asyncio.run(club.admit(members[:60], 0))
            asyncio.run(club.admit(members, 60))
        self.assertEqual(sorted(map(len, groups.values())), [25] * 12 + [50, 250])
        for member in members:
            self.assertEqual((len(member.audiences), len(member.neighbours)), (10, 25))
            for audience in set(member.audiences) - {EVERYBODY}:
                self.assertLessEqual({other.name for other in member.neighbours}, set(groups[audience.word]))
