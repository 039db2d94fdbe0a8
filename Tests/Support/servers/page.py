"""Reads a page as a person does: its visible text, its links and its buttons."""

import re
from functools import cached_property
from html import unescape
from html.parser import HTMLParser
from typing import NamedTuple

from .forms import Form
from .waiting import Failed

EMPTY_ELEMENTS = ("br", "hr", "img", "input", "link", "meta", "source")


class Control(NamedTuple):
    """A link or a button, with the words of the article around it, and the number of its form on the page."""

    tag: str
    attributes: dict[str, str]
    words: list[str]
    article: list[str]
    form: int


class Content(HTMLParser):
    def __init__(self, html: str) -> None:
        super().__init__()
        self.words: list[str] = []
        self.controls: list[Control] = []
        # For each open element, the list that collects its text, and whether it is hidden.
        self.open: list[tuple[list[str], bool]] = []
        self.article: list[str] = []
        self.form = -1
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        words: list[str] = []
        if tag == "form":
            self.form += 1
        elif tag == "article":
            self.article = words
        elif tag in ("a", "button"):
            self.controls.append(Control(tag, attributes, words, self.article, self.form))
        if tag not in EMPTY_ELEMENTS:
            self.open.append((words, tag == "style" or "hidden" in attributes or "unseen" in attributes.get("class", "").split()))

    def handle_endtag(self, tag: str) -> None:
        if tag == "article":
            self.article = []
        if tag not in EMPTY_ELEMENTS:
            self.open.pop()

    def handle_data(self, data: str) -> None:
        if not any(is_hidden for _, is_hidden in self.open):
            for words in (self.words, *(words for words, _ in self.open)):
                words += data.split()


class Page:
    """Parses only the part that a check asks for, because seeded checks load thousands of pages."""

    def __init__(self, html: str = "") -> None:
        self.html = html

    @cached_property
    def content(self) -> Content:
        return Content(self.html)

    @cached_property
    def form_sources(self) -> list[str]:
        return re.findall(r"<form.*?</form>", self.html, re.DOTALL)

    @property
    def text(self) -> str:
        return " ".join(self.content.words)

    @property
    def problems(self) -> str:
        """The reason why the site has returned a form, or an empty string."""
        found = re.search(r'id="problems"[^>]*>(.*?)</div>', self.html, re.DOTALL)
        return unescape(" ".join(re.sub("<[^>]*>", " ", found[1]).split())) if found else ""

    def has_form(self, action: str) -> bool:
        return f'action="{action}"' in self.html

    def form(self, action: str) -> Form:
        """The first form that can be sent to `action`, also by a button's `formaction`."""
        for source in self.form_sources:
            if f'action="{action}"' in source:
                return Form(source, action)
        raise Failed(f"the page has no form for {action}")

    def form_of(self, button: Control) -> Form:
        form = Form(self.form_sources[button.form], button.attributes.get("formaction", ""))
        if name := button.attributes.get("name"):
            form.fields[name] = button.attributes.get("value", "")
        return form

    def search(self, pattern: str) -> str:
        """The first group of a regular expression that must match the HTML."""
        if not (found := re.search(pattern, self.html, re.DOTALL)):
            raise Failed(f"the page has nothing like {pattern}")
        return unescape(found[1])
