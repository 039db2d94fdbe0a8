"""The member's tutorial. Each label in italics must be on a page of its step. The browser tests cover what needs JavaScript."""

import re
import subprocess

from servers.browser import Browser

from . import steps

PASSWORD = "a horse on the battery"
# An example of a name, an icon, two headings, a link that needs a mail server, and a button that needs JavaScript.
NOT_CHECKED = {"María Gómez", "…", "First steps", "2. Post", "Add an e-mail address", "Turn on"}
GREETING = "Hello! I am new, and I row on Saturdays. #rowing"


def join(maria, _bob):
    maria.press("Create account", name="maria_gomez", password=PASSWORD)
    for label in ("Home", "Save", "Groups"):
        maria.find(label)
    maria.press("Follow")
    maria.expect("Who rows tomorrow?")
    maria.expect("First steps")
    maria.find("Add a passkey")
    maria.press("Hide this")
    maria.press("Set up notifications")


def post(maria, bob):
    maria.press("Home")
    maria.press("Post", message=GREETING)
    bob.press("Home")
    bob.expect(GREETING)
    for path in ("/", "/@maria_gomez", "/tags/rowing"):
        assert "Saturdays" not in Browser(maria.transport).get(path).text, f"visitors can read the first post at {path}"
    maria.press("Latest")
    maria.find("Edit", GREETING)
    maria.press("Delete", GREETING)
    maria.press("Undo")
    maria.press("Latest")
    maria.press("#rowing", GREETING)
    maria.expect(GREETING)


def answer(maria, bob):
    maria.press("Home")
    for label in ("Boost", "Like", "Bookmark"):
        maria.find(label, "Who rows tomorrow?")
    maria.press("Reply", "Who rows tomorrow?")
    maria.press("Post", message="Count me in.")
    maria.find("Notifications")
    bob.press("Notifications")
    bob.expect("Count me in.")


def write_privately(maria, _bob):
    maria.press("bob", "Who rows tomorrow?")
    maria.press("Message")
    maria.press("Send", message="Which boat?")
    maria.press("Messages")
    maria.expect("Which boat?")


def come_back(maria, _bob):
    maria.press("Home")
    for label in ("Mute @bob", "Block @bob", "Report @bob"):
        maria.find(label, "Who rows tomorrow?")


def admin(*arguments):
    return subprocess.run(["starling", "admin", *arguments], input=PASSWORD, capture_output=True, text=True, check=True).stderr


def follow():
    admin("user", "create", "ada", "--role", "admin")
    link = re.search(r"http\S+", admin("invite", "--people", "2"))[0]
    bob = Browser.showing(link)
    bob.press("Create account", name="bob", password=PASSWORD)
    bob.press("Post", message="Who rows tomorrow?")
    admin("access", "members")
    maria = Browser.showing(link)
    for (number, text), step in zip(steps("member").items(), (join, post, answer, write_privately, come_back), strict=True):
        maria.found.clear()
        step(maria, bob)
        missing = set(re.findall(r"\*([^*\n]+)\*", text)) - maria.found - NOT_CHECKED
        assert not missing, f"step {number} names labels that this test has not found: {sorted(missing)}"
