"""Keeps one version number in the program and all packages. CVersion.h is the source, and the other files have copies.

Run as a program, this prints each copy that differs and exits 1. script/lint does that.
"""

import re
from pathlib import Path

HEADER, CHANGES = Path("Sources/Base/CVersion/include/CVersion.h"), Path("CHANGELOG.md")
NUMBER = re.compile(r"(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)")
JSON_VERSION = r'^ +"version": "(.*)",$'
# In each file, the first match of the pattern has the number as its group.
PATTERNS = {
    HEADER: r'^#define STARLING_VERSION "(.*)"$',
    Path("Sources/Social/WebResources/openapi.json"): JSON_VERSION,
    Path("pyproject.toml"): r'^version = "(.*)"$',
    Path("package.json"): JSON_VERSION,
    Path("Clients/javascript/package.json"): JSON_VERSION,
    CHANGES: r"^## (.*)$",
}


def find(file: Path) -> re.Match[str]:
    found = re.search(PATTERNS[file], file.read_text(encoding="utf-8"), re.MULTILINE)
    if not found:
        raise SystemExit(f"{file} has no line like {PATTERNS[file]}")
    return found


def current() -> str:
    """Returns the number, and exits if a copy differs from it."""
    number = find(HEADER)[1]
    copies = {file: find(file)[1] for file in PATTERNS}
    if wrong := [f"{file}: the version is {copy}, but {HEADER} says {number}" for file, copy in copies.items() if copy != number]:
        raise SystemExit("\n".join(wrong))
    return number


def advance(new: str) -> None:
    """Writes a higher number to all files, and begins a section for it in the change log."""
    old = current()
    if not NUMBER.fullmatch(new):
        raise SystemExit(f'"{new}" is not a number like 1.2.3')
    if [int(part) for part in new.split(".")] <= [int(part) for part in old.split(".")]:
        raise SystemExit(f"{new} is not above the current number, {old}")
    for file in PATTERNS:
        found = find(file)
        text = f"{new}\n\n## {old}" if file == CHANGES else new
        file.write_text(found.string[: found.start(1)] + text + found.string[found.end(1) :], encoding="utf-8")


if __name__ == "__main__":
    current()
