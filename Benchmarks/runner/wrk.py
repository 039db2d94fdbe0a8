"""Load over HTTP by wrk, with a script that says what is sent."""

import re

from failure import Failure
from processes import Processes

MILLISECONDS = {"us": 0.001, "ms": 1, "s": 1000}


def run(
    processes: Processes, url: str, script: str, connections: int, seconds: int, core: int | None = None, **environment: str
) -> tuple[float, float]:
    """Requests a second, and the 99th percentile of their latency in milliseconds. None may fail."""
    pinned = [] if core is None else ["taskset", "-c", str(core)]
    said = processes.run(
        [
            *pinned,
            "env",
            *(f"{name}={value}" for name, value in environment.items()),
            "wrk",
            "-t",
            "1",
            "-c",
            str(connections),
            "-d",
            f"{seconds}s",
            "--latency",
            "-s",
            script,
            url,
        ],
        seconds + 30,
    )
    if "Non-2xx" in said or "Socket errors" in said:
        raise Failure(f"requests failed: {said}")
    late, rate = re.search(r"99%\s+([0-9.]+)(us|ms|s)", said), re.search(r"Requests/sec:\s*([0-9.]+)", said)
    if late is None or rate is None:
        raise Failure(f"wrk printed no result: {said}")
    return float(rate[1]), float(late[1]) * MILLISECONDS[late[2]]
