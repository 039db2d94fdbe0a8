"""The tables of embedded files, and the check of the templates' lines."""

import tempfile
import unittest
from pathlib import Path

from web_resources import outdated_tables, problems

OUTDATED = ["templates.c does not list the files of its folder: run script/format"]


class WebResourcesTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "page.mustache").write_text("<p>")
        for file, text in outdated_tables(self.folder):
            file.write_text(text)

    def after_writing(self, name: str, text: str = "") -> list[str]:
        (self.folder / name).write_text(text)
        return list(problems(self.folder))

    def test_a_new_template_outdates_its_table_but_an_editors_file_does_not(self) -> None:
        self.assertEqual(self.after_writing("page.mustache~") + self.after_writing(".#page.mustache"), [])
        self.assertEqual(self.after_writing("new.mustache"), OUTDATED)

    def test_a_removed_template_outdates_its_table(self) -> None:
        (self.folder / "page.mustache").unlink()
        self.assertEqual(list(problems(self.folder)), OUTDATED)

    def test_names_must_differ_across_folders(self) -> None:
        (self.folder / "more").mkdir()
        self.assertIn("page.mustache: several files have this name", self.after_writing("more/page.mustache"))

    def test_a_long_line_is_refused_if_it_can_be_broken(self) -> None:
        full = "a" * 120
        found = self.after_writing("page.mustache", f'{full}\n {full}\n <pre>{full}</pre>\n accept="{full}"')
        self.assertEqual(found, ["page.mustache:2: this line has more than 120 characters"])
