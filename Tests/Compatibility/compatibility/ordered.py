"""The differences that are ordered: `differences.json` lists them, each with its reason. All others are failures."""

import re

from . import recorded
from .comparison import short

FILE = "differences.json"


class Ordered:
    """A list of objects: `file` (the recording), `where` (`*` stands for anything), `is` (as a failure says it) and `reason`."""

    def __init__(self, entries):
        for entry in entries:
            missing = {"file", "where", "is", "reason"} - {key for key, text in entry.items() if text}
            if missing:
                raise ValueError(f"{FILE}: an entry has no {', '.join(sorted(missing))}: {entry}")
        self.entries = entries

    @classmethod
    def read(cls):
        """Those of this project."""
        return cls(recorded.read(FILE))

    def has(self, file, difference):
        """Whether a difference from a recording is ordered."""
        return any(entry["file"] == file and fits(entry, difference) for entry in self.entries)

    def are_exactly(self, file, answer, differences):
        """Whether all differences of an answer are ordered, and each entry that names this answer occurs."""
        named = [entry for entry in self.entries if entry["file"] == file and entry["where"].startswith(f"{answer}.")]
        all_occur = all(any(fits(entry, difference) for difference in differences) for entry in named)
        return all_occur and all(self.has(file, difference) for difference in differences)

    def judge(self, file, differences):
        """Sentences: each difference from a recording that is not ordered, then each ordered one that does not occur."""
        entries = [entry for entry in self.entries if entry["file"] == file]
        occurred = set()
        for difference in differences:
            fitting = {number for number, entry in enumerate(entries) if fits(entry, difference)}
            occurred |= fitting
            if not fitting:
                yield str(difference)
        for number, entry in enumerate(entries):
            if number not in occurred:
                yield f"{entry['where']}: {FILE} says that this is {entry['is']}, which it is not: remove the entry"


def fits(entry, difference):
    """Whether an entry orders this very difference."""
    pattern = ".*".join(map(re.escape, entry["where"].split("*")))
    return re.fullmatch(pattern, difference.where, re.DOTALL) is not None and entry["is"] == short(difference.now)
