import re
import unittest

from starling import ANY, Symbol, between, prefix, regex, routes, steps
from starling.binary import Expressions, operation, value
from starling.binary_reader import Reader
from starling.operations import Count, Read, ReadAll, Release, Remove, Renew, Replace, Take, TakeAll, Transaction, Verb, Write
from starling.templates import template_json, tuple_json, typed
from starling.values import from_json, to_json

from . import ROOT

PAGE = dict(re.findall(r"^([^|`\n]+): ((?:[0-9a-f]{2} ?)+)$", (ROOT / "docs/formats/tuples.md").read_text(encoding="utf-8"), re.MULTILINE))
VALUES = {
    "nil": None,
    "true": True,
    "int -1": -1,
    "int 300": 300,
    "double 2.5": 2.5,
    "string é": "é",
    "bytes 1 2": b"\1\2",
    "list of 1 and nil": [1, None],
    "map a to true": {"a": True},
    "symbol s": Symbol("s"),
}
TEMPLATES = {
    "template alice, any": ["alice", ANY],
    "template type number": [float],
    "template 1 to 2.5, open": [between(1, 2.5, open=True)],
    "template prefix al": [prefix("al")],
    "template regex ^a+$": [regex("^a+$")],
}
OPERATIONS = {
    "write alice, 5 to blog": Write("blog", ["alice", 5], None),
    "take alice, any from blog, 1 s, held": Take("blog", ["alice", None], 1.0),
    "release 7": Release(7),
    "write nil to b for 5 s": Write("b", [None], 5),
    "give 258 in b a lease of 5 s": Renew("b", 258, 5),
    "give 258 in b no end": Renew("b", 258, None),
    "take 258 from b": Remove("b", 258),
    "take all any from b, 10 oldest": TakeAll("b", [None], 10, False, None),
    "replace 258 in b by nil": Replace("b", 258, [None]),
    "read any from blog": Read("blog", [None], 0.0),
    "read all from blog, 10 newest, before 513": ReadAll("blog", [None], 10, True, 513),
    "count any in blog": Count("blog", [None]),
    "statement, take any x from a, write x to b": Transaction(
        [steps.transaction(steps.write("b", steps.bound("x")), guard=steps.take("a", steps.bind("x")))], 0.0
    ),
    "add a to queue q": Verb("q", "add", {"job": "a", "delay": None}),
    "counts of queue q": Verb("q", "counts"),
    "statement, hold any x from a, write x + 1 to b in 5 s": Transaction(
        [steps.transaction(steps.write("b", steps.bound("x", plus=1), delay=5), guard=steps.hold("a", steps.bind("x")))], 0.0
    ),
}


class FormatTests(unittest.TestCase):
    """Against the examples of docs/formats/tuples.md, which the servers' tests read, too."""

    def test_values_are_written_and_read_as_the_page_says(self):
        for name, content in VALUES.items():
            with self.subTest(name):
                self.assertEqual(value(to_json(content)), bytes.fromhex(PAGE[name]))
                read = Reader(bytes.fromhex(PAGE[name])).value()
                self.assertEqual((read, type(read)), (content, type(content)))
                self.assertEqual(from_json(to_json(content)), content)

    def test_templates_are_written_as_the_page_says(self):
        for name, fields in TEMPLATES.items():
            with self.subTest(name):
                self.assertEqual(Expressions().template(template_json(fields)), bytes.fromhex(PAGE[name]))

    def test_operations_are_written_as_the_page_says(self):
        for name, asked in OPERATIONS.items():
            with self.subTest(name):
                self.assertEqual(operation(asked), bytes.fromhex(PAGE[name]))

    def test_the_reply_of_a_verb_is_read_as_the_page_says(self):
        self.assertEqual(Reader(bytes.fromhex(PAGE["job is lost"])).reply(Verb("q", "check"), ""), {"status": "lost"})

    def test_a_verb_has_its_steps_and_its_endless_timeout_in_both_protocols(self):
        for some in ([], [steps.write("b", 1)]):
            finish, statement = Verb("a/b", "finish", steps=some), operation(Transaction([steps.transaction(*some)], 0.0))
            self.assertEqual(operation(finish), b"\x1e\6finish\3a/b\x08\0\1" + statement[1:] + b"\0")
            self.assertEqual(routes.request(finish), ("POST", "/v1/queues/a%2Fb/finish", {"steps": some}))
        take = Verb("q", "take", timeout=None)
        self.assertEqual((routes.request(take)[2], operation(take)), ({"timeout": None}, b"\x1e\4take\1q\x08\1\7timeout\0\0\0"))

    def test_templates_have_types_ranges_and_nil(self):
        self.assertEqual(
            template_json(["a", str, object, range(1, 801), None]),
            ["a", {"type": "string"}, None, {"range": [1, 801], "open": True}, {"type": "nil"}],
        )
        self.assertEqual([type(field) for field in typed([float, int], [5, 5])], [float, int])

    def test_what_no_field_can_hold_is_refused_with_its_place(self):
        for wrong in ({1}, 1 << 63, float("nan"), {1: 2}, ANY, str, range(3)):
            with self.subTest(wrong), self.assertRaisesRegex((TypeError, ValueError), "^field 1: "):
                tuple_json(["a", wrong])
        for wrong in (range(0, 10, 2), set, complex):
            with self.subTest(wrong), self.assertRaisesRegex((TypeError, ValueError), "^field 0: "):
                template_json([wrong])
