"""Drives Debian's Tuba, a Mastodon app, through signing in, a group's posts, an answer to an event, and its cancellation.

sudo python3 packaging/check_tuba.py PROGRAM

Screenshots and the desktop's logs are saved in .build/checks/tuba.
"""

import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from clean_root import CleanRoot, mounted, with_tuba
from desktop import Desktop
from isolation import SCRATCH, is_isolated, isolate, remove, run
from servers import Cluster, Failed, Program, wait_until
from servers.person import PASSWORD, Person

NAME = "starling.example"
RESULTS = Path(".build/checks/tuba")
# Tuba opens one stream for each of its tabs.
STREAMS = 3


def start_site(cluster: Cluster, root: CleanRoot) -> None:
    """Serves the site with a name and a certificate that only the root knows."""
    run("ip", "link", "set", "lo", "up")
    # GLib resolves no names on a machine whose only address is 127.0.0.1.
    run("ip", "address", "add", "127.0.0.2/8", "dev", "lo")
    (root.path / "etc/hosts").write_text(f"127.0.0.1 localhost {NAME}\n", encoding="ascii")
    certificate, key = root.path / "etc/ssl/certs/ca-certificates.crt", SCRATCH / "site.key"
    request = f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={NAME} -addext subjectAltName=DNS:{NAME}"
    run("openssl", *request.split(), "-out", certificate, "-keyout", key)
    cluster.servers["a"].web_port = 443
    address = ["--http", "127.0.0.1:443", "--public-address", f"https://{NAME}"]
    cluster.start(options=[*address, "--web-certificate", certificate, "--web-certificate-key", key])
    cluster.wait()


def member(cluster: Cluster, name: str, role: str) -> Person:
    cluster.operate("admin", "user", "create", name, "--role", role, given=f"{PASSWORD}\n")
    if role == "admin":
        cluster.operate("admin", "access", "open")
    person = Person(cluster.servers["a"])
    person.enter("/login", name)
    return person


class Journey:
    """Ada owns the private group Choir. Bob is in it, and uses Tuba. Cy is not in it."""

    def __init__(self, cluster: Cluster, desktop: Desktop) -> None:
        self.desktop, self.server = desktop, cluster.servers["a"]
        self.ada, self.bob, self.cy = member(cluster, "ada", "admin"), member(cluster, "bob", "user"), member(cluster, "cy", "user")
        cluster.operate("admin", "group", "creators", "members")
        choir = self.ada.api("POST", "/api/starling/groups", title="Choir")
        self.group, self.audience, self.event = f"/api/starling/groups/{choir['id']}", f"group-{choir['topic']}", ""
        self.ada.api("POST", f"{self.group}/members", names=["bob"])
        self.ada.api("POST", "/api/v1/statuses", status="!choir Bring your scores.")

    def post_with(self, text: str) -> Any:
        def found() -> Any:
            return next((post for post in self.ada.api("GET", f"{self.group}/statuses") if text in post["content"]), None)

        return wait_until(found, f"the group has a post with {text!r}")

    def sign_in(self) -> None:
        self.desktop.set_preferences("[dev/geopjr/Tuba]\nwindow-maximized=true")
        self.desktop.start("tuba")
        self.desktop.type(NAME)
        self.desktop.click("button", "Next")
        response = self.bob.fill_in(self.desktop.opened_address(), "/oauth/authorize")
        self.desktop.must("tuba", self.bob.require(response, 302).headers["Location"])
        self.desktop.find("label", "Hello, bob!")
        self.desktop.click("button", "Done")
        self.desktop.find("label", "🔒 !choir\n\nBring your scores.")
        wait_until(lambda: f"starling_http_streams {STREAMS}\n" in self.ada.get("/metrics").text, "Tuba's streams are open")

    def post(self) -> None:
        self.desktop.click("button", "Compose")
        self.desktop.type("!choir Who has the key?")
        self.desktop.click("button", "Publish")
        post = self.post_with("Who has the key?")
        if post["account"]["id"] != self.bob.id or self.cy.get(f"/api/v1/statuses/{post['id']}").status != 404:
            raise Failed(f"the post must be Bob's, and only for the group: {post}")
        self.desktop.find("label", "🔒 !choir\n\nWho has the key?")

    def answer(self) -> None:
        """The event arrives by stream, and must have its buttons without a refresh."""
        start = f"{datetime.now(UTC).date() + timedelta(days=3)}T19:30"
        fields = {"title": "Rehearsal", "start": start, "zone": "Europe/Berlin", "place": "Old chapel", "audience": self.audience}
        self.ada.fill_in("/events/new", "/events/new", **fields)
        self.event = self.post_with("Rehearsal")["id"]
        self.desktop.find("label", "Old chapel")
        self.desktop.click("radio button", "Coming")
        self.desktop.click("button", "Vote")
        self.desktop.find("label", "1 voted")
        wait_until(lambda: self.bob.api("GET", f"/api/v1/polls/{self.event}")["own_votes"] == [0], "the server knows that Bob is coming")

    def cancellation(self) -> None:
        self.ada.fill_in(f"/events/{self.event}/edit", f"/events/{self.event}/cancel")
        self.desktop.find("label", "This event is cancelled.")
        self.post_with("Cancelled: Rehearsal")
        self.desktop.find("label", "Cancelled: Rehearsal")

    def notifications(self) -> None:
        self.desktop.click("page tab", "Notifications")
        self.desktop.find("label", "ada mentioned you")
        self.desktop.find("label", "Cancelled: Rehearsal")
        news = self.post_with("Cancelled: Rehearsal")["id"]
        types = [each["type"] for each in self.bob.api("GET", "/api/v1/notifications") if (each.get("status") or {}).get("id") == news]
        if types != ["mention"]:
            raise Failed(f"the cancellation must be one mention, but its notifications are {types}")

    def play(self) -> None:
        for number, step in enumerate((self.sign_in, self.post, self.answer, self.cancellation, self.notifications), 1):
            name = f"{number}-{step.__name__}"
            try:
                step()
            except Failed as problem:
                sys.exit(f"FAILED: {problem}. See {RESULTS / name}.png")
            finally:
                self.desktop.save(name)
            print(f"ok: {name}")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    layers = with_tuba()
    if not is_isolated():
        isolate()
    remove(RESULTS)
    RESULTS.mkdir(parents=True)
    cluster = Cluster(Program(sys.argv[1], SCRATCH), SCRATCH, addresses={"a": ("127.0.0.1", 7000)})
    with mounted(layers, SCRATCH / "desktop") as root, cluster:
        start_site(cluster, root)
        Journey(cluster, Desktop(root.path, RESULTS)).play()


if __name__ == "__main__":
    main()
