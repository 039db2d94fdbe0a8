"""Drafts exist only in the pages' script, so these stories use Chromium."""

from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Error, Page, sync_playwright

from browsing import PATIENCE, launch
from servers import Failed
from servers.browser import Refused
from servers.person import Person

from .clients import page_of
from .model import OPEN_TOPIC, TOPIC_READER, Choice
from .story import Story
from .texts import WRITABLE_TOPICS, Writing


@contextmanager
def tab_of(person: Person) -> Iterator[Page]:
    address = f"http://{person.server.host}:{person.server.web_port}"
    with sync_playwright() as playwright:
        context = launch(playwright).new_context(base_url=address, service_workers="block", reduced_motion="reduce")
        context.set_default_timeout(PATIENCE)
        context.add_cookies([{"name": name, "value": value, "url": address} for name, value in person.cookies.items()])
        try:
            yield context.new_page()
        except Error as error:
            raise Failed(str(error)) from error


def open_composer(tab: Page, path: str) -> str:
    """Returns the text of the draft that the page has restored."""
    tab.goto(path)
    tab.focus(".post-form [name=message]")
    # The script adds this button just before it restores a draft.
    tab.locator(".post-form button", has_text="Discard").wait_for(state="attached")
    return tab.input_value(".post-form [name=message]")


def press_post(tab: Page) -> int:
    with tab.expect_response(lambda response: response.request.method == "POST" and response.url.endswith("/posts")) as sent:
        tab.click(".post-form [type=submit]")
    return sent.value.status


def send(tab: Page, marker: str) -> None:
    # An author who is faster than the line that names the readers is asked to confirm them.
    if (status := press_post(tab)) == 409:
        tab.wait_for_selector(".post-form:not([aria-busy=true]) .problems")
        status = press_post(tab)
    if status >= 400:
        raise Refused(f"the form was answered {status}")
    tab.locator("article", has_text=marker).first.wait_for(state="attached")


def leftover_draft(story: Story, tab: Page) -> None:
    """The author leaves a draft at one destination, and writes a post at another."""
    topic, other = story.random.sample(WRITABLE_TOPICS, 2)
    first, second = (
        page_of(Writing(Choice("public"), "", topic=each)) for each in (story.random.choice([OPEN_TOPIC] * 3 + [other]), topic)
    )
    post = story.ledger.new_post(Choice("public", topics=frozenset({topic})), story.log)
    with story.step("post beside a draft", post, f"types on {first}, then posts {post.marker!r} on {second}"):
        open_composer(tab, first)
        tab.fill(".post-form [name=message]", "Who has")
        open_composer(tab, second)
        tab.fill(".post-form [name=message]", post.marker)
        send(tab, post.marker)


def resumed_draft(story: Story, tab: Page) -> None:
    """The author leaves a draft, and posts it on the first page that offers it again."""
    topic = story.random.choice(WRITABLE_TOPICS)
    choices = [Choice("public", topics=frozenset({topic})), Choice("public", is_members_only=True), Choice("private")]
    choice = story.random.choice([*choices, Choice("direct", named=frozenset({TOPIC_READER}))])
    post = story.ledger.new_post(choice, story.log)
    writing = Writing(choice, " @".join([post.marker, *choice.named]), topic=topic if choice.topics else "")
    with story.step("resume a draft", post, f"types {writing}, and looks for it on /tags/{OPEN_TOPIC} and on its own page"):
        open_composer(tab, page_of(writing))
        tab.fill(".post-form [name=message]", writing.text)
        if not choice.topics:
            tab.select_option(".post-form [name=visibility]", "members-" * choice.is_members_only + choice.visibility)
        if not any(post.marker in open_composer(tab, path) for path in (f"/tags/{OPEN_TOPIC}", page_of(writing))):
            raise Refused("the draft is gone")
        send(tab, post.marker)
