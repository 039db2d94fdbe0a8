import unittest

import microblog


def page(nginx, posts, late, told=0.1, hashing=0.01):
    return {
        "title": "t",
        "date": "2026-01-01",
        "connections": 64,
        "command": "script/bench microblog",
        "machine": {"cores": "2"},
        "versions": {"starling": "x"},
        "timelines": {"1000": late},
        "streams": {"5000": told},
        "hashing": hashing,
        "rates": {microblog.NGINX: [nginx], microblog.MASTODON: [posts], microblog.TUPLES: [posts]},
    }


class MicroblogTest(unittest.TestCase):
    def test_judges_by_ratio_and_latency(self):
        self.assertEqual([row[3] for row in microblog.figures(page(1000, 100, 5))], [True] * 5)
        self.assertEqual([row[3] for row in microblog.figures(page(1000, 40, 25, 1.5, 0.2))], [False] * 5)

    def test_the_page_says_what_is_missed(self):
        text = microblog.markdown(page(1000, 40, 5), "posts.svg")
        self.assertIn("| 4 % | at least 6 % | **no** |", text)
        self.assertIn("posts.svg", text)


if __name__ == "__main__":
    unittest.main()
