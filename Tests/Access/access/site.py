"""One server with mail, push and a provider. A check can kill it at a commit, and can return to an earlier copy of its data."""

import json
import re
import shutil
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from itertools import count
from pathlib import Path
from typing import NamedTuple

from servers import BROKEN, Cluster, Failed, Ports, Process, Program, Response, mail_server, wait_until
from servers.browser import Browser
from servers.clock import Clock
from servers.mail_server import Mail, MailServer
from servers.person import PASSWORD, Person
from servers.provider import CLIENT, SECRET, Provider, person
from servers.push_service import PushService

from .disk import Disk, Effect

GROUPS, CONFIRMATION, DAY = "/api/starling/groups", "/account/email/confirm", 86400
# Everybody with a token may read this space, and nobody else.
SPACE = "notes"
# The server counts as idle after this many seconds without a commit.
QUIET = 0.25
# Seconds until a mail, a push or an event is overdue.
PATIENCE = 30


class Image(NamedTuple):
    """A copy of the dead server's data directory, and the site's time when it was made."""

    folder: Path
    time: int


def bearer(token: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}"}


def found_in(mail: Mail, pattern: str) -> str:
    if not (found := re.search(pattern, mail.text, re.MULTILINE)):
        raise Failed(f"the mail has nothing like {pattern}: {mail.text}")
    return found[0]


def shown_secret(browser: Browser, response: Response) -> str:
    browser.follow(response)
    return browser.page.search(r'id="notice-secret" value="([^"]+)"')


class Site(ExitStack):
    """Besides the victim, it has an `admin`, a `witness` who gets the same news as the victim, and an `outsider` without groups."""

    def __init__(self, program: Program, library: Path) -> None:
        super().__init__()
        self.program, self.folder, self.clock = program, program.home, Clock(program)
        self.mail, self.phones = self.enter_context(MailServer(self.folder)), self.enter_context(PushService())
        self.cluster = self.enter_context(Cluster(program, self.folder / "site", ["a"]))
        self.server = self.cluster.servers["a"]
        # Passkeys need a host name.
        self.server.host = "localhost"
        self.address = f"http://localhost:{self.server.web_port}"
        self.provider = Provider(self.folder, self.enter_context(Ports()).first, self.clock, f"{self.address}/login/provider/callback")
        self.callback(self.provider.stop)
        self.disk = Disk(self.server.data, library)
        self.admin, self.witness, self.outsider = (Person(self.server) for _ in range(3))
        self.numbers = count(1)

    def open(self) -> None:
        self.provider.start()
        self.start()
        link = wait_until(lambda: re.search(r"/setup\?secret=\S+", self.server.output()), "the server logs the link to the setup")
        self.admin.submit(self.admin.form(link[0], "/setup"), name="ada", password=PASSWORD, access="open")
        operate = self.cluster.operate
        operate("admin", "mail", "set", *self.mail.options, given=mail_server.PASSWORD + "\n")
        operate("admin", "provider", "set", self.provider.issuer, "--client", CLIENT, "--anyone", "--days", "30", given=SECRET + "\n")
        operate("admin", "policy", "set", SPACE, '{"read":"signed-in"}')
        self.authorize(self.admin, "ada")
        self.invitation = self.invite(self.admin, places=10)
        for name, member in (("wim", self.witness), ("otto", self.outsider)):
            self.sign_up(member, name)
            self.authorize(member, name)

    # The server

    def start(self) -> None:
        self.disk.trace.write_text("")
        options = ["--no-request-limits", "--password-rounds", "10", "--segment-mebibytes", "1", "--public-address", self.address]
        libraries = f"{self.disk.environment['LD_PRELOAD']} {self.program.environment['LD_PRELOAD']}"
        self.server.start(*options, *self.phones.options, more=self.disk.environment | {"LD_PRELOAD": libraries})
        self.server.wait_until_ready()

    def save(self) -> Image:
        self.server.kill()
        return Image(shutil.copytree(self.server.data, self.folder / f"image-{next(self.numbers)}"), self.clock.now())

    def load(self, image: Image) -> None:
        """The clock goes back, too. So the links and codes in an image do not age."""
        self.server.kill()
        shutil.rmtree(self.server.data)
        shutil.copytree(image.folder, self.server.data)
        self.set_clock(image.time + 1)

    def set_clock(self, seconds: int) -> None:
        self.clock.move(seconds - self.clock.now())

    def pass_days(self, days: int) -> None:
        """Background jobs distrust a clock that jumps by more than a day, unless the server restarts without its file."""
        self.server.kill()
        (self.server.data / "trusted-time").unlink(missing_ok=True)
        self.clock.move(days * DAY)
        self.start()

    def commits(self) -> int:
        return self.disk.trace.read_text().count("sync segment-")

    def settle(self) -> None:
        """Waits until the server is idle or dead."""

        def is_idle() -> bool:
            before = self.commits()
            time.sleep(QUIET)
            return self.commits() == before

        wait_until(is_idle, "the server is idle")

    def dies_during(self, action: Callable[[], object], commit: int) -> bool:
        """Kills the server once it has written that commit to its log. Returns false if it becomes idle after fewer commits."""
        self.settle()
        self.disk.arm("sync segment-*", commit, Effect.KILL)
        try:
            action()
            self.settle()
        except (Failed, *BROKEN):
            if not self.disk.has_fired():
                raise
        finally:
            self.disk.release()
        return self.disk.has_fired()

    # Commands

    def command(self, *arguments: str, token: str = "") -> Process:
        """Starts a command with a token, or else with the operator's key."""
        who = {"STARLING_TOKEN": token} if token else {"STARLING_OPERATOR_FILE": str(self.cluster.operator_file)}
        more = {"STARLING_CLIENT_FILE": str(self.cluster.client_file), "STARLING_REQUEST_TIMEOUT": str(PATIENCE), **who}
        return self.program.start(*arguments, log=self.folder / f"command-{next(self.numbers)}.log", more=more)

    def operate(self, *arguments: str, given: str = "") -> None:
        """The command ends with the server. Otherwise it would go on after the restart, and finish its work."""
        with self.command(*arguments) as process:
            assert process.stdin
            with suppress(BrokenPipeError):
                process.stdin.write(given)
            process.close_input()
            wait_until(lambda: process.poll() is not None or self.server.has_ended(), "the command ends")
            if process.poll() != 0:
                raise Failed(f"`starling {' '.join(arguments)}` has failed: {process.output()}")

    # People

    def browser(self, cookies: Mapping[str, str] | None = None) -> Browser:
        """It has a copy of the cookies, so that signing out does not lose them."""
        browser = Browser(self.server.request)
        browser.cookies |= cookies or {}
        return browser

    def authorize(self, member: Person, name: str) -> None:
        member.authorization = bearer(member.api("POST", "/api/starling/keys", name=name, password=PASSWORD)["token"])
        member.id = member.api("GET", "/api/v1/accounts/verify_credentials")["id"]

    def invite(self, staff: Browser, places: int = 1) -> str:
        staff.follow(staff.fill_in("/admin/invitations", "/admin/invitations", places=str(places)))
        return staff.page.search(r'value="[^"]*(/signup\?invitation=[^"]+)"')

    def sign_up(self, browser: Browser, name: str) -> None:
        browser.require(browser.send(browser.form(self.invitation, "/signup"), name=name, password=PASSWORD), 303)

    def use_provider(self, browser: Browser, name: str) -> Response:
        asked = browser.require(browser.request("GET", "/login/provider"), 302, 303).headers["Location"]
        return browser.get(self.provider.authorize(asked, person(name)))

    def password_link(self, admin: Browser, name: str) -> str:
        path = f"/admin/people/{name}/password"
        return shown_secret(admin, admin.fill_in(path, path))

    def group_link(self, owner: Browser, group: str) -> str:
        """The link that the group's page shows, or an empty string."""
        found = re.search(r'id="link" value="([^"]+)"', owner.open(f"/groups/{group}/link").html)
        return found[1] if found else ""

    # Mail and push

    def mail_to(self, address: str, text: str, first: int) -> Mail | None:
        return next((mail for mail in self.mail.accepted[first:] if mail.recipient == address and text in mail.text), None)

    def ask_for_link(self, name: str) -> None:
        self.browser().fill_in("/forgot-password", "/forgot-password", name=name)

    def await_mail(self, address: str, text: str, first: int) -> Mail:
        return wait_until(lambda: self.mail_to(address, text, first), f"{address} gets a mail with {text}", PATIENCE)

    def await_empty_queue(self) -> None:
        """A mail that is sent again after a restart would have new secrets."""
        wait_until(lambda: not json.loads(self.cluster.operate("admin", "mail", "status", "--json"))["waiting"], "no mail waits", PATIENCE)

    def confirmation_link(self, address: str) -> str:
        return found_in(self.await_mail(address, CONFIRMATION, 0), rf"{CONFIRMATION}\S+")

    def subscribe(self, authorization: Mapping[str, str], phone: str) -> None:
        body = {"subscription": self.phones.subscription(phone), "data": {"alerts": {"mention": True}}}
        if (response := self.server.request("POST", "/api/v1/push/subscription", body, authorization)).status != 200:
            raise Failed(f"{phone} cannot subscribe: {response.text}")
