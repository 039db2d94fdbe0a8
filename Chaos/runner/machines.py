"""The servers under test: real processes, each at a host and on a disk of its own, with a wall clock that can be moved."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from network import Network, run
from servers import Cluster, Process, Program, Server, kill_all

Say = Callable[[str], None]

DISK_BYTES = 768 << 20
# A server that no plan knows: it joins, and is removed again.
GUEST = "d"
SECRET = "the secret of servers that only a test can reach"


class Disk:
    """A small file system in a file."""

    def __init__(self, directory: Path, name: str, say: Say) -> None:
        self.image, self.place = directory / f"{name}.img", directory / f"disk-{name}"
        self.place.mkdir(parents=True)
        with self.image.open("wb") as file:
            file.truncate(DISK_BYTES)
        run("mkfs.ext4", "-q", "-m", "0", self.image)
        if run("mount", "-o", "loop", self.image, self.place, check=False).returncode != 0:
            say(f"there is no loop device for the disk of {name}: it is in memory, where a sync costs nothing")
            run("mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", self.place)

    def fill(self) -> None:
        with (self.place / "filler").open("wb") as file:
            size = 64 << 20
            while size >= 4096:
                try:
                    os.posix_fallocate(file.fileno(), file.seek(0, os.SEEK_END), size)
                except OSError:
                    size //= 2

    def empty(self) -> None:
        (self.place / "filler").unlink(missing_ok=True)

    def close(self) -> None:
        run("umount", "-l", self.place, check=False)


class Servers:
    def __init__(self, program: Path, network: Network, names: list[str], directory: Path, say: Say, transport: str = "zeromq") -> None:
        self.program, self.network, self.names, self.directory, self.say = program, network, names, directory, say
        self.transport = transport
        # Listed servers form their cluster and replace their predecessors by themselves, as under Compose and Kubernetes.
        self.are_listed = False
        self.more_arguments: list[str] = []
        # Once there are accounts, the servers show their status only to members and tokens.
        self.token = ""
        # The seconds for which the tuples of `write_long` stay.
        self.long_lease = 60
        self.processes: dict[str, Process] = {}
        self.writers: list[Process] = []
        self.disks: dict[str, Disk] = {}
        self.unexpected: list[str] = []
        # Lets a server's clock be wrong, and its disk be slow.
        self.faults = self.path("faults.so")

    def prepare(self) -> None:
        support = Path(__file__).parents[2] / "Tests/Support"
        run("clang", "-shared", "-fPIC", "-o", self.faults, support / "WrongClock/wrong_clock.c", support / "SlowDisk/slow_disk.c")
        addresses = {name: (self.network.address(name), 7440) for name in self.names}
        self.cluster = Cluster(Program(self.program, self.directory), self.directory, addresses=addresses)
        if self.transport == "http":
            self.cluster.make_certificates()
        for name in [*self.names, GUEST]:
            self.disks[name] = Disk(self.directory, name, self.say)
            self.set_clock(name, 0)
            self.set_sync_delay(name, 0)

    def path(self, *parts: str) -> Path:
        return self.directory.joinpath(*parts)

    @property
    def client_file(self) -> Path:
        return self.data(self.names[0]) / "client.json" if self.are_listed else self.path("plan", "client.json")

    @property
    def operator_file(self) -> Path:
        return self.data(self.names[0]) / "plan.json" if self.are_listed else self.path("plan", "operator.json")

    def start(self, name: str) -> None:
        address = self.network.address(name)
        server = Server(self.cluster.program, self.directory, name, address, 7440)
        server.data, server.prefix = self.data(name), self.network.words(name, [])
        options = ["--anyone-can-write", "--snapshot-entries", "5000", "--segment-mebibytes", "1", "--transport", self.transport]
        options += self.more_arguments
        variables = {
            "LD_PRELOAD": str(self.faults),
            "SYNC_MILLISECONDS": str(self.path(f"sync-{name}")),
            "CLOCK_AHEAD": str(self.path(f"clock-{name}")),
        }
        if self.are_listed:
            options += ["--cluster-servers", ",".join(f"{one}={self.network.address(one)}:7440" for one in self.names)]
            variables["STARLING_CLUSTER_SECRET"] = SECRET
        elif name == GUEST:
            options += ["--join", ",".join(self.client_addresses()), "--client-file", str(self.client_file)]
            options += ["--peer", f"{address}:7440", "--client", f"{address}:7460", "--http", f"{address}:7480"]
        else:
            server.plan = self.cluster.servers[name].plan
        if name == GUEST and self.transport == "http" and not (plan := server.data / "plan.json").exists():
            # At first it makes its key, and says that it has no certificate.
            server.start(*options, more=variables).wait(30)
            server.program.must("cert", "node", "--authority", self.cluster.plan, "--plan", plan)
        self.processes[name] = server.start(*options, more=variables, start_new_session=True)

    def data(self, name: str) -> Path:
        return self.disks[name].place / "data"

    def client_addresses(self) -> list[str]:
        return [f"{self.network.address(name)}:7460" for name in self.names]

    def starling(self, *words: str) -> bool:
        """Runs a command of the operator's; what went wrong is noted."""
        result = self.network.inside(
            "clients", self.program, *words, "--client-file", self.client_file, "--operator-file", self.operator_file, check=False
        )
        if result.returncode != 0:
            self.unexpected.append(f"starling {' '.join(words)} exited with {result.returncode}: {result.stderr.strip()}")
        return result.returncode == 0

    def end_removed(self, name: str) -> None:
        """A server that was removed ends by itself and says so; its disk is wiped."""
        process = self.processes.pop(name)
        try:
            code = process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            code = process.wait()
        if code != 6:
            self.unexpected.append(f"server {name} was removed, and ended with {code}")
        shutil.rmtree(self.data(name))

    def set_clock(self, name: str, seconds: int) -> None:
        """Moves the wall clock that a server sees, for good; its monotonic clock goes on evenly."""
        self.write_number(self.path(f"clock-{name}"), seconds)

    def set_sync_delay(self, name: str, milliseconds: int) -> None:
        self.write_number(self.path(f"sync-{name}"), milliseconds)

    @staticmethod
    def write_number(path: Path, number: int) -> None:
        path.touch()
        # Opened like this, the file does not become shorter: the server has mapped it.
        with path.open("r+", encoding="ascii") as file:
            file.write(f"{number}\n")

    def signal(self, name: str, number: int) -> None:
        # `ip netns exec` becomes the program, so that the process is the server.
        self.processes[name].send_signal(number)

    def kill(self, name: str) -> None:
        kill_all([self.processes.pop(name)])

    def stop(self, name: str) -> None:
        code = self.processes.pop(name).stop(15)
        if code == -signal.SIGKILL:
            self.unexpected.append(f"server {name} did not end within 15 s of SIGTERM")
        elif code != 0:
            self.unexpected.append(f"server {name}, asked to end, exited with {code}")

    def begin_anew_as_listed(self) -> None:
        """Replaces the cluster by an empty one of listed servers. These have only one transport."""
        for name in self.names:
            self.stop(name)
            shutil.rmtree(self.data(name))
        self.are_listed, self.transport = True, "zeromq"
        for name in self.names:
            self.start(name)
        self.wait_ready()

    def check(self) -> None:
        """Notes who ended though nobody asked, and starts it again."""
        for name, process in list(self.processes.items()):
            code = process.poll()
            if code is None:
                continue
            last = process.output().splitlines()[-1:]
            self.unexpected.append(f"server {name} ended by itself with {code}: {''.join(last).strip()}")
            self.start(name)

    def status(self, name: str) -> dict[str, Any] | None:
        """GET /v1/cluster of a server; None if it does not answer."""
        words = ["curl", "-sf", "-m", "2", f"http://{self.network.address(name)}:7480/v1/cluster"]
        words += ["-H", f"Authorization: Bearer {self.token}"] if self.token else []
        result = self.network.inside("clients", *words, check=False)
        try:
            status: dict[str, Any] = json.loads(result.stdout)
        except ValueError:
            return None
        # A server that has not yet applied the token tells only its name.
        return status if "members" in status else None

    def get(self, name: str, path: str, *options: str | Path) -> str | None:
        """The body of a successful response. Asks on the server's own host, so that slow links do not matter."""
        words: list[str | Path] = ["curl", "-sf", "-m", "20", *options, f"http://{self.network.address(name)}:7480{path}"]
        result = self.network.inside(name, *words, check=False)
        return result.stdout if result.returncode == 0 else None

    def is_ready(self, name: str) -> bool:
        return self.get(name, "/readyz") is not None

    def can_write(self, name: str) -> bool:
        return self.get(name, "/writez") is not None

    def mebibytes(self, name: str, field: str) -> float:
        """A server's memory: `VmRSS` now, or `VmHWM` at its peak."""
        lines = Path(f"/proc/{self.processes[name].pid}/status").read_text(encoding="ascii").splitlines()
        return next(int(line.split()[1]) / 1024 for line in lines if line.startswith(field))

    def write_long(self, name: str, count: int) -> None:
        """Begins so many writes of 0.9 MB at a server, from which the tuples go by themselves. What becomes of them is not judged."""
        body = self.path("long.json")
        body.write_text(json.dumps({"tuple": ["long", "x" * 900_000], "lease": self.long_lease}), encoding="ascii")
        words = ["curl", "-s", "-m", "60", "-o", "/dev/null", "-H", "Content-Type: application/json", "-d", f"@{body}"]
        words.append(f"http://{self.network.address(name)}:7480/v1/spaces/long/tuples")
        for _ in range(count):
            self.writers.append(Process(self.network.words("clients", words), self.path("writers.log")))

    def leader(self) -> str | None:
        for name in self.names:
            status = self.status(name) if name in self.processes else None
            if status and status["leader"] == name:
                return name
        return None

    def wait_ready(self, seconds: float = 60, lag: int = 50) -> float:
        """Waits until all follow one leader, and none lacks more than `lag` entries. Returns the seconds that this took."""
        began = time.monotonic()
        while time.monotonic() - began < seconds:
            statuses = [status for name in self.names if (status := self.status(name))]
            if len(statuses) == len(self.names) and len({status["leader"] for status in statuses}) == 1 and statuses[0]["leader"]:
                own = [next(m for m in status["members"] if m["name"] == status["server"]) for status in statuses]
                if max(m["commit_index"] for m in own) - min(m["applied_index"] for m in own) <= lag:
                    return time.monotonic() - began
            time.sleep(0.1)
            self.check()
        raise RuntimeError(f"the servers are not ready after {seconds} s; the logs are in {self.directory}")

    def close(self) -> None:
        kill_all([*self.processes.values(), *self.writers])
        for disk in self.disks.values():
            disk.close()
