"""Reads pages: their blocks of code, links and headings."""

import re
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
# The languages of the blocks that are run. Other blocks show files and responses.
RUN = ("sh", "python", "javascript")
NOTES = ("", "background", "quiet", "fails", "soon", "types: ", "not run: ")
# The pages for contributors are left out, because script/test and script/verify run their commands.
MANUAL = (
    "README.md",
    "docs/README.md",
    "docs/first-steps.md",
    "docs/lessons.md",
    "docs/lab-scripts.md",
    "docs/tutorials",
    "docs/people",
    "docs/reference",
    "docs/administration",
    "docs/programming",
)
FENCE = re.compile(r"^```(.*)\n((?:.*\n)*?)```$|^<!-- (sh|python)(.*)\n((?:.*\n)*?)-->$", re.MULTILINE)


class Block(NamedTuple):
    """A piece of code on a page."""

    line: int
    language: str
    note: str
    text: str

    @property
    def runs(self):
        """Whether the test runs it. Pieces of Swift are built by `ArticleTests`, and whole programs are in Examples, too."""
        is_program = self.language in RUN or (self.language == "swift" and self.text.startswith("import "))
        return is_program and not self.note.startswith("not run: ")


def every_page():
    """All that people read."""
    return [*sorted(ROOT.glob("*.md")), ROOT / "Benchmarks/README.md", *sorted((ROOT / "docs").rglob("*.md"))]


def chosen(places):
    """Pages of the manual that are named, or lie in folders that are named; all of them if nothing is."""
    manual = [page for page in every_page() if page.relative_to(ROOT).as_posix().startswith(MANUAL)]
    if not places:
        return manual
    wanted = [Path(place).resolve() for place in places]
    return [page for page in manual if any(page == place or place in page.parents for place in wanted)]


def blocks(page):
    """All blocks in their order."""
    text = page.read_text(encoding="utf-8")
    for found in FENCE.finditer(text):
        shown, code, hidden, note, hidden_code = found.groups()
        language, _, rest = (shown if hidden is None else hidden + note).partition(" ")
        yield Block(text.count("\n", 0, found.start()) + 1, language, rest.strip(), code if hidden is None else hidden_code)


def wrong_outputs(page, printed):
    """Yields the lines of `text output` blocks that the block before them did not print. `printed` has each block's output by its line."""
    lines = iter(())
    for block in blocks(page):
        if block.runs:
            lines = iter(printed.get(block.line, "").splitlines())
        elif (block.language, block.note) == ("text", "output"):
            for shown in filter(str.strip, block.text.splitlines()):
                pattern = ".*".join(r"\s+".join(map(re.escape, part.split())) for part in shown.split("…"))
                if shown.strip() != "…" and not any(re.fullmatch(pattern, line.strip()) for line in lines):
                    yield f"line {block.line}: nothing has printed {shown!r}"
                    break


def wrong_notes(page):
    """Yields what nobody could run, or understand."""
    for block in blocks(page):
        if not block.language:
            yield f"line {block.line}: a block says what it is: ```sh, ```text"
        elif block.language in RUN and not any(block.note == note or (note[-1:] == " " and block.note.startswith(note)) for note in NOTES):
            yield f"line {block.line}: what is '{block.note}'?"


def anchors(page):
    """The headings, as links name them."""
    text = FENCE.sub("", page.read_text(encoding="utf-8"))
    for heading in re.findall(r"^#+ (.*)$", text, re.MULTILINE):
        yield re.sub(r"[^\w\- ]", "", re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading).lower()).replace(" ", "-")
    yield from re.findall(r'<a id="([^"]+)"', text)


def broken_links(page):
    """Yields links that lead nowhere."""
    text = re.sub(r"`[^`\n]*`", "", FENCE.sub("", page.read_text(encoding="utf-8")))
    for link in re.findall(r"\]\(([^)\s]+)\)", text):
        if re.match(r"[a-z]+:", link):
            continue
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        if not target.exists():
            yield f"{link}: there is no such file"
        elif anchor and anchor not in anchors(target):
            yield f"{link}: there is no such heading"
