"""Adds a passkey and an authenticator app at one server, and signs in with them at another.

Arguments: the secret of the first account, the addresses of two servers, and optionally a prefix for screenshots.
"""

import base64
import hmac
import sys
import time

import requests
from playwright.sync_api import Page, expect, sync_playwright

from browsing import PASSWORD, PATIENCE, check_access, is_signed_in, launch, set_up

SECRET = sys.argv[1]
# Passkeys need a host name. They ignore the port.
HERE, THERE = (address.replace("127.0.0.1", "localhost") for address in sys.argv[2:4])


def inspect(page: Page, name: str) -> None:
    page.wait_for_load_state()
    check_access(page, name)
    for width in (1280, 360):
        page.set_viewport_size({"width": width, "height": 740})
        assert page.evaluate("document.documentElement.scrollWidth") <= width, name
        for prefix in sys.argv[4:]:
            page.screenshot(path=f"{prefix}-{name}-{width}.png", full_page=True)


def press(page: Page, button: str) -> None:
    with page.expect_navigation():
        page.locator("main").get_by_role("button", name=button).click()


def change(page: Page, button: str) -> None:
    page.goto(f"{HERE}/account/security")
    press(page, button)


def start_again(page: Page) -> None:
    page.context.clear_cookies()
    page.goto(f"{THERE}/login")


def enter_password(page: Page) -> None:
    start_again(page)
    page.get_by_label("User name").fill("alice")
    page.get_by_label("Password").fill(PASSWORD)
    press(page, "Sign in")


def enter_code(page: Page, code: str, button: str = "Sign in") -> None:
    page.locator("#code").fill(code)
    press(page, button)


def totp(key: str, step: int) -> str:
    digest = hmac.digest(base64.b32decode(key.replace(" ", "")), step.to_bytes(8), "sha1")
    return f"{int.from_bytes(digest[digest[-1] % 16 :][:4]) % 2**31 % 10**6:06}"


def passkey(page: Page) -> list[str]:
    """Returns the recovery codes."""
    change(page, "Add a passkey")
    page.get_by_label("Name of the passkey").fill("<b>Phone</b>")
    inspect(page, "passkey")
    press(page, "Create passkey")
    codes = page.locator("#codes").inner_text().split()
    with page.expect_download() as download:
        page.get_by_role("link", name="Download").click()
    assert download.value.path().read_text().splitlines()[1:] == codes
    inspect(page, "codes")

    start_again(page)
    inspect(page, "login")
    with page.expect_request("**/login/passkey") as sent:
        press(page, "Use a passkey")
    is_signed_in(page, "alice")
    for server in (HERE, THERE):
        assert requests.post(f"{server}/login/passkey", data=sent.value.post_data_json, timeout=60).status_code == 403

    enter_password(page)
    inspect(page, "second-step")
    press(page, "Use a passkey")
    is_signed_in(page, "alice")
    return codes


def app(page: Page) -> None:
    change(page, "Add an authenticator app")
    inspect(page, "app")
    key, step = page.locator("#key").inner_text(), int(time.time()) // 30
    enter_code(page, totp(key, step), "Turn on")
    inspect(page, "settings")
    enter_password(page)
    enter_code(page, totp(key, step))
    expect(page.locator("#problems")).to_contain_text("already used")
    enter_code(page, totp(key, max(step + 1, int(time.time()) // 30)))
    is_signed_in(page, "alice")


def removal(page: Page, code: str) -> None:
    change(page, "<b>Phone</b>")
    press(page, "Continue")
    start_again(page)
    press(page, "Use a passkey")
    expect(page.locator("#problems")).to_contain_text("not accepted")
    enter_password(page)
    enter_code(page, code)
    is_signed_in(page, "alice")
    page.goto(f"{THERE}/admin/second-factors")
    inspect(page, "admin")


def main() -> None:
    with sync_playwright() as playwright:
        page = launch(playwright, is_whole=True).new_page()
        page.set_default_timeout(PATIENCE)
        devtools = page.context.new_cdp_session(page)
        devtools.send("WebAuthn.enable")
        abilities = dict.fromkeys(["hasResidentKey", "hasUserVerification", "isUserVerified"], True)
        devtools.send("WebAuthn.addVirtualAuthenticator", {"options": {"protocol": "ctap2", "transport": "internal", **abilities}})
        set_up(page, HERE, SECRET, "alice")
        codes = passkey(page)
        app(page)
        removal(page, codes[0])
    print("all is well")


if __name__ == "__main__":
    main()
