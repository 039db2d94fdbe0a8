"""The actions that narrow access, and what each must end."""

from collections.abc import Callable, Set
from typing import NamedTuple

from servers import wait_until
from servers.browser import Browser

from .passkey import Passkey
from .probes import OWN_ACCOUNT, app_gets, by_password, by_provider
from .site import GROUPS, PATIENCE
from .victim import NAME, NEW_PASSWORD, Victim

PERSON = f"/admin/people/{NAME}"
Step = Callable[[Victim], object]

# Sets of tags. A probe must be refused if the action ends one of its tags.
KEYS = {"key", "otherKey"}
OTHER_SESSIONS = {"browser", "app", *KEYS}
SESSIONS = {"ownBrowser", *OTHER_SESSIONS}
OWN_LINKS = {"mailedPasswordLink", "mailedCode", "adminsPasswordLink"}
WAYS_BACK = {"mailbox", "newMailbox", "passkey", "provider"}
ELSEWHERE = {*OTHER_SESSIONS, "token", "unfinishedSignIn"}
ISSUED = {*SESSIONS, *ELSEWHERE, *OWN_LINKS, "passwordLinkForOthers", "invitation", "calendarAddress", "scheduledPost"}
RECOVERED = {*ISSUED, *WAYS_BACK, "password"}
PUT_OUT = {*RECOVERED, "groupLink"}
FOR_GOOD = frozenset({*ISSUED, "groupLink"})


class Action(NamedTuple):
    name: str
    # The case of `AccessEnd`, if there is one.
    case: str
    perform: Step
    ends: Set[str]
    # Whether the site shows the decision, apart from refusing something.
    is_shown: Callable[[Victim], bool] = lambda _: False
    # The victims that it is tried with.
    profiles: tuple[str, ...] = ("admin",)
    # The step that lets the person in again, and the tags that must stay refused afterwards.
    undo: Step | None = None
    stays_ended: Set[str] = FOR_GOOD
    # A step that comes first and is never killed, and the tags that it ends.
    prepare: Step = lambda _: None
    ended_before: Set[str] = frozenset()
    # Whether it may also close the streams of sessions that stay. The runs with a kill show that they can connect again.
    closes_streams: bool = False
    # Probes with these tags are left out.
    untried: Set[str] = frozenset()


def own(victim: Victim) -> Browser:
    return victim.site.browser(victim.own_cookies)


def admin(victim: Victim) -> Browser:
    return victim.site.browser(victim.site.admin.cookies)


def sends(who: Callable[[Victim], Browser], page: str, action: str = "", /, **fields: str) -> Step:
    """A step that sends a form of a page."""

    def step(victim: Victim) -> None:
        browser = who(victim)
        browser.require(browser.send(browser.form(page, action or page), **fields), 200, 303)

    return step


def operator(*arguments: str, given: str = "") -> Step:
    return lambda victim: victim.site.operate("admin", *arguments, given=given)


def page_has(text: str) -> Callable[[Victim], bool]:
    return lambda victim: text in admin(victim).get(PERSON).text


def revoke_key(victim: Victim) -> None:
    browser = own(victim)
    browser.submit(browser.open("/account/devices").search(r'programs: Script.*?action="([^"]+)"'))


def revoke_app(victim: Victim) -> None:
    victim.api("", "POST", "/oauth/revoke", **victim.client, token=victim.app)


def choose_password(victim: Victim, link: str) -> None:
    victim.site.browser().fill_in(link, "/new-password", password=NEW_PASSWORD)


def has_new_password(victim: Victim) -> bool:
    return by_password(victim, NEW_PASSWORD)


def add_passkey(victim: Victim) -> None:
    victim.passkey = Passkey(victim.site, browser := own(victim))
    victim.passkey.register(browser)


def has_factor(victim: Victim) -> bool:
    return "no longer enough" in own(victim).get("/account/security").text


def has_no_factor(victim: Victim) -> bool:
    victim.enter_password(browser := victim.site.browser())
    return browser.is_signed_in()


def is_deleted(victim: Victim) -> bool:
    return not app_gets(victim, f"/api/v1/accounts/lookup?acct={NAME}")


def pause(victim: Victim) -> None:
    """With a shorter period, the victim is overdue. A background job then pauses the account."""
    sends(admin, "/admin/second-factors", "/admin/second-factors/provider", days="1")(victim)
    wait_until(lambda: not app_gets(victim, OWN_ACCOUNT, victim.app), "the account is paused", PATIENCE, 0.01)


def remove_from_group(victim: Victim) -> None:
    victim.site.admin.api("DELETE", f"{GROUPS}/{victim.group['id']}/members", name=NAME)


BOTH = ("admin", "member")
ROLE = f"/admin/users/{NAME}"
SUSPEND, LEAVE = sends(admin, PERSON, f"{ROLE}/suspend"), sends(admin, f"{PERSON}/left")
IS_SUSPENDED, HAS_LEFT = page_has("Lift suspension"), page_has("Bring back")
LIFT, BRING_BACK = sends(admin, PERSON, f"{ROLE}/restore"), sends(admin, PERSON, f"{PERSON}/bring-back")
PROMOTED, IS_MODERATOR = {*KEYS, "token", "app", "unfinishedSignIn"}, page_has('value="moderator" selected')
# Links also end when their maker loses the role that they need.
DEMOTED, IS_MEMBER = {*KEYS, "token", "staff", "invitation"}, page_has('value="user" selected')
RESET = {"ownBrowser", "browser", "factor"}
# A paused person can open password links, which then let nobody in. A sign-in at the provider would end the pause.
PAUSED, UNTRIED_IN_PAUSE = RECOVERED - {"token"}, frozenset({"mailedPasswordLink", "adminsPasswordLink", "provider"})

ACTIONS = (
    Action("revoke-key", "signOut", revoke_key, {"key"}),
    Action("revoke-app", "signOut", revoke_app, {"app"}),
    Action("sign-out", "signOut", sends(lambda v: v.site.browser(v.cookies), "/account/password", "/logout"), {"browser"}),
    Action("sign-out-everywhere", "signOutEverywhere", sends(own, "/account/devices"), ELSEWHERE),
    Action(
        "new-password",
        "newPassword",
        sends(own, "/account/password", password=NEW_PASSWORD),
        {*ELSEWHERE, *OWN_LINKS, "password"},
        has_new_password,
    ),
    Action("recovery", "recovery", lambda v: choose_password(v, v.admins_link), RECOVERED, has_new_password, BOTH),
    Action("recovery-by-operator", "recovery", operator("user", "password", NAME, given=NEW_PASSWORD + "\n"), RECOVERED, has_new_password),
    Action("mailed-recovery", "mailedRecovery", lambda v: choose_password(v, v.mailed_link), RECOVERED - {"mailbox"}, has_new_password),
    Action(
        "sign-out-by-staff", "signOutByStaff", sends(admin, PERSON, f"{PERSON}/sign-out"), RECOVERED - {"adminsPasswordLink", "password"}
    ),
    Action("first-factor", "firstSecondFactor", add_passkey, {"browser"}, has_factor, ("newcomer",)),
    Action(
        "factors-reset",
        "secondFactorsReset",
        sends(admin, "/admin/second-factors", "/admin/second-factors/reset", name=NAME),
        RESET,
        has_no_factor,
    ),
    Action("promotion", "promotion", sends(admin, PERSON, ROLE, role="moderator"), PROMOTED, IS_MODERATOR, ("member",)),
    Action("demotion", "demotion", sends(admin, PERSON, ROLE, role="user"), DEMOTED, IS_MEMBER, closes_streams=True),
    Action("demotion-by-operator", "demotion", operator("user", "role", NAME, "user"), DEMOTED, IS_MEMBER, closes_streams=True),
    Action("suspension", "suspension", SUSPEND, PUT_OUT, IS_SUSPENDED, BOTH, LIFT),
    Action("suspension-by-operator", "suspension", operator("user", "disable", NAME), PUT_OUT, IS_SUSPENDED, ("member",), LIFT),
    Action("departure", "departure", LEAVE, PUT_OUT, HAS_LEFT, BOTH, BRING_BACK),
    Action("departure-by-operator", "departure", operator("user", "left", NAME), PUT_OUT, HAS_LEFT, ("member",), BRING_BACK),
    Action("lifting", "comeback", LIFT, FOR_GOOD, lambda v: not IS_SUSPENDED(v), prepare=SUSPEND, ended_before=PUT_OUT),
    Action("bringing-back", "comeback", BRING_BACK, FOR_GOOD, lambda v: not HAS_LEFT(v), prepare=LEAVE, ended_before=PUT_OUT),
    # Nobody has put out a person who deletes their own account, so the group's link stays.
    Action("deletion", "deletion", sends(own, "/account/password", "/account/delete", confirmed="yes"), RECOVERED, is_deleted, ("member",)),
    Action("deletion-by-operator", "deletion", operator("user", "delete", NAME, "--yes"), PUT_OUT, is_deleted),
    Action("pause", "pause", pause, PAUSED, profiles=("absentee",), undo=by_provider, stays_ended=frozenset(), untried=UNTRIED_IN_PAUSE),
    Action("removal", "", remove_from_group, {"group", "groupLink"}, profiles=BOTH),
)
