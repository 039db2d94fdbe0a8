"""Says who must hear of what, and who must not. It never asks a server."""

from dataclasses import dataclass, field
from enum import Enum, IntEnum, StrEnum, auto
from typing import NamedTuple

from .apps import App

HOUR, DAY, WEEK = 3_600, 86_400, 604_800
ADMIN, OWNER = OWNERS = ("ada", "otto")
CARELESS, UNFRIENDLY = "careless", "unfriendly"
CHOIR, BOARD, ALL_MEMBERS = "Choir", "Board", "all members"


class Channel(StrEnum):
    PAGE = auto()
    APP = auto()
    PUSH = auto()
    MAIL = auto()


class Kind(StrEnum):
    POST = auto()  # also a new event, or an announcement
    MOVED = auto()
    CANCELLED = auto()
    REINSTATED = auto()
    REMINDER = auto()
    GONE = auto()  # the event has vanished with its group
    EDITED = auto()  # no story changes an event's words, so nobody may hear this


class Duty(Enum):
    MUST = auto()
    MAY = auto()
    MUST_NOT = auto()


class Answer(IntEnum):
    COMING = 0
    MAYBE = 1
    NOT_COMING = 2


@dataclass
class Member:
    name: str
    uses_pages: bool = False
    app: App | None = None
    gets_mail: bool = False
    language: str = "en"
    answers: bool = True
    mutes_replies: bool = False
    muted: tuple[str, ...] = ()
    # The member's groups, each with the posts that should notify: all, owners or none.
    groups: dict[str, str] = field(default_factory=lambda: {CHOIR: "all", ALL_MEMBERS: "owners"})

    def has(self, channel: Channel) -> bool:
        has_phone = bool(self.app and self.app.alerts)
        return {Channel.PAGE: self.uses_pages, Channel.APP: bool(self.app), Channel.PUSH: has_phone, Channel.MAIL: self.gets_mail}[channel]


@dataclass
class Post:
    word: str  # no other post has it
    author: str
    group: str


@dataclass
class Event(Post):
    start: int
    is_on: bool = True
    # Only the newest date of a series is weekly.
    is_weekly: bool = False
    answers: dict[str, Answer] = field(default_factory=dict)
    # Also has those whose answers were for another day.
    guests: set[str] = field(default_factory=set)

    @property
    def reminder(self) -> int:
        """All posts, moves and answers come more than 30 hours ahead."""
        return self.start - DAY

    @property
    def end(self) -> int:
        return self.start + 3 * HOUR

    @property
    def title_word(self) -> str:
        """The dates of a series share it. In the model, each later week adds a plus."""
        return self.word.rstrip("+")

    def next_date(self) -> "Event":
        self.is_weekly = False
        return Event(self.word + "+", self.author, self.group, self.start + WEEK, is_weekly=True)

    def answer(self, name: str, answer: Answer) -> None:
        self.answers[name] = answer
        self.guests.add(name)

    def move(self, start: int) -> None:
        if start // DAY != self.start // DAY:
            self.answers.clear()
        self.start = start


class Hearing(NamedTuple):
    """One piece of news, at one member, by one channel."""

    word: str
    kind: Kind
    name: str
    channel: Channel


def duty(member: Member, channel: Channel, kind: Kind, post: Post) -> Duty:
    def only_if(condition: bool) -> Duty:
        return Duty.MUST if condition else Duty.MUST_NOT

    if not member.has(channel) or post.group not in member.groups or member.name == post.author:
        return Duty.MUST_NOT
    choice = "none" if post.author in member.muted else member.groups[post.group]
    is_notified = choice != "none" if post.author in OWNERS else choice == "all"
    if not isinstance(post, Event) and post.author not in OWNERS:
        return only_if(is_notified and channel in (Channel.APP, Channel.PUSH))
    if not isinstance(post, Event) or kind == Kind.POST:
        return only_if(is_notified)
    answer = post.answers.get(member.name)
    if kind == Kind.REMINDER:
        return only_if(post.is_on and (is_notified if answer is None else answer == Answer.COMING))
    if not is_notified and member.name not in post.guests:
        return Duty.MUST_NOT
    # A deleted group leaves no post that an app could list.
    return Duty.MAY if kind == Kind.GONE and channel == Channel.APP else Duty.MUST


class Model:
    def __init__(self, members: list[Member]) -> None:
        self.members = {member.name: member for member in members}
        self.required: set[Hearing] = set()
        self.allowed: set[Hearing] = set()

    def tell(self, kind: Kind, post: Post) -> None:
        for member in self.members.values():
            for channel in Channel:
                hearing, owed = Hearing(post.word, kind, member.name, channel), duty(member, channel, kind, post)
                assert hearing not in self.allowed, "the same news twice cannot be told apart"
                if owed != Duty.MUST_NOT:
                    self.allowed.add(hearing)
                if owed == Duty.MUST:
                    self.required.add(hearing)

    def withdraw(self, name: str, posts: list[Post]) -> None:
        """The member has left or unsubscribed while the mails about these posts were waiting."""
        waiting = {Hearing(post.word, Kind.POST, name, Channel.MAIL) for post in posts}
        self.required -= waiting
        self.allowed -= waiting
