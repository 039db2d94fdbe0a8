"""Installs the manual and the examples. Links to installed files are adjusted, and other links become plain text."""

import os
import re
import shutil
import subprocess
from pathlib import Path

# Paths in the checkout, and their installed paths relative to the manual.
PLACES = {
    "docs": "",
    "Examples": "Examples",
    "Clients": "Clients",
    "Sources/Engine/StarlingClient/StarlingClient.docc": "swift",
    "CHANGELOG.md": "CHANGELOG.md",
    "SECURITY.md": "SECURITY.md",
    "LICENSE": "copyright",
}
LINK = re.compile(r"(!?)\[([^\]]*)\]\(([^)#\s]+)(#[^)]*)?\)")


def installed() -> dict[str, str]:
    """Returns the files of the checkout, each with its installed path."""
    listed = subprocess.run(["git", "ls-files", *PLACES], capture_output=True, text=True, check=False).stdout.splitlines()
    # An archive of the sources has no git.
    files = listed or [str(file) for place in PLACES for file in [Path(place), *Path(place).rglob("*")] if file.is_file()]
    found = {}
    for file in files:
        if file.endswith(".png") or "/tests/" in file:
            continue  # The installed manual has no screenshots.
        place = next(place for place in PLACES if file == place or file.startswith(f"{place}/"))
        found[file] = os.path.normpath(f"{PLACES[place]}/{file.removeprefix(place)}".strip("/"))
    return found


def relinked(text: str, page: str, places: dict[str, str]) -> str:
    """Returns a page's text, with its links adjusted to the installed paths."""

    def replace(link: re.Match[str]) -> str:
        picture, words, target, anchor = link[1], link[2], link[3], link[4] or ""
        if "://" in target or target.startswith("mailto:"):
            return link[0]
        wanted = os.path.normpath(f"{Path(page).parent}/{target}")
        if wanted in places:
            place = places[wanted]
        elif beneath := [(file, place) for file, place in places.items() if file.startswith(f"{wanted}/")]:
            file, place = beneath[0]
            place = place.removesuffix(file.removeprefix(wanted)) or "."
        else:
            return "" if picture else words
        return f"{picture}[{words}]({os.path.relpath(place, Path(places[page]).parent)}{anchor})"

    return LINK.sub(replace, text)


def write(folder: Path) -> None:
    places = installed()
    for file, place in places.items():
        target = folder / place
        target.parent.mkdir(parents=True, exist_ok=True)
        if file.endswith(".md"):
            target.write_text(relinked(Path(file).read_text(encoding="utf-8"), file, places), encoding="utf-8")
        else:
            shutil.copyfile(file, target)
        target.chmod(0o644)
