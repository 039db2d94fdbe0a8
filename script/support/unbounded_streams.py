#!/usr/bin/env python3
"""Prints each place where the microblog or the web layer makes a stream whose buffer has no limit, and exits 1 if there are any."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

MAKING = re.compile(r"\.makeStream\(|(?<!-> )(?<!: )(?<!<)\bAsync(Throwing)?Stream(<[^\n=]*?>)?(\(| \{)")
# The arguments may continue on the next line.
LIMITED = re.compile(r"[^\n]*?((?<=[(,])\n[^\n]*?)?bufferingPolicy: \.buffering")
CHECKED = ("Sources/Social", "Sources/Web")
# The files whose writers keep a limit themselves.
LIMITED_BY_WRITERS = {
    "AccountService+Links.swift": "each account waits once",
    "EventQueue.swift": "the next batch is fetched when the last one is written",
    "HTTPListener.swift": "no elements",
    "IndexBuild.swift": "one result",
    "StartingPort.swift": "one signal",
}


def problems(path: str, text: str) -> Iterator[str]:
    if Path(path).name in LIMITED_BY_WRITERS:
        return
    for found in MAKING.finditer(text):
        if not LIMITED.match(text, found.end()):
            line = text.count("\n", 0, found.start()) + 1
            yield f"{path}:{line}: this stream has no limit: use BoundedStream, or a bufferingPolicy for small elements"


def main() -> int:
    files = sorted(file for folder in CHECKED for file in Path(folder).rglob("*.swift"))
    found = [problem for file in files for problem in problems(file.as_posix(), file.read_text("utf-8"))]
    for problem in found:
        print(problem)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
