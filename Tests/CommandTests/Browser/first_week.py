"""A club's first week, on phones: groups, an invitation, posts, an event, and a member who leaves.

Ada is the admin. Bob uses another server and dark colours. Cy has no JavaScript, and uses the keyboard.
Arguments: the secret of the first account, the addresses of two servers, and optionally a prefix for screenshots.
"""

import datetime
import re
import sys

from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, PATIENCE, app_of, check_access, launch, post, say, set_up

SECRET, HERE, THERE = sys.argv[1:4]
PHONE = {"width": 360, "height": 780}


def inspect(page, name):
    for prefix in sys.argv[4:]:
        page.screenshot(path=f"{prefix}{name}.png")
    check_access(page, name)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"], name


def go(page, role, name):
    """Presses a link or a button that leads to another page, by keyboard."""
    with page.expect_navigation():
        page.locator("main").get_by_role(role, name=name).press("Enter")


def open_group(page, title, tab=None):
    page.goto("/groups")
    go(page, "link", title)
    if tab:
        go(page, "link", tab)


def shown(page, text):
    return page.locator("article .message", has_text=text)


def found(ada):
    set_up(ada, HERE, SECRET, "ada", access="members")
    ada.goto("/")
    say(ada, "Welcome! The boathouse opens at eight.")
    expect(shown(ada, "Welcome!")).to_be_visible()
    ada.goto("/groups")
    go(ada, "link", "New group")
    ada.get_by_label("Title of the group").fill("Row " * 20)
    ada.get_by_label("What it is for").fill("Training and races of the eight")
    go(ada, "button", "Create")
    expect(ada.locator("#title[aria-invalid]")).to_be_focused()
    inspect(ada, "new")
    ada.get_by_label("Title of the group").fill("Racing crew")
    go(ada, "button", "Create")
    go(ada, "link", "Invite people with a link")
    go(ada, "button", "Create invite link")
    inspect(ada, "link")
    go(ada, "link", "Posts")
    expect(ada.locator(".group-head")).to_contain_text("Training and races")
    say(ada, "The key is under the mat")
    expect(shown(ada, "under the mat")).to_be_visible()


def invite(ada, newcomer, name, *groups):
    ada.goto("/admin/invitations")
    for group in groups:
        ada.get_by_role("checkbox", name=group).check()
    go(ada, "button", "Create an invitation")
    newcomer.goto(re.search(r"/signup\?invitation=[\w-]+", ada.content())[0])
    newcomer.get_by_label("User name").fill(name)
    newcomer.get_by_label("Password", exact=True).fill(PASSWORD)
    go(newcomer, "button", "Create account")
    expect(shown(newcomer, "Welcome!")).to_be_visible()
    expect(shown(newcomer, "under the mat")).to_have_count(len(groups))


def add(ada, cy):
    open_group(ada, "Racing crew", "Members")
    assert cy.goto(ada.url).status == 404
    go(ada, "link", "Add people")
    ada.get_by_role("button", name=re.compile("Add.*cy")).click()
    expect(ada.get_by_role("button", name=re.compile("In the group.*cy"))).to_be_focused()
    inspect(ada, "add")
    go(ada, "link", "Members")
    inspect(ada, "members")
    cy.goto("/notifications")
    expect(cy.locator("main")).to_contain_text("Racing crew")


def talk(bob, cy):
    inspect(bob, "home")
    cy.goto("/home")
    cy.locator("#visibility").select_option(label="Group: Racing crew")
    expect(cy.locator(".readers p:visible")).to_have_text(re.compile("Only the group.s members"))
    say(cy, "Who has my oar?")
    expect(bob.locator("#groups .badge")).to_have_text("1")
    bob.locator("#groups").click()
    expect(bob.locator(".rows li").first).to_contain_text("cy: Who has my oar?")
    inspect(bob, "list")
    go(bob, "link", "Racing crew")
    expect(bob.locator("#groups .badge")).to_have_count(0)
    bob.get_by_role("link", name="New post").click()
    expect(bob.locator("h1")).to_have_text("New post")
    say(bob, "It is on the trailer")
    expect(bob.locator("article", has_text="on the trailer")).to_be_visible()
    bob.goto("/home")
    expect(bob.locator("article", has_text="on the trailer").locator(".audience")).to_have_text("Group: Racing crew")
    bob.goto("/notifications")
    expect(bob.locator("main")).not_to_contain_text("Who has my oar?")
    open_group(bob, "Racing crew", "Settings")
    bob.get_by_label("Only the owners").check()
    go(bob, "button", "Save")
    inspect(bob, "settings")
    open_group(cy, "Racing crew")
    say(cy, "Found it")
    expect(bob.locator("#groups .badge")).to_have_text("1")
    bob.goto("/notifications")
    expect(bob.locator("main")).not_to_contain_text("Found it")


def meet(ada, bob, cy):
    open_group(ada, "Racing crew", "New event")
    start = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=3)
    for label, value in (("Title", "First training"), ("Begins", f"{start:%Y-%m-%d}T18:00"), ("Place (optional)", "Boathouse")):
        ada.get_by_label(label, exact=True).fill(value)
    inspect(ada, "event")
    go(ada, "button", "Post the event")
    for member, answer in ((bob, "^Coming"), (cy, "^Maybe")):
        member.goto("/notifications")
        with member.expect_response("**/vote"):
            member.get_by_role("button", name=re.compile(answer)).press("Enter")
        expect(member.locator(".event")).to_contain_text("1 coming")
    # Only the script knows that the zone is the reader's own.
    expect(bob.locator(".event [data-local]")).to_be_hidden()
    expect(cy.locator(".event [data-local]")).to_be_visible()
    open_group(bob, "Racing crew")
    inspect(bob, "group")
    ada.reload()
    go(ada, "link", "1 coming")
    expect(ada.locator("main")).to_contain_text(re.compile("Coming.*bob.*Maybe.*cy", re.DOTALL))


def return_to_home(ada, bob):
    """A reader whose place is far down sees the next event on a phone, and also their groups on a desktop."""
    app = app_of(HERE, "ada")
    for number in range(8):
        post(app, HERE, f"Note {number}.")
    bob.goto("/home")
    shown(bob, "Welcome!").scroll_into_view_if_needed()
    bob.reload()
    expect(shown(bob, "Welcome!")).to_be_in_viewport()
    date = bob.locator(".dates").get_by_role("link", name="First training")
    expect(date).to_be_in_viewport(ratio=1)
    date.click(trial=True)
    assert bob.locator(".dates").bounding_box()["height"] == 32
    bob.set_viewport_size({"width": 1280, "height": 800})
    expect(date).to_be_in_viewport(ratio=1)
    expect(bob.get_by_role("list", name="Your groups").get_by_role("link", name="Racing crew")).to_be_in_viewport()
    expect(bob.get_by_role("link", name="Lists")).to_have_count(0)
    bob.locator(".you summary").press("Enter")
    expect(bob.get_by_role("link", name="Lists")).to_be_in_viewport(ratio=1)
    check_access(bob, "a club's Home on a desktop", within="header.site, .dates")
    bob.set_viewport_size(PHONE)


def watch_empty_group(ada, bob):
    open_group(ada, "New group")
    ada.get_by_label("Title of the group").fill("Cooks")
    ada.get_by_label("Open group").check()
    go(ada, "button", "Create")
    open_group(bob, "Cooks")
    go(bob, "button", "Join")
    expect(bob.locator(".empty")).to_be_visible()
    bob.locator("#message").fill("Half a thou")
    open_group(ada, "Cooks")
    say(ada, "Soup on Sunday")
    expect(shown(bob, "Soup on Sunday")).to_be_visible()
    expect(bob.locator(".empty, .fresh a:visible")).to_have_count(0)
    expect(bob.locator("#message:focus")).to_have_value("Half a thou")
    # Later posts would move the first, so they wait behind the strip.
    say(ada, "And bread")
    bob.get_by_role("link", name="1 new post").click()
    expect(shown(bob, "And bread")).to_be_visible()


def leave(ada, cy):
    cy.goto("/home")
    expect(shown(cy, "under the mat")).to_have_count(1)
    open_group(cy, "Racing crew", "Settings")
    cy.locator("summary", has_text="Leave the group").press("Enter")
    go(cy, "button", "Leave the group")
    open_group(ada, "Racing crew", "Members")
    go(ada, "link", "Add people")
    ada.get_by_role("button", name=re.compile("Add.*cy")).click()
    expect(ada.locator(".told")).to_contain_text("Invited back: @cy")
    cy.goto("/home")
    expect(shown(cy, "under the mat")).to_have_count(0)


with sync_playwright() as playwright:
    browser = launch(playwright)
    admin = browser.new_page(base_url=HERE, viewport=PHONE)
    rower = browser.new_page(base_url=THERE, viewport=PHONE, color_scheme="dark")
    cox = browser.new_page(base_url=HERE, viewport=PHONE, java_script_enabled=False)
    for person in (admin, rower, cox):
        person.set_default_timeout(PATIENCE)
    found(admin)
    invite(admin, rower, "bob", "Racing crew")
    invite(admin, cox, "cy")
    add(admin, cox)
    talk(rower, cox)
    meet(admin, rower, cox)
    leave(admin, cox)
    return_to_home(admin, rower)
    watch_empty_group(admin, rower)
print("all is well")
