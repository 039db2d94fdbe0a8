"""Says who must hear of what, and who must not. It never asks a server."""

from collections import defaultdict
from dataclasses import dataclass, field
from enum import Enum, IntEnum, StrEnum, auto
from typing import NamedTuple

from .apps import App

HOUR, DAY, WEEK = 3_600, 86_400, 604_800
ADMIN, OWNER = OWNERS = ("ada", "otto")
CARELESS, UNFRIENDLY = "careless", "unfriendly"
CHOIR, BOARD, ALL_MEMBERS = "Choir", "Board", "all members"
# The clock also runs in real time, so the model knows the time of a mail only to within these seconds.
MARGIN = 600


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
    DATES = auto()  # later dates of a series are cancelled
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
class Message(Post):
    """A private message. Its `group` is the recipient's name."""


@dataclass
class Event(Post):
    start: int
    is_on: bool = True
    # Only the newest date of a series is weekly.
    is_weekly: bool = False
    # Whether its reminder comes from an owner's button.
    is_chased: bool = False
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


class Bundle(NamedTuple):
    """Each member gets at most one mail of a kind in its `period`, once its oldest text has been unread for the `delay`."""

    name: str
    period: int
    delay: int


def bundle(post: Post) -> Bundle | None:
    """Each mail about an event goes alone, and at once."""
    if isinstance(post, Event):
        return None
    if isinstance(post, Message):
        return Bundle("hourly", HOUR, 600)
    return Bundle("hourly", HOUR, 0) if post.author in OWNERS else Bundle("daily", DAY, 12 * HOUR)


@dataclass
class Outbox:
    """The texts that wait for one member's hourly or daily mail."""

    # The latest time at which the period after the last mail can end.
    free: int = 0
    # Each post, with the time from which it causes a mail.
    waiting: list[tuple[Post, int]] = field(default_factory=list)

    @property
    def due(self) -> int:
        return max(self.free, min(time for _, time in self.waiting))


def duty(member: Member, channel: Channel, kind: Kind, post: Post) -> Duty:
    def only_if(condition: bool) -> Duty:
        return Duty.MUST if condition else Duty.MUST_NOT

    if isinstance(post, Message):
        return only_if(member.has(channel) and member.name == post.group)
    if not member.has(channel) or post.group not in member.groups or member.name == post.author:
        return Duty.MUST_NOT
    choice = "none" if post.author in member.muted else member.groups[post.group]
    is_notified = choice != "none" if post.author in OWNERS else choice == "all"
    if not isinstance(post, Event) and post.author not in OWNERS:
        return only_if(is_notified and channel != Channel.PAGE)
    if not isinstance(post, Event) or kind == Kind.POST:
        return only_if(is_notified)
    answer = post.answers.get(member.name)
    if kind == Kind.REMINDER:
        return only_if(post.is_on and (is_notified if answer is None else answer == (Answer.MAYBE if post.is_chased else Answer.COMING)))
    if not is_notified and member.name not in post.guests:
        return Duty.MUST_NOT
    # A deleted group leaves no post that an app could list.
    return Duty.MAY if kind == Kind.GONE and channel == Channel.APP else Duty.MUST


class Model:
    def __init__(self, members: list[Member]) -> None:
        self.members = {member.name: member for member in members}
        self.required: set[Hearing] = set()
        self.allowed: set[Hearing] = set()
        self.outboxes: dict[tuple[str, int], Outbox] = defaultdict(Outbox)  # by member and period
        # The bundle and the time of each post that is no event, by its word.
        self.bundled: dict[str, tuple[Bundle, int]] = {}

    def tell(self, kind: Kind, post: Post, now: int = 0) -> None:
        """Only a post that is no event needs the time."""
        if rule := bundle(post):
            self.bundled[post.word] = rule, now
        for member in self.members.values():
            for channel in Channel:
                hearing, owed = Hearing(post.word, kind, member.name, channel), duty(member, channel, kind, post)
                assert hearing not in self.allowed, "the same news twice cannot be told apart"
                if owed != Duty.MUST_NOT:
                    self.allowed.add(hearing)
                if owed == Duty.MUST and rule and channel == Channel.MAIL:
                    self.outboxes[member.name, rule.period].waiting.append((post, now + rule.delay + (MARGIN if rule.delay else 0)))
                elif owed == Duty.MUST:
                    self.required.add(hearing)
        if rule:
            self.send_bundles(now)

    def next_bundle(self) -> int | None:
        return min((outbox.due for outbox in self.outboxes.values() if outbox.waiting), default=None)

    def send_bundles(self, now: int) -> None:
        """Requires the mails that are due, with the texts that their readers still want and may read."""
        for (name, period), outbox in self.outboxes.items():
            if outbox.waiting and outbox.due <= now:
                # A new message need not go along with an owner's post.
                later = [one for one in outbox.waiting if isinstance(one[0], Message) and now < one[1]]
                posts = [post for post, time in outbox.waiting if (post, time) not in later]
                posts = [post for post in posts if duty(self.members[name], Channel.MAIL, Kind.POST, post) == Duty.MUST]
                self.required |= {Hearing(post.word, Kind.POST, name, Channel.MAIL) for post in posts}
                outbox.waiting, outbox.free = later, now + period + MARGIN

    def postpone_bundles(self, now: int) -> None:
        """After the provider has held mails back, their hour may count from their arrival."""
        for name in self.members:
            self.outboxes[name, HOUR].free = now + HOUR + MARGIN

    def read(self, name: str) -> None:
        """The member has read everything, so the waiting texts need no mail."""
        for period in (HOUR, DAY):
            self.outboxes[name, period].waiting = []

    def withdraw(self, name: str, posts: list[Post]) -> None:
        """The member has left, unsubscribed or read them while the mails about these posts were waiting."""
        waiting = {Hearing(post.word, Kind.POST, name, Channel.MAIL) for post in posts}
        self.required -= waiting
        self.allowed -= waiting
