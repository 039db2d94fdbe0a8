"""Says what must survive, and who may read it. It is pure, and knows nothing about faults.

Members make one change at a time, so the acknowledged changes have one order. A change without an acknowledgement may take effect at any
later time, or never. A response is right if some position in that order explains it, and its server was not already beyond that position.
After the loss of all disks, one position must explain the whole restored site.
"""

import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import combinations
from typing import Literal

AUTHORS = ("ann", "cat")
# Both authors can block this member. Until then, all members follow both authors.
FOLLOWER = "bob"
# The title of a private group. All members are in it, until the follower leaves or is removed.
GROUP = "Choir"

Kind = Literal["write", "delete", "block", "leave", "sign out", "answer", "add job"]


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
    # The post, the author who blocks, the group, the session that ends, the event, or the job.
    subject: Post | str


@dataclass(frozen=True)
class Floor:
    """A server has at least the acknowledged changes up to `position`, and `changes`."""

    position: int = 0
    changes: frozenset[Change] = frozenset()

    def __or__(self, other: "Floor") -> "Floor":
        return Floor(max(self.position, other.position), self.changes | other.changes)


@dataclass(frozen=True)
class Observation:
    """A part of a response, the changes that concern it, and a test of whether some of these changes lead to it."""

    outcome: str
    history: list[Change]
    fits: Callable[[frozenset[Change]], bool]


def readable_version(post: Post, reader: str | None, applied: frozenset[Change]) -> int | None:
    """The version that a member or visitor gets, given the applied changes that concern this post and reader."""
    audience = {"public": (*AUTHORS, FOLLOWER, None), "direct": AUTHORS}.get(post.visibility, (*AUTHORS, FOLLOWER))
    if reader not in audience or any(change.kind in ("delete", "block", "leave") for change in applied):
        return None
    return max((change.position for change in applied), default=None)


@dataclass
class Model:
    changes: list[Change] = field(default_factory=list)
    # The time of each acknowledgement, in seconds since 1970.
    acknowledged: dict[Change, float] = field(default_factory=dict)
    # A restore has dropped these changes. Their positions stay taken, so that no two histories have the same text.
    lost: set[Change] = field(default_factory=set)

    def begin(self, kind: Kind, subject: Post | str) -> Change:
        self.changes.append(Change(len(self.changes) + 1, kind, subject))
        return self.changes[-1]

    def acknowledge(self, change: Change, time: float = 0) -> None:
        self.acknowledged[change] = time

    def latest(self, before: float = math.inf) -> Floor:
        """The floor of a linearizable read that begins now, or at an earlier time."""
        return Floor(max((change.position for change, time in self.acknowledged.items() if time < before), default=0))

    def history(self, *subjects: Post | str) -> list[Change]:
        return [change for change in self.changes if change.subject in subjects and change not in self.lost]

    def is_settled(self, post: Post) -> bool:
        """Whether a post certainly exists, with a known text. Only then may it change, or a late edit could overtake a newer one."""
        history = self.history(post)
        return bool(history) and all(change.kind == "write" and change in self.acknowledged for change in history)

    def observe_post(self, post: Post, reader: str | None, version: int | None) -> Observation:
        """The version that a reader got, or None for no post."""
        barriers = (post.author, GROUP) if post.visibility == "group" else (post.author,)
        history = self.history(post, *barriers) if reader == FOLLOWER else self.history(post)
        outcome = f"{reader or 'a visitor'} {'did not get' if version is None else f'got version {version} of'} {post}"
        return Observation(outcome, history, lambda applied: readable_version(post, reader, applied) == version)

    def observe_session(self, session: str, is_accepted: bool) -> Observation:
        outcome = f"the token of {session} was {'accepted' if is_accepted else 'refused'}"
        return Observation(outcome, self.history(session), lambda applied: is_accepted != bool(applied))

    def check_post(self, floor: Floor, post: Post, reader: str | None, version: int | None) -> Floor:
        """Checks the version that a reader got, or None for no post. Returns what that proves about the server.

        `floor` must be from before the request.
        """
        proof = self.explain(floor, self.observe_post(post, reader, version))
        # A server may refuse as soon as it has the change, even if its index still lacks earlier ones.
        return Floor(0, proof.changes) if version is None else proof

    def check_session(self, floor: Floor, session: str, is_accepted: bool) -> Floor:
        return Floor(0, self.explain(floor, self.observe_session(session, is_accepted)).changes)

    def explain(self, floor: Floor, seen: Observation) -> Floor:
        if views := [view for view in self.views(floor, seen.history) if seen.fits(view.changes)]:
            return Floor(min(view.position for view in views), frozenset.intersection(*(view.changes for view in views)))
        reached = max([floor.position, *(change.position for change in floor.changes)])
        was_right = any(seen.fits(view.changes) for view in self.views(Floor(), seen.history))
        reason = f"that is the past, since change {reached} was due" if was_right else "that was never right"
        raise Violation(f"{seen.outcome}: {reason}. Changes: {self.steps(seen.history)}")

    def steps(self, history: list[Change]) -> str:
        return ", ".join(f"{one.position} {one.kind}{'' if one in self.acknowledged else ' (unanswered)'}" for one in history) or "none"

    def views(self, floor: Floor, history: list[Change]) -> Iterator[Floor]:
        """Each part of a history that a server at or above the floor can have applied."""
        required = floor.changes.intersection(history)
        for position in {floor.position, *(change.position for change in history if change.position > floor.position)}:
            yield from (Floor(position, applied) for applied in self.parts(history, position) if required <= applied)

    def parts(self, history: list[Change], position: int) -> Iterator[frozenset[Change]]:
        """Each part of a history that a server at exactly this position can have applied."""
        begun = frozenset(change for change in history if change.position <= position)
        unanswered = [change for change in begun if change not in self.acknowledged]
        for count in range(len(unanswered) + 1):
            yield from (begun.difference(missing) for missing in combinations(unanswered, count))

    def check_prefix(self, floor: Floor, site: list[Observation]) -> int:
        """Checks that one position explains all observations of a restored site, and is not below the floor. Returns the last such one."""
        unexplained = {
            position: [seen for seen in site if not any(map(seen.fits, self.parts(seen.history, position)))]
            for position in range(len(self.changes), -1, -1)
        }
        best = min(unexplained, key=lambda position: len(unexplained[position]))
        if unexplained[best]:
            examples = "; ".join(f"{seen.outcome} (changes: {self.steps(seen.history)})" for seen in unexplained[best][:3])
            raise Violation(f"the restored site never existed. It is closest to change {best}, but {examples}")
        if best < floor.position:
            raise Violation(f"the restored site ends at change {best} of {len(self.changes)}, but change {floor.position} was due")
        return best

    def lose_after(self, position: int) -> None:
        self.lost.update(self.changes[position:])
        self.acknowledged = {change: time for change, time in self.acknowledged.items() if change not in self.lost}
