"""Whether ordered differences pass, and no others."""

import unittest

from compatibility.comparison import GONE, Difference
from compatibility.ordered import Ordered

FLAG = Difference("starling post.--split", {"kind": "flag"}, GONE)


def entry(**changed):
    """An ordered difference that fits the flag."""
    return {"file": "old/help.json", "where": "starling post.--split", "is": "gone", "reason": "nobody used it", **changed}


class OrderedDifferences(unittest.TestCase):
    """How `differences.json` is read."""

    def judged(self, entries, found, file="old/help.json"):
        return list(Ordered(entries).judge(file, found))

    def test_a_difference_that_nobody_ordered_is_told(self):
        self.assertEqual(self.judged([], [FLAG]), ["starling post.--split: was {'kind': 'flag'}, is gone"])

    def test_an_ordered_one_is_not(self):
        self.assertEqual(self.judged([entry()], [FLAG]), [])

    def test_one_that_is_ordered_otherwise_is_told_and_so_is_the_order(self):
        self.assertEqual(len(self.judged([entry(**{"is": "'x'"})], [FLAG])), 2)

    def test_an_ordered_one_that_does_not_occur_is_told(self):
        (sentence,) = self.judged([entry()], [])
        self.assertIn("remove the entry", sentence)

    def test_an_answer_has_settled_only_when_its_listed_differences_occur(self):
        ordered = Ordered([entry()])
        self.assertTrue(ordered.are_exactly("old/help.json", "starling post", [FLAG]))
        self.assertFalse(ordered.are_exactly("old/help.json", "starling post", []))
        self.assertFalse(ordered.are_exactly("old/help.json", "starling post", [FLAG, FLAG._replace(now="x")]))
        self.assertTrue(ordered.are_exactly("old/help.json", "starling topic", []))

    def test_an_order_holds_for_its_own_recording_only(self):
        self.assertEqual(len(self.judged([entry(file="old/routes.json")], [FLAG])), 1)
        self.assertEqual(self.judged([entry()], [], "old/routes.json"), [])

    def test_a_star_stands_for_anything_and_nothing_else_has_a_meaning(self):
        others = [Difference(f"posts[{number}].likes", 0, GONE) for number in range(3)]
        self.assertEqual(self.judged([entry(where="posts[*].likes")], others), [])
        self.assertEqual(len(self.judged([entry(where="posts[.].likes")], others)), 4)

    def test_an_entry_without_a_reason_is_refused(self):
        with self.assertRaisesRegex(ValueError, "has no reason"):
            Ordered([entry(reason="")])


if __name__ == "__main__":
    unittest.main()
