import math
import socket
import threading
import unittest
from collections import Counter
from dataclasses import replace

import costly_site
from costly import Result
from costly_callers import NO_RESPONSE, Caller, outcome, steadily

GOOD = Result([0.01] * 99 + [2.0], [0.001], 1024, Counter(busy=7, ok=1), Counter())


class CostlyTest(unittest.TestCase):
    def test_allows_one_slow_post_in_a_hundred(self):
        self.assertEqual(GOOD.misses(1024), [])
        self.assertEqual(" ".join(GOOD.row("within").split()), "within 100 0 10 10 2000 0 1024 busy (7), ok (1)")

    def test_names_each_missed_requirement(self):
        for changes, sentence in [
            ({"posts": [0.01] * 98 + [2.0] * 2}, "2 of 100 posts were not done within 1 s"),
            ({"posts": [0.01] * 99 + [math.inf], "refusals": Counter(["503"])}, "posts were refused: 503 (1)"),
            ({"probes": [0.1, math.inf]}, "/livez failed 1 of 2 times"),
            ({"mebibytes": 1025}, "a server used 1025 MiB, and its setting is 1024"),
            ({"outcomes": Counter([outcome(400, b'{"code":"malformed"}')])}, "the servers did not understand the costly requests"),
        ]:
            self.assertEqual(replace(GOOD, **changes).misses(1024), [sentence])

    def test_requests_begin_while_earlier_ones_wait(self):
        all_begun = threading.Barrier(5)

        def request(number):
            all_begun.wait(60)
            return b"" if number else None

        self.assertEqual([math.isinf(time) for time in steadily(request, 100, 0.05)], [True, False, False, False, False])

    def test_a_hanging_server_and_an_ended_one_give_no_response(self):
        with socket.socket() as server:
            server.bind(("127.0.0.1", 0))
            caller = Caller([server.getsockname()[1]])
            self.assertIsNone(caller.send("/livez"))
            server.listen()
            self.assertIsNone(caller.send("/livez", timeout=0.01))
        self.assertEqual(caller.outcomes, [NO_RESPONSE] * 2)

    def test_the_large_topic_is_just_within_the_limit_and_lacks_the_busy_author(self):
        authors = [author for author, topic, _ in map(costly_site.post, range(300_000)) if topic == costly_site.LARGE_TOPIC]
        self.assertEqual(len(authors), 199_000)
        self.assertNotIn(costly_site.BUSY_AUTHOR, authors)


if __name__ == "__main__":
    unittest.main()
