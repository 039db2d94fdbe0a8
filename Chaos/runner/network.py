"""Hosts on this machine: a network namespace each, on one bridge. Cut, healed and removed."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Literal, Self

# Process ids repeat in other PID namespaces, which may share /run/netns with this one.
PREFIX = f"starling-{os.urandom(4).hex()}"
BRIDGE = "bridge0"


def run(*words: str | Path, check: bool = True) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(words, capture_output=True, text=True)
    if check and result.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, words))}: {result.stderr.strip() or result.stdout.strip()}")
    return result


class Network:
    """`with Network(["a", "b"]) as network`: host number i has the address 10.77.0.(i + 1)."""

    def __init__(self, hosts: list[str]) -> None:
        self.hosts = list(hosts)

    def __enter__(self) -> Self:
        try:
            # A bridge needs a namespace too, or its address would be this machine's.
            run("ip", "netns", "add", self.name("switch"))
            self.inside("switch", "ip", "link", "add", BRIDGE, "type", "bridge")
            self.inside("switch", "ip", "link", "set", BRIDGE, "up")
            for number, host in enumerate(self.hosts):
                self.add(host, number)
        except Exception:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for host in [*self.hosts, "switch"]:
            run("ip", "netns", "delete", self.name(host), check=False)

    def add(self, host: str, number: int) -> None:
        run("ip", "netns", "add", self.name(host))
        near, far = f"v{number}", f"w{number}"
        self.inside("switch", "ip", "link", "add", near, "type", "veth", "peer", "name", far)
        self.inside("switch", "ip", "link", "set", far, "netns", self.name(host))
        self.inside("switch", "ip", "link", "set", near, "master", BRIDGE)
        self.inside("switch", "ip", "link", "set", near, "up")
        self.inside(host, "ip", "address", "add", f"{self.address(host)}/24", "dev", far)
        self.inside(host, "ip", "link", "set", far, "up")
        self.inside(host, "ip", "link", "set", "lo", "up")

    def name(self, host: str) -> str:
        return f"{PREFIX}-{host}"

    def address(self, host: str) -> str:
        return f"10.77.0.{self.hosts.index(host) + 1}"

    def words(self, host: str, words: Sequence[str | Path]) -> list[str | Path]:
        """The command that runs `words` at a host."""
        return ["ip", "netns", "exec", self.name(host), *words]

    def inside(self, host: str, *words: str | Path, check: bool = True) -> subprocess.CompletedProcess[str]:
        return run(*self.words(host, words), check=check)

    def cut(self, sender: str, receiver: str) -> None:
        """What `sender` sends to `receiver` is lost from now on; not the other way round."""
        self.inside(receiver, "iptables", "-A", "INPUT", "-s", self.address(sender), "-j", "DROP")

    def heal(self) -> None:
        for host in self.hosts:
            self.inside(host, "iptables", "-F", "INPUT", check=False)

    def ends(self, host: str) -> list[tuple[str, str]]:
        """Where what goes out from a host, and what goes in, is queued: each a host and a device there."""
        number = self.hosts.index(host)
        return [(host, f"w{number}"), ("switch", f"v{number}")]

    def slow_down(self, host: str, megabits: float, only: Literal["uplink", "downlink"] | None = None) -> bool:
        """Lets no more than this in or out in a second, each behind a queue of up to 0.4 s. False if this kernel cannot."""
        ends = [end for end, direction in zip(self.ends(host), ("uplink", "downlink"), strict=True) if only in {None, direction}]
        shape = ["tbf", "rate", f"{megabits * 1000:.0f}kbit", "burst", "16kb", "latency", "400ms"]
        results = [self.inside(at, "tc", "qdisc", "replace", "dev", device, "root", *shape, check=False) for at, device in ends]
        return all(result.returncode == 0 for result in results)

    def speed_up(self, host: str) -> None:
        for at, device in self.ends(host):
            self.inside(at, "tc", "qdisc", "delete", "dev", device, "root", check=False)
