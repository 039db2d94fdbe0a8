"""Three machines with one name, as docs/administration/install.md sets them up. This process is the visitor."""

import ctypes
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import requests

import servers
from browsing import PASSWORD
from network import Network, run

from .names import NameServer

NAME = "starling.example"
ADDRESS = f"https://{NAME}"
MACHINES = ("a", "b", "c")
FOLDER = Path("/run/dead-machine")
CERTIFICATE, KEY = FOLDER / "certificate.pem", FOLDER / "key.pem"
# The seconds after which a measurement gives up.
PATIENCE = int(os.environ.get("PATIENCE", "30"))
# Only the service worker rescues a click over a dead connection. The first page installs it.
WORKER_IS_READY = "navigator.serviceWorker.ready.then(() => true)"
# A form that the browser sends itself. It leads back to its page, whose new copy lacks this mark.
SEND_FORM = """(document.body.dataset.old = "yes", document.querySelector('form[action="/language"]').submit())"""
FORM_IS_ANSWERED = "!!document.querySelector('body:not([data-old]) footer') && location.pathname !== '/language'"


def wait_until(condition: Callable[[], object], what: str, seconds: float = 90) -> None:
    """The pause is fixed, because some of these waits are measured."""
    servers.wait_until(condition, what, seconds, pause=0.05)


class Site:
    def __init__(self, program: Path) -> None:
        self.program = program
        self.victim = MACHINES[0]
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        FOLDER.mkdir()
        # Clients must find no settings and no proxy of the person who runs the check.
        for name in [name for name in os.environ if name.lower().endswith("_proxy") or name.startswith(("STARLING_", "XDG_"))]:
            del os.environ[name]
        os.environ.update(HOME=str(FOLDER), TMPDIR=str(FOLDER))
        self.network = Network([*MACHINES, "visitor"]).__enter__()
        self.become_visitor()
        self.names = NameServer(NAME)
        self.start_servers()
        self.token = self.cluster.operate("admin", "token", "create", "--user", "worker").strip()
        wait_until(self.leader, "the servers agree on a leader")
        self.cluster.operate("admin", "user", "create", "ada", "--role", "admin", given=PASSWORD + "\n")
        self.cluster.operate("admin", "access", "open")
        self.key: str = self.ask("a", "/api/starling/keys", {"name": "ada", "password": PASSWORD}).json()["token"]

    def become_visitor(self) -> None:
        with Path("/run/netns", self.network.name("visitor")).open() as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), 0) != 0:
                raise OSError("cannot enter the visitor's network")
        (FOLDER / "resolv.conf").write_text("nameserver 127.0.0.1\n")
        # It may be a link into /run, which is empty now.
        target = Path("/etc/resolv.conf").resolve()
        if not target.exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            target.touch()
        run("mount", "--bind", FOLDER / "resolv.conf", target)

    def start_servers(self) -> None:
        names = ",".join([f"DNS:{NAME}", *(f"IP:{self.network.address(machine)}" for machine in MACHINES)])
        request = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN={NAME}"
        run(*request.split(), "-addext", f"subjectAltName={names}", "-keyout", KEY, "-out", CERTIFICATE)
        # The command line trusts only the system's authorities. No other process sees this mount.
        run("mount", "--bind", CERTIFICATE, "/etc/ssl/certs/ca-certificates.crt")
        addresses = {machine: (self.network.address(machine), 7440) for machine in MACHINES}
        self.cluster = servers.Cluster(servers.Program(self.program, FOLDER), FOLDER, addresses=addresses)
        options = f"--open --password-rounds 10 --http *:443 --public-address {ADDRESS}"
        for machine, server in self.cluster.servers.items():
            server.prefix = self.network.words(machine, [])
            server.start(*options.split(), "--web-certificate", CERTIFICATE, "--web-certificate-key", KEY)
        wait_until(self.is_healthy, "the servers are ready")

    def ask(self, machine: str, path: str, form: dict[str, str] | None = None, **headers: str) -> requests.Response:
        address = f"https://{self.network.address(machine)}{path}"
        return requests.request("POST" if form else "GET", address, data=form, headers=headers, verify=str(CERTIFICATE), timeout=20)

    def is_healthy(self) -> bool:
        try:
            return all(self.ask(machine, "/health").ok for machine in MACHINES)
        except requests.RequestException:
            return False

    def leader(self) -> str | None:
        """The leader, once all servers are ready and name the same one."""
        if not self.is_healthy():
            return None
        try:
            leaders = {self.ask(each, "/v1/cluster", Authorization=f"Bearer {self.token}").json().get("leader") for each in MACHINES}
        except requests.RequestException:
            return None
        return leaders.pop() if len(leaders) == 1 else None

    def choose_victim(self, role: str) -> None:
        """Revives the last victim. The next one gets the first A record, so that clients use it, and try it first after its death."""
        self.filter("ACCEPT")
        leader = servers.wait_until(self.leader, "the cluster has recovered", 90, pause=0.2)
        self.victim = next(machine for machine in MACHINES if (machine == leader) == (role == "leader"))
        self.names.addresses = [self.network.address(machine) for machine in (self.victim, *self.survivors)]

    @property
    def survivors(self) -> list[str]:
        return [machine for machine in MACHINES if machine != self.victim]

    def filter(self, policy: str) -> None:
        rules = f"*filter\n:INPUT {policy}\n:OUTPUT {policy}\nCOMMIT\n"
        subprocess.run(self.network.words(self.victim, ["iptables-restore"]), input=rules, text=True, check=True)

    def kill(self) -> None:
        """The victim drops all packets from now on. It still answers ARP, as a provider's router does."""
        self.filter("DROP")

    def connections(self) -> int:
        """The number of the visitor's open connections to the victim."""
        return len(run("ss", "-Htn", "state", "established", "dst", self.network.address(self.victim)).stdout.splitlines())

    def post(self, text: str) -> None:
        headers = {"Authorization": f"Bearer {self.key}", "Idempotency-Key": os.urandom(8).hex()}
        wait_until(lambda: self.ask(self.survivors[0], "/api/v1/statuses", {"status": text}, **headers).ok, "a post is saved")

    def count_posts(self, text: str) -> int:
        posts: list[Any] = self.ask(self.survivors[0], "/api/v1/timelines/public?consistency=linearizable").json()
        return sum(text in post["content"] for post in posts)
