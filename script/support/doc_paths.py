#!/usr/bin/env python3
"""Prints each path, Swift file, function and commit that a document names, and each page that a source names, and that is not there; and
each module that ARCHITECTURE.md or its layer's README leaves out. Exits 1 if there are any.

Tests/Manual/run checks the manual's links. This script checks that the links of the READMEs in Sources lead to files.
"""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

PAGE = re.compile(r"(?<![\w/.-])docs/[\w./-]+\.md\b")
SWIFT = re.compile(r"`([\w+]+\.swift)`")
FUNCTION = re.compile(r"`(?:\w+\.)?(\w+)\(\)`")
# Two backticks enclose a symbol of DocC.
SHORT_PATH = re.compile(r"(?<!`)`([A-Z]\w*/[\w+./*-]*)`")
LINK = re.compile(r"\]\(([\w./+-]+)[#)]")
COMMIT = re.compile(r"`([0-9a-f]{7,40})`")
# Other pages of formats show bytes, which look like commits.
COMMIT_PAGES = (Path("docs/formats/README.md"), Path("docs/administration/upgrade.md"), Path("CHANGELOG.md"))
ARCHITECTURE = Path("ARCHITECTURE.md")
SOURCES = {".swift", ".py", ".h", ".c", ".go", ".json", ".yaml", ".service", ""}
# These stay as the releases said them.
RECORDED = re.compile(r"Tests/Compatibility/([0-9a-f]{7,}|data)/")


def is_there(path: str) -> bool:
    """NAME stands for something, and `*` for several."""
    return bool(re.search(r"(^|/)[A-Z]{2,}\b(?!\.md)", path)) or any(Path().glob(path.rstrip("./")))


def dead_relative_paths(page: Path, text: str) -> set[str]:
    """A path may begin at the page's folder, or at a module."""
    paths = set(SHORT_PATH.findall(text))
    links = LINK.findall(text) if page.parts[0] == "Sources" else []
    if page != ARCHITECTURE and page.parts[0] != "Sources":
        # The manual has other names with slashes, such as time zones.
        paths = {path for path in paths if any(Path().glob(f"Sources/*/{path.split('/')[0]}/README.md"))}
    dead = {path for path in paths if not any(is_there(f"{start}/{path}") for start in (page.parent, "Sources/*", "."))}
    return dead | {link for link in links if not (page.parent / link).exists()}


def unnamed_modules(texts: dict[Path, str]) -> Iterator[str]:
    """Command is a single module, and the diagram leaves out those of Base."""
    folders = {file.parts[1:3] for file in texts if file.parts[0] == "Sources" and file.parent.parent != Path("Sources")}
    for layer, module in sorted(folder for folder in folders if folder[0] != "Command"):
        readme = Path("Sources", layer, "README.md")
        for page in [readme] if layer == "Base" else [readme, ARCHITECTURE]:
            if not re.search(rf"\b{module}\b", texts.get(page, "")):
                yield f"{page}: says nothing of the module {module}"


def dead_commits(texts: dict[Path, str], history: list[str]) -> Iterator[str]:
    """A commit must be in the history of this branch, because a clone has no others."""
    for page in COMMIT_PAGES:
        for commit in sorted(set(COMMIT.findall(texts.get(page, "")))):
            if not any(known.startswith(commit) for known in history):
                yield f"{page}: the history has no commit {commit}"


def problems(texts: dict[Path, str]) -> Iterator[str]:
    folders = "|".join(sorted({file.parts[0] for file in texts if len(file.parts) > 1 and not file.parts[0].startswith(".")}))
    inside = re.compile(rf"(?<![\w/.<-])(?:{folders})/[\w+./*-]+(?![\w<])")
    names = {file.name for file in texts}
    functions = {name for file, text in texts.items() if file.suffix == ".swift" for name in re.findall(r"\bfunc (\w+)", text)}
    for file, text in texts.items():
        if file.suffix == ".md":
            dead = {path for path in inside.findall(text) if not is_there(path) and not is_there(f"{file.parent}/{path}")}
            dead |= (set(SWIFT.findall(text)) - names) | (set(FUNCTION.findall(text)) - functions)
            dead |= dead_relative_paths(file, text)
        else:
            dead = {path for path in PAGE.findall(text) if not is_there(path)}
        yield from (f"{file}: there is no {path}" for path in sorted(dead))
    yield from unnamed_modules(texts)


def git(*arguments: str) -> list[str]:
    return subprocess.run(["git", *arguments], check=True, capture_output=True, text=True).stdout.splitlines()


def main() -> int:
    files = [Path(name) for name in git("ls-files") if not RECORDED.match(name)]
    texts = {file: file.read_text("utf-8", "replace") for file in files if file.is_file() and file.suffix in {".md", *SOURCES}}
    found = [*problems(texts), *dead_commits(texts, git("rev-list", "HEAD"))]
    print("\n".join(found), end="\n" if found else "")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
