"""Three Starling servers, as an operator would start them."""

import argparse
import os
import time
from collections.abc import Sequence
from pathlib import Path

from failure import Failure
from matrix import Window
from processes import Processes, free_ports, http, wait_until

NAMES = ("a", "b", "c")
CLIENT_OFFSET, HTTP_OFFSET = 20, 40  # from a server's peer port, as in the defaults 7440, 7460, 7480


class Starling:
    name = "starling"
    operations: tuple[str, ...] = ("write", "read", "queue")

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        self.options, self.processes, self.directory = options, processes, directory
        self.program: str = options.starling
        self.curve = ["--no-curve"] if options.curve == "no" else []
        self.transport = "zeromq"

    def build(self) -> None:
        if self.options.build:
            self.processes.build("starling")
        if not os.access(self.program, os.X_OK):
            raise Failure(f"{self.program} is not there: build it, or measure others with --only etcd")

    def versions(self) -> dict[str, str]:
        swift = self.processes.run(["swift", "--version"], 60).splitlines()
        return {
            "starling": self.processes.run(["git", "describe", "--always", "--dirty"], 10).strip(),
            "Swift": next((line for line in swift if "Swift version" in line), "unknown"),
        }

    def start(self) -> None:
        self.client_addresses, self.client_file = start_starling(self.program, self.processes, self.directory, self.curve, self.transport)

    def leader(self) -> str:
        """The client address of the leader, where connections go: one hop less than anywhere else, for all systems alike."""
        deadline = time.monotonic() + 10
        while time.monotonic() < deadline:
            for address in self.client_addresses:
                if leads(address):
                    return address
        raise Failure(f"no server of {self.name} leads")

    def command(self, operation: str, window: Window, requests: int) -> list[str]:
        return [
            self.program,
            "bench",
            operation,
            "--sessions",
            str(window.sessions),
            "--connections",
            str(window.connections),
            "--requests",
            str(requests),
            "--size",
            str(self.options.size),
            "--json",
            "--servers",
            self.leader(),
            "--client-file",
            self.client_file,
            *self.curve,
        ]


def leads(client_address: str) -> bool:
    host, port = client_address.split(":")
    metrics = http(f"http://{host}:{int(port) + HTTP_OFFSET - CLIENT_OFFSET}/metrics") or b""
    return b"\nstarling_server_is_leader 1" in metrics


# ---- start_starling: the one place that knows how a Starling cluster is started -------------------------------------
def start_starling(
    program: str, processes: Processes, directory: Path, curve: Sequence[str], transport: str = "zeromq"
) -> tuple[list[str], str]:
    """Plans and starts three servers, waits until each is ready, and returns their client addresses and client file."""
    base = free_ports([offset + i for offset in (0, CLIENT_OFFSET, HTTP_OFFSET) for i in range(len(NAMES))])
    peers = [f"127.0.0.1:{base + i}" for i in range(len(NAMES))]
    clients = [f"127.0.0.1:{base + CLIENT_OFFSET + i}" for i in range(len(NAMES))]
    https = [f"127.0.0.1:{base + HTTP_OFFSET + i}" for i in range(len(NAMES))]
    plan = ",".join(f"{name}={peer}" for name, peer in zip(NAMES, peers, strict=True))
    processes.run([program, "cluster", "plan", "--servers", plan, "--out", str(directory)], 30)
    if transport == "http":
        processes.run([program, "cert", "authority", "--out", str(directory)], 30)
        processes.run(
            [program, "cert", "node", "--authority", str(directory), "--plan", *(f"{directory}/{name}.plan.json" for name in NAMES)], 30
        )
    flags = [*curve, *(["--transport", transport] if transport != "zeromq" else [])]
    servers = [
        processes.start(
            [
                program,
                "serve",
                "--data",
                f"{directory}/{name}",
                "--name",
                name,
                "--plan",
                f"{directory}/{name}.plan.json",
                "--peer",
                peer,
                "--client",
                client,
                "--http",
                web,
                *flags,
            ],
            directory / f"{name}.log",
        )
        for name, peer, client, web in zip(NAMES, peers, clients, https, strict=True)
    ]
    wait_until(lambda: all(http(f"http://{web}/readyz") is not None for web in https), servers, "starling becomes ready")
    return clients, f"{directory}/client.json"


# ---------------------------------------------------------------------------------------------------------------------
