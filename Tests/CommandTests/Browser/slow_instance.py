"""A reader likes a post while another instance holds back its pictures. Arguments: the setup secret, the server, and a free port."""

import base64
import sys
import threading
import time
from collections import defaultdict
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import PATIENCE, app_of, launch, set_up
from servers.instances import Instances, actor_id

SECRET, HERE, PORT = sys.argv[1:]
GIF = base64.b64decode("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7")
BEA, OUTBOX = "bea@b.example", "https://b.example/outbox"
PICTURES = 12
# By the first part of a path.
released = defaultdict(threading.Event)


def note(name, pictures=0):
    files = [{"mediaType": "image/gif", "url": f"https://b.example/{name}/{n}.gif", "width": 1, "height": 1} for n in range(pictures)]
    author = {"attributedTo": actor_id(BEA), "to": "as:Public", "published": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
    return {"id": f"https://b.example/{name}", "type": "Note", "content": name, "attachment": files, **author}


def publish(instance: Instances) -> None:
    instance.publish(instance.actor(BEA) | {"outbox": OUTBOX})
    instance.publish({"id": OUTBOX, "type": "OrderedCollection", "orderedItems": [{"type": "Create", "object": note("latecomer")}]})
    instance.held[OUTBOX] = released["outbox"]
    for name in ("scripted", "plain"):
        instance.publish(post := note(name, PICTURES))
        for file in post["attachment"]:
            instance.documents[file["url"]] = GIF, "image/gif"
            instance.held[file["url"]] = released[name]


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
    assert 'id="coming"' in page.goto(f"{HERE}/@bea@b.example", wait_until="commit").text()
    released["outbox"].set()
    expect(page.locator("article", has_text="latecomer")).to_be_visible()
    expect(page.locator("#coming")).to_have_count(0)


with Instances(Path("instance.pem"), people=[BEA], port=int(PORT)) as instance, sync_playwright() as playwright:
    publish(instance)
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
