"""Measures how soon a steady load succeeds again after an overload."""

import json
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from machines import Servers
from servers import Process

# Every write that begins this many seconds after an overload must succeed.
LIMIT = 5.0
# An overload may add this much to the memory of a server.
MEMORY_MEBIBYTES = 64
GOOD_MEGABITS = 8


@dataclass
class Write:
    begun: float
    ended: float
    status: int
    retry_after: str | None
    error: str


class SteadyLoad:
    """Writes at a steady rate, shared among the servers. Each writer runs on its server's host, so that it uses no link."""

    def __init__(self, servers: Servers, size: int, names: list[str] | None = None, rate: float = 20, token: str = "") -> None:
        self.servers, self.size, self.names, self.rate = servers, size, names or servers.names, rate
        self.token = token
        self.log = servers.path("steady.jsonl")
        self.writers: list[Process] = []

    def __enter__(self) -> Self:
        self.log.write_bytes(b"")
        for name in self.names:
            self.start(name, self.log, self.rate / len(self.names), self.size, token=self.token)
        return self

    def __exit__(self, *_: object) -> None:
        for writer in self.writers:
            writer.kill()
            writer.wait()

    def start(self, name: str, log: Path, *numbers: float, token: str = "") -> None:
        network = self.servers.network
        words: list[str | Path] = ["env", f"TOKEN={token}", sys.executable, Path(__file__).with_name("steady_load.py")]
        words.append(f"{network.address(name)}:7480")
        writer = Process(network.words(name, [*words, *map(str, numbers)]), log, stderr=None)
        self.writers.append(writer)
        self.servers.writers.append(writer)

    def burst(self, name: str, count: int, size: int) -> None:
        self.start(name, self.servers.path("burst.jsonl"), 100_000, size, count)

    def flood(self, name: str, rate: float, size: int, token: str) -> None:
        self.start(name, self.servers.path("flood.jsonl"), rate, size, token=token)

    def writes(self) -> list[Write]:
        return [Write(**json.loads(line)) for line in self.log.read_text(encoding="ascii").split("\n")[:-1]]

    def recovery(self, healed: float) -> float:
        """Waits, and returns the seconds from `healed` to the last write that failed. More than LIMIT means no recovery."""
        end = healed + LIMIT + 3
        # Servers answer within four seconds.
        time.sleep(max(0.0, end + 4.5 - time.monotonic()))
        writes = [write for write in self.writes() if write.begun < end]
        if sum(write.begun > healed + LIMIT for write in writes) < 30:
            return end - healed
        return max([0.0, *(write.begun - healed for write in writes if write.status != 201)])


class RecoveryCheck:
    """Overloads a cluster in several ways, and prints a line for each. Good links carry 8 Mbit/s."""

    def __init__(self, servers: Servers, say: Callable[[str], None]) -> None:
        self.servers, self.say = servers, say
        self.problems: list[str] = []

    def run(self, slow_seconds: float) -> list[str]:
        """Returns the problems."""
        self.say(f"{'overload':<58} {'writes succeed':>15} {'memory grew':>12}   answers")
        self.say(f"{'limit':<58} {f'after {LIMIT:.1f} s':>15} {f'{MEMORY_MEBIBYTES} MiB':>12}")
        self.set_links(GOOD_MEGABITS)
        self.slow_links(slow_seconds, 0.5, 5_000, at_leader=True)
        self.slow_links(slow_seconds, 0.25, 10_000, at_leader=False)
        self.slow_links(slow_seconds, 0.5, 12_000, at_leader=False)
        with SteadyLoad(self.servers, 1_000) as load:
            before = self.warm_up()
            load.burst(self.leader(), 200, 50_000)
            self.judge("a burst of 10 MB", load, time.monotonic(), before)
        for name in self.servers.names:
            if "older copy" in self.servers.path(f"{name}.log").read_text(encoding="utf-8"):
                self.problems.append(f"{name} calls a healthy server damaged")
        return self.problems

    def slow_links(self, seconds: float, megabits: float, size: int, at_leader: bool) -> None:
        place = "the leader" if at_leader else "all servers"
        title = f"{megabits * 1000:.0f} kbit/s for {seconds:.0f} s, writes of {size // 1000} kB at {place}"
        with SteadyLoad(self.servers, size, [self.leader()] if at_leader else None) as load:
            before = self.warm_up()
            self.set_links(megabits)
            time.sleep(seconds)
            if all(self.servers.can_write(name) for name in self.servers.names):
                self.problems.append(f"{title}: all servers say that they commit in time")
            if not any(self.servers.is_ready(name) for name in self.servers.names):
                self.problems.append(f"{title}: no server is ready for readers")
            self.set_links(GOOD_MEGABITS)
            self.judge(title, load, time.monotonic(), before)

    def judge(self, title: str, load: SteadyLoad, healed: float, before: dict[str, float]) -> None:
        seconds = load.recovery(healed)
        growth = max(self.servers.mebibytes(name, "VmHWM") - before[name] for name in self.servers.names)
        writes = load.writes()
        statuses = [write.status for write in writes]
        answers = ", ".join(f"{statuses.count(status)} of {status}" for status in sorted(set(statuses)))
        self.say(f"{title:<58} {f'after {seconds:.1f} s' if seconds <= LIMIT else 'never':>15} {f'{growth:.0f} MiB':>12}   {answers}")
        if seconds > LIMIT:
            self.problems.append(f"{title}: writes still fail {LIMIT:.0f} s later")
        if growth > MEMORY_MEBIBYTES:
            self.problems.append(f"{title}: a server grew by {growth:.0f} MiB")
        if any(write.status == 503 and not write.retry_after for write in writes):
            self.problems.append(f"{title}: a refusal has no Retry-After")
        self.problems += [f"{title}: {name} cannot write again" for name in self.servers.names if not self.servers.can_write(name)]

    def warm_up(self) -> dict[str, float]:
        time.sleep(3)
        return {name: self.servers.mebibytes(name, "VmRSS") for name in self.servers.names}

    def leader(self) -> str:
        return self.servers.leader() or self.servers.names[0]

    def set_links(self, megabits: float) -> None:
        if not all(self.servers.network.slow_down(name, megabits) for name in self.servers.names):
            raise RuntimeError("links cannot be slowed down: this kernel has no token bucket filter (sch_tbf)")
