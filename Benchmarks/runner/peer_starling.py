"""Three Starling servers, as an operator would start them."""

import argparse
import os
from pathlib import Path

from cluster import Cluster
from failure import Failure
from matrix import Length, Window
from processes import Processes


class Starling:
    name = "starling"
    operations: tuple[str, ...] = ("write", "read", "queue")

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        self.options, self.processes, self.directory = options, processes, directory
        self.program: str = options.starling
        self.curve = ["--no-curve"] if options.curve == "no" else []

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
        self.cluster = Cluster(self.program, self.processes, self.directory, print, self.curve)
        self.cluster.start()
        self.cluster.wait_ready()

    def leader(self) -> str:
        """The client address of the leader, where connections go: one hop less than anywhere else, for all systems alike."""

        def leading() -> list[str]:
            return [name for name in self.cluster.servers if self.cluster.metrics(name).get("starling_server_is_leader")]

        return self.cluster.client_addresses(self.cluster.wait(leading, f"a server of {self.name} leads", 10))[0]

    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        return [
            self.program,
            "bench",
            operation,
            "--sessions",
            str(window.sessions),
            "--connections",
            str(window.connections),
            *length,
            "--size",
            str(self.options.size),
            "--json",
            "--servers",
            self.leader(),
            "--client-file",
            str(self.cluster.planned.client_file),
            *self.curve,
        ]
