"""A member or visitor, with an app and a browser without scripts."""

import html
import re
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

from servers import Failed, Response, Server

from .forms import BOUNDARY, Form

PASSWORD = "wet paper boats 77"
REFUSALS = (403, 404, 409, 422)


class Refused(Failed):
    """The server has declined a request with a reason. `page` is the response to a form."""

    def __init__(self, reason: str, page: str = "") -> None:
        super().__init__(reason)
        self.page = page


class Person:
    def __init__(self, server: Server) -> None:
        self.server, self.id = server, ""
        self.authorization: dict[str, str] = {}
        self.cookie: dict[str, str] = {}

    def enter(self, path: str, name: str) -> None:
        """Signs up or signs in, and authorizes an app."""
        cookies = self.press(path, path, name=name, password=PASSWORD).headers.get_all("Set-Cookie", [])
        self.cookie = {"Cookie": "; ".join(cookie.partition(";")[0] for cookie in cookies)}
        app = self.api("POST", "/api/v1/apps", client_name="An app", redirect_uris="app://back", scopes="read write")
        client = {"client_id": app["client_id"], "redirect_uri": "app://back", "scope": "read write"}
        back = self.press(f"/oauth/authorize?response_type=code&{urlencode(client)}", "/oauth/authorize").headers["Location"]
        code = parse_qs(urlsplit(back).query)["code"][0]
        token = self.api("POST", "/oauth/token", **client, client_secret=app["client_secret"], grant_type="authorization_code", code=code)
        self.authorization = {"Authorization": f"Bearer {token['access_token']}"}
        self.id = self.api("GET", "/api/v1/accounts/verify_credentials")["id"]

    def get(self, path: str) -> Response:
        response = self.server.request("GET", path, headers=self.authorization if path.startswith("/api/") else self.cookie)
        if response.status // 100 == 3:
            return self.get(urlsplit(response.headers["Location"])._replace(scheme="", netloc="", fragment="").geturl())
        if response.status not in (200, 401, 410, *REFUSALS):
            raise Failed(f"GET {path} was answered {response.status}")
        return response

    def api(self, method: str, path: str, **parameters: object) -> Any:
        given = {name: value for name, value in parameters.items() if value not in (None, "")}
        response = self.server.request(method, path, given or None, self.authorization)
        if response.status in REFUSALS:
            raise Refused(response.json()["error"])
        if response.status != 200:
            raise Failed(f"{method} {path} was answered {response.status}: {response.body[:200]!r}")
        return response.json()

    def form(self, path: str, action: str) -> Form:
        response = self.get(path)
        if response.status != 200 or f'action="{action}"'.encode() not in response.body:
            raise Refused(f"{path} offers no form for {action}")
        return Form(response.body.decode(), action)

    def submit(self, form: Form) -> Response:
        body, kind = urlencode(form.fields).encode(), "application/x-www-form-urlencoded"
        if form.is_multipart:
            body, kind = form.multipart(), f"multipart/form-data; boundary={BOUNDARY}"
        response = self.server.request("POST", form.action, body, self.cookie | {"Content-Type": kind})
        if response.status < 400:
            return response
        page = response.body.decode()
        if response.status in REFUSALS and (reason := re.search(r'id="problems">(.*?)</div>', page, re.DOTALL)):
            raise Refused(html.unescape(" ".join(re.sub("<.*?>", " ", reason[1]).split())), page)
        raise Failed(f"POST {form.action} was answered {response.status}, without a reason")

    def press(self, path: str, action: str, **values: str) -> Response:
        form = self.form(path, action)
        form.fill(**values)
        return self.submit(form)

    def own_posts(self, **page: object) -> Any:
        return self.api("GET", f"/api/v1/accounts/{self.id}/statuses?{urlencode(page)}")
