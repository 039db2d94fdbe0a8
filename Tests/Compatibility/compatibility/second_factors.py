"""An account with an authenticator app, a passkey and recovery codes. A later program must accept each of them, and none twice."""

import base64
import hashlib
import hmac
import json

from servers.instances import HOST, SITE, Document, openssl

from .cluster import Cluster
from .filling import PASSWORD, signed_in
from .peer import Peer

USER, SECURITY = "ben", "/account/security"
PASSKEY_FILE, PASSKEY_ID = "passkey.pem", b"the passkey of ben"
# The signature counter that the site has stored.
COUNTER = 7
# Flags of the authenticator data (WebAuthn Level 2, section 6.1).
PRESENT_AND_VERIFIED = 0b101


def app_code(key: str, seconds: int) -> str:
    """The code that an authenticator app shows at a time (RFC 6238)."""
    digest = hmac.digest(base64.b32decode(key), (seconds // 30).to_bytes(8), "sha1")
    start = digest[-1] & 15
    return f"{(int.from_bytes(digest[start : start + 4]) & 0x7FFF_FFFF) % 1_000_000:06}"


def passkey_response(cluster: Cluster, ceremony: str, counter: int, user: str) -> str:
    """The response to a new challenge, as `passkeys.js` sends it. The private key is stored beside the cluster's data."""
    key, challenge = cluster.folder / PASSKEY_FILE, cluster.ask("GET", "/login/challenge")[1]["challenge"]
    client = json.dumps({"type": f"webauthn.{ceremony}", "challenge": challenge, "origin": SITE}).encode()
    data = hashlib.sha256(HOST.encode()).digest() + bytes([PRESENT_AND_VERIFIED]) + counter.to_bytes(4)
    parts = {
        "id": PASSKEY_ID,
        "clientData": client,
        "authenticatorData": data,
        "publicKey": openssl("pkey", "-in", key, "-pubout", "-outform", "DER"),
        "signature": openssl("dgst", "-sha256", "-sign", key, given=data + hashlib.sha256(client).digest()),
    }
    return json.dumps({name: base64.b64encode(part).decode() for name, part in parts.items()} | {"user": user})


def sign_in(cluster: Cluster, name: str, **fields: str) -> int:
    """Asks for a key with the user's password, and returns the status."""
    return cluster.ask("POST", "/api/starling/keys", {"name": name, "password": PASSWORD.format(name), **fields})[0]


def passkey_signs_in(cluster: Cluster, counter: int, user: str) -> bool:
    browser = cluster.browser()
    browser.post("/login/passkey", passkey=passkey_response(cluster, "get", counter, user))
    return browser.is_signed_in()


def fill(cluster: Cluster, peer: Peer) -> Document:
    """Adds the factors, uses the passkey and the first recovery code, and returns the secrets."""
    browser, password = signed_in(cluster, USER, SECURITY), PASSWORD.format(USER)
    browser.submit(f"{SECURITY}/app", password=password)
    key = browser.page.search(r"secret=(\w+)")
    browser.submit(f"{SECURITY}/app/add", code=app_code(key, peer.clock.now()))
    codes = browser.page.search(r'id="codes"[^>]*>(.*?)</pre>').split()
    openssl("ecparam", "-genkey", "-name", "prime256v1", "-out", cluster.folder / PASSKEY_FILE)
    browser.open(SECURITY)
    browser.submit(f"{SECURITY}/passkey", password=password)
    user = json.loads(browser.page.search(r'data-options="([^"]*)"'))["user"]["id"]
    browser.submit(f"{SECURITY}/passkey/add", label="Laptop", passkey=passkey_response(cluster, "create", 0, user))
    assert passkey_signs_in(cluster, COUNTER, user), "the new passkey works"
    assert sign_in(cluster, USER, code=codes[0]) == 200, "a new recovery code works"
    return {"app key": key, "used code": codes[0], "unused code": codes[1], "user handle": user}


def resume(cluster: Cluster, peer: Peer, notes: Document) -> Document:
    """Returns the outcome of each way to sign in."""
    return {
        "the password alone": sign_in(cluster, USER),
        "a recovery code that was used before": sign_in(cluster, USER, code=notes["used code"]),
        "an unused recovery code": sign_in(cluster, USER, code=notes["unused code"]),
        "the app's code": sign_in(cluster, USER, code=app_code(notes["app key"], peer.clock.now())),
        "the passkey with its old counter": passkey_signs_in(cluster, COUNTER, notes["user handle"]),
        "the passkey": passkey_signs_in(cluster, COUNTER + 1, notes["user handle"]),
        "a moderator who lacks the required factor": sign_in(cluster, "cleo"),
    }
