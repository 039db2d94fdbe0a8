"""What script/bench taps and its phone both know."""

from typing import NamedTuple

FIRST_VISIT, REPEATED_VISIT, TAP_AT_ONCE = "first visit", "repeated visit", "a tap at once"
TAP, GROUP = "a tap after reading", "opening a group after reading"
ANSWER, ANSWER_ON_ITS_PAGE = "answering an event, until it is stored", "the same on the event's page"
LIKE, MESSAGE = "a like, until it is stored", "a message, until it is stored"


class Visit(NamedTuple):
    site: str  # the URL of the slow link
    key_hash: str  # of the site's certificate
    cookies: dict[str, str]
    reading_seconds: float
    slowdown: float  # of the processor
    group: str  # a path
    conversation: str  # a path
    events: list[str]  # the ids of two events in the group
    coming: int  # people, at each of them
    post: str  # an id
    message: str
