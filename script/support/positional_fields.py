#!/usr/bin/env python3
"""Prints each line of the microblog that counts a tuple's fields, and exits 1 if there are any.

Code names columns instead, also in the file that declares them.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

POSITIONAL = re.compile(
    r"\b(fields|values)\[\d|\.strings\(|\b(tuple\.fields|record\.values)\.(first|last)\b|\bfields\.last\?"
    r"|\bPersonalRecord\([\w.]+, by: [\w.]+, \[(?!\.\w+:)"
)
USES_TUPLES = re.compile(r"^import (TupleSpace|RecordCoding)$", re.MULTILINE)
CHECKED = ("Sources/Social", "Sources/Web", "Sources/Command/Admin", "Sources/Command/Microblog")
# Clients of the earlier designs define their own tuples.
UNCHECKED = "Sources/Web/LegacyClients/"
EXEMPT = (
    # Finds the tag and the owner of a tuple whose kind is not yet known.
    "OwnedKind.swift",
    # These read the entries of the file `latest-state`, which have no layouts.
    "CarriedFollows.swift",
    "CarriedRights.swift",
    "LatestState.swift",
    "RestoreService+Blocks.swift",
    "RestoreService+Safeguards.swift",
)


def problems(path: str, text: str) -> Iterator[str]:
    if path.startswith(UNCHECKED) or Path(path).name in EXEMPT or not USES_TUPLES.search(text):
        return
    for number, line in enumerate(text.splitlines(), 1):
        if POSITIONAL.search(line):
            yield f"{path}:{number}: name the column through its layout instead: {line.strip()}"


def main() -> int:
    files = sorted(file for folder in CHECKED for file in Path(folder).rglob("*.swift"))
    found = [problem for file in files for problem in problems(file.as_posix(), file.read_text("utf-8"))]
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
