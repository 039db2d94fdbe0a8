"""Helpers that the browser journeys share."""

import re
import struct

import requests
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect

PASSWORD = "correct horse battery staple"
# A busy machine is slow, and in no way wrong.
PATIENCE = 60_000
expect.set_options(timeout=PATIENCE)
RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"]


def launch(playwright, *, is_whole=False):
    """The headless shell has Chromium's engine, and costs half as much. Notifications and passkeys are tried in the whole browser."""
    program = "/usr/bin/chromium" if is_whole else "/usr/bin/chromium-headless-shell"
    # It reaches this machine only, whatever a page names.
    arguments = ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"]
    # Pages live too briefly to gain from optimised JavaScript.
    arguments.append("--js-flags=--disable-optimizing-compilers")
    return playwright.chromium.launch(executable_path=program, args=arguments)


def set_up(page, base, secret, name, access="open"):
    """Makes the first account. It begins with what the place still needs."""
    page.goto(f"{base}/setup?secret={secret}")
    page.get_by_label("Who is this site for?").select_option(access)
    page.get_by_label("name").first.fill(name)
    page.get_by_label("password").first.fill(PASSWORD)
    page.locator("main button[type=submit]").click()
    expect(page.get_by_role("heading", name="First steps")).to_be_visible()


def invite(page, people):
    """Returns an invitation for so many people."""
    page.get_by_role("link", name="Invite people").click()
    page.get_by_label("For how many people").fill(str(people))
    page.get_by_role("button", name="Create an invitation").click()
    link = page.locator("input[value*='invitation=']").first.get_attribute("value")
    return re.search(r"invitation=([\w-]+)", link).group(1)


def sign_in(page, base, name):
    page.goto(f"{base}/login")
    page.get_by_label("name").first.fill(name)
    page.get_by_label("password").first.fill(PASSWORD)
    page.locator("main button[type=submit]").click()
    is_signed_in(page, name)


def is_signed_in(page, name):
    expect(page.locator(".you summary")).to_contain_text(name)


def say(page, message):
    page.locator("#message").fill(message)
    page.get_by_role("button", name="Post", exact=True).click()


def open_menu(page, message):
    """Opens a post's menu, which has the less common actions."""
    page.locator("article", has_text=message).locator(".menu summary").click()


def is_under_strip(page, node):
    return page.locator(node["target"][0]).evaluate("""(control) => {
        const covers = [...document.querySelectorAll(".strip a")].filter((link) => link.offsetHeight && link !== control);
        return scrollY > 0 && covers.some((link) => control.getBoundingClientRect().top < link.getBoundingClientRect().bottom + 12);
    }""")


def check_access(page, *what, within="html"):
    if not page.evaluate("'axe' in window"):
        page.evaluate(Axe().axe_script)
    # Axe.run would load the script each time, and transfer the results of all other rules, too.
    options = {"runOnly": RULES, "resultTypes": ["violations"]}
    found = page.evaluate("async ([within, options]) => (await axe.run(within, options)).violations", [within, options])
    # To axe, a control that is scrolling under the strip is too small.
    found = [one for one in found if one["id"] != "target-size" or not all(is_under_strip(page, node) for node in one["nodes"])]
    assert not found, (what, [(one["id"], one["nodes"][0]["html"], one["nodes"][0]["failureSummary"]) for one in found])


def token(base, name):
    reply = requests.post(f"{base}/api/starling/keys", data={"name": name, "password": PASSWORD}, timeout=30)
    return reply.json()["token"]


def app_of(base, name):
    """A program that posts for somebody."""
    session = requests.Session()
    session.headers["Authorization"] = f"Bearer {token(base, name)}"
    return session


def post(app, base, message, **more):
    reply = app.post(f"{base}/api/v1/statuses", json={"status": message, **more}, timeout=60)
    assert reply.ok, reply.text
    return reply.json()


def bitmap(width, height, seed=7):
    """An uncompressed image."""
    size = width * height * 3
    head = struct.pack("<2sIII", b"BM", 54 + size, 0, 54) + struct.pack("<IIIHHIIIIII", 40, width, height, 1, 24, 0, size, 0, 0, 0, 0)
    return head + bytes(place * seed % 256 for place in range(size))
