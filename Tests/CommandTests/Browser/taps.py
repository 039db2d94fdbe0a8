"""A member on a phone likes, answers and writes. Arguments: the setup secret, the server, and optionally a prefix for screenshots."""

import datetime
import re
import subprocess
import sys
from contextlib import contextmanager

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, PATIENCE, app_of, check_access, invite, launch, post, set_up, sign_in

SECRET, HERE = sys.argv[1:3]
# Notes the script's requests. `gate` delays its forms, and with `isOld` servers treat them as the previous release does.
WATCH = """{
    const real = fetch;
    window.asked = [];
    window.fetch = async (to, how) => {
        // The script would repeat a request that waits at the gate.
        if (/^.arrived/.test(to)) return new Response("maybe");
        if (/^\\/(livez|home.marker)|seen$|readers$/.test(to)) return real(to, how);
        asked.push(`${how?.method || "GET"} ${to}`);
        await window.gate;
        if (window.isOld) how.headers.delete("Prefer");
        return real(to, how);
    };
}"""


def picture(page, name):
    for prefix in sys.argv[3:]:
        page.screenshot(path=f"{prefix}{name}.png")


@contextmanager
def slow_line(page):
    """No request of the script leaves before the block ends."""
    page.evaluate("void (window.gate = new Promise((open) => { window.openGate = open }))")
    yield
    page.evaluate("openGate()")


def requests_of(page):
    return page.evaluate("asked.splice(0)")


def button(page, post_id, action="favourite"):
    return page.locator(f'[id="/posts/{post_id}/{action}"]')


def is_liked(post_id):
    return bobs_app.get(f"{HERE}/api/v1/statuses/{post_id}", timeout=60).json()["favourited"]


def keep_a_connection(page):
    """One connection carries the page's stream, and another one waits for the next tap."""
    page.evaluate("navigator.serviceWorker.ready.then(() => {})")
    page.goto("/latest")
    page.wait_for_timeout(5000)
    sockets = subprocess.run(["ss", "-Htnp", "state", "established", "dst", HERE.removeprefix("http://")], capture_output=True, check=True)
    assert sockets.stdout.count(b'"chrom') >= 2, sockets.stdout


def like(page, post_id):
    heart = button(page, post_id)
    with slow_line(page):
        heart.press("Enter")
        expect(heart).to_have_attribute("aria-pressed", "true")
    with page.expect_response("**/bookmark") as response:
        expect(heart.locator(".count")).to_have_text("1")
        expect(heart).to_be_focused()
        expect(page.locator(".told .unseen").first).to_contain_text("You like this post.")
        button(page, post_id, "bookmark").tap()
    assert response.value.status == 200 and response.value.text().count("<article") == 1
    assert requests_of(page) == [f"POST /posts/{post_id}/{action}" for action in ("favourite", "bookmark")]


def tap_quickly(page, post_id):
    """The last tap counts, and those before it cost no request."""
    heart = button(page, post_id)
    with slow_line(page):
        for state in ("true", "false", "true", "false"):
            heart.tap()
            expect(heart).to_have_attribute("aria-pressed", state)
    expect(page.locator(".told")).to_contain_text("You no longer like this post.")
    expect(heart).to_have_attribute("aria-pressed", "false")
    assert not is_liked(post_id)
    assert len(requests_of(page)) == 2


def meet_an_older_server(page, post_id):
    """It redirects to the list, which has moved on, and no longer has the post."""
    for number in range(45):
        post(app, HERE, f"Later {number}")
    page.evaluate("window.isOld = true")
    for state, notice in (("true", "You like this post."), ("false", "You no longer like this post.")):
        button(page, post_id).tap()
        expect(page.locator(".told")).to_contain_text(notice)
        expect(button(page, post_id)).to_have_attribute("aria-pressed", state)
        assert is_liked(post_id) == (state == "true") and len(requests_of(page)) == 1
    page.evaluate("window.isOld = false")


def be_refused(page, post_id, reason, name):
    button(page, post_id).tap()
    expect(page.locator(".told").get_by_text(reason)).to_be_in_viewport()
    expect(button(page, post_id)).to_have_attribute("aria-pressed", "false")
    expect(button(page, post_id)).to_have_attribute("value", "yes")
    picture(page, name)


def plan_an_event(page):
    page.goto("/events/new")
    start = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=3)
    page.get_by_label("Title", exact=True).fill("Regatta")
    page.get_by_label("Begins", exact=True).fill(f"{start:%Y-%m-%d}T18:00")
    page.get_by_role("button", name="Post the event").click()
    return page.locator("article", has_text="Regatta").get_attribute("id").removeprefix("post-")


def answer(page, event):
    for path, choice, shown in (
        ("/latest", "Coming", "1 coming"),
        ("/events", "Maybe", "0 coming"),
        (f"/events/{event}", "Coming", "1 coming"),
    ):
        page.goto(path)
        chosen = page.get_by_role("button", name=re.compile(f"^\\W*{choice}"))
        with slow_line(page):
            chosen.press("Enter")
            expect(page.locator(".event [aria-pressed=true]")).to_have_text([choice])
        expect(page.locator("main .event")).to_contain_text(shown)
        expect(chosen).to_be_focused()
        assert requests_of(page) == [f"POST /posts/{event}/vote"], path
    expect(page.locator("#answers")).to_contain_text(re.compile(r"Coming \(1\)\s*bob"))
    check_access(page, "an answered event")
    picture(page, "answered")
    page.goto("/events")
    alice.request.post(f"/events/{event}/cancel", form={"cancelled": "yes", "token": alice.locator("[name=token]").first.input_value()})
    page.get_by_role("button", name="Maybe").tap()
    expect(page.locator(".told")).to_contain_text("This event is cancelled.")
    expect(page.locator(".event [aria-pressed=true]")).to_have_text(["Coming"])
    picture(page, "cancelled")


def vote(page):
    poll = post(app, HERE, "Tea?", poll={"options": ["Yes", "No"], "expires_in": 3600})["id"]
    page.goto("/latest")
    page.get_by_label("Yes", exact=True).check()
    with slow_line(page):
        page.get_by_role("button", name="Vote").dblclick()
    expect(page.locator(f"#post-{poll} .poll")).to_contain_text("your vote")
    expect(page.locator(f"#post-{poll}")).to_be_focused()
    assert requests_of(page) == [f"POST /posts/{poll}/vote"]


def write(page):
    first = post(app, HERE, "@bob Hello", visibility="direct")["id"]
    page.goto(f"/messages/post/{first}")
    page.locator("#message").fill("Hello to you")
    page.get_by_role("button", name="Send", exact=True).tap()
    expect(page.locator(".posts .message").last).to_have_text("Hello to you")
    expect(page.locator(".outbox li")).to_have_count(0)
    # The stream reports the message, too.
    page.wait_for_timeout(1500)
    assert requests_of(page) == ["POST /posts"]
    picture(page, "message")
    post(app, HERE, "@bob How are you?", visibility="direct", in_reply_to_id=first)
    expect(page.locator(".posts .message").last).to_have_text("How are you?")


with sync_playwright() as playwright:
    chromium = launch(playwright)
    alice = chromium.new_page(base_url=HERE)
    set_up(alice, HERE, SECRET, "alice", "members")
    requests.post(f"{HERE}/signup", data={"name": "bob", "password": PASSWORD, "invitation": invite(alice, 1)}, timeout=60)
    app, bobs_app = app_of(HERE, "alice"), app_of(HERE, "bob")
    notes = [post(app, HERE, f"Note {number}")["id"] for number in range(4)]
    alice.goto("about:blank")
    bob = chromium.new_page(base_url=HERE, viewport={"width": 390, "height": 844}, is_mobile=True, has_touch=True)
    bob.set_default_timeout(PATIENCE)
    bob.add_init_script(WATCH)
    sign_in(bob, HERE, "bob")
    keep_a_connection(bob)
    like(bob, notes[0])
    tap_quickly(bob, notes[1])
    assert app.delete(f"{HERE}/api/v1/statuses/{notes[2]}", timeout=60).ok
    be_refused(bob, notes[2], "has been deleted", "deleted")
    answer(bob, plan_an_event(alice))
    vote(bob)
    write(bob)
    bob.goto("/latest")
    meet_an_older_server(bob, notes[3])
    bob.context.clear_cookies()
    be_refused(bob, notes[3], "You are signed out. Sign in", "signed-out")
    check_access(bob, "a refused like")
    chromium.close()
print("all is well")
