"""A member or visitor, with an app and a browser without scripts."""

from typing import Any
from urllib.parse import urlencode

from .browser import REFUSALS, Browser, Refused
from .server import Response, Server
from .waiting import Failed

PASSWORD = "wet paper boats 77"


class Person(Browser):
    """A check may move the person to another `server` of the site."""

    def __init__(self, server: Server) -> None:
        super().__init__(lambda *request: self.server.request(*request))
        self.server, self.id = server, ""
        self.authorization: dict[str, str] = {}

    def enter(self, path: str, name: str) -> None:
        """Signs up or signs in, and authorizes an app."""
        self.fill_in(path, path, name=name, password=PASSWORD)
        app = self.api("POST", "/api/v1/apps", client_name="An app", redirect_uris="app://back", scopes="read write")
        client = {"client_id": app["client_id"], "redirect_uri": "app://back", "scope": "read write"}
        code = self.authorize(f"/oauth/authorize?response_type=code&{urlencode(client)}")
        token = self.api("POST", "/oauth/token", **client, client_secret=app["client_secret"], grant_type="authorization_code", code=code)
        self.authorization = {"Authorization": f"Bearer {token['access_token']}"}
        self.id = self.api("GET", "/api/v1/accounts/verify_credentials")["id"]

    def get(self, address: str) -> Response:
        """The app asks for the API's addresses. The site may refuse, but must not fail."""
        response = self.server.request("GET", address, headers=self.authorization) if address.startswith("/api/") else super().get(address)
        if response.status not in (200, 401, 410, *REFUSALS):
            raise Failed(f"GET {address} was answered {response.status}")
        return response

    def api(self, method: str, path: str, **parameters: object) -> Any:
        given = {name: value for name, value in parameters.items() if value not in (None, "")}
        response = self.server.request(method, path, given or None, self.authorization)
        if response.status in REFUSALS:
            raise Refused(response.json()["error"])
        if response.status != 200:
            raise Failed(f"{method} {path} was answered {response.status}: {response.body[:200]!r}")
        return response.json()

    def own_posts(self, **page: object) -> Any:
        return self.api("GET", f"/api/v1/accounts/{self.id}/statuses?{urlencode(page)}")
