"""Members who have an address, and no password."""

from servers import NAMES, Cluster, wait_until
from servers.mail_server import Mail
from servers.person import PASSWORD
from servers.provider import person

from ..scene import scene
from ..site import CONFIRMATION, MINUTE, PATIENCE, Site, code_in, link_in
from ..visitor import Visitor, require, totp

LINK = "/new-password"


def open_club(site: Site) -> None:
    site.open()
    site.cluster.operate("admin", "sign-up", "open")
    site.catch_up()


def sign_up(site: Site, name: str, address: str, **more: str) -> tuple[Visitor, Mail]:
    member = site.visitor()
    member.open("/signup")
    member.require(member.go_on("/signup", display_name=name, email=address, **more), 200)
    return member, site.next_mail(address, CONFIRMATION)


def confirm(member: Visitor, digits: str) -> None:
    member.open("/home")
    member.go_on(CONFIRMATION, digits=digits)


def ask_for_link(browser: Visitor, name: str, wanted: str = "/bookmarks") -> None:
    browser.open(wanted)
    browser.open(browser.link("/forgot-password"))
    browser.require(browser.go_on("/forgot-password", name=name), 200)


def sign_in_by_link(site: Site, address: str) -> Visitor:
    browser = site.visitor()
    ask_for_link(browser, address)
    browser.open(link_in(site.next_mail(address, LINK), LINK))
    browser.go_on("/login/link")
    return browser


def other_code(code: str) -> str:
    return f"{(int(code) + 1) % 10**8:08}"


@scene("mail")
def name_and_address_are_enough(site: Site) -> None:
    open_club(site)
    hilde, mail = sign_up(site, "Hilde Maier", "hilde@post.example")
    hilde.expect_name("hilde_maier")
    hilde.open("/home")
    hilde.expect("hilde@post.example")
    hilde.find("Change")
    confirm(hilde, other_code(code_in(mail)))
    require(hilde.open("/home").has_form(CONFIRMATION), "a wrong code confirms the address")
    hilde.go_on("/account/email/again")
    confirm(hilde, code_in(site.next_mail("hilde@post.example", CONFIRMATION)))
    require(not hilde.open("/home").has_form(CONFIRMATION), "Home still asks for the code")
    sign_in_by_link(site, "hilde@post.example").expect_name("hilde_maier")

    namesake, mail = sign_up(site, "Hilde Maier", "maier@post.example")
    namesake.expect_name("hilde_maier2")
    site.pass_days(3)
    namesake.fill_in(link_in(mail, CONFIRMATION), CONFIRMATION)
    sign_in_by_link(site, "maier@post.example").expect_name("hilde_maier2")


@scene("mail")
def link_asks_another_browser_for_the_password(site: Site) -> None:
    open_club(site)
    _, mail = sign_up(site, "Otto", "otto@post.example", password=PASSWORD)
    site.visitor().sign_in("otto@post.example", PASSWORD)
    mail_app = site.visitor()
    mail_app.open(link_in(mail, CONFIRMATION))
    mail_app.go_on(CONFIRMATION, password="not the password")
    mail_app.expect_refusal("wrong")
    mail_app.go_on(CONFIRMATION, password=PASSWORD)
    mail_app.expect_name("otto")
    sign_in_by_link(site, "otto@post.example").expect_name("otto")

    # A link does not replace the second factor.
    key = site.add_second_factor(mail_app)
    phone = sign_in_by_link(site, "otto@post.example")
    phone.expect_name(None)
    phone.go_on("/login/second-step", code=totp(key, site.clock.now()))
    phone.expect_name("otto")


@scene("mail")
def mistyped_address_gives_no_account(site: Site) -> None:
    open_club(site)
    right, wrong = "hilde@post.example", "hidle@post.example"
    hilde, mail = sign_up(site, "Hilde", wrong)
    stranger = site.visitor()
    stranger.open(link_in(mail, CONFIRMATION))
    stranger.require(stranger.go_on(CONFIRMATION), 200)
    stranger.expect_name(None)
    site.announce("The first news")
    site.next_mail(wrong, "The first news")

    ask_for_link(stranger, wrong)
    stranger.go_on("/login/code", digits=code_in(mail))
    stranger.expect_name(None)
    explanation = site.next_mail(wrong)
    require(LINK not in explanation.text, f"the stranger gets a link: {explanation.text}")

    # Her session is her only way in, so nothing can be asked of her.
    site.pass_time(11 * MINUTE)
    hilde.open("/home")
    hilde.follow(hilde.send(hilde.page.form("/logout")))
    hilde.expect_name("hilde")
    hilde.open("/account/email")
    hilde.go_on("/account/email", address=right)
    second_mail = site.next_mail(right, CONFIRMATION)
    site.add_event("The second news")
    confirm(hilde, code_in(mail))
    require(hilde.open("/home").has_form(CONFIRMATION), "the code for the mistyped address still works")
    confirm(hilde, code_in(second_mail))
    site.add_event("The third news")
    site.next_mail(right, "The third news")
    require(not site.mails(wrong, "The second news"), "the stranger gets news after the change")
    sign_in_by_link(site, right).expect_name("hilde")


@scene("mail", NAMES)
def link_and_code_work_once_at_any_server(site: Site) -> None:
    def ask(at: str) -> tuple[Visitor, Mail]:
        browser = site.visitor()
        ask_for_link(browser, address)
        browser.server = site.cluster.servers[at]
        return browser, site.next_mail(address, LINK)

    open_club(site)
    address = "hilde@post.example"
    hilde, mail = sign_up(site, "Hilde", address)
    confirm(hilde, code_in(mail))

    asker, mail = ask("b")
    stranger = site.visitor()
    ask_for_link(stranger, "nobody@post.example")
    require((stranger.path, stranger.page.text) == (asker.path, asker.page.text), "the answer tells whether an address is known")
    scanner, mail_app = site.visitor(at="b"), site.visitor(at="c")
    form = scanner.form(link_in(mail, LINK), "/login/link")
    scanner.expect_name(None)
    mail_app.open(link_in(mail, LINK))
    mail_app.go_on("/login/link")
    mail_app.expect_name("hilde")
    mail_app.expect_path("/bookmarks")
    mail_app.find("Choose a password")
    scanner.send(form)
    scanner.expect_name(None)
    asker.go_on("/login/code", digits=code_in(mail))
    asker.expect_name(None)

    asker, mail = ask("c")
    asker.go_on("/login/code", digits=code_in(mail))
    asker.expect_name("hilde")
    asker.expect_path("/bookmarks")
    require(not scanner.open(link_in(mail, LINK)).has_form("/login/link"), "the link works after its code")

    guesser, mail = ask("a")
    for name in "abcab":
        guesser.server = site.cluster.servers[name]
        guesser.go_on("/login/code", digits=other_code(code_in(mail)))
    guesser.server = site.cluster.servers["c"]
    guesser.go_on("/login/code", digits=code_in(mail))
    guesser.expect_name(None)
    hilde.expect_name("hilde")


@scene("mail")
def later_members_survive_a_restore(site: Site) -> None:
    """The site goes back to a backup from before they joined."""
    open_club(site)
    site.provider.start()
    site.set_provider()
    backup = site.folder / "backup.snapshot"
    site.cluster.operate("operator", "snapshot", "save", "--out", backup)
    hilde, mail = sign_up(site, "Hilde", "hilde@post.example")
    confirm(hilde, code_in(mail))
    hilde.fill_in("/home", "/posts", message="After the backup")
    require("After the backup" in hilde.open("/@hilde").text, "her post is missing")
    site.from_provider(person("ann"))

    site.cluster.stop()
    former, site.cluster = site.cluster.servers["a"], site.enter_context(Cluster(site.program, site.folder / "restored", ["a"]))
    site.admin.server = server = site.cluster.servers["a"]
    places = ["--data", str(server.data), "--plan", str(server.plan), "--former", str(former.data)]
    site.program.must("operator", "snapshot", "restore", backup, *places)
    site.start()
    wait_until(lambda: site.visitor().visit("/signup").status == 200, "the restored site opens", PATIENCE)

    hilde = sign_in_by_link(site, "hilde@post.example")
    hilde.expect_name("hilde")
    require("After the backup" not in hilde.open("/@hilde").text, "the site has not gone back")
    ann = site.visitor(person("ann"))
    ann.use_provider()
    ann.expect_name("ann")
