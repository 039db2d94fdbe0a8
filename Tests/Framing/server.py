"""Starts and stops the programs of a check."""

import contextlib
import json
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

from cases import HOST, TUPLE

# Seconds to wait for something that should happen at once, on a busy machine.
TIMEOUT = 60


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def client_address(seed: int) -> str:
    """Each case comes from a loopback address of its own. So logs can tell the cases apart, and no limit for one address applies."""
    return f"127.{1 + seed // 62_500 % 250}.{seed // 250 % 250}.{1 + seed % 250}"


@contextlib.contextmanager
def running(command: list[str], log: Path, is_ready: Callable[[], object], env: dict[str, str] | None = None) -> Iterator[None]:
    """Runs the program in the log's folder. `is_ready` may raise OSError while the program starts."""
    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output, cwd=log.parent, env=env) as process:
        try:
            deadline = time.monotonic() + TIMEOUT
            while not succeeds(is_ready):
                if process.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"{command[0]} did not start:\n{log.read_text()}")
                time.sleep(0.05)
            yield
            if process.poll() is not None:
                raise RuntimeError(f"{command[0]} has ended with {process.returncode}:\n{log.read_text()[-2_000:]}")
            # A program that stops in order writes the rest of its log.
            process.terminate()
            process.wait(TIMEOUT)
        finally:
            process.kill()


def succeeds(attempt: Callable[[], object]) -> bool:
    try:
        attempt()
    except OSError:
        return False
    return True


class Starling:
    """One server with the settings that the manual gives for a proxy."""

    def __init__(self, program: str, folder: Path) -> None:
        self.program, self.folder, self.log = program, folder, folder / "starling.log"
        self.port, self.peer_port, self.client_port = free_ports(3)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        plan = [self.program, "cluster", "plan", "--servers", f"a=127.0.0.1:{self.peer_port}", "--out", "plan"]
        subprocess.run(plan, cwd=self.folder, check=True, capture_output=True)
        serve = f"serve --name a --data data --plan plan/a.plan.json --http 127.0.0.1:{self.port} --client 127.0.0.1:{self.client_port}"
        settings = f"--public-address https://{HOST} --trusted-proxies 127.0.0.1 --log-level debug --log-format json"
        with running([self.program, *serve.split(), *settings.split()], self.log, lambda: self.ask("/readyz")):
            self.ask("/v1/spaces/framing/tuples", TUPLE)
            yield

    def ask(self, path: str, body: bytes | None = None) -> None:
        headers = {"Content-Type": "application/json", "X-Request-Id": "setup"}
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}", body, headers)
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT).close()

    def handled_requests(self) -> list[str]:
        """The ids of all requests that reached a handler, except those of this class and a proxy's health checks."""
        entries = [json.loads(line) for line in self.log.read_text().splitlines() if '"HTTP request"' in line]
        return [entry["request_id"] for entry in entries if entry["route"] != "/readyz" and entry["request_id"] != "setup"]
