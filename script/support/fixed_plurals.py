#!/usr/bin/env python3
"""Finds texts of the command line that put a plural after a number, which would print "1 tuples". Exits with 1 if there are any."""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The nouns are those that the command line counts correctly somewhere.
COUNTED = re.compile(r'(?:\\|Figures\.count)\((?:[^()"]|\([^()"]*\))+, "([a-z ]+)"(?:, "([a-z ]+)")?\)')


def main() -> int:
    texts = {path: path.read_text() for path in sorted((ROOT / "Sources/Command").rglob("*.swift"))}
    plurals = {plural or singular + "s" for text in texts.values() for singular, plural in COUNTED.findall(text)}
    fixed = re.compile(rf'\\\((?:[^()"]|\([^()"]*\))+\)+ (?:\\\n *|"\n *\+ ")?({"|".join(sorted(plurals))})\b')
    found = [(path, text.count("\n", 0, match.start()) + 1, match[1]) for path, text in texts.items() for match in fixed.finditer(text)]
    for path, line, plural in found:
        print(f'{path.relative_to(ROOT)}:{line}: this may print "1 {plural}": write \\(count, "noun") from PluralNouns')
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
