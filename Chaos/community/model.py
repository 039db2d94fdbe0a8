"""Says what must survive, and who may read it. It is pure, and knows nothing about faults.

Members make one change at a time, so the acknowledged changes have one order. A change without an acknowledgement may take effect at any
later time, or never. A response is right if some position in that order explains it, and its server was not already beyond that position.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import combinations
from typing import Literal

AUTHORS = ("ann", "cat")
# Both authors can block this member. Until then, all members follow both authors.
FOLLOWER = "bob"
# The title of a private group. All members are in it, until the follower leaves or is removed.
GROUP = "Choir"

Kind = Literal["write", "delete", "block", "leave", "sign out"]


class Violation(Exception):
    """A server has broken a promise."""


@dataclass(frozen=True)
class Post:
    number: int
    author: str
    # A direct post is for both authors. A post in the group has the visibility "group".
    visibility: str

    def __str__(self) -> str:
        return f"{self.author}'s {self.visibility} post {self.number}"


@dataclass(frozen=True)
class Change:
    """A write creates or edits a post, and its position is the version of the text."""

    position: int
    kind: Kind
    # The post, the author who blocks, the group, or the session that ends.
    subject: Post | str


@dataclass(frozen=True)
class Floor:
    """A server has at least the acknowledged changes up to `position`, and `changes`."""

    position: int = 0
    changes: frozenset[Change] = frozenset()

    def __or__(self, other: "Floor") -> "Floor":
        return Floor(max(self.position, other.position), self.changes | other.changes)


def readable_version(post: Post, reader: str | None, applied: frozenset[Change]) -> int | None:
    """The version that a member or visitor gets, given the applied changes that concern this post and reader."""
    audience = {"public": (*AUTHORS, FOLLOWER, None), "direct": AUTHORS}.get(post.visibility, (*AUTHORS, FOLLOWER))
    if reader not in audience or any(change.kind in ("delete", "block", "leave") for change in applied):
        return None
    return max((change.position for change in applied), default=None)


@dataclass
class Model:
    changes: list[Change] = field(default_factory=list)
    acknowledged: set[Change] = field(default_factory=set)

    def begin(self, kind: Kind, subject: Post | str) -> Change:
        self.changes.append(Change(len(self.changes) + 1, kind, subject))
        return self.changes[-1]

    def acknowledge(self, change: Change) -> None:
        self.acknowledged.add(change)

    def latest(self) -> Floor:
        """The floor of a linearizable read that begins now."""
        return Floor(max((change.position for change in self.acknowledged), default=0))

    def history(self, *subjects: Post | str) -> list[Change]:
        return [change for change in self.changes if change.subject in subjects]

    def is_settled(self, post: Post) -> bool:
        """Whether a post certainly exists, with a known text. Only then may it change, or a late edit could overtake a newer one."""
        history = self.history(post)
        return bool(history) and all(change.kind == "write" and change in self.acknowledged for change in history)

    def check_post(self, floor: Floor, post: Post, reader: str | None, version: int | None) -> Floor:
        """Checks the version that a reader got, or None for no post. Returns what that proves about the server.

        `floor` must be from before the request.
        """
        barriers = (post.author, GROUP) if post.visibility == "group" else (post.author,)
        history = self.history(post, *barriers) if reader == FOLLOWER else self.history(post)
        outcome = f"{reader or 'a visitor'} {'did not get' if version is None else f'got version {version} of'} {post}"
        proof = self.explain(outcome, floor, history, lambda applied: readable_version(post, reader, applied) == version)
        # A server may refuse as soon as it has the change, even if its index still lacks earlier ones.
        return Floor(0, proof.changes) if version is None else proof

    def check_session(self, floor: Floor, session: str, is_accepted: bool) -> Floor:
        outcome = f"the token of {session} was {'accepted' if is_accepted else 'refused'}"
        return Floor(0, self.explain(outcome, floor, self.history(session), lambda applied: is_accepted != bool(applied)).changes)

    def explain(self, outcome: str, floor: Floor, history: list[Change], fits: Callable[[frozenset[Change]], bool]) -> Floor:
        if views := [view for view in self.views(floor, history) if fits(view.changes)]:
            return Floor(min(view.position for view in views), frozenset.intersection(*(view.changes for view in views)))
        reached = max([floor.position, *(change.position for change in floor.changes)])
        was_right = any(fits(view.changes) for view in self.views(Floor(), history))
        reason = f"that is the past, since change {reached} was due" if was_right else "that was never right"
        steps = ", ".join(f"{one.position} {one.kind}{'' if one in self.acknowledged else ' (unanswered)'}" for one in history)
        raise Violation(f"{outcome}: {reason}. Changes: {steps or 'none'}")

    def views(self, floor: Floor, history: list[Change]) -> Iterator[Floor]:
        """Each part of a history that a server at or above the floor can have applied."""
        required = floor.changes.intersection(history)
        for position in {floor.position, *(change.position for change in history if change.position > floor.position)}:
            begun = frozenset(change for change in history if change.position <= position)
            unanswered = begun - self.acknowledged
            for count in range(len(unanswered) + 1):
                for missing in combinations(unanswered, count):
                    if required <= (applied := begun.difference(missing)):
                        yield Floor(position, applied)
