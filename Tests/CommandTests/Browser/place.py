"""A newcomer on a phone joins, reads 100 posts, wanders off, and finds their place again: place.py SECRET ADDRESS"""

import re
import sys

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, app_of, check_access, invite, launch, post, set_up, sign_in

SECRET, HERE = sys.argv[1:3]
PHONE = {"width": 390, "height": 844}


def note(page, number):
    return page.locator("article", has_text=f"Note {number}.")


def join(page, invitation):
    page.goto(f"{HERE}/signup?invitation={invitation}")
    expect(page.locator("[property='og:title']")).to_have_count(1)
    page.get_by_label("Display name").fill("María Gómez")
    expect(page.get_by_label("User name")).to_have_value("maria_gomez")
    page.get_by_label("Password", exact=True).fill(PASSWORD)
    page.get_by_role("button", name="Show").click()
    expect(page.locator("#password")).to_have_attribute("type", "text")
    check_access(page, "the sign-up")
    page.get_by_role("button", name="Create account").click()
    page.locator("[id='/users/bob/follow']").click()
    expect(note(page, 1)).to_be_visible()
    expect(page.get_by_role("link", name="Add a passkey")).to_be_visible()
    page.get_by_role("button", name="Hide this").click()
    expect(page.get_by_role("link", name="Set up notifications")).to_be_visible()
    check_access(page, "the first Home")


def read_until(page, number):
    """Older posts load without a click."""
    while not note(page, number).count():
        count = page.locator("article").count()
        page.evaluate("scrollTo(0, document.body.scrollHeight)")
        expect(page.locator("article")).not_to_have_count(count)
    with page.expect_response("**/home/marker"):
        note(page, number).evaluate("post => post.scrollIntoView({block: 'center'})")


def is_at(page, number):
    expect(note(page, number)).to_be_in_viewport()
    # The newer posts arrive above, and must not move it.
    expect(note(page, number - 20)).to_have_count(1)
    expect(note(page, number)).to_be_in_viewport()


def wander(page, browser, author):
    for tab in ("Notifications", "Home"):
        page.get_by_role("navigation", name="Pages").get_by_role("link", name=tab).click()
    is_at(page, 100)
    page.reload()
    is_at(page, 100)
    note(page, 100).locator(".when").click()
    with page.expect_response(re.compile(r"/favourite$")):
        page.locator(".main [formaction$='/favourite']").click()
    check_access(page, "a post with Back")
    page.get_by_role("link", name="Back", exact=True).click()
    is_at(page, 100)
    expect(note(page, 100).locator("[formaction$='/favourite']")).to_have_attribute("aria-pressed", "true")

    context = page.context
    page.close()
    post(author, HERE, "Note 900.")
    page = context.new_page()
    page.goto(f"{HERE}/home")
    is_at(page, 100)
    page.get_by_role("link", name="Home").click()
    expect(page.locator(".unread")).to_have_text([re.compile("Note 900")])
    read_until(page, 110)

    for has_script in (True, False):
        other = browser.new_context(viewport=PHONE, java_script_enabled=has_script).new_page()
        sign_in(other, HERE, "maria_gomez")
        if not has_script:
            other.get_by_role("link", name="Continue where you left off").click()
        expect(note(other, 110)).to_be_in_viewport()
    return page


def keep_old_posts(page, author):
    page.get_by_role("link", name="Home").click()
    expect(note(page, 900)).to_be_in_viewport()
    read_until(page, 50)
    post(author, HERE, "Note 901.")
    page.locator(".fresh a").click()
    expect(note(page, 901)).to_be_in_viewport()
    expect(note(page, 50)).to_have_count(1)


def keep_dots_and_place(page, author):
    read_until(page, 10)
    for number in (801, 802, 803):
        post(author, HERE, f"Note {number}.")
    for _ in range(2):
        page.goto(f"{HERE}/notifications")
        page.goto(f"{HERE}/home")
        expect(page.locator(".unread")).to_have_count(3)
        expect(page.get_by_role("link", name=re.compile("^3 new"))).to_be_in_viewport()
    expect(page.locator("article:focus")).to_be_in_viewport()
    expect(page.locator("article:focus")).to_have_accessible_name(re.compile(r"bob Note \d+"))
    page.get_by_role("link", name="Skip to the content").press("Enter")
    expect(note(page, 10)).to_be_in_viewport()

    page.get_by_role("link", name="New post", exact=True).click()
    page.wait_for_url("**/compose*")
    page.locator("#message").fill("Note 804.")
    page.get_by_role("button", name="Post", exact=True).click()
    expect(note(page, 804)).to_have_count(1)
    expect(note(page, 10)).to_be_in_viewport()

    # A wide window has the form above the posts.
    page.set_viewport_size({"width": 1100, "height": 900})
    page.reload()
    page.keyboard.press("n")
    page.locator("#message").fill("Note 805.")
    page.keyboard.press("Control+Enter")
    expect(page.locator(".told")).to_contain_text("Posted")
    expect(note(page, 10)).to_be_in_viewport()
    page.set_viewport_size(PHONE)


def choose_how_to_read(page, author):
    post(author, HERE, "Note 902.", spoiler_text="Tea")
    post(author, HERE, "Note 903.", language="de")
    assert "Note 903." in page.request.get(f"{HERE}/home").text()
    page.goto(f"{HERE}/account/preferences")
    page.get_by_label("Colours").select_option("dark")
    page.get_by_label("Always open content warnings").check()
    page.get_by_text("Languages on Home").click()
    page.get_by_role("checkbox", name="English").check()
    page.get_by_role("button", name="Save").click()
    expect(page.locator("body")).to_have_css("background-color", "rgb(17, 21, 26)")
    check_access(page, "the preferences")
    page.goto(f"{HERE}/home#main")
    expect(page.get_by_text("Note 902.")).to_be_visible()
    expect(note(page, 903)).to_have_count(0)


def compress_safely(page):
    cookies = {cookie["name"]: cookie["value"] for cookie in page.context.cookies()}
    replies = [
        requests.get(f"{HERE}/home", cookies=cookies, headers={"Sec-Fetch-Site": site}, timeout=60)
        for site in ("same-origin", "cross-site")
    ]
    assert [reply.headers.get("Content-Encoding") for reply in replies] == ["gzip", None]
    assert int(replies[0].headers["Content-Length"]) <= 20_000, replies[0].headers
    assert len({re.search(r'name="token" value="([^"]+)', reply.text)[1] for reply in replies}) == 2


with sync_playwright() as playwright:
    chromium = launch(playwright)
    alice = chromium.new_page()
    set_up(alice, HERE, SECRET, "alice")
    code = invite(alice, 2)
    requests.post(f"{HERE}/signup", data={"name": "bob", "password": PASSWORD, "invitation": code}, timeout=60)
    bob = app_of(HERE, "bob")
    for place in range(140, 0, -1):
        post(bob, HERE, f"Note {place}.", visibility="public")
    maria = chromium.new_context(viewport=PHONE).new_page()
    join(maria, code)
    read_until(maria, 100)
    maria = wander(maria, chromium, bob)
    keep_old_posts(maria, bob)
    keep_dots_and_place(maria, bob)
    choose_how_to_read(maria, bob)
    compress_safely(maria)
    chromium.close()
print("all is well")
