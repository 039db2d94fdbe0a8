"""The check that code names columns instead of counting fields."""

import unittest

from positional_fields import problems

SERVICE = "Sources/Social/BlogSignIn/Sessions/SessionService.swift"


def check(line, path=SERVICE):
    return list(problems(path, f"import TupleSpace\n{line}\n"))


class PositionalFieldTests(unittest.TestCase):
    def test_a_service_may_not_count_fields(self):
        for line in [
            "let user = stored.tuple.fields[7]",
            "let user = stored.tuple.fields.last",
            "let user = record.values[0]",
            "let map = fields.last?.entries",
            "let pin = PersonalRecord(.pin, by: user.name, [.id(post)])",
            "let user = record.values.first",
            'let template = Template.strings("code", nil)',
        ]:
            self.assertEqual(check(line), [f"{SERVICE}:2: name the column through its layout instead: {line}"])

    def test_nor_may_a_record_type(self):
        self.assertEqual(len(check("static let layout = RecordLayout<Column>()\nlet user = fields[1]")), 1)
        self.assertEqual(len(check("let host = fields[0]", "Sources/Social/Federation/Tuples/HostRecord.swift")), 1)

    def test_named_columns_pass(self):
        self.assertEqual(check("let record = PersonalRecord(kind, by: name, [.map: row[.map]])"), [])

    def test_the_latest_state_has_no_layouts(self):
        self.assertEqual(check("let kind = fields[0]", "Sources/Social/BlogOperations/Restoring/LatestState.swift"), [])

    def test_the_fields_of_forms_are_not_tuples(self):
        self.assertEqual(check('let text = fields["q"]'), [])
