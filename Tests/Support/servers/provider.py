"""A mock of an OpenID provider. It listens on the loopback interface, and signs in whoever a check names."""

import base64
import hashlib
import json
import secrets
import threading
from collections.abc import Mapping
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote_plus, urlencode, urlsplit

from .clock import Clock
from .provider_keys import Key, base64url
from .waiting import Failed

# The secret has characters that a client must encode (RFC 6749, section 2.3.1).
CLIENT, SECRET = "starling", "s3cret+of/the:client"
Claims = dict[str, object]


def person(name: str, /, **more: object) -> Claims:
    """A member of the team. A claim whose value is None is left out."""
    usual = {"sub": f"id-of-{name}", "preferred_username": name, "email": f"{name}@team.example", "email_verified": True}
    return {claim: value for claim, value in {**usual, "groups": ["all", "staff"], **more}.items() if value is not None}


class Provider:
    """As at Authelia and Okta, only `userinfo` has the groups."""

    def __init__(self, folder: Path, port: int, clock: Clock, redirect: str) -> None:
        self.port, self.clock, self.redirect = port, clock, redirect
        self.issuer = f"http://127.0.0.1:{port}"
        self.key = Key(folder, "ES256")
        self.published = [self.key]
        # These replace entries of the token's header, of its claims, and of `userinfo`.
        self.header: dict[str, str] = {}
        self.token_claims: Claims = {}
        self.user_claims: Claims = {}
        self.codes_to_refuse = 0
        # The parameters of each sign-in that a browser began, and the path of each request of a server or a command.
        self.rounds: list[dict[str, str]] = []
        self.requests: list[str] = []
        self.codes: dict[str, tuple[dict[str, str], Claims]] = {}
        self.access_tokens: dict[str, Claims] = {}
        self.listener: Listener | None = None

    def start(self) -> None:
        self.listener = Listener(("127.0.0.1", self.port), Handler)
        self.listener.provider = self
        threading.Thread(target=self.listener.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        if self.listener:
            self.listener.shutdown()
            self.listener.server_close()
        self.listener = None

    def authorize(self, address: str, claims: Claims | None) -> str:
        """Stands for the provider's pages, and returns the callback's address. Without claims, nobody is signed in there."""
        if not self.listener:
            raise Failed("the browser was sent to a provider that is down")
        asked = dict(parse_qsl(urlsplit(address).query))
        due = {"client_id": CLIENT, "redirect_uri": self.redirect, "response_type": "code", "code_challenge_method": "S256"}
        if not due.items() <= asked.items() or not {"state", "nonce"} <= asked.keys() or "openid" not in asked.get("scope", "").split():
            raise Failed(f"the provider refuses {address}")
        self.rounds.append(asked)
        if claims is None:
            answer = {"error": "login_required" if asked.get("prompt") == "none" else "access_denied"}
        else:
            answer = {"code": secrets.token_urlsafe()}
            self.codes[answer["code"]] = asked, claims
        return f"{self.redirect}?{urlencode(answer | {'state': asked['state']})}"

    def discovery(self) -> Claims:
        endpoints = {f"{name}_endpoint": f"{self.issuer}/{name}" for name in ("authorization", "token", "userinfo")}
        return {
            **endpoints,
            "issuer": self.issuer,
            "jwks_uri": f"{self.issuer}/keys",
            "response_types_supported": ["code"],
            "subject_types_supported": ["public"],
            "scopes_supported": ["openid", "profile", "email", "groups"],
            "id_token_signing_alg_values_supported": ["RS256", "ES256"],
            "code_challenge_methods_supported": ["S256"],
        }

    def exchange(self, form: Mapping[str, str], authorization: str) -> tuple[int, Claims]:
        login = base64.b64decode(authorization.removeprefix("Basic ")).decode().split(":")
        if list(map(unquote_plus, login)) != [CLIENT, SECRET]:
            return 401, {"error": "invalid_client"}
        if not (grant := self.codes.pop(form.get("code", ""), None)):
            return 400, {"error": "invalid_grant"}
        asked, claims = grant
        challenge = base64url(hashlib.sha256(form.get("code_verifier", "").encode()).digest())
        is_right = (form.get("grant_type"), form.get("redirect_uri"), challenge) == (
            "authorization_code", self.redirect, asked.get("code_challenge"),
        )  # fmt: skip
        if not is_right or self.codes_to_refuse:
            self.codes_to_refuse = max(0, self.codes_to_refuse - 1)
            return 400, {"error": "invalid_grant"}
        now, access_token = self.clock.now(), secrets.token_urlsafe()
        self.access_tokens[access_token] = claims
        token = {name: value for name, value in claims.items() if name != "groups"}
        token |= {"iss": self.issuer, "aud": [CLIENT], "nonce": asked["nonce"], "iat": now, "auth_time": now, "exp": now + 600}
        signed = self.key.token(token | self.token_claims, self.header)
        return 200, {"access_token": access_token, "token_type": "Bearer", "expires_in": 600, "id_token": signed}


class Listener(ThreadingHTTPServer):
    provider: Provider


class Handler(BaseHTTPRequestHandler):
    server: Listener

    def handle(self) -> None:
        # Servers are killed at any moment.
        with suppress(OSError):
            super().handle()

    def do_GET(self) -> None:
        provider = self.server.provider
        claims = provider.access_tokens.get(self.headers.get("Authorization", "").removeprefix("Bearer "))
        if self.path.endswith("/.well-known/openid-configuration"):
            self.reply(200, provider.discovery())
        elif self.path.endswith("/keys"):
            self.reply(200, {"keys": [key.public for key in provider.published]})
        elif self.path.endswith("/userinfo") and claims:
            self.reply(200, claims | provider.user_claims)
        else:
            self.reply(401, {"error": "invalid_token"})

    def do_POST(self) -> None:
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.reply(*self.server.provider.exchange(form, self.headers.get("Authorization", "")))

    def reply(self, status: int, document: Claims) -> None:
        self.server.provider.requests.append(self.path)
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass
