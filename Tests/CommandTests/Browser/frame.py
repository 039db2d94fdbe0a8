"""The frame around the pages of a phone, with its title and its strip: frame.py SECRET ADDRESS"""

import sys

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, app_of, check_access, invite, launch, post, set_up, sign_in

SECRET, HERE = sys.argv[1:3]
TITLES = """titles => titles.filter(one => one.offsetWidth > 1 && one.checkVisibility({visibilityProperty: true}))
    .map(one => one.textContent)"""


def follow_first(page):
    expect(page.get_by_role("link", name="Add a passkey")).to_be_visible()
    expect(page.get_by_text("Nothing yet")).to_have_count(1)
    page.get_by_role("button", name="Follow – alice").click()
    expect(page.locator("article").first).to_be_in_viewport(ratio=1)
    expect(page.get_by_role("button", name="Unfollow – alice")).to_be_in_viewport()
    expect(page.get_by_text("Nothing yet")).to_have_count(0)
    check_access(page, "Home after the first follow")
    page.goto(f"{HERE}/about")
    page.goto(f"{HERE}/home#main")
    expect(page.locator("article").first).to_be_in_viewport(ratio=1)


def hear_news(page, admin, author):
    place = page.locator("article", has_text="Note 5.")
    place.scroll_into_view_if_needed()
    top = place.bounding_box()["y"]
    post(author, HERE, "Note 100.")
    admin.goto(f"{HERE}/admin/announcements")
    admin.locator("[name=message]").fill("Regatta on Saturday")
    admin.locator("form[action='/admin/announcements'] button").click()
    newer = page.get_by_role("link", name="2 new posts")
    expect(newer).to_be_in_viewport(ratio=1)
    assert abs(place.bounding_box()["y"] - top) < 2
    check_access(page, "the strip", within=".strip")
    newer.click()
    expect(page.locator("article:focus")).to_contain_text("Regatta on Saturday")
    expect(newer).to_have_count(0)
    page.reload()
    expect(page.get_by_text("Regatta on Saturday")).to_have_count(1)


def see_one_title(page, author):
    post(author, HERE, "@bob Tea?", visibility="direct")
    titles = {"/search": "Search", "/lists": "Lists", "/account/preferences": "Preferences", "/@alice": "alice"}
    for path, title in (titles | {"/messages/new?to=alice": "alice", "/notifications": "Notifications"}).items():
        page.goto(HERE + path)
        assert page.locator("h1, .whereabouts").evaluate_all(TITLES) == [title], path
    expect(page.locator("footer.site")).to_be_hidden()
    expect(page.get_by_role("link", name="Events", exact=True)).to_be_in_viewport(ratio=1)
    expect(page.get_by_text("Clear all")).to_be_hidden()
    page.locator(".tab-row summary").click()
    expect(page.get_by_role("button", name="Clear all")).to_be_in_viewport(ratio=1)
    page.keyboard.press("Escape")
    check_access(page, "the notifications")


with sync_playwright() as playwright:
    chromium = launch(playwright)
    alice = chromium.new_page()
    set_up(alice, HERE, SECRET, "alice")
    requests.post(f"{HERE}/signup", data={"name": "bob", "password": PASSWORD, "invitation": invite(alice, 1)}, timeout=60)
    app = app_of(HERE, "alice")
    for number in range(18):
        post(app, HERE, f"Note {number}. #topic{number % 5}")
    bob = chromium.new_context(viewport={"width": 390, "height": 844}).new_page()
    sign_in(bob, HERE, "bob")
    follow_first(bob)
    hear_news(bob, alice, app)
    see_one_title(bob, app)
    chromium.close()
print("all is well")
