"""Reads a page's form as a browser without scripts does."""

import mimetypes
import re
from collections.abc import Mapping
from html.parser import HTMLParser
from urllib.parse import urlencode

from .waiting import Failed

BOUNDARY = "boundary-of-the-form"
MULTIPART = {"Content-Type": f"multipart/form-data; boundary={BOUNDARY}"}
URL_ENCODED = {"Content-Type": "application/x-www-form-urlencoded"}


def multipart(files: Mapping[str, bytes], suffix: str = ".png", /, **fields: str) -> bytes:
    """The body of a request with the headers `MULTIPART`. Each file is named after its field, and the suffix gives its type."""
    kind = mimetypes.types_map.get(suffix, "application/octet-stream")
    parts = [(f'name="{name}"', value.replace("\n", "\r\n").encode()) for name, value in fields.items()]
    parts += [(f'name="{name}"; filename="{name}{suffix}"\r\nContent-Type: {kind}', content) for name, content in files.items()]
    pieces = []
    for head, content in parts:
        pieces += [f"--{BOUNDARY}\r\nContent-Disposition: form-data; {head}\r\n\r\n".encode(), content, b"\r\n"]
    return b"".join([*pieces, f"--{BOUNDARY}--\r\n".encode()])


class Form(HTMLParser):
    """One form, with the values that the page gave it. An `action` replaces its own."""

    def __init__(self, source: str, action: str = "") -> None:
        super().__init__()
        self.action = action
        self.fields: dict[str, str] = {}
        self.files: dict[str, bytes] = {}
        # The controls that a person can change, each with its options if it is a list.
        self.controls: dict[str, list[str]] = {}
        self.list_name = self.text_name = ""
        self.is_multipart = "multipart/form-data" in source
        # An option without a value sends its text.
        self.feed(re.sub(r"<option( selected)?>([^<]*)", r'<option\1 value="\2">', source))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: value or "" for name, value in attrs}
        name, value, kind = given.get("name"), given.get("value", ""), given.get("type")
        if tag == "form":
            self.action = self.action or given.get("action", "")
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

    def encoded(self) -> tuple[bytes, dict[str, str]]:
        """The body and the headers of its request."""
        if self.is_multipart:
            return multipart(self.files, "", **self.fields), MULTIPART
        return urlencode(self.fields).encode(), URL_ENCODED
