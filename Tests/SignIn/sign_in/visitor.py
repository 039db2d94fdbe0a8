"""A person whose browser also follows redirects to the provider's mock."""

import base64
import hmac
import re
from urllib.parse import urlencode, urlsplit

from servers import Failed, Response, Server
from servers.browser import MOST_REDIRECTS
from servers.person import Person
from servers.provider import Claims, Provider

NAVIGATION = {"Accept": "text/html", "Sec-Fetch-Mode": "navigate", "Sec-Fetch-Dest": "document"}
FIRST_SIGN_IN, OWN_ACCOUNT = "/login/provider/new", "/api/v1/accounts/verify_credentials"
APP = {"redirect_uri": "urn:ietf:wg:oauth:2.0:oob", "scope": "read write push"}


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failed(complaint)


def totp(key: str, seconds: int) -> str:
    digest = hmac.digest(base64.b32decode(key.replace(" ", "")), (seconds // 30).to_bytes(8), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15 :][:4]) & 0x7FFFFFFF) % 1_000_000:06}"


class Visitor(Person):
    def __init__(self, server: Server, provider: Provider, claims: Claims | None) -> None:
        """`claims` describe who is signed in at the provider in this browser."""
        super().__init__(server)
        self.provider, self.claims = provider, claims
        self.headers |= NAVIGATION
        self.client: dict[str, str] = {}

    def follow(self, response: Response) -> Response:
        for _ in range(MOST_REDIRECTS):
            if response.status // 100 != 3:
                return response
            address = response.headers["Location"]
            if address.startswith(self.provider.issuer + "/"):
                address = self.provider.authorize(address, self.claims)
            response = self.request("GET", address)
        raise Failed(f"{self.path} is behind at least {MOST_REDIRECTS} redirects")

    def visit(self, address: str) -> Response:
        """Unlike `get`, it also accepts an error of the server."""
        return self.follow(self.request("GET", address))

    def go_on(self, action: str, /, **typed: str) -> Response:
        """Types into a form of the current page, sends it, and returns the next page with any status."""
        form = self.page.form(action)
        form.fill(**typed)
        return self.follow(self.send(form))

    def link(self, start: str) -> str:
        """The address of the current page's first link that begins so."""
        require(f'href="{start}' in self.page.html, f"{self.path} has no link to {start}: {self.page.text}")
        return self.page.search(f'href="({re.escape(start)}[^"]*)"')

    # What the person sees

    def name(self) -> str | None:
        """The account that the browser is signed in to. The tab keeps its page."""
        page = self.server.request("GET", "/account/password", headers={"Cookie": self.cookie_header})
        found = re.search(r"Signed in as (?:<[^>]*>|\W)*(\w+)", page.text)
        require(found or page.status in (303, 401, 403), f"the account's page was answered {page.status}: {page.text[-500:]}")
        return found[1] if found else None

    def expect_name(self, name: str | None) -> None:
        found = self.name()
        require(found == name, f"the browser is signed in as {found}, not as {name}; {self.path} shows: {self.page.text}")

    def expect_path(self, path: str) -> None:
        require(urlsplit(self.path).path == path, f"the browser is at {self.path}, not at {path}: {self.page.text}")

    def expect_refusal(self, reason: str) -> None:
        """The page gives this reason, and the browser is signed out."""
        self.expect_name(None)
        self.expect(reason)

    # The provider

    def callback(self, address: str = "/login/provider") -> str:
        """Signs in at the provider, but does not yet return from there."""
        return self.provider.authorize(self.require(self.request("GET", address), 302, 303).headers["Location"], self.claims)

    def use_provider(self) -> Response:
        self.open("/login")
        return self.visit(self.link("/login/provider"))

    def join(self, **typed: str) -> None:
        self.use_provider()
        self.expect_path(FIRST_SIGN_IN)
        self.require(self.go_on(FIRST_SIGN_IN, **typed), 200)

    # Apps and keys

    def register_app(self) -> str:
        """Returns the address that the app opens in the browser."""
        app = self.api("POST", "/api/v1/apps", client_name="An app", redirect_uris=APP["redirect_uri"], scopes=APP["scope"])
        self.client = {"client_id": app["client_id"], "client_secret": app["client_secret"]}
        return "/oauth/authorize?" + urlencode({"response_type": "code", "client_id": app["client_id"], **APP})

    def redeem(self, code: str) -> None:
        token = self.api("POST", "/oauth/token", **self.client, **APP, grant_type="authorization_code", code=code)
        self.authorization = {"Authorization": f"Bearer {token['access_token']}"}

    def create_key(self) -> Response:
        """A sensitive action, which needs a recent sign-in."""
        self.open("/account/devices")
        return self.go_on("/account/keys", application="A script")

    def shown_secret(self) -> str:
        return self.page.search(r'id="notice-secret" value="([^"]+)"')
