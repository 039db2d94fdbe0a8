"""The people, topics and groups of the test, and the readers whom an author chooses.

The model follows docs/people/who-can-read.md. It never parses a text and never asks the server: a choice comes first, and the text is
made from it. So it cannot share a mistake with the server's scanner.
"""

from dataclasses import dataclass

VISITOR = "a visitor"
AUTHOR, FRIEND, FOLLOWER, TOPIC_READER = "ada", "_ivy_", "fay", "bob_lee"
# No post is ever addressed to this member, whose name is the beginning of most others.
NAMESAKE = "bob"
MEMBERS = frozenset({AUTHOR, FRIEND, FOLLOWER, TOPIC_READER, NAMESAKE})

# Each remote person has their own instance, so a delivery has exactly one reader.
REMOTE_FOLLOWER = "fan@f.example"
REMOTE = frozenset({REMOTE_FOLLOWER, "bob_lee@b.example", "bob_@c.example", "bob.lee-x@d.example", "bob@bücher.example"})
EVERYBODY = MEMBERS | REMOTE | {VISITOR}
ADDRESSEES = sorted(REMOTE - {REMOTE_FOLLOWER} | {FRIEND, TOPIC_READER})
# They follow both writers.
FOLLOWERS = frozenset({AUTHOR, FRIEND, FOLLOWER, REMOTE_FOLLOWER})
WRITERS = (AUTHOR, FRIEND)

OPEN_TOPIC = "board"
# The writers may read this private topic, but not post there.
READ_ONLY_TOPIC = "minutes"
# The private topics, and their readers besides the writers.
TOPICS: dict[str, set[str]] = {
    "board_only": {TOPIC_READER},
    "2027": {TOPIC_READER},
    "r&d": {TOPIC_READER},
    "board-2": {TOPIC_READER},
    "łódź": {FOLLOWER},
    "ελλάδα": set(),
    READ_ONLY_TOPIC: {TOPIC_READER},
}
# The writers have left this group.
LEFT_GROUP = "!band"
OPEN_GROUP, BUILT_IN_GROUP = "!walks", "!everybody"
# Of the writers, only the author may post in this group.
OWNERS_GROUP = "!notices"
# The groups, and their readers besides the writers. One has the name of the open topic, which must stay open.
GROUPS: dict[str, set[str]] = {
    f"!{OPEN_TOPIC}": {TOPIC_READER},
    "!book-club": {TOPIC_READER},
    "!café": {FOLLOWER},
    OPEN_GROUP: set(MEMBERS),
    BUILT_IN_GROUP: set(MEMBERS),
    LEFT_GROUP: {TOPIC_READER},
    OWNERS_GROUP: {TOPIC_READER},
}


@dataclass(frozen=True)
class Choice:
    """All that an author has said about a post's readers. If that names two audiences, a reader must be in both."""

    visibility: str
    author: str = AUTHOR
    named: frozenset[str] = frozenset()
    is_members_only: bool = False
    # Private topics and groups.
    topics: frozenset[str] = frozenset()

    @property
    def readers(self) -> frozenset[str]:
        readers = {"private": FOLLOWERS | self.named, "direct": self.named}.get(self.visibility, EVERYBODY)
        # Apps know a group's post as followers-only, so that visibility means the whole group.
        if self.visibility == "private" and self.topics:
            readers = MEMBERS
        if self.is_members_only:
            readers &= MEMBERS
        for topic in self.topics:
            readers &= {*WRITERS, *(TOPICS | GROUPS)[topic]}
        return readers | {self.author}

    @property
    def recipients(self) -> frozenset[str]:
        """The readers who must get the post. Other instances may fetch it, but it is not sent to them."""
        return self.readers - (REMOTE - FOLLOWERS - self.named)

    @property
    def is_open(self) -> bool:
        return self.readers == EVERYBODY

    @property
    def has_conflict(self) -> bool:
        # An open group has more readers than the author has followers.
        if self.visibility == "private" and self.topics & {OPEN_GROUP, BUILT_IN_GROUP}:
            return True
        return len(self.topics) > 1 or bool({READ_ONLY_TOPIC, LEFT_GROUP} & self.topics) or not self.named <= self.readers

    @property
    def readers_at_new_site(self) -> frozenset[str]:
        """After an import there, equal names of people and topics mean nothing. Members and followers are those of the new site."""
        if self.topics == {BUILT_IN_GROUP} and self.visibility != "direct":
            return MEMBERS
        return Choice("direct" if self.topics else self.visibility, is_members_only=self.is_members_only).readers

    def __str__(self) -> str:
        limits = ["members only"] * self.is_members_only + [f"in {topic}" for topic in sorted(self.topics)]
        return ", ".join([self.visibility, *limits, *(f"to {name}" for name in sorted(self.named))])
