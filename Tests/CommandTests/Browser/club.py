"""A club closes its site, approves a member, warns them, and hears their appeal. Admin and member use different servers.

Arguments: the secret of the first account, the addresses of two servers, and optionally a prefix for screenshots.
"""

import sys
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, PATIENCE, check_access, launch, say, set_up, sign_in

SECRET, HERE, THERE = sys.argv[1:4]
PICTURE = Path(__file__).parents[3] / "Sources/Social/WebResources/Sample/harbour.jpg"


def visit(page, path):
    page.goto(path)
    check_access(page, path)
    for width in (1400, 360):
        page.set_viewport_size({"width": width, "height": 800})
        assert page.evaluate("document.documentElement.scrollWidth") <= width, path
        for prefix in sys.argv[4:]:
            page.screenshot(path=f"{prefix}{path.replace('/', '-')}-{width}.png", full_page=True)


def submit(page, action, **fields):
    form = page.locator(f"main form[action$='{action}']").first
    form.evaluate("form => form.closest('details')?.setAttribute('open', '')")
    for name, value in fields.items():
        field = form.locator(f"[name={name}]").first
        if field.evaluate("field => field.type") == "select-one":
            field.select_option(value)
        else:
            field.fill(value)
    with page.expect_navigation() as arrival:
        form.locator("button:not([type=button])").first.click()
    assert arrival.value.ok, page.inner_text("main")


def found_club(ada):
    set_up(ada, HERE, SECRET, "ada")
    visit(ada, "/admin/appearance")
    for field in ada.locator("input[type=file]").all():
        field.set_input_files(PICTURE)
    sample = ada.locator(".samples rect[rx]").first
    former = sample.get_attribute("fill")
    ada.locator("input[type=color]").fill("#ffd400")
    expect(sample).not_to_have_attribute("fill", former)
    submit(ada, "/admin/appearance")
    visit(ada, "/admin/access")
    ada.get_by_label("Closed site").check()
    submit(ada, "/admin/access")
    visit(ada, "/admin/announcements")
    submit(ada, "/admin/announcements", message="**Regatta** on Saturday")
    ada.goto("/admin/invitations")
    ada.get_by_label("Who can sign up").select_option("approval")
    submit(ada, "/admin/sign-up")
    ada.goto("/")
    say(ada, "The key is under the mat")
    expect(ada.locator("article", has_text="under the mat")).to_be_visible()


def join(ada, bob):
    visit(bob, "/@ada")
    assert "under the mat" not in bob.content()
    visit(bob, "/signup")
    submit(bob, "/signup", name="bob", password=PASSWORD, reason="I row on Sundays")
    visit(ada, "/moderation/sign-ups")
    ada.locator("main input[type=checkbox]").first.check()
    submit(ada, "/approve")
    sign_in(bob, THERE, "bob")
    visit(bob, "/")
    expect(bob.locator("main")).to_contain_text("Regatta on Saturday")
    bob.goto("/@ada")
    expect(bob.locator("main")).to_contain_text("under the mat")


def warn_and_appeal(ada, bob):
    visit(ada, "/admin/people/bob")
    submit(ada, "/warn", reason="Please lock the boathouse")
    visit(bob, "/account/moderation")
    submit(bob, "/appeal", comment="I was not there")
    visit(ada, "/moderation/appeals")
    submit(ada, "/approve", reason="Our mistake")
    visit(bob, "/account/moderation")
    expect(bob.locator("main")).to_contain_text("Our mistake")


with sync_playwright() as playwright:
    browser = launch(playwright)
    admin, member = browser.new_page(base_url=HERE), browser.new_page(base_url=THERE, color_scheme="dark")
    for person in (admin, member):
        person.set_default_timeout(PATIENCE)
    found_club(admin)
    join(admin, member)
    warn_and_appeal(admin, member)
    arabic = browser.new_page(base_url=HERE, locale="ar", storage_state=admin.context.storage_state())
    for other in ("/admin/spam", "/admin/spam/rules", "/admin/spam/blocklists", "/admin/mail", "/account/old-posts"):
        visit(arabic, other)
print("all is well")
