"""A reader likes a post while another instance holds back its pictures. Arguments: the setup secret, the server, and a free port."""

import base64
import contextlib
import json
import subprocess
import sys
import threading
import time
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from playwright.sync_api import expect, sync_playwright

from browsing import PATIENCE, app_of, launch, set_up

SECRET, HERE, PORT = sys.argv[1:]
GIF = base64.b64decode("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7")
PRIVATE_KEY = subprocess.check_output(["openssl", "genrsa", "2048"])
KEY = subprocess.check_output(["openssl", "pkey", "-pubout"], input=PRIVATE_KEY).decode()
BEA = "https://b.example/bea"
PICTURES = 12
# By the first part of a path.
released = defaultdict(threading.Event)


def note(name, pictures=0):
    files = [{"mediaType": "image/gif", "url": f"https://b.example/{name}/{n}.gif", "width": 1, "height": 1} for n in range(pictures)]
    author = {"attributedTo": BEA, "to": "as:Public", "published": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
    return {"id": f"https://b.example/{name}", "type": "Note", "content": name, "attachment": files, **author}


DOCUMENTS = {
    "/.well-known/webfinger": {
        "subject": "acct:bea@b.example",
        "links": [{"rel": "self", "type": "application/activity+json", "href": BEA}],
    },
    "/bea": {
        "id": BEA,
        "type": "Person",
        "preferredUsername": "bea",
        "inbox": f"{BEA}/inbox",
        "outbox": "https://b.example/outbox",
        "publicKey": {"id": f"{BEA}#key", "owner": BEA, "publicKeyPem": KEY},
    },
    "/outbox": {"type": "OrderedCollection", "orderedItems": [{"type": "Create", "object": note("latecomer")}]},
    "/scripted": note("scripted", PICTURES),
    "/plain": note("plain", PICTURES),
}


class Instance(BaseHTTPRequestHandler):
    def do_GET(self):
        path = self.path.split("?")[0]
        is_picture = path.endswith(".gif")
        body = GIF if is_picture else json.dumps({"@context": "https://www.w3.org/ns/activitystreams", **DOCUMENTS.get(path, {})}).encode()
        with contextlib.suppress(OSError):
            self.send_response(200)
            self.send_header("Content-Type", "image/gif" if is_picture else "application/activity+json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            # A byte each second keeps the server from giving up on a silent host.
            while (is_picture or path == "/outbox") and body and not released[path.split("/")[1]].wait(1):
                self.wfile.write(body[:1])
                body = body[1:]
            self.wfile.write(body)

    def log_message(self, *_):
        pass


def wait_until(what, page, condition):
    end = time.monotonic() + PATIENCE / 1000
    while not condition():
        assert time.monotonic() < end, what
        page.wait_for_timeout(100)


def federates(page):
    """The server announces its address a moment after the first account is made."""
    token = page.locator("[name=token]").first.get_attribute("value")
    return "Federation is on" in page.request.post(f"{HERE}/admin/federation/on", form={"token": token}).text()


def like_among_pictures(page, app, name):
    """A like that waits for a connection gets one only when the server has given the pictures up."""

    def search():
        return app.get(f"{HERE}/api/v2/search", params={"q": f"https://b.example/{name}", "resolve": "true"}, timeout=60).json()["statuses"]

    wait_until("the post is found", page, search)
    post, asked = search()[0]["id"], set()
    page.on("request", lambda request: asked.add(request.url) if "/proxy/" in request.url else None)
    page.goto(f"{HERE}/posts/{post}", wait_until="domcontentloaded")
    wait_until("the pictures are requested", page, lambda: len(asked) >= PICTURES)
    page.locator(f'[formaction^="/posts/{post}/fav"]').click()
    wait_until("the like arrives", page, lambda: app.get(f"{HERE}/api/v1/statuses/{post}", timeout=60).json()["favourited"])
    released[name].set()
    for number in range(PICTURES):
        expect(page.locator(".pictures img").nth(number)).to_have_js_property("naturalWidth", 1)


def open_a_profile(page):
    page.goto(f"{HERE}/@bea@b.example", wait_until="commit")
    released["outbox"].set()
    expect(page.locator("article", has_text="latecomer")).to_be_visible()
    expect(page.locator("#coming")).to_have_count(0)


threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", int(PORT)), Instance).serve_forever, daemon=True).start()
with sync_playwright() as playwright:
    browser = launch(playwright)
    alice = browser.new_context().new_page()
    set_up(alice, HERE, SECRET, "alice")
    wait_until("federation is on", alice, lambda: federates(alice))
    alice.evaluate("navigator.serviceWorker.ready.then(() => {})")
    statuses = set()
    alice.context.on("response", lambda reply: statuses.add(reply.status) if "/proxy/" in reply.url else None)
    app = app_of(HERE, "alice")
    like_among_pictures(alice, app, "scripted")
    assert 202 in statuses, "the service worker must poll, so that no picture holds a connection"
    like_among_pictures(
        browser.new_context(storage_state=alice.context.storage_state(), java_script_enabled=False).new_page(), app, "plain"
    )
    open_a_profile(alice)
    browser.close()
print("all is well")
