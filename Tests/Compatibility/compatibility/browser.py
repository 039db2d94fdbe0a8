"""A browser without scripts, for the features that only the pages offer."""

import html
import re
import urllib.parse
from http.cookies import SimpleCookie

from servers import Failed

from .cluster import Cluster
from .filling import PASSWORD
from .peer import SITE

HOST = urllib.parse.urlsplit(SITE).netloc
FORM = "application/x-www-form-urlencoded"


class Browser:
    """Keeps its cookies and the last page."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.cookies, self.page = cluster, SimpleCookie(), ""

    def request(self, method: str, path: str, body: bytes | None = None, kind: str = FORM) -> int:
        """Returns the status of the response. It follows no redirect."""
        headers = {"Host": HOST, "Cookie": "; ".join(f"{name}={cookie.value}" for name, cookie in self.cookies.items())}
        status, self.page, fields = self.cluster.ask(method, path, body, headers | ({"Content-Type": kind} if body else {}))
        for cookie in fields.get_all("Set-Cookie", []):
            self.cookies.load(cookie.partition(";")[0])
        return status

    def open(self, path: str) -> None:
        if (status := self.request("GET", path)) != 200:
            raise Failed(f"GET {path} was answered {status}")

    def post(self, action: str, **fields: str) -> int:
        """Sends only these fields, and returns the status."""
        return self.request("POST", action, urllib.parse.urlencode(fields).encode())

    def submit(self, action: str, **fields: str) -> None:
        """Sends a form of the last page with its hidden fields. The site must accept it."""
        if (status := self.post(action, **self.hidden(action) | fields)) >= 400:
            raise Failed(f"POST {action} was answered {status}: {re.findall(r'id=.problems.>(.*?)</div>', str(self.page))}")

    def hidden(self, action: str) -> dict[str, str]:
        """The hidden fields of the first form on the last page that can be sent to this address."""
        form = next((form for form in re.findall(r"<form.*?</form>", self.page, re.DOTALL) if f'action="{action}"' in form), None)
        if form is None:
            raise Failed(f"the page has no form for {action}")
        return {name: html.unescape(value) for name, value in re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form)}

    def find(self, pattern: str) -> str:
        """The first group of a regular expression on the last page."""
        if not (found := re.search(pattern, self.page, re.DOTALL)):
            raise Failed(f"the page has nothing like {pattern}")
        return html.unescape(found[1])

    def is_signed_in(self) -> bool:
        return self.request("GET", "/account") == 200


def signed_in(cluster: Cluster, name: str, path: str) -> Browser:
    """A browser that shows a page to a user who has no second factor."""
    browser = Browser(cluster)
    browser.post("/login", name=name, password=PASSWORD.format(name))
    browser.open(path)
    return browser
