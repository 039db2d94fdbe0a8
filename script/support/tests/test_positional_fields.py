"""The check that only record types count the fields of tuples."""

import unittest

from positional_fields import problems

SERVICE = "Sources/Social/Microblog/Sessions/SessionService.swift"


def check(line, path=SERVICE):
    return list(problems(path, f"import TupleSpace\n{line}\n"))


class PositionalFieldTests(unittest.TestCase):
    def test_a_service_may_not_count_fields(self):
        for line in [
            "let user = stored.tuple.fields[7]",
            "let user = stored.tuple.fields.last",
            "let user = record.values[0]",
            "let user = record.values.first",
            'let template = Template.strings("code", nil)',
        ]:
            self.assertEqual(check(line), [f"{SERVICE}:2: name the column through its layout instead: {line}"])

    def test_record_types_may(self):
        self.assertEqual(check("static let layout = RecordLayout<Column>()\nlet user = fields[1]"), [])
        self.assertEqual(check("let host = fields[0]", "Sources/Social/Federation/Tuples/HostRecord.swift"), [])

    def test_the_fields_of_forms_are_not_tuples(self):
        self.assertEqual(check('let text = fields["q"]'), [])
