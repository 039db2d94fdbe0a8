"""A reader's server dies. Arguments: the setup secret, that server, its process, and another server."""

import json
import os
import signal
import sys
from urllib.parse import quote

from playwright.sync_api import expect, sync_playwright

from browsing import app_of, check_access, launch, post, set_up

SECRET, HERE, PID, THERE = sys.argv[1:]


def heart(page, number):
    return page.locator(f'[id="/posts/{posts[number]}/favourite"]')


def follow_a_forged_link(page):
    """Only the cluster's own pages may bring actions."""
    state = {"readerPath": "/@alice", "actions": [[heart(page, -1).get_attribute("id"), heart(page, -1).get_attribute("value")]]}
    other = page.context.new_page()
    other.goto(f"{THERE}/latest#moved={quote(json.dumps(state))}", referer="http://stranger.example/")
    expect(other).to_have_url(f"{THERE}/latest")


with sync_playwright() as playwright:
    browser = launch(playwright)
    page = browser.new_context(viewport={"width": 390, "height": 844}).new_page()
    set_up(page, HERE, SECRET, "alice")
    app = app_of(THERE, "alice")
    posts = [post(app, HERE, f"Post number {number}")["id"] for number in range(60)]
    page.goto(f"{HERE}/latest")
    follow_a_forged_link(page)
    page.evaluate("navigator.serviceWorker.ready.then(() => {})")
    page.evaluate("localStorage.setItem('draft /@alice ', JSON.stringify([['message', 'Half a thought']]))")
    page.wait_for_function("id => document.getElementById(id) || (scrollBy(0, 600), false)", arg=f"post-{posts[8]}", polling=100)
    heart(page, 8).evaluate("button => button.scrollIntoView({ block: 'center' })")
    # The like is lost on its way, and so is its repetition.
    page.evaluate("{ const real = fetch; window.fetch = (to, how) => how?.method === 'POST' ? Promise.reject() : real(to, how) } 0")
    heart(page, 9).click()
    expect(page.get_by_text("may not have been saved")).to_be_in_viewport()
    check_access(page, "an unsaved action", within=".told")
    # This like is under way when the server dies.
    page.evaluate("{ const real = fetch; window.fetch = (to, how) => how?.method === 'POST' ? new Promise(() => {}) : real(to, how) } 0")
    heart(page, 8).click()
    os.kill(int(PID), signal.SIGKILL)
    page.wait_for_url(lambda url: not url.startswith(HERE), timeout=60_000)
    expect(heart(page, 8)).to_be_in_viewport()
    expect(heart(page, 8)).to_contain_text("1")
    likes = [app.get(f"{THERE}/api/v1/statuses/{posts[number]}", timeout=60).json()["favourites_count"] for number in (8, 9, -1)]
    assert likes == [1, 0, 0], likes
    page.goto(page.evaluate("location.origin") + "/compose")
    expect(page.locator("#message")).to_have_value("Half a thought")
    assert "Half" not in str(page.context.cookies())
    browser.close()
print("all is well")
