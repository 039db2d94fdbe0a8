"""A browser without scripts."""

from collections.abc import Callable, Mapping
from functools import partial
from urllib.parse import parse_qs, urlencode, urljoin, urlsplit

from .forms import URL_ENCODED, Form
from .page import Control, Page
from .server import Response, request
from .waiting import Failed

# Sends one request, given by its method, path, body and headers, as `Server.request` does.
Transport = Callable[[str, str, bytes | None, dict[str, str]], Response]
REFUSALS = (403, 404, 409, 422)
MOST_REDIRECTS = 10


class Refused(Failed):
    """The site has declined a request with a reason. `page` is the response to a form."""

    def __init__(self, reason: str, page: Page | None = None) -> None:
        super().__init__(reason)
        self.page = page or Page()


class Browser:
    """One person's tab and cookies. It never leaves its site: of a link or a redirect, it uses only the path and the query."""

    def __init__(self, site: str | Transport, headers: Mapping[str, str] | None = None) -> None:
        """`site` may be a URL. All requests have the `headers`."""
        self.transport: Transport = partial(request, site, timeout=120) if isinstance(site, str) else site
        self.headers = dict(headers or {})
        self.cookies: dict[str, str] = {}
        self.path, self.page = "/", Page()
        # The labels that `find` and `press` have found.
        self.found: set[str] = set()

    @staticmethod
    def showing(url: str) -> "Browser":
        browser = Browser(url)
        browser.open(url)
        return browser

    @property
    def cookie_header(self) -> str:
        return "; ".join(map("=".join, self.cookies.items()))

    # These return a response of any status.

    def request(self, method: str, address: str, body: bytes | None = None, headers: Mapping[str, str] | None = None) -> Response:
        """Follows no redirect."""
        path = urlsplit(urljoin(self.path, address))._replace(scheme="", netloc="", fragment="").geturl() or "/"
        cookies = {"Cookie": self.cookie_header} if self.cookies else {}
        response = self.transport(method, path, body, {**self.headers, **cookies, **(headers or {})})
        for cookie in response.headers.get_all("Set-Cookie", []):
            name, _, value = cookie.partition(";")[0].partition("=")
            if "max-age=0" in cookie.lower():
                self.cookies.pop(name, None)
            else:
                self.cookies[name] = value
        self.path, self.page = path, Page(response.text)
        return response

    def follow(self, response: Response) -> Response:
        for _ in range(MOST_REDIRECTS):
            if response.status // 100 != 3:
                return response
            response = self.request("GET", response.headers["Location"])
        raise Failed(f"{self.path} is behind at least {MOST_REDIRECTS} redirects")

    def get(self, address: str) -> Response:
        return self.follow(self.request("GET", address))

    def post(self, action: str, /, **fields: str) -> Response:
        """Sends only these fields, and needs no page."""
        return self.request("POST", action, urlencode(fields).encode(), URL_ENCODED)

    def send(self, form: Form, /, **fields: str) -> Response:
        """Unlike with `Form.fill`, the fields may also be those that a script or a button sets."""
        form.fields |= fields
        return self.request("POST", form.action, *form.encoded())

    def is_signed_in(self) -> bool:
        return self.request("GET", "/account").status == 200

    # These raise `Failed` unless they succeed.

    def require(self, response: Response, *statuses: int) -> Response:
        """Checks the status of the latest response."""
        if response.status in statuses:
            return response
        if response.status in REFUSALS and self.page.problems:
            raise Refused(self.page.problems, self.page)
        raise Failed(f"{self.path} was answered {response.status}: {self.page.html.rpartition('<main')[2][:1500]}")

    def open(self, address: str) -> Page:
        self.require(self.get(address), 200)
        return self.page

    def form(self, path: str, action: str) -> Form:
        """Loads a page, and returns one of its forms."""
        if self.get(path).status != 200 or not self.page.has_form(action):
            raise Refused(f"{path} offers no form for {action}")
        return self.page.form(action)

    def submit(self, form: Form | str, /, **fields: str) -> Response:
        """Sends a form, or the one on the current page that has this action. It follows no redirect."""
        return self.require(self.send(self.page.form(form) if isinstance(form, str) else form, **fields), *range(200, 400))

    def fill_in(self, path: str, action: str, /, **values: str) -> Response:
        """Loads a page, types into one of its forms, and submits that."""
        form = self.form(path, action)
        form.fill(**values)
        return self.submit(form)

    def sign_in(self, name: str, password: str) -> None:
        self.require(self.fill_in("/login", "/login", name=name, password=password), 303)

    def authorize(self, address: str) -> str:
        """Lets an app in, and returns its authorization code."""
        response = self.require(self.fill_in(address, "/oauth/authorize"), 200, 302)
        if response.status == 200:
            return self.page.search(r'id="code">([^<]+)<')
        return parse_qs(urlsplit(str(response.headers["Location"])).query)["code"][0]

    def find(self, label: str, post: str = "") -> Control:
        """The first control with exactly this label, in the post that contains the given text. A badge may follow the label."""
        for control in self.page.content.controls:
            if " ".join(control.words).rstrip(" 0123456789") == label and post in " ".join(control.article):
                self.found.add(label)
                return control
        raise Failed(f"{self.path} has no link or button {label!r}: {self.page.text}")

    def press(self, label: str, post: str = "", /, **typed: str) -> None:
        """Follows a link, or sends a button's form with the typed fields, and loads the next page."""
        control = self.find(label, post)
        if control.tag == "a":
            self.open(control.attributes["href"])
        else:
            self.require(self.follow(self.send(self.page.form_of(control), **typed)), 200)

    def expect(self, text: str) -> None:
        if text not in self.page.text:
            raise Failed(f"{self.path} does not show {text!r}: {self.page.text}")
