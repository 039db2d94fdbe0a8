"""Three servers of NATS with JetStream and default settings but for their names, addresses and ports."""

import argparse
from pathlib import Path

import peer_driver
from matrix import Length, Window
from processes import Processes, http, wait_until
from servers import free_ports

PROGRAM = "/usr/sbin/nats-server"  # not everybody has this folder in PATH


class NATS:
    name = "nats"
    operations: tuple[str, ...] = ("queue",)

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        self.options, self.processes, self.directory = options, processes, directory

    def build(self) -> None:
        peer_driver.build(self.processes)

    def versions(self) -> dict[str, str]:
        server = self.processes.run([PROGRAM, "--version"], 10).split()[-1]
        return {"NATS": server, "NATS driver": f"nats.go, {peer_driver.go_version(self.processes)}"}

    def start(self) -> None:
        base = free_ports()
        routes = ",".join(f"nats://127.0.0.1:{base + i}" for i in range(3))
        self.addresses = [f"127.0.0.1:{base + 3 + i}" for i in range(3)]
        monitors = [f"http://127.0.0.1:{base + 6 + i}" for i in range(3)]
        servers = [
            self.processes.start(
                [
                    PROGRAM,
                    "--name",
                    f"n{i}",
                    "--addr",
                    "127.0.0.1",
                    "--port",
                    str(base + 3 + i),
                    "--http_port",
                    str(base + 6 + i),
                    "--cluster_name",
                    "benchmark",
                    "--cluster",
                    f"nats://127.0.0.1:{base + i}",
                    "--routes",
                    routes,
                    "--jetstream",
                    "--store_dir",
                    f"{self.directory}/n{i}",
                ],
                self.directory / f"n{i}.log",
            )
            for i in range(3)
        ]
        wait_until(lambda: all(http(f"{monitor}/healthz") is not None for monitor in monitors), servers, "nats becomes healthy")

    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        """The driver looks for the leader among the servers, because it makes the stream that has one."""
        return peer_driver.command(self.name, self.addresses, operation, window, length, self.options)
