#!/usr/bin/env python3
"""Prints each line of the microblog that counts a tuple's fields outside a record type, and exits 1 if there are any.

A record type is a file that declares a `RecordLayout` or a `RecordShape`, or one of CODING. All other code names columns.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

POSITIONAL = re.compile(r"\b(fields|values)\[\d|\.strings\(|\b(tuple\.fields|record\.values)\.(first|last)\b")
DECLARATION = re.compile(r"\bRecordLayout<|\bRecordShape\(")
CHECKED = ("Sources/Social", "Sources/Web", "Sources/Command/Admin", "Sources/Command/Microblog")
# Clients of the earlier designs define their own tuples.
UNCHECKED = "Sources/Web/LegacyClients/"
# The record types whose layout is declared in another file, and the file `latest-state`, which is a list of tuples.
CODING = (
    "Sources/Social/Federation/Tuples/",
    "Sources/Social/Microblog/Database/Fact.swift",
    "Sources/Social/Microblog/Database/PersonalRecord.swift",
    "Sources/Social/Microblog/Restoring/CarriedFollows.swift",
    "Sources/Social/Microblog/Restoring/CarriedRights.swift",
    "Sources/Social/Microblog/Restoring/LatestState.swift",
    "Sources/Social/Microblog/Sessions/PasswordHash.swift",
)


def problems(path: str, text: str) -> Iterator[str]:
    if path.startswith((UNCHECKED, *CODING)) or "import TupleSpace\n" not in text or DECLARATION.search(text):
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
