"""The account that loses its access, with every kind of credential."""

import struct
import time
import zlib
from typing import Any, NamedTuple
from urllib.parse import urlencode, urlsplit

from servers import Failed, Response
from servers.browser import Browser
from servers.forms import MULTIPART, Form, multipart
from servers.person import PASSWORD

from .passkey import Passkey
from .site import CONFIRMATION, GROUPS, Site, bearer, found_in, shown_secret

NAME, ADDRESS, NEW_ADDRESS, WITNESS_ADDRESS = "vera", "vera@post.example", "thief@post.example", "wim@post.example"
NEW_PASSWORD, SECOND_STEP, CODE = "a brand new secret 5", "/login/second-step", r"^\d{8}\b"
APP = {"redirect_uri": "urn:ietf:wg:oauth:2.0:oob", "scope": "read write push"}
# The scheduled posts are due after this many seconds. That is within the ten minutes for which codes and recent sign-ins last.
DELAY = 240
SCHEDULED = "Written for later"


class Profile(NamedTuple):
    role: str
    has_factor: bool = True
    # Whether the last sign-in at the provider was two days ago.
    is_absent: bool = False


PROFILES = {
    "admin": Profile("admin"),
    "member": Profile("user"),
    "newcomer": Profile("user", has_factor=False),
    "absentee": Profile("admin", is_absent=True),
}


def one_pixel() -> bytes:
    chunks = (b"IHDR" + struct.pack(">IIBBBBB", 1, 1, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(b"\0\xff\0\0"), b"IEND")
    return b"\x89PNG\r\n\x1a\n" + b"".join(struct.pack(">I", len(c) - 4) + c + struct.pack(">I", zlib.crc32(c)) for c in chunks)


def path_of(address: str) -> str:
    return urlsplit(address)._replace(scheme="", netloc="").geturl()


class Victim:
    """The victim acts in the browser with `own_cookies`. A thief could have everything else."""

    passkey: Passkey

    def __init__(self, site: Site, profile: Profile) -> None:
        self.site, self.profile, self.is_admin = site, profile, profile.role == "admin"
        self.recovery_codes: list[str] = []
        self.codes_used = 0
        own = self.sign_up()
        self.confirm_addresses(own)
        self.add_sessions(own)
        self.add_groups(own)
        self.add_links(own)
        self.add_pictures()
        self.schedule_posts()
        self.own_cookies = dict(own.cookies)
        site.await_empty_queue()
        site.settle()

    def api(self, token: str, method: str, path: str, /, **parameters: object) -> Any:
        response = self.site.server.request(method, path, parameters or None, bearer(token) if token else {})
        if response.status != 200:
            raise Failed(f"{method} {path} was answered {response.status}: {response.text[:200]}")
        return response.json()

    # Signing in

    def enter_password(self, browser: Browser, password: str = PASSWORD, page: str = "/login") -> Response:
        return browser.send(browser.form(page, "/login"), name=NAME, password=password)

    def second_step(self, browser: Browser, form: Form) -> None:
        if not self.recovery_codes:
            # The first factor has just been added, and a kill may have lost the page with the codes.
            browser.send(form, passkey=self.passkey.response("get"))
            return
        self.codes_used += 1
        # The page's form for a passkey has the same action, and the same hidden fields.
        form.fields.pop("passkey", None)
        browser.send(form, code=self.recovery_codes[self.codes_used - 1])

    def gets_in(self, browser: Browser) -> bool:
        """Finishes a sign-in that the browser has begun."""
        if browser.page.has_form(SECOND_STEP):
            self.second_step(browser, browser.page.form(SECOND_STEP))
        return browser.is_signed_in()

    def redeem(self, code: str) -> Response:
        return self.site.server.request("POST", "/oauth/token", {**self.client, **APP, "grant_type": "authorization_code", "code": code})

    # The set-up

    def sign_up(self) -> Browser:
        site, own = self.site, self.site.browser()
        site.sign_up(site.browser(), NAME)
        if self.is_admin:
            site.admin.submit(site.admin.form(f"/admin/people/{NAME}", f"/admin/users/{NAME}"), role="admin", confirmed="yes")
        site.use_provider(own, NAME)
        own.require(self.enter_password(own, page="/login?other=yes&back=/login/provider/link"), 303)
        if self.profile.is_absent:
            site.pass_days(2)
            for name, browser in (("ada", site.admin), ("wim", site.witness), (NAME, own)):
                browser.cookies.clear()
                browser.sign_in(name, PASSWORD)
        if self.profile.has_factor:
            self.passkey = Passkey(site, own)
            self.passkey.register(own)
            self.recovery_codes = own.page.search(r'id="codes"[^>]*>([^<]+)<').splitlines()
        return own

    def confirm_addresses(self, own: Browser) -> None:
        owners = {WITNESS_ADDRESS: self.site.witness, ADDRESS: own}
        for address, browser in owners.items():
            browser.fill_in("/account/email", "/account/email", address=address)
        for address, browser in owners.items():
            browser.fill_in(self.site.confirmation_link(address), CONFIRMATION)
        own.fill_in("/account/email", "/account/email", address=NEW_ADDRESS)

    def add_sessions(self, own: Browser) -> None:
        site, other = self.site, self.site.browser()
        self.enter_password(other)
        if not self.gets_in(other):
            raise Failed(f"the victim cannot sign in: {other.page.text}")
        self.cookies = dict(other.cookies)
        app = self.api("", "POST", "/api/v1/apps", client_name="An app", redirect_uris=APP["redirect_uri"], scopes=APP["scope"])
        self.client = {name: app[name] for name in ("client_id", "client_secret")}
        asking = "/oauth/authorize?" + urlencode({"response_type": "code", "client_id": app["client_id"], **APP})
        self.app: str = self.redeem(other.authorize(asking)).json()["access_token"]
        self.app_code = other.authorize(asking)
        # With the password, the victim's own browser has the recent sign-in again, which sensitive actions need.
        form = own.form("/account/devices", "/account/keys")
        self.key, self.other_key = (
            shown_secret(own, own.submit(form, application=name, password=PASSWORD)) for name in ("Script", "Other")
        )
        self.token = site.cluster.operate("admin", "token", "create", "--user", NAME).strip()
        for phone, authorization in (("app", bearer(self.app)), ("key", bearer(self.key)), ("witness", site.witness.authorization)):
            site.subscribe(authorization, phone)
        wanted: Any = site.phones.subscription("browser")
        fields = {f"subscription[keys][{name}]": value for name, value in wanted["keys"].items()}
        other.submit(other.form("/account/devices", "/account/push"), **fields, **{"subscription[endpoint]": wanted["endpoint"]})
        if self.profile.has_factor:
            self.enter_password(waiting := site.browser())
            self.pending = waiting.page.form(SECOND_STEP)

    def add_groups(self, own: Browser) -> None:
        """The admin has made the link of `group`. The victim has made that of a second group."""
        admin = self.site.admin
        self.group, second = (admin.api("POST", GROUPS, title=title) for title in ("Choir", "Board"))
        for group in (self.group, second):
            admin.api("POST", f"{GROUPS}/{group['id']}/members", names=[NAME, "wim"])
        admin.api("POST", f"{GROUPS}/{second['id']}/owners", name=NAME)
        for owner, group in ((admin, self.group), (own, second)):
            owner.fill_in(f"/groups/{group['id']}/link", f"/groups/{group['id']}/link")
        self.group_link, self.own_link = self.site.group_link(admin, self.group["id"]), self.site.group_link(own, second["id"])

    def add_links(self, own: Browser) -> None:
        site = self.site
        own.fill_in("/events/calendar", "/events/calendar")
        self.calendar = path_of(own.open("/events/calendar").search(r'id="link" value="([^"]+)"'))
        if self.is_admin:
            self.invitation, self.link_for_other = site.invite(own), site.password_link(own, "otto")
        # An admin's link ends an earlier mailed one, so it comes first.
        self.admins_link, first = site.password_link(site.admin, NAME), len(site.mail.accepted)
        site.ask_for_link(NAME)
        mail = site.await_mail(ADDRESS, "/new-password", first)
        self.mailed_link, self.mailed_code = found_in(mail, r"/new-password\S+"), found_in(mail, CODE)
        self.new_mailbox = site.confirmation_link(NEW_ADDRESS)

    def add_pictures(self) -> None:
        site = self.site
        upload = site.server.request("POST", "/api/v1/media", multipart({"file": one_pixel()}), site.witness.authorization | MULTIPART)
        self.post = site.witness.api("POST", "/api/v1/statuses", status=f"A dot {self.group['name']}", media_ids=[upload.json()["id"]])[
            "id"
        ]
        self.app_picture, self.key_picture = (
            path_of(self.api(token, "GET", f"/api/v1/statuses/{self.post}")["media_attachments"][0]["url"])
            for token in (self.app, self.key)
        )
        self.page_picture = path_of(
            site.browser(self.cookies).open(f"/groups/{self.group['id']}").search(r'<img[^>]* src="([^"]*/media/[^"]+)"')
        )

    def schedule_posts(self) -> None:
        """The witness's post is due last. Once it is published, the server has decided about the victim's."""
        self.due = self.site.clock.now() + DELAY
        earlier, later = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.due - seconds)) for seconds in (3, 2))
        self.api(self.key, "POST", "/api/v1/statuses", status=f"{SCHEDULED} by {NAME}", visibility="public", scheduled_at=earlier)
        self.site.witness.api("POST", "/api/v1/statuses", status=f"{SCHEDULED} by wim", visibility="public", scheduled_at=later)
