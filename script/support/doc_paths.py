#!/usr/bin/env python3
"""Prints each path, Swift file and function that a document names, and each page that a source names, and that is not there; and each
module that ARCHITECTURE.md leaves out. Exits 1 if there are any. Tests/Manual/run looks at links."""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

PAGE = re.compile(r"(?<![\w/.-])docs/[\w./-]+\.md\b")
SWIFT = re.compile(r"`([\w+]+\.swift)`")
FUNCTION = re.compile(r"`(?:\w+\.)?(\w+)\(\)`")
SOURCES = {".swift", ".py", ".h", ".c", ".go", ".json", ".yaml", ".service", ""}
# These stay as the releases said them.
RECORDED = tuple(f"Tests/Compatibility/{name}/" for name in ("dc5fc9c", "aa2d04d7", "fd16677a", "13764c83", "8c4b1786", "data"))


def is_there(path: str) -> bool:
    """NAME stands for something, and `*` for several."""
    return bool(re.search(r"(^|/)[A-Z]{2,}\b(?!\.md)", path)) or any(Path().glob(path.rstrip("./")))


def problems(texts: dict[Path, str]) -> Iterator[str]:
    folders = "|".join(sorted({file.parts[0] for file in texts if len(file.parts) > 1 and not file.parts[0].startswith(".")}))
    inside = re.compile(rf"(?<![\w/.<-])(?:{folders})/[\w+./*-]+(?![\w<])")
    names = {file.name for file in texts}
    functions = {name for file, text in texts.items() if file.suffix == ".swift" for name in re.findall(r"\bfunc (\w+)", text)}
    for file, text in texts.items():
        if file.suffix == ".md":
            dead = {path for path in inside.findall(text) if not is_there(path)}
            dead |= (set(SWIFT.findall(text)) - names) | (set(FUNCTION.findall(text)) - functions)
        else:
            dead = {path for path in PAGE.findall(text) if not is_there(path)}
        yield from (f"{file}: there is no {path}" for path in sorted(dead))
    modules = {file.parts[1 if file.parts[1] == "Command" else 2] for file in texts if file.parts[0] == "Sources"}
    named = set(re.findall(r"\w+", texts[Path("ARCHITECTURE.md")]))
    yield from (f"ARCHITECTURE.md: says nothing of the module {module}" for module in sorted(modules - named))


def main() -> int:
    names = subprocess.run(["git", "ls-files"], check=True, capture_output=True, text=True).stdout.splitlines()
    files = [Path(name) for name in names if not name.startswith(RECORDED)]
    texts = {file: file.read_text("utf-8", "replace") for file in files if file.is_file() and file.suffix in {".md", *SOURCES}}
    found = list(problems(texts))
    print("\n".join(found), end="\n" if found else "")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
