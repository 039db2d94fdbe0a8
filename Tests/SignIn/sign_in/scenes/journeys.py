"""Whole ways in a real browser. Three servers take its requests in turn."""

import time

from servers import NAMES
from servers.person import PASSWORD
from servers.provider import CLIENT

from ..glewlwyd import SECRET, Glewlwyd
from ..phone import Phone, journey
from ..scene import scene
from ..site import CALLBACK, CONFIRMATION, DAY, MINUTE, Site, code_in, link_in
from ..visitor import OWN_ACCOUNT, require

LABEL = "Team ID"


def sign_in_at_glewlwyd(phone: Phone, name: str, *, is_first: bool = False) -> None:
    """Its pages need JavaScript."""
    page = phone.page
    phone.allow_scripts(True)
    # The page empties its form when it has loaded the browser's sessions.
    page.reload(wait_until="networkidle")
    page.locator("#username").fill(name)
    page.locator("#password").fill(PASSWORD)
    phone.see("provider")
    page.keyboard.press("Enter")
    if is_first:
        page.get_by_role("button", name="Grant access").wait_for()
        for scope in page.locator("input[type=checkbox]:enabled").all():
            scope.check()
        page.get_by_role("button", name="Grant access").click()
    page.get_by_role("button", name="Continue").wait_for()


def return_from_glewlwyd(phone: Phone) -> None:
    phone.forbid_scripts_from("**/api/oidc/auth?*")
    phone.page.get_by_role("button", name="Continue").click()
    phone.page.wait_for_url(f"{phone.journey.site.address}/**")


@scene("browser", NAMES)
def team_member_with_an_app(site: Site) -> None:
    site.open()
    glewlwyd = site.enter_context(Glewlwyd(site.folder / "glewlwyd", site.port + 2))
    glewlwyd.start(site.address + CALLBACK)
    glewlwyd.add_user("ann", "Ann Lee")
    options = ["--client", CLIENT, "--anyone", "--scope", "team", "--only", "--label", LABEL]
    site.cluster.operate("admin", "provider", "set", glewlwyd.issuer, *options, given=SECRET + "\n")
    site.catch_up()

    with journey(site, "team") as way:
        phone = Phone(way)
        phone.page.goto("/login")
        phone.see("sign-in")
        phone.press(LABEL)
        sign_in_at_glewlwyd(phone, "ann", is_first=True)
        way.balancer.latest["/login/provider"].kill()
        return_from_glewlwyd(phone)
        phone.see("first-sign-in", "I already have an account")
        # Glewlwyd sends no `preferred_username`.
        phone.type("name", "ann")
        phone.press("Create account")
        phone.see("home", "First steps")

        app, app_browser = site.visitor(at=way.balancer.latest[CALLBACK].name), Phone(way)
        app_browser.page.goto(app.register_app())
        app_browser.see("app-sign-in")
        app_browser.press(LABEL)
        sign_in_at_glewlwyd(app_browser, "ann")
        return_from_glewlwyd(app_browser)
        app_browser.see("app-asks", "An app")
        app_browser.press("Authorize")
        app_browser.see("app-code")
        app.redeem(app_browser.page.locator("#code").inner_text())
        require(app.api("GET", OWN_ACCOUNT)["display_name"] == "Ann Lee", "the app has another account")

        phone.page.goto("/account/devices")
        phone.page.get_by_text("Keys for programs").press("Enter")
        phone.type("application", "A script")
        phone.see("devices", "An app")
        phone.press("Create a key")
        phone.see("confirm")
        phone.press(LABEL)
        sign_in_at_glewlwyd(phone, "ann")
        return_from_glewlwyd(phone)
        phone.see("confirmed")
        phone.press("Create a key")
        phone.see("key")
        app.authorization = {"Authorization": f"Bearer {phone.page.locator('#notice-secret').input_value()}"}
        require(app.api("GET", OWN_ACCOUNT)["username"] == "ann", "the key is of another account")


@scene("browser", NAMES)
def newcomer_with_an_address(site: Site) -> None:
    site.open()
    site.cluster.operate("admin", "site", "--name", "Elm Street Choir")
    site.cluster.operate("admin", "access", "closed")
    invitation = site.cluster.operate("admin", "invite").split()[0]
    site.catch_up()
    address = "hilde@post.example"

    with journey(site, "newcomer") as way:
        phone, mail_app = Phone(way), Phone(way)
        phone.page.goto(f"/signup?invitation={invitation}")
        phone.type("display_name", "Hilde Maier")
        phone.type("email", address)
        phone.see("invitation")
        phone.press("Create account")
        phone.see("home", address, "Send again", "Change")

        mail = site.next_mail(address, CONFIRMATION)
        mail_app.page.goto(link_in(mail, CONFIRMATION))
        mail_app.see("link-in-another-browser", address)
        mail_app.press("Confirm")
        mail_app.see("code-in-another-browser", code_in(mail))
        phone.page.goto("/home")
        phone.type("digits", code_in(mail))
        phone.see("home-with-code")
        phone.press("Confirm")
        phone.see("confirmed")

        start = time.strftime("%Y-%m-%dT19:00", time.gmtime(site.clock.now() + 7 * DAY))
        site.admin.fill_in("/events/new", "/events/new", title="First rehearsal", start=start, zone="UTC", place="Town hall")
        mail_app.page.goto(link_in(site.next_mail(address, "First rehearsal"), "/answer"))
        mail_app.see("mailed-event", "First rehearsal")
        # An answer signs nobody in, so she must do that later.
        mail_app.press("Coming")
        mail_app.see("answered")

        site.pass_days(40)
        site.announce("The minutes of our meeting")
        post = link_in(site.next_mail(address, "The minutes"), "/posts/")
        mail_app.page.goto(post)
        mail_app.type("name", address)
        mail_app.see("after-40-days")
        mail_app.press("Send me a link")
        mail_app.see("link-is-sent")
        mail_app.page.goto(link_in(site.next_mail(address, "/new-password"), "/new-password"))
        mail_app.see("link")
        mail_app.press("Sign in")
        mail_app.see("wanted-post", "The minutes of our meeting")
        mail_app.expect_path(f"/@ada/{post.rpartition('/')[2]}")

        site.pass_time(11 * MINUTE)
        mail_app.page.goto("/account/email")
        mail_app.type("address", "hilde@new.example")
        mail_app.see("new-address")
        mail_app.press("Send me a link")
        mail_app.expect_path("/confirm")
        mail_app.see("confirm")
        mail_app.press("Send me a link")
        mail_app.type("digits", code_in(site.next_mail(address, "/new-password")))
        mail_app.see("confirm-with-code")
        mail_app.press("Sign in")
        mail_app.see("held-form")
        mail_app.press("Change my address")
        mail_app.see("changed", "hilde@new.example")
        site.next_mail("hilde@new.example", CONFIRMATION)
