"""Records what was written and who has read it, and judges that by the model.

Each text has a marker, a word that occurs nowhere else. Somebody has read a text if any response or delivery to them has its marker.
"""

import re
from collections import Counter
from dataclasses import dataclass, field

from .model import Choice

MARKER = re.compile(r"zq\d+x\d+qz")


@dataclass
class Log:
    """The steps and faults of one story."""

    number: int
    steps: list[str] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)


@dataclass
class Post:
    marker: str
    choice: Choice
    log: Log
    id: str = ""
    # The readers who must get it.
    expected: frozenset[str] = frozenset()
    read_by: set[str] = field(default_factory=set)


class Ledger:
    def __init__(self) -> None:
        self.logs: list[Log] = []
        self.posts: dict[str, Post] = {}
        # By kind of step: how often it was tried, and how often it reached a chosen reader.
        self.tried: Counter[str] = Counter()
        self.worked: Counter[str] = Counter()

    def new_log(self) -> Log:
        self.logs.append(Log(len(self.logs) + 1))
        return self.logs[-1]

    def new_post(self, choice: Choice, log: Log) -> Post:
        marker = f"zq{log.number}x{sum(post.log is log for post in self.posts.values())}qz"
        self.posts[marker] = Post(marker, choice, log)
        return self.posts[marker]

    def posts_in(self, text: str) -> list[Post]:
        return [self.posts[marker] for marker in sorted(set(MARKER.findall(text)))]

    def saw(self, reader: str, place: str, text: str) -> None:
        for post in self.posts_in(text):
            if reader not in post.choice.readers | post.read_by:
                post.log.faults.append(f"LEAK: {reader} reads {post.marker} ({place})")
            post.read_by.add(reader)

    def count(self, kind: str, *, has_worked: bool) -> None:
        self.tried[kind] += 1
        self.worked[kind] += has_worked

    def close(self) -> None:
        """A server must not pass by refusing or hiding everything."""
        for post in self.posts.values():
            if not post.log.faults and (missing := post.expected - post.read_by):
                post.log.faults.append(f"LOST: {post.marker} does not reach {', '.join(sorted(missing))}")
        rare = [kind for kind, count in self.tried.items() if self.worked[kind] * 4 < count]
        self.new_log().faults += [f"RARE: '{kind}' worked in {self.worked[kind]} of {self.tried[kind]} steps" for kind in rare]
