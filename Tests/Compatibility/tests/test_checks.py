"""Whether checks fail when they have to."""

import contextlib
import io
import json
import unittest

from compatibility import help, recorded
from compatibility.comparison import GONE, Difference, differences
from compatibility.metrics import series
from compatibility.ordered import Ordered
from compatibility.runner import Check, Runner
from compatibility.stored import first_port, formerly, told, unused_port, without_sentence

from servers import Failed


def ran(check, ordered=()):
    """How many passed and failed, and what was said."""
    runner, said = Runner(Ordered(list(ordered))), io.StringIO()
    with contextlib.redirect_stdout(said):
        runner.run([Check("Promises are kept", "old/help.json", check)])
    return runner.passed, runner.failed, said.getvalue()


def refuses(_):
    """A check of a program that does not even start."""
    raise Failed("it does not start")


class Running(unittest.TestCase):
    """Tests what counts as a failure."""

    def test_no_difference_passes(self):
        self.assertEqual(ran(lambda _: [])[:2], (1, 0))

    def test_a_difference_fails_and_is_told(self):
        passed, failed, said = ran(lambda _: [Difference("post.--split", "there", GONE)])
        self.assertEqual((passed, failed), (0, 1))
        self.assertIn("old/help.json", said)
        self.assertIn("post.--split: was 'there', is gone", said)

    def test_an_order_that_is_over_fails(self):
        order = {"file": "old/help.json", "where": "post.--split", "is": "gone", "reason": "nobody used it"}
        self.assertEqual(ran(lambda _: [], [order])[:2], (0, 1))

    def test_a_program_that_fails_and_a_check_that_does_fail(self):
        self.assertEqual(ran(refuses)[:2], (0, 1))
        self.assertEqual(ran(lambda _: 1 / 0)[:2], (0, 1))


class Lister:
    """Stands for a program with one command, `sing`."""

    def __init__(self, *arguments):
        self.arguments = arguments

    def must(self, *_):
        """Returns the program's description of itself."""
        return json.dumps({"command": {"commandName": "sing", "arguments": self.arguments}})


def argument(name=None, **more):
    """As the argument parser describes one; without a name it has a place."""
    kind = {"kind": "option", "names": [{"kind": "long", "name": name}]} if name else {"kind": "positional"}
    return {**kind, "isOptional": False, "isRepeating": False, **more}


class Arguments(unittest.TestCase):
    """How the arguments of two programs compare."""

    def found(self, was, now):
        return {difference.where for difference in differences(help.commands(Lister(*was)), help.commands(Lister(*now)))}

    def test_a_new_freedom_is_no_difference_and_a_lost_one_is(self):
        narrow, wide = argument("song", allValues=["a"]), argument("song", allValues=["a", "b"], isOptional=True, isRepeating=True)
        self.assertEqual(self.found([narrow], [wide]), set())
        lost = {"sing.--song.takes b", "sing.--song.may be left out", "sing.--song.may be repeated"}
        self.assertEqual(self.found([wide], [narrow]), lost)

    def test_a_default_has_to_stay(self):
        self.assertEqual(self.found([argument("song", defaultValue="a")], [argument("song", defaultValue="b")]), {"sing.--song.default"})

    def test_what_has_no_name_is_known_by_its_place(self):
        self.assertEqual(self.found([argument(), argument()], [argument()]), {"sing.argument 2"})


class Metrics(unittest.TestCase):
    """How metrics are read."""

    def test_labels_count_and_values_only_where_the_program_makes_them_up(self):
        text = '# TYPE frames counter\nframes{peer="b",reason="torn"} 5\n# TYPE term gauge\nterm 1\n'
        self.assertEqual(series(text), {"counter frames", "frames{peer, reason=torn}", "gauge term"})


class Stored(unittest.TestCase):
    """How answers about stored data compare."""

    def test_what_moderators_are_told_now_is_no_difference(self):
        follow = {"type": "follow", "group_key": "x"}
        self.assertEqual(formerly([{"type": "admin.report"}, follow]), [{"type": "follow"}])

    def test_only_the_first_release_is_read_with_its_former_addresses(self):
        post = {"url": "SERVER/@ada/7", "group_key": "x"}
        self.assertEqual(told("dc5fc9c-killed", post), {"url": "SERVER/posts/7"})
        self.assertEqual(told("aa2d04d7-killed", post), post)

    def test_only_the_numbers_of_notifications_may_change(self):
        notice = {"type": "follow", "id": "7", "created_at": "2026", "account": {"id": "8"}}
        self.assertEqual(told("aa2d04d7-killed", [notice]), [{"type": "follow", "created_at": "2026", "account": {"id": "8"}}])
        markers = {name: {"last_read_id": "7", "version": 1} for name in ("home", "notifications")}
        self.assertEqual(told("aa2d04d7-killed", markers), {"home": {"last_read_id": "7", "version": 1}, "notifications": {"version": 1}})

    def test_a_refusal_is_recorded_by_its_code_and_not_by_its_sentence(self):
        refused = {"status": 404, "body": {"code": "not-found", "error": "There is no such post."}}
        self.assertEqual(without_sentence(refused), {"status": 404, "body": {"code": "not-found"}})
        done = {"status": 200, "body": {"error": "what somebody wrote"}}
        self.assertEqual(without_sentence(done), done)

    def test_no_two_sets_have_the_same_ports(self):
        ports = [first_port(file) for file in (recorded.HERE / "data").glob("*.tar.xz")]
        self.assertEqual(len(ports), len(set(ports)))
        self.assertNotIn(unused_port(), ports)


if __name__ == "__main__":
    unittest.main()
