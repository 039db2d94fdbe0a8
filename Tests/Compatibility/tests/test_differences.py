"""Whether a difference is seen where there is one, and only there."""

import unittest

from compatibility.comparison import GONE, Difference, differences, short, without
from compatibility.routes import resolved
from compatibility.shapes import misfits, shape


class Answers(unittest.TestCase):
    """Tests the comparison of a recorded answer with a current one."""

    def found(self, was, now):
        return list(differences(was, now))

    def test_the_same_is_no_difference(self):
        answer = {"posts": [{"id": "1", "likes": 0}], "more": False, "next": None}
        self.assertEqual(self.found(answer, answer), [])

    def test_a_new_member_is_no_difference(self):
        self.assertEqual(self.found({"posts": [{"id": "1"}]}, {"posts": [{"id": "1", "new": 5}], "new": {}}), [])

    def test_a_member_that_is_gone_is_one(self):
        self.assertEqual(self.found({"posts": [{"id": "1"}]}, {"posts": [{}]}), [Difference("posts[0].id", "1", GONE)])

    def test_another_value_is_one(self):
        self.assertEqual(self.found({"count": 5}, {"count": 6}), [Difference("count", 5, 6)])

    def test_an_item_more_or_less_is_one(self):
        self.assertEqual(self.found([1, 2], [1]), [Difference(", the number of items", 2, 1)])
        self.assertEqual(len(self.found([1], [1, 2])), 1)

    def test_an_item_more_is_none_where_items_have_names(self):
        spaces = [{"name": "blog", "tuples": 5}, {"name": "own", "tuples": 1}]
        self.assertEqual(self.found(spaces, [spaces[0], {"name": "new", "tuples": 7}, spaces[1]]), [])
        self.assertEqual(self.found(spaces, spaces[:1]), [Difference("own", spaces[1], GONE)])

    def test_records_are_compared_by_their_ids_if_one_is_missing(self):
        a, b, c = ({"id": id, "text": id} for id in "abc")
        fewer = [Difference(", the number of items", 3, 2), Difference("[0]", a, GONE)]
        self.assertEqual(self.found([a, b, c], [b, c]), fewer)
        self.assertEqual(self.found([a, b, c], [b, c | {"text": "d"}]), [*fewer, Difference("[2].text", "c", "d")])
        self.assertIn(Difference(", in their order[0]", "b", "c"), self.found([a, b, c], [c, b]))

    def test_a_new_record_in_a_full_page_shifts_no_others(self):
        a, b, c, d = ({"id": id, "text": id} for id in "abcd")
        self.assertEqual(self.found([a, b, c], [a, d, b]), [Difference(", the new items", [], ["d"]), Difference("[2]", c, GONE)])

    def test_shared_responses_are_written_out_but_schemas_keep_their_names(self) -> None:
        header, schemas = {"schema": {"$ref": "#/components/schemas/ID"}}, {"schemas": {"ID": {"type": "string"}}}
        shared = {"responses": {"Done": {"headers": {"ID": {"$ref": "#/components/headers/ID"}}}}, "headers": {"ID": header}}
        now = {"paths": [{"$ref": "#/components/responses/Done"}], "components": schemas | shared}
        self.assertEqual(resolved(now), {"paths": [{"headers": {"ID": header}}], "components": schemas})

    def test_another_order_is_one(self):
        self.assertEqual(len(self.found([1, 2], [2, 1])), 2)

    def test_kinds_that_python_takes_for_equal_are_not(self):
        for was, now in ((1, True), (0, False), (5, 5.0), (None, "null")):
            self.assertEqual(len(self.found(was, now)), 1, (was, now))

    def test_what_time_changes_can_be_left_out_at_any_depth(self):
        self.assertEqual(without([{"at": 5, "id": 1, "by": {"at": 6}}], {"at"}), [{"id": 1, "by": {}}])

    def test_a_difference_says_where_and_how_it_was_and_is(self):
        self.assertEqual(str(Difference("posts[0].id", "1", GONE)), "posts[0].id: was '1', is gone")

    def test_long_values_are_cut_in_sentences(self):
        self.assertLessEqual(len(short("x" * 1_000)), 160)


class Shapes(unittest.TestCase):
    """Keys and kinds, where values are others each time."""

    def found(self, was, now):
        return [difference.where for difference in misfits(shape(was), shape(now))]

    def test_other_values_of_the_same_kinds_fit(self):
        self.assertEqual(self.found({"id": "1", "sizes": [1, 2]}, {"id": "2", "sizes": [3.5]}), [])

    def test_a_new_member_fits(self):
        self.assertEqual(self.found([{"id": "1"}], [{"id": "1", "new": 1}]), [])

    def test_a_member_that_is_gone_does_not(self):
        self.assertEqual(self.found([{"id": "1"}], [{}]), ["[].id"])

    def test_a_status_may_lack_what_is_not_known_at_the_moment(self):
        self.assertEqual(self.found([{"match_index": 1}], [{"match_index": None}, {"match_index": 7}]), [])
        self.assertEqual(self.found([{"match_index": 1}], [{"match_index": "7"}]), ["[].match_index"])

    def test_a_status_may_lack_times_that_nobody_measured(self):
        was = {"commit_latency_ms": {"p50": 1.5}}
        self.assertEqual(self.found(was, {"commit_latency_ms": {}}), [])
        self.assertEqual(self.found(was, {}), ["commit_latency_ms"])
        self.assertEqual(self.found(was, {"commit_latency_ms": {"p99": 1.5}}), ["commit_latency_ms.p50"])

    def test_another_kind_does_not(self):
        self.assertEqual(self.found({"id": "1"}, {"id": 1}), ["id"])
        self.assertEqual(self.found({"id": "1"}, {"id": None}), ["id"])
        self.assertEqual(self.found({"id": {}}, {"id": []}), ["id"])

    def test_a_list_that_had_items_needs_some(self):
        self.assertEqual(self.found({"posts": [1]}, {"posts": []}), ["posts"])

    def test_of_what_was_null_or_empty_nothing_is_known(self):
        self.assertEqual(self.found({"leader": None, "posts": []}, {"leader": "a", "posts": [1]}), [])

    def test_items_of_several_kinds_have_one_shape_together(self):
        self.assertEqual(shape([1, "a", None]), ["null|number|string"])
        self.assertEqual(shape([{"a": 1}, {"b": None}, {"b": [1]}]), [{"a": "number", "b": ["number"]}])
        self.assertEqual(self.found([1, "a"], [1]), [])
        self.assertEqual(self.found([1], [1, "a"]), ["[]"])


if __name__ == "__main__":
    unittest.main()
