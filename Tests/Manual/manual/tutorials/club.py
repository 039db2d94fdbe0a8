"""The club's tutorial, without JavaScript. Each label in italics must be on a page of its step."""

import datetime
import os
import re

from servers.browser import Browser

from . import steps
from .member import PASSWORD

GREETING = "Welcome! The boathouse opens at eight."


def sign_in(ada, _bob):
    ada.press("Sign in")
    ada.follow(ada.submit("/login", name="ada", password=PASSWORD))


def tell_everybody(ada, _bob):
    ada.press("Groups")
    ada.press("Everybody")
    ada.press("Post", message=GREETING)
    ada.find("Settings")


def create_group(ada, _bob):
    ada.press("Groups")
    ada.press("New group")
    ada.press("Create", title="Racing crew")
    ada.press("Invite people who have no account yet")


def invite(ada, bob):
    crew = re.search(r'name="groups\[\]" value="([^"]+)"', ada.page.html)[1]
    ada.press("Create an invitation", **{"places": "8", "days": "7", "groups[]": crew})
    bob.open(re.search(r"/signup\?invitation=[\w-]+", ada.page.html)[0])
    bob.press("Create account", name="bob", password=PASSWORD)
    bob.press("Home")
    bob.expect(GREETING)


def ask(ada, bob):
    for label in ("Groups", "Racing crew", "New event"):
        ada.press(label)
    start = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=3)
    assert ada.page.form("/events/new").fields["audience"].startswith("group-"), "the form must propose the group"
    ada.press("Post the event", title="First training", start=f"{start:%Y-%m-%dT%H:%M}", zone="UTC", place="Boathouse")
    bob.press("Notifications")
    bob.press("Coming")
    bob.find("Add to calendar")
    ada.open(ada.path)
    ada.press("All answers")
    ada.expect("bob")


def follow():
    ada, bob = Browser.showing(os.environ["SITE"]), Browser.showing(os.environ["SITE"])
    for (number, text), step in zip(steps("club").items(), (sign_in, tell_everybody, create_group, invite, ask), strict=True):
        ada.found.clear()
        bob.found.clear()
        step(ada, bob)
        missing = set(re.findall(r"\*([^*\n]+)\*", text)) - ada.found - bob.found
        assert not missing, f"step {number} names labels that this test has not found: {sorted(missing)}"
