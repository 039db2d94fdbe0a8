"""The club's tutorial, without JavaScript. Each label in italics must be on a page of its step."""

import datetime
import os
import re

from servers.browser import Browser

from . import steps
from .member import PASSWORD

GREETING = "Welcome! The boathouse opens at eight."
MINUTES = "%PDF-1.4\n% We row on Saturdays.\n%%EOF\n"


def sign_in(ada, _bob):
    ada.press("Sign in")
    ada.follow(ada.submit("/login", name="ada", password=PASSWORD))


def greet(ada, _bob):
    ada.press("Home")
    ada.press("Post", message=GREETING)
    assert GREETING not in Browser.showing(os.environ["SITE"]).page.text, "visitors can read the greeting"
    ada.press("Groups")
    ada.press("All members")
    ada.find("Settings")


def create_group(ada, _bob):
    ada.press("Groups")
    ada.press("New group")
    ada.press("Create", title="Racing crew")
    ada.press("Invite people with a link")


def invite(ada, bob):
    ada.press("Create invite link")
    ada.find("Invite")
    bob.open(re.search(r"/signup\?invitation=[\w-]+", ada.page.html)[0])
    bob.press("Create account", name="bob", password=PASSWORD)
    bob.press("Home")
    bob.expect(GREETING)


def ask(ada, bob):
    for label in ("Groups", "Racing crew", "New event"):
        ada.press(label)
    start = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=3)
    assert ada.page.form("/events/new").fields["audience"].startswith("group-"), "the form must propose the group"
    ada.page.form("/events/new").fill(weekly="yes")
    ada.press("Post the event", title="Training", weekly="yes", start=f"{start:%Y-%m-%dT%H:%M}", zone="UTC", place="Boathouse")
    bob.press("Notifications")
    bob.press("Coming")
    bob.find("Add to calendar")
    ada.open(ada.path)
    ada.press("1 coming")
    ada.expect("bob")
    ada.expect("Every week")
    ada.found.add("Every week")
    bob.press("Events")
    bob.find("Training")


def send_minutes(ada: Browser, bob: Browser) -> None:
    ada.press("Groups")
    ada.press("Racing crew")
    form = ada.page.form_of(ada.find("Post"))
    form.files["picture1"] = MINUTES.encode()
    ada.submit(form, message="The minutes")
    bob.press("Home")
    address = bob.page.search(r'href="(/files/\d+)"')
    assert bob.get(address).text == MINUTES
    assert Browser(bob.transport).get(address).text != MINUTES, "visitors can read the minutes"


def follow():
    ada, bob = Browser.showing(os.environ["SITE"]), Browser.showing(os.environ["SITE"])
    for (number, text), step in zip(steps("club").items(), (sign_in, greet, create_group, invite, ask, send_minutes), strict=True):
        ada.found.clear()
        bob.found.clear()
        step(ada, bob)
        missing = set(re.findall(r"\*([^*\n]+)\*", text)) - ada.found - bob.found
        assert not missing, f"step {number} names labels that this test has not found: {sorted(missing)}"
