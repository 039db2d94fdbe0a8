"""Reads a page's form as a browser without scripts does."""

import re
from html.parser import HTMLParser

from servers import Failed

BOUNDARY = "boundary-of-the-form"


class Form(HTMLParser):
    """The first form that can be sent to `action`, with the values that the page gave it."""

    def __init__(self, page: str, action: str) -> None:
        super().__init__()
        self.action = action
        self.fields: dict[str, str] = {}
        self.files: dict[str, bytes] = {}
        # The controls that a person can change, each with its options if it is a list.
        self.controls: dict[str, list[str]] = {}
        self.list_name = self.text_name = ""
        source = next((form for form in re.findall(r"<form.*?</form>", page, re.DOTALL) if f'action="{action}"' in form), None)
        if source is None:
            raise Failed(f"the page has no form for {action}")
        self.is_multipart = "multipart/form-data" in source
        # An option without a value sends its text.
        self.feed(re.sub(r"<option( selected)?>([^<]*)", r'<option\1 value="\2">', source))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        name, value, kind = given.get("name"), given.get("value", ""), given.get("type")
        if tag == "option" and self.list_name:
            self.controls[self.list_name].append(value)
            if "selected" in given or self.list_name not in self.fields:
                self.fields[self.list_name] = value
        if not name or "disabled" in given or tag == "button":
            return
        if kind != "hidden":
            self.controls[name] = []
        if tag == "select":
            self.list_name = name
        elif tag == "textarea":
            self.text_name, self.fields[name] = name, ""
        elif kind not in ("checkbox", "radio", "file") or "checked" in given:
            self.fields[name] = value

    def handle_data(self, data: str) -> None:
        if self.text_name:
            self.fields[self.text_name] += data.removeprefix("\n")

    def handle_endtag(self, tag: str) -> None:
        if tag in ("select", "textarea"):
            self.list_name = self.text_name = ""

    def fill(self, **values: str) -> None:
        if missing := values.keys() - self.controls.keys():
            raise Failed(f"the form for {self.action} has no control for {sorted(missing)}")
        self.fields |= values

    def multipart(self) -> bytes:
        parts = [(f'name="{name}"', value.replace("\n", "\r\n").encode()) for name, value in self.fields.items()]
        parts += [(f'name="{name}"; filename="export"', content) for name, content in self.files.items()]
        body = b"".join(f"--{BOUNDARY}\r\nContent-Disposition: form-data; {head}\r\n\r\n".encode() + data + b"\r\n" for head, data in parts)
        return body + f"--{BOUNDARY}--\r\n".encode()
