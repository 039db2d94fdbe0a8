"""A site with mail, push, an admin, a clock that scenes move, and a provider that is not yet set."""

import re
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path

from servers import Cluster, Ports, Program, mail_server, wait_until
from servers.clock import Clock
from servers.mail_server import Mail, MailServer
from servers.person import PASSWORD
from servers.provider import CLIENT, SECRET, Claims, Provider
from servers.push_service import PushService

from .visitor import Visitor, require, totp

MINUTE, HOUR, DAY = 60, 3600, 86400
CONFIRMATION, CALLBACK = "/account/email/confirm", "/login/provider/callback"
# Seconds until a mail or a background job is overdue.
PATIENCE = 60


def link_in(mail: Mail, part: str) -> str:
    found = re.search(rf"https?://\S*{re.escape(part)}\S*", mail.text)
    require(found, f"the mail has no link to {part}: {mail.text}")
    return found[0] if found else ""


def code_in(mail: Mail) -> str:
    found = re.search(r"^\d{8}\b", mail.text, re.MULTILINE)
    require(found, f"the mail has no code: {mail.text}")
    return found[0] if found else ""


class Site(ExitStack):
    """Nothing runs before `open`."""

    def __init__(self, program: Program, names: Sequence[str], screenshots: Path | None) -> None:
        super().__init__()
        self.program, self.folder, self.screenshots, self.clock = program, program.home, screenshots, Clock(program)
        self.mail, self.phones = self.enter_context(MailServer(self.folder)), self.enter_context(PushService())
        self.cluster = self.enter_context(Cluster(program, self.folder / "site", names))
        # Only a real browser connects to the public address: see `Balancer`.
        self.port = self.enter_context(Ports()).first
        self.address = f"http://127.0.0.1:{self.port}"
        self.provider = Provider(self.folder, self.port + 1, self.clock, self.address + CALLBACK)
        self.callback(self.provider.stop)
        self.read_mails: list[Mail] = []

    def open(self) -> None:
        self.start()
        # Unlike a command, this page hashes the password with the servers' few rounds.
        self.admin = admin = self.visitor()
        link = wait_until(lambda: re.search(r"/setup\?secret=\S+", admin.server.output()), "a logs the link to the setup")
        admin.submit(admin.form(link[0], "/setup"), name="ada", password=PASSWORD, access="open")
        self.cluster.operate("admin", "mail", "set", *self.mail.options, given=mail_server.PASSWORD + "\n")
        key = self.admin.api("POST", "/api/starling/keys", name="ada", password=PASSWORD)
        self.admin.authorization = {"Authorization": f"Bearer {key['token']}"}

    def open_with_provider(self, *options: str) -> None:
        self.open()
        self.provider.start()
        self.set_provider(*options)

    def start(self) -> None:
        self.cluster.start(
            options=["--no-request-limits", "--password-rounds", "10", "--public-address", self.address, *self.phones.options]
        )
        self.cluster.wait()

    def command(self, *arguments: str, given: str = "") -> subprocess.CompletedProcess[str]:
        """Runs an operator's command, which may fail."""
        files = {"STARLING_CLIENT_FILE": str(self.cluster.client_file), "STARLING_OPERATOR_FILE": str(self.cluster.operator_file)}
        return self.program.run(*arguments, given=given, more=files)

    def set_provider(self, *options: str) -> str:
        usual = [self.provider.issuer, "--client", CLIENT, "--require", "groups=staff"]
        said = self.cluster.operate("admin", "provider", "set", *usual, *options, given=SECRET + "\n")
        self.catch_up()
        return said

    def catch_up(self) -> None:
        """Waits until each server's index has all earlier writes, as this route does."""
        for server in self.cluster.servers.values():
            if not server.has_ended():
                status = server.request("GET", "/api/starling/groups", headers=self.admin.authorization).status
                require(status == 200, f"{server.name} answers the admin with {status}")

    # Time

    def pass_time(self, seconds: int) -> None:
        """The servers follow the clock a moment later. A new filter's end shows their time."""

        def has_followed() -> bool:
            made = self.admin.api("POST", "/api/v2/filters", title="clock", context=["home"], expires_in=HOUR)
            self.admin.api("DELETE", f"/api/v2/filters/{made['id']}")
            return datetime.fromisoformat(made["expires_at"]).timestamp() - HOUR > self.clock.now() - 10

        self.clock.move(seconds)
        wait_until(has_followed, "the servers follow the clock")

    def pass_days(self, days: int) -> None:
        """Background jobs distrust a clock that jumps by more than a day, unless the server restarts without its file."""
        self.cluster.stop()
        for server in self.cluster.servers.values():
            (server.data / "trusted-time").unlink(missing_ok=True)
        self.clock.move(days * DAY)
        self.start()
        self.pass_time(0)

    # People

    def visitor(self, claims: Claims | None = None, at: str = "a") -> Visitor:
        return Visitor(self.cluster.servers[at], self.provider, claims)

    def with_password(self, name: str) -> Visitor:
        self.cluster.operate("admin", "user", "create", name, given=PASSWORD + "\n")
        member = self.visitor()
        wait_until(lambda: member.server.request("GET", f"/api/v1/accounts/lookup?acct={name}").status == 200, f"a knows {name}")
        member.sign_in(name, PASSWORD)
        return member

    def add_address(self, member: Visitor, address: str) -> None:
        member.require(member.send(member.form("/account/email", "/account/email"), address=address, password=PASSWORD), 303)
        member.fill_in(link_in(self.next_mail(address, CONFIRMATION), CONFIRMATION), CONFIRMATION)

    def add_second_factor(self, member: Visitor) -> str:
        """Returns the key of the authenticator app. Each of its codes works once, so a minute passes."""
        member.follow(member.send(member.form("/account/security", "/account/security/app"), password=PASSWORD))
        key = member.page.search(r'id="key"[^>]*>([^<]+)<')
        member.require(member.go_on("/account/security/app/add", code=totp(key, self.clock.now())), 200)
        self.pass_time(MINUTE)
        return key

    def from_provider(self, claims: Claims) -> Visitor:
        member = self.visitor(claims)
        member.join()
        return member

    def names(self) -> list[str]:
        """Of all accounts, except admins."""
        return self.cluster.operate("admin", "user", "list", "--names").split()

    # Mail

    def mails(self, address: str, text: str = "") -> list[Mail]:
        return [mail for mail in self.mail.accepted if mail.recipient == address and text in mail.text]

    def next_mail(self, address: str, text: str = "") -> Mail:
        """Waits for a mail with this text that no earlier call has returned."""

        def unread() -> Mail | None:
            return next((mail for mail in self.mails(address, text) if mail not in self.read_mails), None)

        self.read_mails.append(mail := wait_until(unread, f"{address} gets a mail with {text!r}", PATIENCE))
        return mail

    def announce(self, text: str) -> None:
        """All members with an address get a mail at once, unless they had a post or a mention by mail within the hour."""
        self.cluster.operate("admin", "announcement", "add", text)

    def add_event(self, title: str) -> None:
        """All members with an address get a mail at once. No scene lasts until the reminder."""
        start = datetime.fromtimestamp(self.clock.now() + 100 * DAY, UTC)
        self.admin.fill_in(
            "/events/new", "/events/new", audience="members-public", title=title, start=f"{start:%Y-%m-%dT%H:%M}", zone="UTC"
        )
