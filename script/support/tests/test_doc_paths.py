"""The lint of the paths and modules that documents name."""

import contextlib
import tempfile
import unittest
from pathlib import Path

from doc_paths import dead_commits, problems

README = "Sources/Engine/Raft/README.md"
TREE = {"ARCHITECTURE.md": "Raft", "Sources/Engine/README.md": "Raft", README: "", "Sources/Engine/Raft/Log/Entry.swift": ""}


def found(changes: dict[str, str]) -> list[str]:
    texts = {Path(name): text for name, text in (TREE | changes).items()}
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        for file in texts:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.touch()
        return list(problems(texts))


class DocPaths(unittest.TestCase):
    def test_paths_begin_at_the_page_or_at_a_module(self):
        self.assertEqual(found({README: "`Log/Entry.swift`, `Raft/Log/`, [the layer](../README.md#modules)"}), [])

    def test_moved_files_and_dead_links_are_named(self):
        self.assertEqual(found({README: "`Reads/Entry.swift`"}), [f"{README}: there is no Reads/Entry.swift"])
        self.assertEqual(found({README: "[log](Log/README.md)"}), [f"{README}: there is no Log/README.md"])

    def test_other_pages_may_name_time_zones(self):
        self.assertEqual(found({"README.md": "`Europe/Berlin`, `Raft/Reads`"}), ["README.md: there is no Raft/Reads"])

    def test_a_format_names_only_commits_of_the_history(self):
        page = Path("docs/formats/README.md")
        dead = dead_commits({page: "Level 5: `dc5fc9c`. Level 6: `1b368e041`."}, ["dc5fc9c" + 33 * "0"])
        self.assertEqual(list(dead), [f"{page}: the history has no commit 1b368e041"])

    def test_the_map_and_the_layer_name_each_module(self):
        for page in ("ARCHITECTURE.md", "Sources/Engine/README.md"):
            self.assertEqual(found({page: ""}), [f"{page}: says nothing of the module Raft"])
