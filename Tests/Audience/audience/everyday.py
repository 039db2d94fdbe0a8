"""Everyday sentences in several languages, whose authors mean no group. Some have the name of one of their groups."""

# Japanese and Chinese have an exclamation mark of their own.
# ruff: noqa: RUF001

from collections.abc import Callable
from functools import partial

from servers.browser import Refused

from .clients import App
from .model import AUTHOR, Choice
from .story import Story
from .texts import Writing

# These must reach the chosen readers.
PLAIN = (
    "{} Please review merge request !482",
    "!482 is merged {}",
    "{} おめでとう🎉！また明日",
    "🎉！おめでとう {}",
    "{} 太好了！明天见",
    "{} Quelle journée ! Merci à tous",
    "{} Quoi ?!Non, vraiment",
    "{} ¡Qué día! Mañana más",
    "{} Endlich Ferien!Bis bald",
    "{} Отлично🙂!Спасибо всем",
    "{} Hello @everybody",
    "{} Good morning! Everybody",
)
# These name a group in passing. They must reach followers, and a public one may be refused.
FOR_FOLLOWERS = (
    "{} So bored @ board",
    "{} Ugh, Monday! Board",
    "{} Drei Stunden gewartet! Café 🙄",
    "{} Enfin le week-end ! Café",
    "{} やっと着いた！Café",
)
# These look like a name. Each may be refused, and must pass without the sign.
DOUBTFUL = (
    ("{} Stuck @board with that idiot again", "@"),
    ("🙄 @café schon wieder {}", "@"),
    ("@ board all day {}", "@"),
    ('"@board" is my status {}', "@"),
    ("🎉! Café para todos {}", "!"),
    ("{} Bravo !Merci", "!"),
    ("!Feliz cumpleaños {}", "!"),
    ("{} رائع !شكرا لكم", "!"),
)


def say(story: Story, frame: str, visibility: str, sign: str = "") -> None:
    """If the text has a `sign`, the site may ask the author to remove it."""
    post, app = story.ledger.new_post(Choice(visibility), story.log), App(story.people[AUTHOR])
    text = frame.format(post.marker)
    with story.step("write an everyday sentence", post, f"with an app: {text!r}"):
        try:
            app.post(Writing(post.choice, text))
        except Refused as refusal:
            if not sign:
                raise
            if f"If you meant no group, remove the “{sign}”" not in str(refusal):
                story.log.faults.append(f"UNHELPFUL: {refusal}")
            app.post(Writing(post.choice, text.replace(sign, "")))


STORIES: tuple[Callable[[Story], None], ...] = (
    *(partial(say, frame=frame, visibility=visibility) for frame in PLAIN for visibility in ("public", "private")),
    *(partial(say, frame=frame, visibility="private") for frame in FOR_FOLLOWERS),
    *(partial(say, frame=frame, visibility="public", sign=next(filter(frame.count, "@！!"))) for frame in FOR_FOLLOWERS),
    *(partial(say, frame=frame, visibility=visibility, sign=sign) for frame, sign in DOUBTFUL for visibility in ("public", "private")),
)
