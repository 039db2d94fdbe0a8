"""A running site, however it was started."""

import json
import re
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from servers import PATIENCE, Failed, Ports, Process, Program, Response, Server, stop_all, wait_until
from servers.instances import HOST, Instances
from servers.person import Person

from .network import LOOPBACK, OTHER_MACHINE, PEER_PORT, PROXIED, SERVERS, WEB_PORT, Line

# These are the only settings that differ from the defaults. None of them decides who may see something.
FOR_SPEED = ("--no-request-limits", "--password-rounds", "10", "--segment-mebibytes", "1", "--ends-with-input")
# The test uses the first two, and the recorded site knows the others.
REMOTE_HOSTS = ("d.example", "e.example", "b.example", "c.example", "relay.example", "lists.example", "push.example")


@dataclass
class Launch:
    """How a site's servers start. The commands call the program `starling`, and accept further flags."""

    commands: Sequence[Sequence[str | Path]]
    client_file: Path
    operator_file: Path
    variables: Mapping[str, str] = field(default_factory=dict)
    # The first server's address. People reach a server on the loopback through a proxy.
    host: str = SERVERS[0]
    port: int = WEB_PORT
    setup_secret: str = ""
    reserved: Ports | None = None


class Front(Server):
    """The site as people on another machine reach it."""

    def __init__(self, site: "Site") -> None:
        super().__init__(site.program, site.folder, "front", site.launch.host, PEER_PORT)
        self.site = site

    def request(
        self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None, timeout: float = 60
    ) -> Response:
        return self.site.line.request(method, path, body, headers)


class Site(ExitStack):
    def __init__(self, program: Program, launch: Launch, others: Instances) -> None:
        super().__init__()
        self.program, self.folder, self.launch, self.others = program, program.home, launch, others
        if launch.reserved:
            self.enter_context(launch.reserved)
        self.is_behind_proxy = launch.host == LOOPBACK
        self.line = Line(LOOPBACK if self.is_behind_proxy else OTHER_MACHINE, launch.host, launch.port)
        self.line.headers |= PROXIED if self.is_behind_proxy else {}
        self.front = Front(self)
        self.processes: list[Process] = []
        self.has_public_address = self.federates = False
        self.now: Callable[[], float] = time.time

    def start(self) -> None:
        """Also restarts the servers, with the present `program`."""
        stop_all(self.processes, seconds=10)
        link = self.folder / "bin/starling"
        link.parent.mkdir(exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to(self.program.path)
        options = [*FOR_SPEED, *(self.others.options if self.has_public_address else ())]
        self.line.headers |= {"Host": HOST} if self.has_public_address else {}
        how: dict[str, Any] = {"env": {**self.program.environment, **self.launch.variables, "PATH": str(link.parent)}, "cwd": self.folder}
        self.processes = [
            self.enter_context(
                Process(
                    [link if first == "starling" else first, *rest, *options],
                    self.folder / f"server-{number}.log",
                    stdin=subprocess.PIPE,
                    **how,
                )
            )
            for number, (first, *rest) in enumerate(self.launch.commands)
        ]
        self.processes[0].wait_until(lambda: self.line.request("GET", "/writez").status == 200, "the site can write")
        self.processes[0].wait_until(lambda: self.line.request("GET", "/readyz").status == 200, "the site is ready")

    def setup_secret(self) -> str:
        """The command `setup` prints the secret from the settings. Otherwise the server makes one, and logs it."""
        pattern = r"/setup\?secret=(\S+)"
        return self.launch.setup_secret or wait_until(lambda: re.search(pattern, self.processes[0].output()), "the log has the link")[1]

    def operate(self, *arguments: str, given: str = "") -> str:
        """Runs a command that must succeed with the operator's key, and returns its output."""
        files = {"STARLING_CLIENT_FILE": str(self.launch.client_file), "STARLING_OPERATOR_FILE": str(self.launch.operator_file)}
        return self.program.must(*arguments, given=given, more=files | {"STARLING_REQUEST_TIMEOUT": str(PATIENCE)})

    def run_client(self, *arguments: str, token: str = "", seconds: float = PATIENCE) -> subprocess.CompletedProcess[str]:
        """Runs a command at the native port, with only the public client file."""
        more = {"STARLING_CLIENT_FILE": str(self.launch.client_file), "STARLING_REQUEST_TIMEOUT": str(seconds), "STARLING_TOKEN": token}
        return self.program.run(*arguments, more=more)

    def token(self, user: str, *options: str) -> dict[str, str]:
        """The headers with a new token of the operator's."""
        return {"Authorization": "Bearer " + self.operate("admin", "token", "create", "--user", user, *options).strip()}

    def spaces(self) -> list[str]:
        return [space["name"] for space in json.loads(self.operate("tuple", "spaces", "--json"))["spaces"]]

    def must(self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Response:
        response = self.line.request(method, path, body, headers)
        if response.status // 100 != 2:
            raise Failed(f"{method} {path} was answered {response.status}: {response.text[:300]}")
        return response

    def person(self) -> Person:
        return Person(self.front)
