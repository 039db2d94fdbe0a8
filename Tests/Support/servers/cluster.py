"""The servers of one plan."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Self

from .ports import CLIENT_OFFSET, Ports
from .process import Process, kill_all, stop_all
from .program import Program
from .server import Server
from .waiting import PATIENCE

NAMES = ("a", "b", "c")


class Cluster:
    """The end of a `with` block kills the servers and frees their ports. Methods that take names act on all servers without any."""

    def __init__(
        self,
        program: Program,
        folder: str | Path,
        names: Sequence[str] = NAMES,
        *,
        port: int | None = None,
        addresses: Mapping[str, tuple[str, int]] | None = None,
        plan: Path | None = None,
    ) -> None:
        """Uses the plan that is in the folder, or makes one. It starts nothing.

        - port: the first peer port of a new plan, instead of any free one.
        - addresses: each server's host and peer port, for a check that has its own network. Then no ports are reserved.
        - plan: the folder of the plan, instead of `folder/plan`.
        """
        self.program, self.folder = program, Path(folder).absolute()
        self.folder.mkdir(parents=True, exist_ok=True)
        self.plan = (plan or self.folder / "plan").absolute()
        self.client_file, self.operator_file = self.plan / "client.json", self.plan / "operator.json"
        self.ports: Ports | None = None
        addresses = addresses or self.reserve(names, port)
        if not self.client_file.exists():
            listed = ",".join(f"{name}={host}:{number}" for name, (host, number) in addresses.items())
            program.must("cluster", "plan", "--servers", listed, "--out", self.plan)
        self.names = list(addresses)
        self.servers = {name: Server(program, self.folder, name, *addresses[name], self.plan / f"{name}.plan.json") for name in addresses}

    def reserve(self, names: Sequence[str], port: int | None) -> dict[str, tuple[str, int]]:
        if self.client_file.exists():
            planned = json.loads(self.client_file.read_text())["servers"]
            names, port = [server["name"] for server in planned], int(planned[0]["client"].rpartition(":")[2]) - CLIENT_OFFSET
        self.ports = Ports(port)
        return {name: ("127.0.0.1", number) for number, name in enumerate(names, self.ports.first)}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        if self.ports:
            self.ports.close()

    @property
    def processes(self) -> dict[str, Process]:
        """The latest process of each server that was ever started."""
        return {name: server.process for name, server in self.servers.items() if server.process}

    def make_certificates(self) -> None:
        """The transport `http` needs them."""
        self.program.must("cert", "authority", "--out", self.plan)
        self.program.must("cert", "node", "--authority", self.plan, "--plan", *(self.plan / f"{name}.plan.json" for name in self.names))

    def start(self, *names: str, options: Sequence[str | Path] = ()) -> None:
        for name in names or self.names:
            self.servers[name].start(*options)

    def wait(self, *names: str) -> None:
        """Waits until the servers are ready."""
        for name in names or self.names:
            self.servers[name].wait_until_ready()

    def stop(self, *names: str) -> None:
        stop_all(self.processes[name] for name in names or self.processes)

    def kill(self, *names: str) -> None:
        kill_all(self.processes[name] for name in names or self.processes)

    def operate(self, *arguments: str | Path, given: str = "") -> str:
        """Runs a command that must succeed with the operator's key, and returns its output."""
        files = {"STARLING_CLIENT_FILE": str(self.client_file), "STARLING_OPERATOR_FILE": str(self.operator_file)}
        return self.program.must(*arguments, given=given, more=files | {"STARLING_REQUEST_TIMEOUT": str(PATIENCE)})
