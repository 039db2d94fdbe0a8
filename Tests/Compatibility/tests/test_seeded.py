"""Whether the seeded comparison sends everything that the sources know, and notices each difference between two states."""

import re
import unittest
from collections import defaultdict

from compatibility import recorded
from compatibility.seeded import verbs
from compatibility.seeded.state import Command, State, differences
from compatibility.seeded.wire import Reader, Reply, sized, u8, u64
from compatibility.seeded.workload import Workload

SOURCES = recorded.HERE.parent.parent / "Sources/Engine/TupleSpace"
KEYED = 9


def body(declaration):
    """The text of a top-level Swift type, without comments."""
    texts = (file.read_text() for file in SOURCES.rglob("*.swift"))
    (found,) = (match for text in texts for match in re.findall(rf"\b{declaration}\b[^\n]*\{{\n(.*?)\n\}}", text, re.DOTALL))
    return re.sub(r"//.*", "", found)


def members(enum):
    """The cases and one-byte constants of an enum, each with its value or an empty text."""
    lines = re.findall(r"^    (?:case |static let (?=\w+: UInt8))((?:.*,\n)*.*)", body(f"enum {enum}"), re.MULTILINE)
    return dict(re.findall(r"(\w+)(?:: UInt8)?(?: = (\w+))?", " ".join(lines)))


def arguments():
    """The names in `JobArguments.names`, by verb."""
    text = body("struct JobArguments")
    for name, items in re.findall(r"static let (\w+)[^=\n]*= (\[.*?\])", text, re.DOTALL):
        text = re.sub(rf"\bSelf\.{name}\b", items, text)
    found = defaultdict(set)
    for case in re.search(r"(?:var|func) names\b.*?\n    \}", text, re.DOTALL)[0].split("case ")[1:]:
        labels, _, names = case.partition(":")
        for verb in re.findall(r"(?<!\w)\.(\w+)", labels):
            found[verb].update(re.findall(r'"(\w+)"', names))
    return found


def sent(seed):
    """The operations of one round."""
    workload = Workload(seed, lambda *_: Reply(b"\0"), lambda _: None)
    workload.round()
    return [each.operation for each in workload.journal]


class Coverage(unittest.TestCase):
    """If one of these fails, add the new thing to compatibility/seeded/operations.py or verbs.py."""

    @classmethod
    def setUpClass(cls):
        cls.operations = [each for each in sent(1) if "damaged" not in each.name and not each.name.startswith("unknown")]
        cls.forms = {"plain": [], "keyed": []}
        for operation in cls.operations:
            reader = Reader(operation.data)
            cls.forms["plain"].append(operation.data)
            if reader.number(1) == KEYED:
                reader.sized(), reader.sized()
                cls.forms["keyed"].append(operation.data[reader.at :])

    def test_every_operation_is_sent_with_and_without_a_key(self):
        codes = members("OperationCode")
        self.assertEqual(codes["job"], str(verbs.JOB))
        for form, operations in self.forms.items():
            seen = {data[0] for data in operations}
            self.assertEqual([name for name, code in codes.items() if int(code, 0) not in seen], [], f"never sent {form}")

    def test_every_part_of_a_transaction_is_sent(self):
        seen = {match[1] for each in self.operations if (match := re.fullmatch(r"transaction with (\w+)", each.name))}
        self.assertEqual(set(members("TransactionCode")), seen)

    def test_every_verb_is_sent_with_each_of_its_arguments(self):
        known = arguments()
        self.assertEqual(set(known), set(members("JobVerb")))
        self.assertIn("priority", known["add"])
        wanted = {(verb, name) for verb, names in known.items() for name in ("", *names)}
        for form, operations in self.forms.items():
            seen = set()
            for reader in (Reader(data, 1) for data in operations if data[0] == verbs.JOB):
                verb, _, given = reader.text(), reader.text(), reader.value()
                seen |= {(verb, name) for name in ("", *given)}
            self.assertEqual(sorted(wanted - seen), [], f"never sent {form}")

    def test_a_seed_decides_the_operations(self):
        self.assertEqual(sent(2), sent(2))
        self.assertNotEqual(sent(2), sent(3))


def state(level=11, digest=0, message="no", tuples=b"a"):
    header = bytes(24) + u64(digest) + bytes(80) + level.to_bytes(4, "little")
    blocks = {1: header, 3: tuples, 6: u64(7), 7: u64(2) + b"\5" + sized(b"\6\1" + sized(message)), 0: b""}
    return State(bytes(20) + b"".join(u8(kind) + len(block).to_bytes(4, "little") + block for kind, block in blocks.items()))


def places(was, now):
    return [each.where for each in differences(was, now, [Command(7, 2, "ann", "job add")])]


class States(unittest.TestCase):
    def test_a_difference_names_its_part_or_command(self):
        self.assertEqual(places(state(), state()), [])
        self.assertEqual(places(state(), state(digest=1)), ["the digest, from byte 0"])
        self.assertEqual(places(state(), state(tuples=b"b")), ["the tuples, from byte 0"])
        self.assertEqual(places(state(), state(message="No")), ["job add (command 1, by ann)"])

    def test_messages_of_the_first_releases_count_by_their_length(self):
        self.assertEqual(places(state(8), state(8, message="No")), [])
        self.assertEqual(places(state(8), state(8, message="never")), ["job add (command 1, by ann)"])
