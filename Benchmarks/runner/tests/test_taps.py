import socket
import time
import unittest
from contextlib import closing

import taps
from slow_link import SlowLink
from taps_steps import ANSWER, TAP

ROUND_TRIP = 0.1


class LinkTest(unittest.TestCase):
    """A busy machine only lengthens the times, so the tests ask for the least ones."""

    def setUp(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(30)
        link = self.enterContext(closing(SlowLink(listener.getsockname()[1], ROUND_TRIP, 800_000)))
        self.began = time.monotonic()
        self.client = self.enterContext(socket.create_connection(("127.0.0.1", link.port), timeout=30))
        self.client.sendall(b"?")
        self.server = self.enterContext(listener.accept()[0])
        self.assertEqual(self.server.recv(1), b"?")

    def test_the_first_response_also_waits_for_the_handshake(self):
        self.server.sendall(b"!")
        self.assertEqual(self.client.recv(1), b"!")
        self.assertGreaterEqual(time.monotonic() - self.began, 2 * ROUND_TRIP)

    def test_bytes_take_their_time_and_the_end_follows_them(self):
        sent, began = bytes(range(200)) * 100, time.monotonic()
        self.server.sendall(sent)
        self.server.close()
        with self.client.makefile("rb") as stream:
            self.assertEqual(stream.read(), sent)
        self.assertGreaterEqual(time.monotonic() - began, 0.2 + ROUND_TRIP / 2)


class TapsTest(unittest.TestCase):
    def test_judges_the_median_of_the_pairs(self):
        times = {TAP: {"before": [100, 200, 100], "after": [60, 120, 900]}, ANSWER: {"before": [100], "after": [46]}}
        self.assertEqual(taps.missed(times), [f"{ANSWER}: 0.46 of before, at most 0.45 is required"])
        connections = {step: {"before": [1], "after": [0]} for step in times}
        self.assertIn(f"| {TAP} | 100 (100–200) | 120 (60–900) | 0.60 | 1 → 0 |", taps.comparison(times, connections))

    def test_one_program_misses_nothing(self):
        self.assertEqual(taps.missed({TAP: {"after": [900]}, ANSWER: {"after": [900]}}), [])
