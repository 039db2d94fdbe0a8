"""People at browsers, without a browser: they sign up and in by the pages' own forms, and let applications act for them."""

import html
import re
import urllib.parse
from typing import Any

import requests
from requests.adapters import HTTPAdapter
from urllib3.util import Retry

from support import SERVERS_DIE, note_retry


def problem(reply):
    """The error message on a page."""
    return reply.status_code, re.findall(r'role="alert".*?</div>', reply.text, re.S)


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


class Person:
    def __init__(self, base, name, password="correct horse battery staple"):
        self.base, self.name, self.password = base, name, password
        self.session = patient(requests.Session())

    def get(self, path, **more):
        reply = self.session.get(self.base + path, timeout=30, **more)
        assert reply.status_code < 400, (path, reply.status_code, reply.text[-800:])
        return reply

    def send(self, page, action, fields):
        """Sends a form of a page, with what that page has hidden in it."""
        reply = self.get(page)
        form = re.search(rf'<form[^>]*action="{re.escape(action)}".*?</form>', reply.text, re.S).group(0)
        hidden = re.findall(r'<input type="hidden" name="([^"]+)" value="([^"]*)"', form)
        data = {name: html.unescape(value) for name, value in hidden} | fields
        return self.session.post(self.base + action, data=data, allow_redirects=False, timeout=30)

    def set_up(self, secret):
        reply = self.send(f"/setup?secret={secret}", "/setup", {"secret": secret, "name": self.name, "password": self.password})
        assert reply.status_code == 303, problem(reply)

    def invite(self):
        token = re.search(r'name="token" value="([^"]+)"', self.get("/account").text).group(1)
        reply = self.session.post(f"{self.base}/account/invite", data={"token": token}, timeout=30)
        return re.search(r"invitation=([\w-]+)", reply.text).group(1)

    def sign_up(self, invitation):
        reply = self.send(
            f"/signup?invitation={invitation}", "/signup", {"name": self.name, "password": self.password, "invitation": invitation}
        )
        assert reply.status_code == 303, problem(reply)

    def sign_in(self):
        reply = self.send("/login", "/login", {"name": self.name, "password": self.password})
        assert reply.status_code == 303, problem(reply)

    def authorize(self, url):
        """Lets an application in, and returns the code that it is given."""
        page = url.removeprefix(self.base)
        reply = self.send(page, "/oauth/authorize", {})
        if reply.status_code == 302:
            query = urllib.parse.urlparse(reply.headers["Location"]).query
            return urllib.parse.parse_qs(query)["code"][0]
        assert reply.status_code == 200, (reply.status_code, reply.text[-800:])
        return re.search(r'id="code">([^<]+)<', reply.text).group(1)
