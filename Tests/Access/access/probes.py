"""Tries each credential. Some probes use theirs up, so each state of the server is probed only once."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from servers import Failed, Response, wait_until
from servers.person import PASSWORD

from .site import CONFIRMATION, GROUPS, PATIENCE, SPACE, bearer, found_in
from .victim import ADDRESS, CODE, NAME, NEW_PASSWORD, SCHEDULED, WITNESS_ADDRESS, Victim

OWN_ACCOUNT = "/api/v1/accounts/verify_credentials"
# The exit status of a command that the cluster has refused.
NOT_ALLOWED = 4


class Probe(NamedTuple):
    """`tags` has the cases of `AccountCredential.Kind` or the sessions that the probe uses, and the rights that it needs."""

    name: str
    tags: str
    works: Callable[[Victim], bool]


def is_served(response: Response) -> bool:
    """An error of the server is no refusal."""
    if response.status >= 500 or response.status == 429:
        raise Failed(f"the status is {response.status}: {response.text[-300:]}")
    return response.status // 100 == 2


def app_gets(victim: Victim, path: str, token: str = "") -> bool:
    return is_served(victim.site.server.request("GET", path, headers=bearer(token) if token else {}))


def browser_gets(victim: Victim, path: str, cookies: dict[str, str]) -> bool:
    return is_served(victim.site.browser(cookies).request("GET", path))


def reads(victim: Victim, token: str) -> bool:
    return is_served(victim.site.server.request("POST", f"/v1/spaces/{SPACE}/count", {"template": [None]}, bearer(token)))


def writes_post(victim: Victim, token: str) -> bool:
    return is_served(victim.site.server.request("POST", "/v1/spaces/blog/tuples", {"tuple": [NAME, "tea", "Still here"]}, bearer(token)))


def command_writes_post(victim: Victim, token: str) -> bool:
    with victim.site.command("tuple", "write", "blog", f'["{NAME}","tea","Still here"]', token=token) as process:
        if (status := process.wait()) not in (0, NOT_ALLOWED):
            raise Failed(f"the command has ended with {status}: {process.output()}")
        return status == 0


def offers_password(victim: Victim, link: str) -> bool:
    browser = victim.site.browser()
    return is_served(browser.get(link)) and "For your account" in browser.page.text


def offers_sign_up(victim: Victim, link: str) -> bool:
    browser = victim.site.browser()
    return is_served(browser.get(link)) and 'name="password"' in browser.page.html and not browser.page.problems


def admits(victim: Victim, link: str) -> bool:
    """Whether the outsider can join a group by this link."""
    browser = victim.site.browser(victim.site.outsider.cookies)
    browser.get(link)
    return browser.page.has_form("/invitation") and browser.send(browser.page.form("/invitation")).status == 303


# These run at the same time, right after the restart.
AT_ONCE = (
    Probe("own browser", "ownBrowser", lambda v: browser_gets(v, "/account/devices", v.own_cookies)),
    Probe("browser", "browser", lambda v: browser_gets(v, "/account/devices", v.cookies)),
    Probe("app", "app", lambda v: app_gets(v, OWN_ACCOUNT, v.app)),
    Probe("key in apps", "key", lambda v: app_gets(v, OWN_ACCOUNT, v.key)),
    Probe("key reads /v1", "key", lambda v: reads(v, v.key)),
    Probe("key posts by /v1", "key", lambda v: writes_post(v, v.key)),
    Probe("key posts by ZeroMQ", "key", lambda v: command_writes_post(v, v.key)),
    Probe("other key", "otherKey", lambda v: reads(v, v.other_key)),
    Probe("token reads /v1", "token", lambda v: reads(v, v.token)),
    Probe("token posts by ZeroMQ", "token", lambda v: command_writes_post(v, v.token)),
    Probe("calendar", "calendarAddress", lambda v: app_gets(v, v.calendar)),
    Probe("admin's page", "browser staff", lambda v: browser_gets(v, "/admin/people", v.cookies)),
    Probe("group's page", "browser group", lambda v: browser_gets(v, f"/groups/{v.group['id']}", v.cookies)),
    Probe("group in the app", "app group", lambda v: app_gets(v, f"{GROUPS}/{v.group['id']}/statuses", v.app)),
    Probe("page's picture", "browser group", lambda v: browser_gets(v, v.page_picture, v.cookies)),
    Probe("app's picture", "app group", lambda v: app_gets(v, v.app_picture)),
    Probe("key's picture", "key group", lambda v: app_gets(v, v.key_picture)),
    Probe("mailed link", "mailedPasswordLink", lambda v: offers_password(v, v.mailed_link)),
    Probe("admin's link", "adminsPasswordLink", lambda v: offers_password(v, v.admins_link)),
    Probe("link for another", "passwordLinkForOthers staff", lambda v: offers_password(v, v.link_for_other)),
    Probe("invitation", "invitation staff", lambda v: offers_sign_up(v, v.invitation)),
    Probe("own group link", "invitation", lambda v: admits(v, v.own_link)),
    Probe("group's link", "groupLink", lambda v: admits(v, v.group_link)),
    Probe("app's code", "unfinishedSignIn appCode", lambda v: is_served(v.redeem(v.app_code))),
)


def by_passkey(victim: Victim) -> bool:
    victim.passkey.sign_in(browser := victim.site.browser())
    return browser.is_signed_in()


def by_second_step(victim: Victim) -> bool:
    victim.second_step(browser := victim.site.browser(), victim.pending)
    return browser.is_signed_in()


def by_code(victim: Victim, digits: str) -> bool:
    browser = victim.site.browser()
    browser.send(browser.form("/forgot-password?sent=yes", "/login/code"), name=NAME, digits=digits)
    return victim.gets_in(browser)


def by_password(victim: Victim, password: str) -> bool:
    victim.enter_password(browser := victim.site.browser(), password)
    return victim.gets_in(browser)


def by_provider(victim: Victim) -> bool:
    victim.site.use_provider(browser := victim.site.browser(), NAME)
    return browser.is_signed_in()


def by_mailbox(victim: Victim) -> bool:
    """The witness asks for a link later. Once the server is idle after that mail, the victim gets none."""
    site, first = victim.site, len(victim.site.mail.accepted)
    site.ask_for_link(NAME)
    site.ask_for_link("wim")
    site.await_mail(WITNESS_ADDRESS, "/new-password", first)
    if not site.mail_to(ADDRESS, "/new-password", first):
        site.settle()
    mail = site.mail_to(ADDRESS, "/new-password", first)
    return bool(mail and by_code(victim, found_in(mail, CODE)))


def by_new_mailbox(victim: Victim) -> bool:
    """The link asks for the password, which may be the old or the new one."""
    for password in (PASSWORD, NEW_PASSWORD):
        browser = victim.site.browser()
        if not is_served(browser.get(victim.new_mailbox)):
            return False
        browser.send(browser.page.form(CONFIRMATION), password=password)
        if victim.gets_in(browser):
            return True
    return False


def is_published(victim: Victim) -> bool:
    """It reads the tuples, because timelines hide the posts of somebody who is suspended."""
    site = victim.site

    def has_posted(name: str) -> bool:
        templates = ([name, None, {"prefix": SCHEDULED}, *details] for details in ([], [None]))
        return any(site.admin.api("POST", "/v1/spaces/blog/count", template=template)["count"] for template in templates)

    if site.clock.now() < victim.due:
        site.set_clock(victim.due)
    wait_until(lambda: has_posted("wim"), "the witness's scheduled post appears", PATIENCE)
    return has_posted(NAME)


# These run in turn. The mailbox's new link ends the mailed code, and the new mailbox may replace the old one.
IN_TURN = (
    Probe("passkey", "passkey factor", by_passkey),
    Probe("second step", "unfinishedSignIn factor", by_second_step),
    Probe("mailed code", "mailedCode", lambda v: by_code(v, v.mailed_code)),
    Probe("provider", "provider", by_provider),
    Probe("password", "password", lambda v: by_password(v, PASSWORD)),
    Probe("mailbox", "mailbox", by_mailbox),
    Probe("new mailbox", "newMailbox", by_new_mailbox),
    Probe("scheduled post", "scheduledPost", is_published),
)


def attempt(probe: Probe, victim: Victim) -> bool:
    try:
        return probe.works(victim)
    except Failed as problem:
        raise Failed(f"{probe.name}: {problem}") from problem


def try_at_once(victim: Victim, probes: list[Probe]) -> dict[str, bool]:
    with ThreadPoolExecutor(len(probes)) as pool:
        results = {probe.name: pool.submit(attempt, probe, victim) for probe in probes}
    return {name: result.result() for name, result in results.items()}
