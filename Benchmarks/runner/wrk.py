"""Load over HTTP by wrk, with a script that says what is sent."""

import re

from failure import Failure
from processes import Processes

MILLISECONDS = {"us": 0.001, "ms": 1, "s": 1000}


def output(processes: Processes, url: str, script: str, connections: int, seconds: int, core: int | None = None, **environment: str) -> str:
    """What wrk prints. No request may fail."""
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
    return said


def count(processes: Processes, url: str, script: str, connections: int, seconds: int, core: int | None = None, **environment: str) -> int:
    """The number of requests."""
    said = output(processes, url, script, connections, seconds, core, **environment)
    if (found := re.search(r"([1-9]\d*) requests in", said)) is None:
        raise Failure(f"no request ended in time; try more --seconds: {said}")
    return int(found[1])


def run(
    processes: Processes, url: str, script: str, connections: int, seconds: int, core: int | None = None, **environment: str
) -> tuple[float, float]:
    """Requests a second, and the 99th percentile of their latency in milliseconds."""
    said = output(processes, url, script, connections, seconds, core, **environment)
    late, rate = re.search(r"99%\s+([0-9.]+)(us|ms|s)", said), re.search(r"Requests/sec:\s*([0-9.]+)", said)
    if late is None or rate is None:
        raise Failure(f"wrk printed no result: {said}")
    return float(rate[1]), float(late[1]) * MILLISECONDS[late[2]]
