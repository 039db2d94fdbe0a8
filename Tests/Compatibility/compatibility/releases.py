"""The releases, as `releases.txt` lists them. Checks never look for recordings in a folder, where a missing one would go unnoticed."""

import re
import sys
from collections.abc import Iterable, Iterator

from . import recorded

FILE, MANUAL = "releases.txt", "docs/administration/upgrade.md"
# The kind of the seeded log. All other kinds are clusters.
LOG = "operations"
Kinds = dict[str, list[str]]


def kinds() -> Kinds:
    """The kinds of recordings that each release must have, by its commit."""
    found: Kinds = {}
    so_far: list[str] = []
    for commit, *added in map(str.split, recorded.read_lines(FILE)):
        found[commit] = so_far = so_far + added
    return found


def commits() -> list[str]:
    """Oldest first."""
    return list(kinds())


def latest() -> str:
    """Only this release's surface is recorded."""
    return commits()[-1]


def clusters() -> list[str]:
    """The names of all recorded clusters."""
    return [f"{commit}-{kind}" for commit, listed in kinds().items() for kind in listed if kind != LOG]


def in_manual(text: str) -> list[str]:
    """The commits in the manual's table of releases. Only its last row, the next release, may have none."""
    rows = re.findall(r"^\| \d+\.\d[^|]*\|([^|]*)\|", text.partition("\n## Releases\n")[2], re.MULTILINE)
    found = [cell.strip(" `") for cell in rows]
    return found if all(found[-1:]) else found[:-1]


def problems(listed: Kinds, manual: str, files: Iterable[str]) -> Iterator[str]:
    """Compares the list with the manual's text, and with the names of the files in `data/`."""
    if (named := in_manual(manual)) != list(listed):
        yield f"{MANUAL} names the releases {named}, but {FILE} has {list(listed)}"
    expected = {f"{commit}-{LOG}.tar.xz" for commit in listed}
    for commit, its_kinds in listed.items():
        expected |= {f"{commit}-{kind}.{form}.xz" for kind in its_kinds if kind != LOG for form in ("tar", "json")}
    present = set(files)
    yield from (f"data/{name} is missing" for name in sorted(expected - present))
    yield from (f"data/{name} would not be checked, because {FILE} does not list it" for name in sorted(present - expected))


def require_all() -> None:
    """Ends the program unless the list, the manual and `data/` agree."""
    manual = (recorded.HERE.parent.parent / MANUAL).read_text(encoding="utf-8")
    if found := list(problems(kinds(), manual, (file.name for file in (recorded.HERE / "data").iterdir()))):
        sys.exit("\n".join(f"Tests/Compatibility: {problem}" for problem in found))
