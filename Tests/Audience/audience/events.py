"""The copy of an event and the next date of a series have the readers of the original."""

from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import partial

from servers import wait_until

from .ledger import Post
from .model import AUTHOR, OPEN_GROUP
from .round_trips import CHOICES, GROUP, event
from .story import Ended, Story

AUDIENCES = ("public", "members", GROUP, OPEN_GROUP, "2027")


def write(story: Story, audience: str, **fields: str) -> Post:
    post = story.ledger.new_post(CHOICES[audience], story.log)
    with story.step("write", post, f"an event {fields}"):
        event(story, post, **fields)
    return post


def copy(audience: str, story: Story) -> None:
    original = write(story, audience)
    post = story.ledger.new_post(original.choice, story.log)
    with story.step("copy an event", post, "with the readers that the form proposes"):
        story.people[AUTHOR].fill_in(f"/events/new?copy={original.id}", "/events/new", title=post.marker)


def later_dates(story: Story, post: Post) -> list[str]:
    return [each["id"] for each in story.people[AUTHOR].own_posts(limit=40) if post.marker in each["content"] and each["id"] != post.id]


def series(story: Story) -> None:
    """The form takes whole minutes, so this waits for about two."""
    with suppress(Ended):
        posts = []
        for audience in AUDIENCES:
            start, end = (f"{datetime.now(UTC) + timedelta(seconds=seconds):%Y-%m-%dT%H:%M}" for seconds in (90, 150))
            posts.append(write(story, audience, start=start, end=end, zone="UTC", weekly="yes"))
        for post in posts:
            with story.step("next date", post, "the site posts it"):
                wait_until(partial(later_dates, story, post), "the next date appears", seconds=240)
                (post.id,) = later_dates(story, post)


STORIES = tuple(partial(copy, audience) for audience in AUDIENCES)
