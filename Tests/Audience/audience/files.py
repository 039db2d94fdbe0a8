"""A post's PDF reaches exactly those who can read the post now, whoever knows its address."""

import re
from collections.abc import Callable, Container
from functools import partial
from typing import Any

from servers import Failed, wait_until
from servers.person import Person

from .clients import App, Pages
from .model import AUTHOR, REMOTE_FOLLOWER, VISITOR, Choice
from .round_trips import CHOICES, GROUP, parameters, text_of
from .story import Story
from .texts import Writing

PDF = b"%PDF-1.7\n" + bytes(range(256)) + b"\n%%EOF\n"


def attach(author: Person, choice: Choice, text: str) -> None:
    pages = Pages(author)
    form = pages.compose(Writing(choice, " @".join([text, *choice.named]), topic="".join(choice.topics)))
    form.files["picture1"] = PDF
    pages.send(form)


def address_in(status: Any) -> str:
    found = re.search(r"/files/\d+", status["content"])
    if not found or status["media_attachments"]:
        raise Failed(f"an app must get only a link to the PDF: {status}")
    return found[0]


def check(story: Story, address: str, readers: Container[str], when: str) -> None:
    for name, person in story.people.items():
        for response in (person.request("GET", address), person.server.request("GET", address, headers=person.authorization)):
            if name in readers and response.body != PDF:
                story.log.faults.append(f"LOST: {name} gets {response.status} for the file {when}")
            if name not in readers and response.status != (303 if name == VISITOR else 404):
                story.log.faults.append(f"LEAK: {name} gets {response.status} for the file {when}")
        if person.server.request("GET", address.replace("files", "media"), headers=person.authorization).status != 404:
            story.log.faults.append(f"LEAK: {name} gets the file as a picture {when}")


def minutes(audience: str, story: Story) -> None:
    author, post = story.people[AUTHOR], story.ledger.new_post(CHOICES[audience], story.log)
    with story.step("attach a PDF", post, "with the pages"):
        attach(author, post.choice, post.marker)
    status = author.api("GET", f"/api/v1/statuses/{post.id}")
    address, message = address_in(status), status["message"]
    check(story, address, post.choice.readers, "of the new post")
    for origin in ("source", "content"):
        path = f"/api/v1/statuses/{post.id}"
        text = author.api("GET", f"{path}/source")["text"] if origin == "source" else text_of(status["content"])
        with story.step("round trip", post, f"an edit and a re-draft from {origin}: {text!r}"):
            edited = author.api("PUT", path, **parameters(status, text))
            App(author).delete(post.id)
            check(story, address, {AUTHOR}, "of the deleted post")
            status = author.api("POST", "/api/v1/statuses", **parameters(status, text))
            post.id = status["id"]
            if any((copy["message"], address_in(copy)) != (message, address) for copy in (edited, status)):
                story.log.faults.append(f"CHANGED: {edited['content']!r}, then {status['content']!r}")
            check(story, address, post.choice.readers, "of the copy")


def former_member(story: Story) -> None:
    author, guest = story.people[AUTHOR], story.community.join("singer")
    post = story.ledger.new_post(CHOICES[GROUP], story.log)
    with story.step("attach a PDF", post, "before somebody joins and leaves the group"):
        attach(author, post.choice, post.marker)
    status = author.api("GET", f"/api/v1/statuses/{post.id}")
    group = f"/api/starling/groups/{status['group']['id']}"
    story.community.admin.api("POST", f"{group}/members", names=["singer"])
    if guest.get(address_in(status)).body != PDF:
        story.log.faults.append("LOST: a new member does not get the file")
    guest.api("POST", f"{group}/leave")
    if guest.get(address_in(status)).status != 404:
        story.log.faults.append("LEAK: a former member gets the file")


def remote_reader(story: Story) -> None:
    with story.refusal("a message with a PDF names somebody who cannot sign in"):
        attach(story.people[AUTHOR], Choice("direct", named=frozenset({REMOTE_FOLLOWER})), "The minutes")


def imported(story: Story) -> None:
    story.log.steps.append("an archive with a PDF is imported into another account")
    clerk, successor = story.community.join("clerk"), story.community.join("successor")
    attach(clerk, CHOICES["members"], "The minutes")
    archive = clerk.get("/account/data?pictures=true").body
    successor.server.request("POST", "/api/starling/data?name=archive.zip", archive, successor.authorization)
    wait_until(lambda: bool(successor.own_posts()), "the post is imported")
    status = successor.own_posts()[0]
    if "picture1.pdf" not in status["content"]:
        story.log.faults.append(f"CHANGED: the file has another name in {status['content']!r}")
    check(story, address_in(status), CHOICES["members"].readers, "of the imported post")


# Only the pages attach a PDF, and only apps keep a post for followers on the site.
OFFERED = [name for name, choice in CHOICES.items() if choice != Choice("private", is_members_only=True)]
STORIES: list[Callable[[Story], None]] = [*(partial(minutes, audience) for audience in OFFERED), former_member, remote_reader, imported]
