import unittest

import readers

QUICK = {"livez": [1, 2, 3], "write": [10, 10, 12]}


class ReadersTest(unittest.TestCase):
    def page(self, **kinds):
        return {"seen": {readers.POST: {"after": QUICK}, **kinds}}

    def test_compares_with_readers_of_a_post(self):
        search = {"before": {"livez": [900], "write": [80]}, "after": {"livez": [4, 5, 6], "write": [21]}}
        page = self.page(search=search)
        self.assertEqual(readers.missed(page), ["search: a write takes 21 ms, and 10 while a post is read: at most 2 times as long"])
        self.assertIn(("search", "900; 900", "80", "5; 6", "21"), readers.rows(page))

    def test_looks_at_the_slowest_health_checks(self):
        page = self.page(search={"after": {"livez": [1] * 18 + [600, 700], "write": [10]}})
        self.assertEqual(readers.missed(page), ["search: /livez takes 600 ms, 500 are allowed"])

    def test_no_answer_at_all_is_a_miss(self):
        self.assertEqual(len(readers.missed(self.page(search={"after": {"livez": [], "write": []}}))), 2)


if __name__ == "__main__":
    unittest.main()
