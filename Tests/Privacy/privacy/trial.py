"""Makes a site in one way, fills it, and lets each viewer walk it."""

import json
import lzma
import re
from collections.abc import Sequence
from pathlib import Path

from servers import Failed, wait_until
from servers.clock import Clock
from servers.person import PASSWORD

from . import federation, outsiders
from .filling import ACCOUNTS, FOUNDER, MARKED, PATIENCE, QUIET, SPACE, WALKER, Filling
from .markers import Circle, Findings, Markers
from .routes import Route, with_constants
from .site import Site
from .walk import Viewer, Walk, wants_sign_in
from .ways import RECORDING, Way

# These requests come last. After them the member would see less, or would see a marked topic because the member has typed it.
LAST = re.compile(r"block|mute|filters|/feature$")
# The walk feeds and closes its streams before the server's limit for one caller refuses a further one.
MOST_STREAMS = 100


class Trial:
    def __init__(self, site: Site, routes: Sequence[Route], *, is_quick: bool) -> None:
        self.site, self.routes, self.is_quick = site, routes, is_quick
        self.markers, self.findings = Markers(), Findings()
        self.filling = Filling(site, self.markers)
        self.walk = Walk(site, self.markers, {}, self.findings, is_quick=is_quick)
        self.has_marked_contact = True

    # Making the site

    def make_new(self, way: Way, routes: Sequence[Route]) -> None:
        """A stranger tries the `routes` before there is an admin."""
        self.site.start()
        outsiders.before_first_admin(self.site, routes, self.findings)
        self.make_admin(way)
        self.filling.fill()

    def make_upgraded(self, way: Way, new_program: Path) -> None:
        """The old program makes and fills the site."""
        self.site.start()
        self.make_admin(way)
        if not way.uses_page:
            self.site.operate("admin", "access", "members")
        self.filling.fill()
        self.site.program.path = new_program
        self.site.start()
        self.await_closed_spaces()

    def make_recorded(self) -> None:
        """The new program fills a site that the last release has left."""
        site, clock = self.site, Clock(self.site.program)
        clock.move(json.loads(lzma.decompress(Path(f"{RECORDING}.json.xz").read_bytes()))["time"] + 60 - clock.now())
        site.others.now = site.now = clock.now
        site.has_public_address = site.federates = True
        self.has_marked_contact = False
        site.start()
        site.operate("admin", "second-factor", "staff", "optional")
        site.operate("admin", "sign-up", "invitation")
        site.operate("admin", "spam", "rules", "--hold", "off")
        site.operate("admin", "user", "create", FOUNDER, "--role", "admin", given=PASSWORD + "\n")
        self.filling.fill()
        self.await_closed_spaces()

    def make_admin(self, way: Way) -> None:
        """Makes no choice that the page or the command does not demand."""
        if not way.uses_page:
            self.site.operate("admin", "user", "create", FOUNDER, "--role", "admin", given=PASSWORD + "\n")
            return
        browser = self.site.person()
        browser.submit(browser.form(f"/setup?secret={self.site.setup_secret()}", "/setup"), name=FOUNDER, password=PASSWORD)

    def await_closed_spaces(self) -> None:
        """Servers change the policies in the background, after the last of them is upgraded."""

        def reads(space: str, headers: dict[str, str]) -> bool:
            return self.site.line.request("POST", f"/v1/spaces/{space}/read-all", {"template": [None]}, headers).status == 200

        key = self.filling.people[WALKER].authorization
        try:
            wait_until(lambda: not reads("accounts", {}) and not reads(SPACE, key), "the upgrade closes the spaces", PATIENCE)
        except Failed as problem:
            self.findings.add("upgrade leaves spaces open", "the policies", str(problem))

    # The viewers

    def hidden(self, *exceptions: str) -> list[str]:
        names = [name for name in MARKED if name not in exceptions]
        return [*names, *(self.filling.people[name].id for name in names)]

    def member(self) -> Viewer:
        person = self.filling.people[WALKER]
        return Viewer("member", Circle.MEMBERS, {"Cookie": person.cookie_header, **person.authorization})

    def look(self) -> None:
        site, filling, walk = self.site, self.filling, self.walk
        filling.mark_servers()
        if unproven := filling.unproven():
            raise Failed(f"not even their readers see these markers: {', '.join(unproven)}")
        walk.values = with_constants(filling.values, is_quick=self.is_quick)
        visitor, member = Viewer("visitor", Circle.EVERYBODY, unknown=self.hidden()), self.member()
        outsiders.public_things(site, filling, self.findings)
        outsiders.operations(walk, visitor, member)
        for viewer in (visitor, member):
            outsiders.spaces(walk, viewer)
            outsiders.native_port(walk, viewer, filling)
        self.read(visitor)
        self.write_as(visitor)
        self.add_public_address()
        self.look_as_instance(visitor)
        outsiders.spaces(walk, self.member())
        self.read(self.member())
        self.write_as_member()

    def add_public_address(self) -> None:
        """Mail and federation need it. The site's cookies then have other names."""
        if not self.site.has_public_address:
            self.site.has_public_address = True
            self.site.start()
            for name in (QUIET, WALKER):
                self.filling.sign_in(name)
        self.filling.add_mail_address()

    def write_as(self, viewer: Viewer, only: str = "") -> None:
        for route in self.routes:
            if route.method != "GET" and only in route.pattern:
                self.walk.visit(viewer, route)

    def read(self, viewer: Viewer) -> None:
        for route in self.routes:
            if route.method == "GET":
                self.walk.visit(viewer, route)
                if len(self.walk.streams) >= MOST_STREAMS:
                    self.feed_streams()
        if self.walk.streams:
            self.feed_streams()

    def feed_streams(self) -> None:
        """Writes to each audience while the streams are open, and waits until a member's stream has the last post."""
        self.site.must("GET", "/api/v1/streaming/public/local", headers=self.filling.people[FOUNDER].authorization)
        witness = self.site.line.take_stream()
        assert witness
        text = self.filling.news().encode()
        wait_until(lambda: text in witness.read(), "a stream has the new post", PATIENCE)
        witness.close()
        self.walk.close_streams()

    def write_as_member(self) -> None:
        """The member sends every form and request, and then looks whether one of them has brought hidden things into a list."""
        writing = [route for route in self.routes if route.method != "GET"]
        for route in (route for route in writing if not LAST.search(route.pattern)):
            self.write(route)
        for path in ("/bookmarks", "/favourites", "/home", "/notifications", "/messages", "/events", "/groups", "/scheduled"):
            self.walk.visit(self.member(), Route("GET", path))
        for route in (route for route in writing if LAST.search(route.pattern)):
            self.write(route)

    def write(self, route: Route) -> None:
        self.walk.visit(member := self.member(), route)
        # A request may have signed the member out, and the later ones would then come from a visitor.
        if re.search(r"logout|keys|revoke|devices|sessions|credentials|password|delete$", route.pattern):
            paths = ("/account/password", f"{ACCOUNTS}/verify_credentials")
            if any(wants_sign_in(self.site.line.request("GET", path, headers=member.credentials)) for path in paths):
                self.filling.sign_in(WALKER)

    def look_as_instance(self, visitor: Viewer) -> None:
        site, filling, walk = self.site, self.filling, self.walk
        federation.turn_on(site)
        instance = Viewer("instance", Circle.EVERYBODY, unknown=self.hidden(*[FOUNDER] * self.has_marked_contact), is_instance=True)
        federation.remote_followers(walk, filling)
        outsiders.operations(walk, visitor, self.member())
        self.read(instance)
        self.write_as(instance, only="/inbox" if self.is_quick else "")
        if self.has_marked_contact:
            federation.contact(walk, instance)
        federation.deliveries(walk, instance, filling)
        federation.guessing_reply(walk, filling)
        federation.exceptions(site, filling)
