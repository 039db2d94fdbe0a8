"""Three etcd servers with default settings but for their names, ports and a quiet log."""

import argparse
import json
from pathlib import Path

import peer_driver
from matrix import Window
from processes import Processes, http, wait_until
from servers import free_ports


class Etcd:
    name = "etcd"
    operations: tuple[str, ...] = ("write", "read", "queue")
    claim = "recipe"
    scheme = "http"
    certificate = ""

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        self.options, self.processes, self.directory = options, processes, directory

    def build(self) -> None:
        peer_driver.build(self.processes)

    def versions(self) -> dict[str, str]:
        etcd = self.processes.run(["etcd", "--version"], 10).splitlines()
        return {"etcd": etcd[0].split()[-1], "etcd driver": f"clientv3 of the same package, {peer_driver.go_version(self.processes)}"}

    def start(self) -> None:
        base = free_ports()
        peers = [f"{self.scheme}://127.0.0.1:{base + i}" for i in range(3)]
        self.addresses = [f"127.0.0.1:{base + 3 + i}" for i in range(3)]
        cluster = ",".join(f"n{i}={peer}" for i, peer in enumerate(peers))
        servers = [
            self.processes.start(
                [
                    "etcd",
                    "--name",
                    f"n{i}",
                    "--data-dir",
                    f"{self.directory}/n{i}",
                    "--listen-peer-urls",
                    peers[i],
                    "--initial-advertise-peer-urls",
                    peers[i],
                    "--listen-client-urls",
                    f"{self.scheme}://{self.addresses[i]}",
                    "--advertise-client-urls",
                    f"{self.scheme}://{self.addresses[i]}",
                    "--initial-cluster",
                    cluster,
                    "--initial-cluster-state",
                    "new",
                    "--logger",
                    "zap",
                    "--log-level",
                    "error",
                    *self.encryption(),
                ],
                self.directory / f"n{i}.log",
            )
            for i in range(3)
        ]
        wait_until(self.is_healthy, servers, "etcd becomes healthy")

    def encryption(self) -> list[str]:
        """What the servers are told of certificates."""
        return []

    def ask(self, address: str, path: str, body: bytes | None = None) -> bytes | None:
        return http(f"{self.scheme}://{address}{path}", body, authority=self.certificate or None)

    def is_healthy(self) -> bool:
        answers = [self.ask(address, "/health") for address in self.addresses]
        return all(answer and json.loads(answer).get("health") == "true" for answer in answers)

    def leader(self) -> str:
        """The address of the leader, where connections go: one hop less than anywhere else, for all systems alike."""

        def is_leader(address: str) -> bool:
            status = json.loads(self.ask(address, "/v3/maintenance/status", b"{}") or b"{}")
            return "leader" in status and status["leader"] == status.get("header", {}).get("member_id")

        return next(filter(is_leader, self.addresses), self.addresses[0])

    def command(self, operation: str, window: Window, requests: int) -> list[str]:
        driver = peer_driver.command("etcd", [self.leader()], operation, window, requests, self.options)
        return [*driver, "--claim", self.claim]


class EncryptedEtcd(Etcd):
    """Between the servers and towards clients by TLS, with one certificate for all."""

    name = "etcd-tls"
    operations: tuple[str, ...] = ("write", "read")
    scheme = "https"

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        super().__init__(options, processes, directory)
        self.certificate, self.key = f"{directory}/certificate.pem", f"{directory}/key.pem"

    def start(self) -> None:
        self.processes.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=etcd",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-out",
                self.certificate,
                "-keyout",
                self.key,
            ],
            30,
        )
        super().start()

    def encryption(self) -> list[str]:
        return [
            "--cert-file",
            self.certificate,
            "--key-file",
            self.key,
            "--peer-cert-file",
            self.certificate,
            "--peer-key-file",
            self.key,
            "--peer-trusted-ca-file",
            self.certificate,
        ]

    def command(self, operation: str, window: Window, requests: int) -> list[str]:
        return [*super().command(operation, window, requests), "--authority", self.certificate]
