"""People at browsers, without a browser: they sign up and in by the pages' own forms, and let applications act for them."""

from typing import Any

import requests
from requests.adapters import HTTPAdapter
from urllib3.util import Retry

from servers import Response
from servers.browser import Browser
from support import SERVERS_DIE, note_retry


class NotedRetry(Retry):
    def increment(self, method: str | None = None, url: str | None = None, *more: Any, **others: Any) -> "NotedRetry":
        note_retry(f"{method} {url}")
        return super().increment(method, url, *more, **others)


def patient(session):
    """Makes a session retry if the server is gone or has no leader, but only in a test that kills servers."""
    if not SERVERS_DIE:
        return session
    again = NotedRetry(total=10, backoff_factor=0.1, status_forcelist=[502, 503, 504], allowed_methods=None)
    for scheme in ("http://", "https://"):
        session.mount(scheme, HTTPAdapter(max_retries=again))
    return session


class Person(Browser):
    """Connects through `requests`, like the apps, so that both have the same retries, trusted certificates and routes."""

    def __init__(self, base: str, name: str, password: str = "correct horse battery staple") -> None:
        super().__init__(self.exchange)
        self.base, self.name, self.password = base, name, password
        self.session = patient(requests.Session())

    def exchange(self, method: str, path: str, body: bytes | None, headers: dict[str, str]) -> Response:
        reply = self.session.request(method, self.base + path, data=body, headers=headers, allow_redirects=False, timeout=30)
        response = Response(reply.status_code, reply.content)
        for name, value in reply.raw.headers.items():
            response.headers[name] = value
        return response

    def set_up(self, secret: str) -> None:
        self.require(self.fill_in(f"/setup?secret={secret}", "/setup", access="open", name=self.name, password=self.password), 303)

    def invite(self) -> str:
        self.follow(self.fill_in("/account/password", "/account/invite"))
        return self.page.search(r"invitation=([\w-]+)")

    def sign_up(self, invitation: str) -> None:
        self.require(self.fill_in(f"/signup?invitation={invitation}", "/signup", name=self.name, password=self.password), 303)
