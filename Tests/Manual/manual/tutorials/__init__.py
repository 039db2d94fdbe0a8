"""The steps of the tutorials that happen in a browser or in the demo's terminal."""

import re

from ..pages import ROOT


def steps(tutorial):
    """The text of each numbered step, by its number."""
    text = (ROOT / f"docs/tutorials/{tutorial}.md").read_text(encoding="utf-8")
    return {int(number): step for number, step in re.findall(r"^## (\d)\. (.*?)(?=^## |\Z)", text, re.MULTILINE | re.DOTALL)}
