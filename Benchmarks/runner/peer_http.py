"""The bare handler of Benchmarks/bare-http: decodes the same JSON, or sends the same bytes, and does nothing else."""

import socket
from pathlib import Path

from processes import Process, Processes, free_ports, wait_until

PROGRAM = ".build/release/bare-http"


def build(processes: Processes) -> None:
    processes.run(["swift", "build", "-c", "release", "--product", "bare-http"], 3600)


def start(processes: Processes, place: Path, home: bytes = b"") -> tuple[Process, str]:
    """The process, and the beginning of its addresses. - home: what it sends as the home timeline."""
    (place / "home.json").write_bytes(home)
    port = free_ports([90]) + 90
    process = processes.start([PROGRAM, str(port), str(place / "home.json")], place / "bare.log")
    wait_until(lambda: is_open(port), [process], "the bare handler listens")
    return process, f"http://127.0.0.1:{port}"


def is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
