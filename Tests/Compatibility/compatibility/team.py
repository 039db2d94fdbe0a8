"""A site with the features of release 0.6.0: conversations, single sign-on, members without a password, former members and paused mail.

The outcomes are what people see. They name no record, and use as few pages as they can.
"""

import re
import signal
from collections.abc import Iterator
from contextlib import contextmanager

from servers.browser import Browser
from servers.instances import SITE, Document
from servers.mail_server import PASSWORD as MAIL_PASSWORD
from servers.mail_server import Block, MailServer
from servers.provider import CLIENT, SECRET, Provider, person

from . import mail
from .club import CHOIR, Season
from .federating import admin, until
from .filling import PASSWORD
from .groups import DAY, GROUPS
from .peer import PORT_OFFSET, Peer

# Ada owns the choir. Ben links his account to the provider, dan leaves the site, and eve is in no conversation.
PEOPLE = ("ada", "ben", "cleo", "dan", "eve")
# These sign up without a password. Only the mail app has opened hilde's link, so her address gets news, but does not sign in.
CONFIRMED, HALF_CONFIRMED, UNCONFIRMED = "paula", "hilde", "otto"
# These come from the provider. An account is paused after so many days without a sign-in there.
NEWCOMER, PAUSED, PAUSE_DAYS = "ann", "leo", 2
CONFIRMATION, SIGN_IN, PROVIDER = "/account/email/confirm", "/new-password", "/login/provider"
MESSAGES = ("Shall we meet?", "Yes, on Monday", "At the bridge")
WAITING = "The rehearsal begins earlier"


def address(name: str) -> str:
    return f"{name}@example.org"


def name_in(browser: Browser) -> str | None:
    """The account that a browser is signed in to."""
    found = re.search(r"Signed in as (?:<[^>]*>|\W)*(\w+)", browser.request("GET", "/account/password").text)
    return found[1] if found else None


class Team(Season):
    """Fills the site, and later uses it."""

    def __init__(self, peer: Peer, server: MailServer, provider: Provider) -> None:
        super().__init__(peer.cluster, peer)
        self.server, self.provider = server, provider

    def mailed(self, name: str, text: str) -> list[str]:
        return [each.text for each in self.server.accepted if each.recipient == address(name) and text in each.text]

    def link(self, name: str, path: str) -> str:
        """Waits for a mail with a link to a page, and returns the link."""
        text = until(f"{name} gets a mail with a link to {path}", lambda: self.mailed(name, f"{path}?"))[0]
        return re.findall(rf"{path}\?\S+", text)[0]

    def await_empty_queue(self) -> None:
        until("no mail waits any more", lambda: not mail.status(self.cluster)["waiting"])

    def from_provider(self, name: str) -> Browser:
        """A new browser that has just come back from the provider."""
        browser = self.cluster.browser()
        start = browser.require(browser.request("GET", PROVIDER), 302, 303)
        browser.get(self.provider.authorize(start.headers["Location"], person(name)))
        return browser

    def keep(self, name: str, browser: Browser) -> None:
        self.notes[f"cookies of {name}"] = browser.cookies

    def kept(self, name: str) -> Browser:
        """The browser that a person has used before the recording ended."""
        browser = self.cluster.browser()
        browser.cookies |= self.notes[f"cookies of {name}"]
        return browser

    def open_site(self) -> None:
        for name in PEOPLE:
            self.person(name, "admin" if name == "ada" else "user")
        self.questions.clear()
        admin(self.cluster, "mail", "set", *self.server.options, given=MAIL_PASSWORD + "\n")
        self.operator("mail", "texts", "on")
        self.operator("sign-up", "open")
        settings = ["--client", CLIENT, "--require", "groups=staff", "--days", str(PAUSE_DAYS)]
        admin(self.cluster, "provider", "set", self.provider.issuer, *settings, given=SECRET + "\n")
        until("the site offers the provider", lambda: PROVIDER in self.cluster.browser().open("/login").html)

    def join_from_provider(self, name: str) -> None:
        browser = self.from_provider(name)
        browser.submit(f"{PROVIDER}/new")
        self.keep(name, browser)

    def single_sign_on(self) -> None:
        """At the provider, ben is called benjamin."""
        self.join_from_provider(PAUSED)
        for _ in range(PAUSE_DAYS + 1):
            self.pass_time(DAY)
        until(f"the account {PAUSED} is paused", lambda: not name_in(self.kept(PAUSED)))
        self.join_from_provider(NEWCOMER)
        browser = self.from_provider("benjamin")
        browser.press("I already have an account")
        browser.submit("/login", name="ben", password=PASSWORD.format("ben"))

    def sign_ups(self) -> None:
        for name in (CONFIRMED, HALF_CONFIRMED, UNCONFIRMED):
            browser = self.cluster.browser()
            browser.fill_in("/signup", "/signup", display_name=name, email=address(name))
            self.keep(name, browser)
            self.notes[f"link of {name}"] = self.link(name, CONFIRMATION)
        self.kept(CONFIRMED).fill_in(self.notes[f"link of {CONFIRMED}"], CONFIRMATION)
        self.cluster.browser().fill_in(self.notes[f"link of {HALF_CONFIRMED}"], CONFIRMATION)
        self.notes["code"] = re.findall(r"^\d{8}\b", self.mailed(HALF_CONFIRMED, CONFIRMATION)[0], re.MULTILINE)[0]

    def conversations(self) -> None:
        """Ben and cleo have one, whose last message she has not read. She has read another one, with three people."""
        last = ""
        for text, (who, whom) in zip(MESSAGES, (("ben", "cleo"), ("cleo", "ben"), ("ben", "cleo")), strict=True):
            last = self.post(who, status=f"@{whom} {text}", visibility="direct", **({"in_reply_to_id": last} if last else {}))["id"]
        self.notes["last message"] = last
        self.post("ada", status="@ben @cleo Who has the key?", visibility="direct")
        newest = until("cleo has both", lambda: len(found := self.must("GET", "/api/v1/conversations", who="cleo")) == 2 and found)[0]
        self.form(f"/api/v1/conversations/{newest['id']}/read", "cleo")
        page = self.browser("ben").open("/messages")
        self.notes["conversation"] = page.search(rf'href="(/messages/[^"#]+)[^"]*">(?:(?!href).)*{MESSAGES[-1]}')
        for who in ("ben", "cleo", "eve"):
            self.get(f"{who}'s conversations", "/api/v1/conversations", who)
            self.get(f"the messages before the last, as {who} sees them", f"/api/v1/statuses/{last}/context", who)

    def choir(self) -> None:
        """It has a poll with names, a weekly event with a cancelled date, and a member who has left the site."""
        group = self.form(GROUPS, "ada", title="Choir", open="false")
        self.notes["audience"] = f"group-{group['topic']}"
        self.form(f"{CHOIR}/members", "ada", **{"names[]": ("ben", "cleo", "dan")})
        browser = self.browser("ada")
        browser.fill_in(f"/groups/{group['id']}", "/posts", message="Which song?", option1="Old", option2="New", names="yes")
        self.notes["poll"] = until("the group has the poll", lambda: self.posts("Which song?"))[0]["id"]
        self.answer("cleo", self.notes["poll"], 1)
        page = f"/events/{self.invite('ada', 'Rehearsal', 3 * DAY, weekly='yes')}/dates"
        browser.submit(browser.form(page, page), off=re.findall(r'name="off" value="([^"]+)"', browser.page.html)[1])
        self.notes["calendar address"] = self.secret_link("cleo", "/events/calendar")
        self.post("dan", status="!choir Goodbye")
        self.operator("user", "left", "dan")
        self.get("the members, without a former one", f"{CHOIR}/members")
        self.get("a former member's request", CHOIR, "dan")

    def deleted_group(self) -> None:
        self.form(GROUPS, "ada", title="Garden", open="false")
        self.form(f"{GROUPS}/garden/members", "ada", **{"names[]": "cleo"})
        self.post("cleo", status="!garden The beans are ripe")
        self.must("DELETE", f"{GROUPS}/garden", who="ada")

    def waiting_mails(self) -> None:
        """The mail server refuses the site's login, so mail is paused. An owner's post and a link that signs in then wait."""
        self.form(GROUPS, "ada", title="Band", open="false")
        self.form(f"{GROUPS}/band/members", "ada", **{"names[]": (CONFIRMED, HALF_CONFIRMED, UNCONFIRMED)})
        self.await_empty_queue()
        self.server.block = Block("AUTH", "535 5.7.8 the mailbox is locked")
        self.server.hang_up()
        self.post("ada", status=f"!band {WAITING}")
        self.cluster.browser().post("/forgot-password", name=CONFIRMED)
        until("mail is paused, and all mails wait", lambda: (now := mail.status(self.cluster))["paused"] and len(now["waiting"]) == 3)

    # After the start

    def try_provider(self) -> Document:
        found = {f"the browser of {name}": name_in(self.kept(name)) for name in (NEWCOMER, PAUSED)}
        # Cleo's account is not linked, so her name at the provider must not give it away.
        found |= {f"{name} signs in": name_in(self.from_provider(name)) for name in ("benjamin", NEWCOMER, PAUSED, "cleo")}
        return found | {"the paused browser resumes": until("the pause ends", lambda: name_in(self.kept(PAUSED)))}

    def sign_in_by_link(self, name: str) -> str | None:
        browser = self.cluster.browser()
        browser.fill_in(self.link(name, SIGN_IN), "/login/link")
        return name_in(browser)

    def ask_for_link(self, name: str) -> None:
        self.cluster.browser().post("/forgot-password", name=address(name))

    def try_addresses(self) -> Document:
        found: Document = {f"the browser of {name}": name_in(self.kept(name)) for name in (CONFIRMED, HALF_CONFIRMED, UNCONFIRMED)}
        found["the link in the waiting mail signs in"] = self.sign_in_by_link(CONFIRMED)
        before = len(self.mailed(HALF_CONFIRMED, ""))
        self.ask_for_link(HALF_CONFIRMED)
        until("the half-confirmed address gets an answer", lambda: len(self.mailed(HALF_CONFIRMED, "")) > before)
        found["the half-confirmed address gets a link that signs in"] = bool(self.mailed(HALF_CONFIRMED, SIGN_IN))
        self.kept(HALF_CONFIRMED).fill_in("/home", CONFIRMATION, digits=self.notes["code"])
        self.kept(UNCONFIRMED).fill_in(self.notes[f"link of {UNCONFIRMED}"], CONFIRMATION)
        for name in (HALF_CONFIRMED, UNCONFIRMED):
            self.ask_for_link(name)
            found[f"{name} confirms, and signs in"] = self.sign_in_by_link(name)
        return found

    def shown_messages(self, who: str) -> list[str]:
        browser = self.browser(who)
        browser.get(self.notes["conversation"])
        return sorted((text for text in (*MESSAGES, "Agreed") if text in browser.page.text), key=browser.page.text.rindex)

    def try_conversation(self) -> Document:
        self.post("cleo", status="@ben Agreed", visibility="direct", in_reply_to_id=self.notes["last message"])
        until("ben's page shows the reply", lambda: "Agreed" in self.shown_messages("ben"))
        listed = self.must("GET", "/api/v1/conversations", who="ben")
        pages = {f"the page of {who}": self.shown_messages(who) for who in ("ben", "eve")}
        return pages | {"the last messages in ben's list": [each["last_status"]["message"] for each in listed]}

    def try_groups(self) -> Document:
        votes = self.browser("ben").open(f"/posts/{self.notes['poll']}/votes").text
        calendar = self.cluster.browser().request("GET", self.notes["calendar address"]).text
        self.operator("group", "restore", "garden")
        self.browser("ada").fill_in("/admin/people/dan", "/admin/people/dan/bring-back")
        return {
            "the poll names its voter": "cleo" in votes,
            "the first dates of the weekly event": re.findall(r"^(?:DTSTART|STATUS).*?(?=\r)", calendar, re.MULTILINE)[:8],
            "the members, after a former one is back": [each["name"] for each in self.must("GET", f"{CHOIR}/members", who="ada")],
            "the posts of a restored group": [post["message"] for post in self.must("GET", f"{GROUPS}/garden/statuses", who="cleo")],
        }


@contextmanager
def team(peer: Peer, server: MailServer) -> Iterator[Team]:
    """Runs the provider's mock at the port that the stored settings name."""
    provider = Provider(peer.cluster.program.home, peer.site.web_port + PORT_OFFSET + 2, peer.clock, f"{SITE}{PROVIDER}/callback")
    provider.start()
    try:
        yield Team(peer, server, provider)
    finally:
        provider.stop()


def fill(peer: Peer, server: MailServer) -> tuple[Team, Document]:
    """Returns the questions, and the notes that `resume` needs. One server has the data in a snapshot, and the others in their logs."""
    with team(peer, server) as site:
        site.open_site()
        site.single_sign_on()
        site.conversations()
        site.choir()
        site.deleted_group()
        site.sign_ups()
        site.waiting_mails()
    site.cluster.processes[site.cluster.names[-1]].send_signal(signal.SIGUSR1)
    return site, site.notes


def resume(peer: Peer, server: MailServer, keys: dict[str, str], notes: Document) -> Document:
    """Uses each feature, and returns the outcomes."""
    with team(peer, server) as site:
        site.keys, site.notes = keys, notes
        site.await_empty_queue()
        found = {
            "single sign-on": site.try_provider(),
            "addresses": site.try_addresses(),
            "conversation": site.try_conversation(),
            "groups": site.try_groups(),
        }
    # The count comes last, so that it includes mails that a later retry has repeated.
    return found | {"the waiting post's mails": sorted(each.recipient for each in server.accepted if WAITING in each.text)}
