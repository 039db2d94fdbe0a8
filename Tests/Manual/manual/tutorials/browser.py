"""A browser without JavaScript, which presses links and buttons by their labels."""

import urllib.parse
import urllib.request
from html.parser import HTMLParser
from typing import NamedTuple

EMPTY_ELEMENTS = ("br", "hr", "img", "input", "link", "meta", "source")


class Control(NamedTuple):
    """A link or a button. `fields` and `action` belong to the form around it."""

    tag: str
    attributes: dict
    words: list
    fields: dict
    action: str
    article: list


class Page(HTMLParser):
    """The visible text of a page, and its controls."""

    def __init__(self, html):
        super().__init__()
        self.words, self.controls = [], []
        # For each open element, the list that collects its text, and whether it is hidden.
        self.open, self.fields, self.action, self.article = [], {}, "", []
        self.html = html
        self.feed(html)
        self.text = " ".join(self.words)

    def handle_starttag(self, tag, attrs):
        attributes, words = dict(attrs), []
        if tag == "form":
            self.fields, self.action = {}, attributes.get("action")
        elif tag == "article":
            self.article = words
        elif tag == "input" and attributes.get("type") in ("hidden", "text") and "name" in attributes:
            self.fields[attributes["name"]] = attributes.get("value") or ""
        elif tag in ("a", "button"):
            self.controls.append(Control(tag, attributes, words, self.fields, self.action, self.article))
        if tag not in EMPTY_ELEMENTS:
            self.open.append((words, "hidden" in attributes or "unseen" in (attributes.get("class") or "").split()))

    def handle_endtag(self, tag):
        if tag == "article":
            self.article = []
        if tag not in EMPTY_ELEMENTS:
            self.open.pop()

    def handle_data(self, data):
        if not any(is_hidden for _, is_hidden in self.open):
            for words in (self.words, *(words for words, _ in self.open)):
                words += data.split()


class Browser:
    """One person's tab and cookies."""

    def __init__(self, url):
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
        self.url, self.found = url, set()
        self.open(url)

    def open(self, url, fields=None):
        """Loads a page, or sends a form if there are fields."""
        body = None if fields is None else urllib.parse.urlencode(fields).encode()
        with self.opener.open(urllib.parse.urljoin(self.url, url), body, timeout=120) as response:
            self.url, self.page = response.url, Page(response.read().decode())

    def find(self, label, post=""):
        """The first control with exactly this label, in the post that contains the given text. A badge may follow the label."""
        for control in self.page.controls:
            if " ".join(control.words).rstrip(" 0123456789") == label and post in " ".join(control.article):
                self.found.add(label)
                return control
        raise AssertionError(f"{self.url} has no link or button {label!r}: {self.page.text}")

    def press(self, label, post="", **typed):
        """Follows a link, or sends a form with the typed fields."""
        control = self.find(label, post)
        attributes = control.attributes
        if control.tag == "a":
            self.open(attributes["href"])
        else:
            own = {attributes["name"]: attributes.get("value", "")} if "name" in attributes else {}
            self.open(attributes.get("formaction") or control.action, control.fields | own | typed)

    def expect(self, text):
        """Fails unless the page shows the text."""
        assert text in self.page.text, f"{self.url} does not show {text!r}: {self.page.text}"
