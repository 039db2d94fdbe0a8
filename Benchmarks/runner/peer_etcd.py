"""Three servers of Debian 13's etcd. They serve HTTP on ports of its own, as etcd's makers advise for production.

On a shared port with TLS, gRPC passes through Go's HTTP server, which is much slower. All other settings are the defaults."""

import argparse
import json
from pathlib import Path

import peer_driver
from failure import Failure
from matrix import Length, Window
from processes import Process, Processes, http, wait_until
from servers import free_ports

# script/bootstrap puts it there.
PROGRAM = ".build/etcd/etcd"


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

    def version(self) -> str:
        return self.processes.run([PROGRAM, "--version"], 10).splitlines()[0].split()[-1]

    def versions(self) -> dict[str, str]:
        return {"etcd": self.version(), "etcd driver": f"Debian's clientv3, {peer_driver.go_version(self.processes)}"}

    def start(self) -> None:
        base = free_ports()
        self.peer_urls = [f"{self.scheme}://127.0.0.1:{base + i}" for i in range(3)]
        self.addresses = [f"127.0.0.1:{base + 3 + i}" for i in range(3)]
        self.http_urls = [f"{self.scheme}://127.0.0.1:{base + 6 + i}" for i in range(3)]
        self.servers = [self.start_server(number) for number in range(3)]
        wait_until(self.is_healthy, self.servers, "etcd becomes healthy")

    def start_server(self, number: int) -> Process:
        grpc_url = f"{self.scheme}://{self.addresses[number]}"
        settings = {
            "name": f"n{number}",
            "data-dir": f"{self.directory}/n{number}",
            "listen-peer-urls": self.peer_urls[number],
            "initial-advertise-peer-urls": self.peer_urls[number],
            "listen-client-urls": grpc_url,
            "advertise-client-urls": grpc_url,
            "listen-client-http-urls": self.http_urls[number],
            "initial-cluster": ",".join(f"n{i}={url}" for i, url in enumerate(self.peer_urls)),
            "log-level": "error",
        }
        flags = [f"--{name}={value}" for name, value in settings.items()]
        return self.processes.start([PROGRAM, *flags, *self.encryption()], self.directory / f"n{number}.log")

    def encryption(self) -> list[str]:
        """What the servers are told of certificates."""
        return []

    def ask(self, url: str, body: bytes | None = None) -> bytes | None:
        return http(url, body, authority=self.certificate or None)

    def is_healthy(self) -> bool:
        answers = [self.ask(f"{url}/health") for url in self.http_urls]
        return all(answer and json.loads(answer).get("health") == "true" for answer in answers)

    def leader(self) -> str:
        """The address of the leader, where connections go: one hop less than anywhere else, for all systems alike."""

        def is_leader(url: str) -> bool:
            status = json.loads(self.ask(f"{url}/v3/maintenance/status", b"{}") or b"{}")
            return "leader" in status and status["leader"] == status.get("header", {}).get("member_id")

        for address, url in zip(self.addresses, self.http_urls, strict=True):
            if is_leader(url):
                return address
        raise Failure(f"no server of {self.name} says that it leads")

    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        driver = peer_driver.command("etcd", [self.leader()], operation, window, length, self.options)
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

    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        return [*super().command(operation, window, length), "--authority", self.certificate]
