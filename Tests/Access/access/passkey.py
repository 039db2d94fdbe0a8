"""An authenticator with one passkey, which responds as passkeys.js does."""

import hashlib
import json

from servers import Response
from servers.browser import Browser
from servers.instances import openssl
from servers.provider_keys import Key, base64url

from .site import Site

PRESENT_AND_VERIFIED = b"\5"


class Passkey:
    def __init__(self, site: Site, owner: Browser) -> None:
        """Begins to add the passkey. `register` finishes that."""
        self.site, self.key = site, Key(site.folder, "ES256")
        owner.submit(owner.form("/account/security", "/account/security/passkey"))
        self.form = owner.page.form("/account/security/passkey/add")
        self.user = json.loads(owner.page.search(r'data-options="([^"]+)"'))["user"]["id"]

    def response(self, ceremony: str) -> str:
        challenge = self.site.server.request("GET", "/login/challenge").json()["challenge"]
        client = json.dumps({"type": f"webauthn.{ceremony}", "origin": self.site.address, "challenge": challenge}).encode()
        data = hashlib.sha256(self.site.server.host.encode()).digest() + PRESENT_AND_VERIFIED + bytes(4)
        parts = {"id": self.key.id.encode(), "clientData": client, "authenticatorData": data}
        if ceremony == "create":
            parts["publicKey"] = openssl("ec", "-in", self.key.file, "-pubout", "-outform", "DER")
        else:
            parts["signature"] = openssl("dgst", "-sha256", "-sign", self.key.file, given=data + hashlib.sha256(client).digest())
        return json.dumps({name: base64url(value) for name, value in parts.items()} | {"user": self.user})

    def register(self, owner: Browser) -> None:
        """The next page shows the recovery codes."""
        owner.submit(self.form, passkey=self.response("create"))

    def sign_in(self, browser: Browser) -> Response:
        """The page drops its form when the site has no passkeys left, but a thief can still send it."""
        return browser.post("/login/passkey", passkey=self.response("get"))
