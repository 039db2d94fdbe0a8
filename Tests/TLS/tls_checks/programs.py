"""Runs commands and servers."""

import http.client
import os
import ssl
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

TIMEOUT = 120
HOST = "localhost"


def attempt(*words: str | Path, folder: Path | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
    """Runs a command that may fail. Its errors are part of `stdout`."""
    return subprocess.run(
        words,
        cwd=folder,
        env=os.environ | variables,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        timeout=5 * TIMEOUT,
        check=False,
    )


def run(*words: str | Path, folder: Path | None = None) -> str:
    done = attempt(*words, folder=folder)
    assert done.returncode == 0, f"{words} fails: {done.stdout}"
    return done.stdout


def wait_until(condition: Callable[[], object], what: str) -> None:
    end = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < end, f"[timed out] {what}"
        time.sleep(0.05)


class Server:
    """One server of a cluster. Its log begins anew at each start."""

    def __init__(self, program: Path, folder: Path, name: str, port: int) -> None:
        self.program, self.folder, self.name = program, folder, name
        self.peer_port, self.web_port = port, port + 40
        self.plan = folder / f"{name}.plan.json"
        self.process: subprocess.Popen[bytes] | None = None
        self.is_secure = False

    @property
    def log(self) -> str:
        return (self.folder / f"{self.name}.log").read_text()

    def start(self, *options: str | Path, **variables: str) -> None:
        self.stop()
        self.is_secure = "--web-certificate" in options
        words = [self.program, "serve", "--name", self.name, "--data", self.folder / self.name, "--plan", self.plan, *options]
        with (self.folder / f"{self.name}.log").open("w") as log:
            self.process = subprocess.Popen(words, env=os.environ | variables, stdout=log, stderr=log)

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def has_ended(self) -> bool:
        return self.process is None or self.process.poll() is not None

    def is_ready(self) -> bool:
        """Whether the server and a majority have a leader. This does not verify the server's certificate."""
        connection = http.client.HTTPConnection(HOST, self.web_port, timeout=TIMEOUT)
        if self.is_secure:
            connection = http.client.HTTPSConnection(HOST, self.web_port, timeout=TIMEOUT, context=ssl._create_unverified_context())
        try:
            connection.request("GET", "/readyz")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def wait_until_ready(self) -> None:
        wait_until(lambda: self.has_ended() or self.is_ready(), f"server {self.name} is ready")
        assert not self.has_ended(), f"server {self.name} has ended: {self.log}"


def plan_cluster(program: Path, folder: Path, *names: str) -> list[Server]:
    servers = [Server(program, folder, name, 7440 + index) for index, name in enumerate(names)]
    addresses = ",".join(f"{server.name}=127.0.0.1:{server.peer_port}" for server in servers)
    run(program, "cluster", "plan", "--servers", addresses, "--out", folder)
    return servers


def member_name(server: Server) -> str:
    """The alternative name by which a certificate belongs to this server."""
    authority = server.folder / f"{server.name}.names"
    run(server.program, "cert", "authority", "--out", authority)
    run(server.program, "cert", "node", "--authority", authority, "--plan", server.plan, "--out", authority)
    names = run("openssl", "x509", "-in", authority / f"{server.name}.cert.pem", "-noout", "-ext", "subjectAltName")
    return names.split()[4].rstrip(",")
