"""The server under test."""

import contextlib
import json
import signal
from collections.abc import Callable, Iterator
from pathlib import Path

from cases import HOST, TUPLE

from servers import Cluster, Process, Program

# Seconds to wait for something that should happen at once, on a busy machine.
TIMEOUT = 60


def client_address(seed: int) -> str:
    """Each case comes from a loopback address of its own. So logs can tell the cases apart, and no limit for one address applies."""
    return f"127.{1 + seed // 62_500 % 250}.{seed // 250 % 250}.{1 + seed % 250}"


@contextlib.contextmanager
def running(process: Process, is_ready: Callable[[], object]) -> Iterator[None]:
    """Fails if the process ends within the block."""
    with process:
        process.wait_until(is_ready, f"{process.log.stem} is ready")
        yield
        process.require_alive()
        # A program that stops in order writes the rest of its log.
        assert process.stop() != -signal.SIGKILL, f"{process.log.stem} does not stop"


class Starling:
    """One server with the settings that the manual gives for a proxy. It obeys everybody, because the cases send no token."""

    def __init__(self, program: str, folder: Path) -> None:
        self.cluster = Cluster(Program(program, folder), folder, ["a"])
        self.server = self.cluster.servers["a"]
        self.port = self.server.web_port

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        settings = f"--public-address https://{HOST} --trusted-proxies 127.0.0.1 --anyone-can-write --log-level debug --log-format json"
        with self.cluster, running(self.server.start(*settings.split()), self.server.is_ready):
            headers = {"Content-Type": "application/json", "X-Request-Id": "setup"}
            written = self.server.request("POST", "/v1/spaces/framing/tuples", TUPLE, headers)
            assert written.status == 201, written
            yield

    def handled_requests(self) -> list[str]:
        """The ids of all requests that reached a handler, except those of this class and a proxy's health checks."""
        entries = [json.loads(line) for line in self.server.output().splitlines() if '"HTTP request"' in line]
        return [entry["request_id"] for entry in entries if entry["route"] != "/readyz" and entry["request_id"] != "setup"]
