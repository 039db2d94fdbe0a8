"""Three Starling servers that are stopped, killed, started and looked at while a measurement goes on."""

import http.client
import json
import os
import re
import shutil
import signal
import time
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Any, TypeVar

import servers
from processes import Process, Processes, Say
from processes import http as get
from servers import CLIENT_OFFSET, HTTP_OFFSET, NAMES

T = TypeVar("T")


class Cluster:
    """Data directories lie in `place`, plan files and logs in `directory`."""

    def __init__(
        self, program: str, processes: Processes, directory: Path, say: Say, curve: Sequence[str] = (), names: Sequence[str] = NAMES
    ) -> None:
        """Uses the plan that is in the directory, or makes one."""
        self.program, self.processes, self.directory, self.say = program, processes, directory, say
        self.curve = list(curve)
        self.servers: dict[str, Process] = {}
        self.place = directory
        self.planned = servers.Cluster(servers.Program(program, directory), directory, names, plan=directory)
        self.ports = {name: server.peer_port for name, server in self.planned.servers.items()}

    # ---- Servers

    def http_port(self, name: str) -> int:
        return self.ports[name] + HTTP_OFFSET

    def client_addresses(self, names: Sequence[str] | None = None) -> list[str]:
        return [f"127.0.0.1:{self.ports[name] + CLIENT_OFFSET}" for name in (self.ports if names is None else names)]

    def data(self, name: str) -> Path:
        return self.place / name

    def start(self, names: Sequence[str] = NAMES, flags: Sequence[str] = ()) -> float:
        """Starts servers; the time of `time.monotonic()` just before."""
        began = time.monotonic()
        for name in names:
            server = self.planned.servers[name]
            server.data = self.data(name)
            self.servers[name] = self.processes.start_stamped(server.command(*self.curve, *flags), server.log)
        return began

    def kill(self, names: Sequence[str] = NAMES) -> None:
        """As a power cut does it to the processes, all at one time."""
        for name in names:
            self.servers[name].kill()
        for name in names:
            self.processes.stop([self.servers.pop(name)])

    def stop(self, names: Sequence[str] = NAMES) -> None:
        self.processes.stop([self.servers.pop(name) for name in list(names) if name in self.servers])

    def discard(self) -> None:
        """Stops all servers and removes their data."""
        self.stop()
        for name in NAMES:
            shutil.rmtree(self.data(name), ignore_errors=True)

    def signal(self, name: str, number: int) -> None:
        os.kill(self.servers[name].pid, number)

    def check(self) -> None:
        for process in self.servers.values():
            process.require_alive()

    def wait(self, holds: Callable[[], T | None], what: str, seconds: float = 60, pause: float = 0.05) -> T:
        """Asks until `holds()` is true of something, and returns that."""

        def look() -> T | None:
            if not (found := holds()):
                self.check()
            return found

        return servers.wait_until(look, what, seconds, pause)

    def wait_ready(self, seconds: float = 60) -> None:
        self.wait(lambda: all(self.planned.servers[name].is_ready() for name in self.servers), "all servers become ready", seconds)

    def said(self, name: str, pattern: str, since: float = 0) -> tuple[float, re.Match[str]] | None:
        """The first line of a server after `since` that matches: (when, match), or None."""
        for when, line in list(self.servers[name].lines):
            match = re.search(pattern, line)
            if when >= since and match:
                return when, match
        return None

    # ---- State

    def metrics(self, name: str) -> dict[str, float]:
        text = get(f"http://127.0.0.1:{self.http_port(name)}/metrics")
        return parse_metrics(text.decode()) if text else {}

    def status(self, name: str) -> dict[str, Any]:
        text = get(f"http://127.0.0.1:{self.http_port(name)}/v1/cluster")
        return json.loads(text) if text else {}

    def leader(self) -> str:
        """The leader as it sees itself, once exactly one does and the others agree."""

        def agreed() -> str | None:
            named: set[str | None] = {self.status(name).get("leader") for name in self.servers}
            return named.pop() if len(named) == 1 else None

        return self.wait(agreed, "one leader is known to all")

    def take_snapshots(self, names: Sequence[str], seconds: float = 300) -> tuple[float, float]:
        """Has servers take a snapshot now, and waits until they have: (begun, done)."""
        begun = time.monotonic()
        for name in names:
            self.signal(name, signal.SIGUSR1)

        def taken(name: str) -> float | None:
            said = self.said(name, "took a snapshot at log index", begun)
            if said is not None:
                return said[0]
            # With nothing new since the last one there is none to take. Seldom asked: it disturbs what is measured.
            if time.monotonic() < looked[name] + 2:
                return None
            looked[name] = time.monotonic()
            seen = self.metrics(name)
            has_all = seen and seen["starling_snapshot_index"] >= seen["starling_proposals_applied_total"]
            return time.monotonic() if has_all else None

        looked = dict.fromkeys(names, begun)
        done = [self.wait(partial(taken, name), f"server {name} takes a snapshot", seconds, pause=0.01) for name in names]
        return begun, max(done)

    def memory(self) -> dict[str, dict[str, int]]:
        """By server: tuples, and resident bytes."""
        return {
            name: {"tuples": int(self.metrics(name)["starling_tuples"]), "bytes": resident_bytes(process.pid)}
            for name, process in self.servers.items()
        }

    # ---- Load

    def bench(self, arguments: Iterable[object], names: Sequence[str] = NAMES) -> list[str]:
        return [
            self.program,
            "bench",
            "write",
            *map(str, arguments),
            "--json",
            "--servers",
            ",".join(self.client_addresses(names)),
            "--client-file",
            f"{self.directory}/client.json",
            *self.curve,
        ]

    def load(self, count: int, first: int, size: int, sessions: int = 512, connections: int = 32, names: Sequence[str] = NAMES) -> None:
        """Writes so many tuples, each different from all others."""
        command = self.bench(
            ["--sessions", sessions, "--connections", connections, "--requests", count, "--size", size, "--number-from", first], names
        )
        watched = next(iter(self.servers))
        before = self.metrics(watched).get("starling_tuples", 0)
        progress = Progress(self.say, f"writing {count:,} tuples")

        def tick() -> None:
            progress.show((self.metrics(watched).get("starling_tuples", before) - before) / count)

        self.processes.run(command, 3600, tick=tick)
        progress.end()

    def start_load(
        self, path: Path, sessions: int = 64, connections: int = 8, size: int = 256, first: int = 1 << 20, names: Sequence[str] = NAMES
    ) -> Process:
        """A load that goes on until it is stopped; its requests go to the file `path`."""
        command = self.bench(
            [
                "--sessions",
                sessions,
                "--connections",
                connections,
                "--seconds",
                86_400,
                "--size",
                size,
                "--number-from",
                first,
                "--samples",
                path,
            ],
            names,
        )
        return self.processes.start(command, path.with_name(path.name + ".log"))


class Requests:
    """One connection to a server's HTTP door, made again until it answers."""

    def __init__(self, port: int, token: str | None = None) -> None:
        self.port = port
        self.headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        self.connection: http.client.HTTPConnection | None = None

    def post(self, path: str, body: object, timeout: float = 10) -> bool:
        """Whether the answer was a success; False while nobody listens, or it was another."""
        try:
            if self.connection is None:
                self.connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)
            self.connection.request("POST", path, json.dumps(body), self.headers)
            answer = self.connection.getresponse()
            answer.read()
            return 200 <= answer.status < 300
        except (OSError, http.client.HTTPException):
            self.close()
            return False

    def close(self) -> None:
        if self.connection is not None:
            self.connection.close()
            self.connection = None


def parse_metrics(text: str) -> dict[str, float]:
    """Values of the metrics that have no labels."""
    values = {}
    for line in text.splitlines():
        name, _, value = line.partition(" ")
        if name and not name.startswith("#") and "{" not in name:
            values[name] = float(value)
    return values


def resident_bytes(pid: int) -> int:
    return int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")


class Progress:
    """Says how far something is, on a terminal in place, else every ten seconds."""

    def __init__(self, say: Say, what: str) -> None:
        self.say, self.what = say, what
        self.began = self.told = time.monotonic()

    def show(self, share: float) -> None:
        now = time.monotonic()
        if now - self.told >= 10:
            self.told = now
            self.say(f"{self.what}: {100 * min(1, max(0, share)):.0f} % after {now - self.began:.0f} s")

    def end(self) -> None:
        self.say(f"{self.what}: done in {time.monotonic() - self.began:.1f} s")
