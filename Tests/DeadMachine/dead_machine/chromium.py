"""A person with an open page in Chromium. Each function returns the seconds that the person waits."""

import base64
import hashlib
import json
import os
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

from browsing import say, sign_in
from network import run

from .site import ADDRESS, FORM_IS_ANSWERED, KEY, PATIENCE, SEND_FORM, WORKER_IS_READY, Site, wait_until

# Leaves idle connections behind, as a page with pictures does.
SIX_REQUESTS = "Promise.all([1, 2, 3, 4, 5, 6].map((n) => fetch(`/about?${n}`).then((reply) => reply.text()))).then(() => {})"


@contextmanager
def open_page(site: Site, has_script: bool = True, preconnects: bool = True) -> Iterator[Page]:
    """A new profile at the site's first page. Playwright's usual flags are left out, because they change how Chromium connects."""
    key = base64.b64decode("".join(run("openssl", "pkey", "-in", KEY, "-pubout").stdout.splitlines()[1:-1]))
    flags = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking --remote-debugging-pipe".split()
    flags.append(f"--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}")
    with sync_playwright() as playwright, tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        Path(profile, "Default").mkdir()
        settings = {
            "profile": {"default_content_setting_values": {"javascript": 1 if has_script else 2}},
            "net": {"network_prediction_options": 0 if preconnects else 2},
        }
        Path(profile, "Default/Preferences").write_text(json.dumps(settings))
        browser = playwright.chromium.launch_persistent_context(
            profile,
            executable_path="/usr/bin/chromium",
            ignore_default_args=True,
            args=[*flags, f"--user-data-dir={profile}", "about:blank"],
        )
        browser.set_default_timeout(PATIENCE * 1000)
        page = browser.pages[0]
        server = page.goto(f"{ADDRESS}/about").server_addr()
        assert server["ipAddress"] == site.network.address(site.victim), f"the page came from {server}"
        try:
            if has_script:
                page.wait_for_function(f"() => {WORKER_IS_READY}")
            yield page
        finally:
            browser.close()


def click(page: Page, path: str) -> float:
    began = time.monotonic()
    with page.expect_navigation(url=ADDRESS + path, wait_until="domcontentloaded") as navigation:
        page.locator(f'a[href="{path}"]').first.dispatch_event("click")
    seconds = time.monotonic() - began
    assert navigation.value.ok and page.locator("main").count() and not page.locator("#offline").count(), "another page came"
    return seconds


def leave_idle_connections(site: Site, page: Page) -> None:
    page.evaluate(SIX_REQUESTS)
    assert site.connections() > 1, "the browser has no idle connection to the victim"


def click_after_reading(site: Site, has_script: bool) -> float:
    with open_page(site, has_script) as page:
        click(page, "/")
        time.sleep(4)
        site.kill()
        return click(page, "/about")


def form_after_reading(site: Site) -> float:
    with open_page(site) as page:
        click(page, "/")
        time.sleep(4)
        site.kill()
        began = time.monotonic()
        with page.expect_navigation(wait_until="domcontentloaded"):
            page.evaluate(SEND_FORM)
        assert page.evaluate(FORM_IS_ANSWERED), "another page came"
        return time.monotonic() - began


def like_after_reading(site: Site) -> float:
    site.post(text := f"Post {os.urandom(4).hex()}")
    with open_page(site) as page:
        sign_in(page, ADDRESS, "ada")
        like = page.locator("article", has_text=text).locator("[formaction$='/favourite']")
        like.wait_for()
        time.sleep(4)
        site.kill()
        began = time.monotonic()
        like.dispatch_event("click")
        like.locator(".count", has_text="1").wait_for(state="attached")
        return time.monotonic() - began


def click_at_once(site: Site, has_script: bool) -> float:
    """Without a script, nothing rescues a click over a connection that Chromium has opened ahead: see docs/decisions/http.md."""
    with open_page(site, has_script, preconnects=has_script) as page:
        time.sleep(3)
        click(page, "/")
        site.kill()
        return click(page, "/about")


def click_on_first_page(site: Site) -> float:
    with open_page(site) as page:
        leave_idle_connections(site, page)
        site.kill()
        return click(page, "/")


def click_among_tabs(site: Site) -> float:
    with open_page(site) as page:
        click(page, "/")
        for _ in range(2):
            page.context.new_page().goto(ADDRESS)
        leave_idle_connections(site, page)
        site.kill()
        return click(page, "/about")


def click_while_pictures_load(site: Site) -> float:
    with open_page(site) as page:
        click(page, "/")
        leave_idle_connections(site, page)
        site.kill()
        page.evaluate("for (let n = 0; n < 12; n++) document.body.prepend(Object.assign(new Image(), { src: `/avatars/ada.png?${n}` }))")
        time.sleep(0.5)
        return click(page, "/about")


def post(site: Site, loses_answer: bool) -> float:
    """loses_answer: the victim saves the post, and dies before its answer is out."""
    text = f"Post {os.urandom(4).hex()}"
    with open_page(site) as page:
        sign_in(page, ADDRESS, "ada")
        page.goto(ADDRESS)
        page.locator("#message").fill(text)
        leave_idle_connections(site, page)
        if loses_answer:
            site.network.inside(site.victim, "iptables", "-A", "OUTPUT", "-d", site.network.address("visitor"), "-j", "DROP")
        else:
            site.kill()
        began = time.monotonic()
        say(page, text)
        if loses_answer:
            wait_until(lambda: site.count_posts(text), "the post is saved", PATIENCE)
            site.kill()
        page.locator("article", has_text=text).first.wait_for()
        seconds = time.monotonic() - began
        assert site.count_posts(text) == 1, "the post was made twice"
        return seconds


def hear_news(site: Site) -> float:
    """The machine dies right after an event, when the page is least suspicious. The page must count the posts from before and after."""
    with open_page(site) as page:
        click(page, "/")
        site.post("Before the machine died")
        page.get_by_role("link", name="1 new post").wait_for()
        leave_idle_connections(site, page)
        site.kill()
        began = time.monotonic()
        for number in (1, 2):
            site.post(f"After the machine died, {number}")
        page.get_by_role("link", name="3 new posts").wait_for()
        return time.monotonic() - began
