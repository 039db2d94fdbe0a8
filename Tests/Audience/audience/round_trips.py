"""An app sends back the text that it was given. The post must stay the same, and must store none of the site's own lines."""

import html
import re
from dataclasses import replace
from functools import partial
from typing import Any

from .clients import App, in_days
from .ledger import Post
from .model import AUTHOR, FRIEND, OPEN_GROUP, Choice
from .story import Story
from .texts import Writing

GROUP = "!book-club"
CHOICES = {
    "public": Choice("public"),
    "members": Choice("public", is_members_only=True),
    "followers": Choice("private"),
    "local followers": Choice("private", is_members_only=True),
    "people": Choice("direct", named=frozenset({FRIEND})),
    **{name: Choice("public", topics=frozenset({name})) for name in (GROUP, OPEN_GROUP, "2027")},
}


def plain(story: Story, post: Post, **more: Any) -> None:
    text = " @".join([post.marker, *post.choice.named])
    App(story.people[AUTHOR]).post(Writing(post.choice, text, topic="".join(post.choice.topics)), **more)


def addressed(story: Story, post: Post) -> None:
    App(story.people[AUTHOR]).send(status=" ".join([*post.choice.topics, post.marker]))


def poll(story: Story, post: Post) -> None:
    plain(story, post, poll={"options": ["Yes", "No"], "expires_in": 3600})


def related(parameter: str, story: Story, post: Post) -> None:
    plain(story, replace(post, marker="An earlier post"))
    author = story.people[AUTHOR]
    App(author).send(status=post.marker, **{parameter: author.own_posts(limit=1)[0]["id"]})


def event(story: Story, post: Post, **more: str) -> None:
    author = story.people[AUTHOR]
    groups = ["group-" + author.api("GET", f"/api/starling/groups/{name}")["topic"] for name in post.choice.topics]
    audience = "".join(groups) or "members-" * post.choice.is_members_only + "public"
    plan = {"title": post.marker, "place": "The hall", "start": in_days(5), "zone": "Asia/Tokyo"}
    author.fill_in("/events/new", "/events/new", audience=audience, **plan | more)


KINDS = {
    "text": plain,
    "text with a name": addressed,
    "poll": poll,
    "event": event,
    "reply": partial(related, "in_reply_to_id"),
    "quote": partial(related, "quoted_status_id"),
}


def facts(status: Any) -> dict[str, object]:
    found = {name: status[name] for name in ("message", "visibility", "edited_at", "in_reply_to_id")}
    found["stays on the site"] = status["local_only"] or "group" in status
    return found | {"group": status.get("group"), "content": text_of(status["content"])}


def text_of(content: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", re.sub(r"<br ?/?>", "\n", content).replace("</p>", "\n\n"))).strip()


def parameters(status: Any, text: str) -> dict[str, object]:
    """What an app for Mastodon keeps of a post."""
    kept = {"status": text, "visibility": status["visibility"], "in_reply_to_id": status["in_reply_to_id"]}
    if status["poll"]:
        kept["poll"] = {"options": [option["title"] for option in status["poll"]["options"]], "expires_in": 3600}
    if status.get("quote"):
        kept["quoted_status_id"] = status["quote"]["quoted_status"]["id"]
    return kept


def round_trip(kind: str, audiences: list[str], story: Story) -> None:
    author, post = story.people[AUTHOR], story.ledger.new_post(CHOICES[story.random.choice(audiences)], story.log)
    with story.step("write", post, kind):
        KINDS[kind](story, post)
    status = author.api("GET", f"/api/v1/statuses/{post.id}")
    wanted = facts(status)

    def compare(result: Any) -> None:
        story.log.faults += [f"CHANGED: {key} was {wanted[key]!r}, is {now!r}" for key, now in facts(result).items() if now != wanted[key]]

    for origin in ("source", "content"):
        path = f"/api/v1/statuses/{post.id}"
        text = author.api("GET", f"{path}/source")["text"] if origin == "source" else text_of(status["content"])
        with story.step("round trip", post, f"an edit and a re-draft from {origin}: {text!r}"):
            compare(author.api("PUT", path, **parameters(status, text)))
            if kind == "event" and origin == "content":
                with story.refusal("the app copies a time that was written for people"):
                    author.api("POST", "/api/v1/statuses", **parameters(status, text))
                return
            App(author).delete(post.id)
            status = author.api("POST", "/api/v1/statuses", **parameters(status, text))
            post.id = status["id"]
            if KINDS[kind] is addressed and origin == "content":
                # The label has replaced the name.
                wanted["message"] = post.marker
            compare(status)


def typed_before(story: Story) -> None:
    """Some apps put the cursor at the start, so the author's words come before the site's first line."""
    app = App(story.people[AUTHOR], knows_extensions=False)
    for audience in ("local followers", "members", GROUP):
        post = story.ledger.new_post(CHOICES[audience], story.log)
        with story.step("round trip", post, "a re-draft with 'Sorry: ' + its text"):
            plain(story, post)
            app.send_again(app.delete(app.person.own_posts(limit=1)[0]["id"]), "Sorry: ")
            if (message := app.person.own_posts(limit=1)[0]["message"]).split() != ["Sorry:", post.marker]:
                story.log.faults.append(f"CHANGED: message is {message!r}")


STORIES = (
    typed_before,
    *(partial(round_trip, "text", [audience]) for audience in CHOICES),
    partial(round_trip, "text with a name", [GROUP, OPEN_GROUP]),
    *(partial(round_trip, kind, ["public", "members", GROUP, "2027"]) for kind in ("poll", "event", "reply", "quote")),
)
