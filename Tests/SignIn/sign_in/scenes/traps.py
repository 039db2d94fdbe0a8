"""Faults that other products had with single sign-on. The one about leavers is in `leavers.py`."""

from servers.person import PASSWORD
from servers.provider import person

from ..scene import scene
from ..site import CONFIRMATION, HOUR, MINUTE, Site
from ..visitor import FIRST_SIGN_IN, require, totp


@scene("provider")
def same_address_gives_no_account(site: Site) -> None:
    site.open_with_provider()
    site.add_address(site.admin, "ada@team.example")
    namesake = site.visitor(person("ada"))
    namesake.use_provider()
    namesake.expect_name(None)
    namesake.go_on(FIRST_SIGN_IN, name="other_ada")
    namesake.expect_name("other_ada")

    # The same subject at another issuer is another person.
    site.provider.issuer += "/second"
    site.set_provider()
    stranger = site.visitor(person("ada"))
    stranger.use_provider()
    stranger.expect_path(FIRST_SIGN_IN)
    stranger.expect_name(None)


@scene("provider")
def old_account_is_linked(site: Site) -> None:
    """That takes its password and its second factor once, although `--only` has turned passwords off."""
    site.open()
    key = site.add_second_factor(site.with_password("bob"))
    site.provider.start()
    site.set_provider("--only")

    laptop = site.visitor(person("robert"))
    laptop.use_provider()
    laptop.press("I already have an account")
    laptop.go_on("/login", name="bob", password="not the password")
    laptop.expect_refusal("wrong")
    laptop.go_on("/login", name="bob", password=PASSWORD)
    laptop.expect_name(None)
    phone = site.visitor(person("robert"))
    phone.use_provider()
    phone.expect_path(FIRST_SIGN_IN)

    laptop.go_on("/login/second-step", code=totp(key, site.clock.now()))
    laptop.expect_name("bob")
    phone.use_provider()
    phone.expect_name("bob")
    require(site.names() == ["bob"], f"the accounts are {site.names()}")


@scene("provider")
def changed_subject_is_linked_again(site: Site) -> None:
    site.open_with_provider("--only")
    before = site.from_provider(person("ann"))
    after = site.visitor(person("ann", sub="a-new-id"))
    after.use_provider()
    after.expect_path(FIRST_SIGN_IN)

    admin, page = site.admin, "/admin/people/ann/password"
    admin.follow(admin.submit(admin.form(page, page)))
    link = admin.shown_secret()
    after = site.visitor(after.claims)
    after.open(link)
    after.visit(after.link("/login/provider"))
    after.expect_name(None)
    after.follow(after.send(relink := after.page.form("/login/provider/relink")))
    after.expect_name("ann")
    before.expect_name(None)

    phone = site.visitor(after.claims)
    phone.use_provider()
    phone.expect_name("ann")
    before.use_provider()
    before.expect_path(FIRST_SIGN_IN)
    before.follow(before.send(relink))
    before.expect_name(None)


@scene("provider")
def names_are_derived_or_asked(site: Site) -> None:
    site.open_with_provider()
    ann = site.visitor(person("ann", preferred_username="ann.lee@team.example"))
    ann.use_provider()
    require("name" not in ann.page.form(FIRST_SIGN_IN).controls, "a member is asked for a name although hers is free")
    ann.go_on(FIRST_SIGN_IN)
    ann.expect_name("ann_lee")

    for name, given in {"missing": None, "empty": "", "invalid": "山田", "taken": "Ann.Lee", "reserved": "admin"}.items():
        member = site.visitor(person(name, preferred_username=given, email=None))
        member.use_provider()
        member.go_on(FIRST_SIGN_IN, name="ann_lee")
        member.expect_refusal("taken")
        member.go_on(FIRST_SIGN_IN, name=f"was_{name}")
        member.expect_name(f"was_{name}")

    married = site.visitor(person("ann", preferred_username="ann.kim", email="kim@team.example"))
    married.use_provider()
    married.expect_name("ann_lee")


@scene("provider")
def claims_change_no_role(site: Site) -> None:
    site.open_with_provider()
    ada = site.visitor(person("ada", groups=["staff", "admin"], roles=["admin"]))
    ada.use_provider()
    ada.press("I already have an account")
    ada.go_on("/login", name="ada", password=PASSWORD)
    again = site.visitor(person("ada"))
    again.use_provider()
    again.require(again.visit("/admin"), 200)
    bob = site.from_provider(person("bob", groups=["staff", "admin"], roles=["admin"]))
    bob.require(bob.visit("/admin"), 403)


@scene("provider")
def provider_is_down(site: Site) -> None:
    site.open_with_provider("--only")
    ann = site.from_provider(person("ann"))
    phone = site.visitor(ann.claims)
    callback = phone.callback()
    site.provider.stop()
    phone.visit(callback)
    phone.expect_refusal("Try again")

    site.cluster.stop()
    site.start()
    ann.expect_name("ann")
    ann.fill_in("/home", "/posts", message="Still here")
    phone.open("/login")
    phone.link("/login/provider")
    site.provider.start()
    phone.use_provider()
    phone.expect_name("ann")

    site.provider.stop()
    site.cluster.operate("admin", "provider", "off")
    site.catch_up()
    site.visitor().sign_in("ada", PASSWORD)
    ann.expect_name("ann")


@scene("provider")
def confirming_needs_no_password(site: Site) -> None:
    site.open_with_provider("--only")
    site.from_provider(person("bob"))
    ann = site.from_provider(person("ann"))
    # The provider may have asked for nothing, so that sign-in confirms nothing.
    ann.open("/account/email")
    ann.go_on("/account/email", address="ann@home.example")
    ann.expect_path("/confirm")
    require('type="password"' not in ann.page.html, "an account without a password is asked for one")

    def confirm(name: str) -> bool:
        ann.claims = person(name)
        ann.open("/confirm")
        ann.visit(ann.link("/login/provider"))
        asked = site.provider.rounds[-1]
        require(
            asked.get("prompt") == "login" and int(asked.get("max_age", HOUR)) <= 10 * MINUTE, f"the provider need not ask again: {asked}"
        )
        ann.expect_name("ann")
        ann.open("/confirm")
        ann.require(ann.go_on("/account/email"), 200)
        return ann.path != "/confirm"

    require(not confirm("bob"), "another member's sign-in confirms")
    require(not confirm("nobody"), "an unknown subject confirms")
    site.provider.token_claims = {"auth_time": site.clock.now() - 11 * MINUTE}
    require(not confirm("ann"), "an old sign-in at the provider confirms")
    site.provider.token_claims = {}
    require(confirm("ann"), f"the held form is not carried out: {ann.page.text}")
    site.next_mail("ann@home.example", CONFIRMATION)

    ann.create_key()
    ann.shown_secret()
    site.pass_time(11 * MINUTE)
    ann.create_key()
    ann.expect_path("/confirm")
