"""People who no longer sign in at the provider lose their access."""

import time

from servers import wait_until
from servers.person import PASSWORD
from servers.provider import person

from ..scene import scene
from ..site import PATIENCE, Site, link_in
from ..visitor import OWN_ACCOUNT, Visitor, require

WARNING = "/login/provider"
# Several rounds of the job that pauses accounts.
QUIET_SECONDS = 12


class Member:
    """A member of the team, with each kind of access."""

    def __init__(self, site: Site, name: str) -> None:
        self.browser = browser = site.from_provider(person(name))
        browser.redeem(browser.authorize(browser.register_app()))
        browser.api("POST", "/api/v1/push/subscription", subscription=site.phones.subscription(name), data={"alerts": {"mention": True}})
        browser.create_key()
        browser.visit(browser.link("/login/provider"))
        browser.go_on("/account/keys")
        self.key = {"Authorization": f"Bearer {browser.shown_secret()}"}
        browser.fill_in("/events/calendar", "/events/calendar")
        self.calendar = browser.open("/events/calendar").search(r'id="link" value="[^"]*(/events/calendar.ics[^"]+)"')

    def access(self) -> dict[str, bool]:
        ask = self.browser.server.request
        return {
            "browser": self.browser.name() is not None,
            "app": ask("GET", OWN_ACCOUNT, headers=self.browser.authorization).status == 200,
            "key": ask("GET", OWN_ACCOUNT, headers=self.key).status == 200,
            "key at /v1": ask("POST", "/v1/spaces/blog/count", {"template": [None]}, self.key).status == 200,
            "calendar": ask("GET", self.calendar).status == 200,
        }

    def expect_access(self, when: str) -> None:
        access = self.access()
        require(all(access.values()), f"{when}, her access is {access}")

    def wait_for_pause(self) -> None:
        wait_until(lambda: not self.access()["app"], "her app is refused", PATIENCE)
        access = self.access()
        require(not any(access.values()), f"after the pause, her access is {access}")


def tell(site: Site, word: str, *names: str) -> None:
    """Sends news to both members, and waits until the named ones have it by mail and by push."""
    site.add_event(f"News of {word}")
    site.admin.api("POST", "/api/v1/statuses", status=f"@ann @bob {word}")
    for name in names:
        site.next_mail(f"{name}@team.example", f"News of {word}")
    wait_until(lambda: pushed(site, word) >= set(names), f"{names} get a push about {word}", PATIENCE)


def pushed(site: Site, word: str) -> set[str]:
    return {push.phone for push in site.phones.accepted if word in push.message["body"]}


@scene("provider")
def leavers_are_paused(site: Site) -> None:
    site.open_with_provider("--days", "20")
    ann, bob = Member(site, "ann"), Member(site, "bob")
    tell(site, "January", "ann", "bob")

    site.pass_days(18)
    site.next_mail("ann@team.example", WARNING)
    ann.expect_access("after the warning")
    site.visitor(person("bob")).use_provider()

    site.pass_days(3)
    ann.wait_for_pause()
    site.next_mail("ann@team.example", "is paused")
    refusal = ann.browser.server.request("GET", OWN_ACCOUNT, headers=ann.browser.authorization)
    require(refusal.status == 403 and "sign in" in refusal.text.lower(), f"her app gets {refusal.status}: {refusal.text}")
    mail_app = site.visitor()
    mail_app.fill_in("/forgot-password", "/forgot-password", name="ann")
    mail_app.open(link_in(site.next_mail("ann@team.example", "/new-password"), "/new-password"))
    mail_app.go_on("/login/link")
    mail_app.expect_refusal("is paused")
    bob.expect_access("after a sign-in")
    # This account was never linked.
    site.visitor().sign_in("ada", PASSWORD)
    tell(site, "February", "bob")
    # His later mail and push show that hers are not just late.
    tell(site, "March", "bob")
    require(not site.mails("ann@team.example", "February") and "ann" not in pushed(site, "February"), "news reaches her in the pause")
    require(len(site.mails("ann@team.example", WARNING)) == 2, "the warning or the notice of the pause is repeated")

    site.visitor(person("ann")).use_provider()
    site.catch_up()
    ann.expect_access("after one sign-in")
    tell(site, "April", "ann", "bob")


@scene("provider")
def nobody_pauses_while_the_provider_is_down(site: Site) -> None:
    site.open_with_provider()
    ann = Member(site, "ann")
    site.pass_days(12)
    site.next_mail("ann@team.example", WARNING)
    site.provider.stop()
    site.pass_days(4)
    time.sleep(QUIET_SECONDS)
    ann.expect_access("while the provider is down")
    ann.browser.open("/home")

    site.provider.start()
    site.pass_days(1)
    ann.wait_for_pause()
    site.cluster.operate("admin", "provider", "off")
    site.catch_up()
    require(not any(ann.access().values()), f"without a provider, her access is {ann.access()}")


@scene("provider")
def the_time_holds_although_the_site_was_off(site: Site) -> None:
    """Nobody could be warned, so the mail about the pause says what to do."""
    site.open_with_provider()
    ann = Member(site, "ann")
    site.pass_days(15)
    mail = site.next_mail("ann@team.example", WARNING)
    require("is paused" in mail.text and "/login/provider" in mail.text, f"her first mail is: {mail.text}")
    ann.wait_for_pause()


@scene("provider")
def browsers_renew_their_sign_in(site: Site) -> None:
    def silent_rounds(browser: Visitor) -> int:
        site.provider.rounds = []
        browser.open("/home")
        browser.expect_path("/home")
        return sum(asked.get("prompt") == "none" for asked in site.provider.rounds)

    site.open_with_provider()
    ann, bob = Member(site, "ann"), Member(site, "bob")
    require(silent_rounds(ann.browser) == 0, "a fresh sign-in is renewed")
    site.pass_days(12)
    bob.browser.claims = None
    for member in (ann, bob):
        rounds = [silent_rounds(member.browser), silent_rounds(member.browser)]
        require(rounds == [1, 0], f"two visits of Home cause {rounds} rounds through the provider")
        member.expect_access("after the round")
    site.next_mail("bob@team.example", WARNING)
    site.pass_days(4)
    bob.wait_for_pause()
    ann.expect_access("after a renewal")
