"""A site with mail, push and an admin, on machines that can fail."""

import json
import re
import subprocess
import threading
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from servers import NAMES, Cluster, Failed, Program, Server, mail_server, wait_until
from servers.mail_server import MailServer
from servers.person import PASSWORD
from servers.ports import Ports
from servers.push_service import PushService

from .listener import Listener
from .machine import Machine
from .pace import Pace

# Starts cost the most processor time, so sites that run side by side open one after another.
OPENING = threading.Lock()


class Site(ExitStack):
    """Nothing runs before `open`. Faults spare the server `a` where they can, because people use that one."""

    def __init__(self, program: Program, libraries: list[Path], pace: Pace, old_program: Path | None) -> None:
        super().__init__()
        self.program, self.libraries, self.pace, self.folder = program, libraries, pace, program.home
        self.old_program = old_program
        self.mail, self.phones = self.enter_context(MailServer(self.folder)), self.enter_context(PushService())
        self.admins: list[Listener] = []
        self.members: list[Listener] = []
        # For all servers, and for single ones.
        self.options: list[str | Path] = []
        self.own_options: dict[str, list[str | Path]] = {}
        # Of the public address.
        self.scheme, self.host = "http", "127.0.0.1"
        self.plan("site", NAMES)

    def plan(self, folder: str, names: Sequence[str], hosts: Sequence[str] = ()) -> None:
        """Replaces the servers with those of a new cluster. Servers with `hosts` of their own all have the same ports."""
        port = self.enter_context(Ports()).first if hosts else 0
        addresses = {name: (host, port) for name, host in zip(names, hosts, strict=bool(hosts))}
        self.cluster = self.enter_context(Cluster(self.program, self.folder / folder, names, addresses=addresses))
        self.servers = self.cluster.servers
        self.machines = {name: Machine(server, self.libraries) for name, server in self.servers.items()}
        for person in self.admins + self.members:
            person.server = self.servers["a"]

    def open(self, *options: str | Path) -> None:
        self.options += options
        with OPENING:
            self.start(*(name for name, server in self.servers.items() if server.has_ended()))
            self.cluster.wait()
            self.cluster.operate("admin", "user", "create", "ada", "--role", "admin", given=PASSWORD + "\n")
            self.cluster.operate("admin", "access", "open")
            self.cluster.operate("admin", "mail", "set", *self.mail.options, given=mail_server.PASSWORD + "\n")
            self.admins.append(self.listener("ada"))

    def admit(self, name: str, role: str) -> Listener:
        self.cluster.operate("admin", "user", "create", name, "--role", role, given=PASSWORD + "\n")
        (self.admins if role == "admin" else self.members).append(person := self.listener(name))
        return person

    def listener(self, name: str) -> Listener:
        server = self.servers["a"]
        wait_until(lambda: server.request("GET", f"/api/v1/accounts/lookup?acct={name}").status == 200, f"a knows {name}")
        return Listener(name, server, self.mail, self.phones)

    @property
    def admin(self) -> Listener:
        return self.admins[0]

    # Servers

    def start(self, *names: str, **how: Any) -> None:
        """Does not wait. `how` has options of `Popen`."""
        address = f"{self.scheme}://{self.host}:{self.servers['a'].web_port}"
        usual = ["--no-request-limits", "--password-rounds", "10", "--segment-mebibytes", "1", "--public-address", address]
        for name in names:
            server = self.servers[name]
            # Earlier releases have no time lapse.
            lapse = self.pace.options if server.program is self.program else []
            options = [*usual, *lapse, *self.phones.options, *self.options, *self.own_options.get(name, [])]
            server.start(*options, more=self.machines[name].environment, **how)

    def restart(self, name: str) -> None:
        self.cluster.stop(name)
        self.start(name)
        self.cluster.wait(name)

    @property
    def running(self) -> list[Server]:
        return [server for server in self.servers.values() if not server.has_ended()]

    def leader(self) -> str | None:
        leader: str | None = self.status().get("leader")
        return leader

    def make_leader(self, name: str) -> None:
        if wait_until(self.leader, "there is a leader") != name:
            self.cluster.operate("cluster", "transfer", name)
        wait_until(lambda: self.leader() == name, f"{name} leads")

    def move_clocks(self, seconds_ahead: int) -> None:
        for machine in self.machines.values():
            machine.seconds_ahead.set(seconds_ahead)

    # What the servers say

    def ask(self, path: str, at: str = "a") -> str:
        response = self.servers[at].request("GET", path, headers=self.admin.authorization if self.admins else None)
        if response.status != 200:
            raise Failed(f"{at} answered GET {path} with {response.status}: {response.text[:300]}")
        return response.text

    def status(self, at: str = "a") -> Any:
        return json.loads(self.ask("/v1/cluster", at))

    def problems(self, at: str = "a") -> list[Any]:
        return list(self.status(at)["site_problems"])

    def metrics(self, at: str = "a") -> Mapping[str, float]:
        return {name: float(value) for name, value in re.findall(r"^(starling_.*) (\S+)$", self.ask("/metrics", at), re.MULTILINE)}

    def problem_counts(self) -> dict[str, float]:
        """By kind."""
        return {name.split('"')[1]: count for name, count in self.metrics().items() if name.startswith("starling_problems{")}

    def command(self, *arguments: str, at: str = "a") -> subprocess.CompletedProcess[str]:
        """Runs an operator's command, which may fail."""
        files = {"STARLING_CLIENT_FILE": str(self.cluster.client_file), "STARLING_OPERATOR_FILE": str(self.cluster.operator_file)}
        server = self.servers[at]
        return self.program.run(*arguments, "--servers", f"{server.host}:{server.client_port}", more=files)
