"""Uses a site's pages as its admin would in a browser, and its API as an app would."""

import json
import re
import struct
import time
import urllib.parse
import zlib
from functools import partial
from http import HTTPStatus
from typing import Any

from engine import wait
from machines import require
from servers.browser import Browser
from servers.forms import MULTIPART, URL_ENCODED, multipart
from servers.server import BROKEN, request

ADMIN, PASSWORD = "ada", "wet paper boats 77"


def picture() -> bytes:
    """A grey PNG of 16 by 16 pixels."""
    chunks = (b"IHDR" + struct.pack(">IIBBBBB", 16, 16, 8, 0, 0, 0, 0), b"IDAT" + zlib.compress((b"\0" + b"\x80" * 16) * 16), b"IEND")
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(each) - 4) + each + struct.pack(">I", zlib.crc32(each)) for each in chunks)


class Visitor:
    def __init__(self, host: str, scheme: str = "http") -> None:
        self.origin = f"{scheme}://{host}"
        self.browser = Browser(partial(request, self.origin, timeout=30), {"Origin": self.origin})
        # The field with the admin's key, once there is one.
        self.key: dict[str, str] = {}

    def request(self, path: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> tuple[int, str]:
        """The status is 0 if there is no response."""
        try:
            response = self.browser.follow(self.browser.request("GET" if body is None else "POST", path, body, headers))
        except BROKEN as error:
            return 0, str(error)
        return response.status, response.text

    def page(self, path: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> str:
        status, text = self.request(path, body, headers)
        require(status == HTTPStatus.OK, f"{self.origin}{path} responds with {status}: {text.partition('<main')[2][:1500] or text}")
        return text

    def submit(self, path: str, action: str, **fields: str) -> None:
        """The page after the form must load, too."""
        self.browser.open(path)
        self.browser.require(self.browser.follow(self.browser.submit(action, **fields)), HTTPStatus.OK)

    def sign_in(self) -> None:
        """Begins a new session, also if the last one is still valid."""
        self.browser.cookies.clear()
        self.browser.sign_in(ADMIN, PASSWORD)

    def renew_key(self) -> tuple[int, str]:
        """Returns the response. There is no key after a failure."""
        status, text = self.request(
            "/api/starling/keys", urllib.parse.urlencode({"name": ADMIN, "password": PASSWORD}).encode(), URL_ENCODED
        )
        self.key = {"Authorization": f"Bearer {json.loads(text)['token']}"} if status == HTTPStatus.OK else {}
        return status, text

    def read(self, path: str) -> Any:
        """Asks the API with the admin's key, because a site is for its members. Returns None while the site does not serve."""
        # A restore or a recovery may have ended the key.
        if self.request("/api/v1/accounts/verify_credentials", headers=self.key)[0] == HTTPStatus.UNAUTHORIZED or not self.key:
            self.renew_key()
        status, text = self.request(path, headers=self.key)
        return json.loads(text) if self.key and status == HTTPStatus.OK else None

    def post(self, text: str) -> None:
        """Posts a text with a picture, for the site's usual audience."""
        response = self.renew_key()
        require(bool(self.key), f"{self.origin} gives the admin no key: {response}")
        media = json.loads(self.page("/api/v1/media", multipart({"file": picture()}), self.key | MULTIPART))
        self.page("/api/v1/statuses", urllib.parse.urlencode({"status": text, "media_ids[]": media["id"]}).encode(), self.key | URL_ENCODED)

    def posts(self) -> list[str]:
        """Returns the texts of the posts whose pictures load."""
        return sorted(
            re.sub("<[^>]*>", "", post["content"])
            for post in self.read("/api/v1/timelines/public") or []
            if self.request(urllib.parse.urlsplit(post["media_attachments"][0]["url"]).path, headers=self.key)[0] == HTTPStatus.OK
        )

    def require_posts(self, *texts: str) -> None:
        wait(f"{self.origin} has exactly these posts, with their pictures: {texts}", lambda: self.posts() == sorted(texts), 60)

    def backups(self) -> list[str]:
        """The names of this server's backups, the newest first."""
        return re.findall(r'href="/admin/backups/download/([^"]+)"', self.page("/admin/backups"))

    def back_up(self) -> str:
        """Makes a backup, and returns its name."""

        def is_idle() -> bool:
            return 'action="/admin/backups/make"' in self.page("/admin/backups")

        wait("no backup is being made", is_idle)
        before = self.backups()
        # Backups are named after the second in which they begin.
        time.sleep(1)
        self.submit("/admin/backups", "/admin/backups/make")
        wait("the backup is complete", lambda: is_idle() and self.backups()[:1] != before[:1])
        return self.backups()[0]

    def restore(self, secret: str, backup: str) -> None:
        self.submit(f"/setup/restore?secret={secret}", "/setup/restore", secret=secret, backup=backup)
