"""Runs workloads as a container engine would: as the first process, unprivileged, on a read-only root, at a new address each time."""

import http.client
import itertools
import os
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

from isolation import SCRATCH, run
from machines import NETWORK, make_bridge
from workloads import HOME, SEARCH_DOMAIN, Workload


class Network:
    """The bridge and its name server. Call `isolation.isolate` first."""

    def __init__(self, program: Path) -> None:
        self.addresses: dict[str, str] = {}
        self.numbers = itertools.count(1)
        self.resolves = True
        # The token of the present cluster.
        self.token = ""
        make_bridge()
        # Otherwise the bridge would change its hardware address as pods come and go.
        run("ip", "link", "set", "bridge", "address", "02:00:00:00:00:fe")
        (SCRATCH / "resolv.conf").write_text(f"nameserver {NETWORK}.254\nsearch {SEARCH_DOMAIN}\noptions ndots:5\n", encoding="ascii")
        for folder in ("/run", "/var/lib", "/var/backups"):
            run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
        # With systemd-resolved, the file is a link into /run.
        resolver = Path("/etc/resolv.conf").resolve()
        if not resolver.exists():
            resolver.parent.mkdir(parents=True, exist_ok=True)
            resolver.touch()
        run("mount", "--bind", SCRATCH / "resolv.conf", resolver)
        Path("/run/bin").mkdir()
        Path("/run/bin/starling").touch()
        run("mount", "--bind", program, "/run/bin/starling")
        threading.Thread(target=self.resolve, daemon=True).start()

    def resolve(self) -> None:
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        server.bind((f"{NETWORK}.254", 53))
        while True:
            query, client = server.recvfrom(512)
            labels, end = [], 12
            while query[end]:
                labels.append(query[end + 1 : end + 1 + query[end]].decode())
                end += query[end] + 1
            address = self.addresses.get(".".join(labels))
            record = b""
            if address and query[end + 1 : end + 3] == b"\0\1":
                record = bytes.fromhex("c00c 0001 0001 00000005 0004") + socket.inet_aton(address)
            header = query[:2] + bytes([0x85, 0x80 if address else 0x83, 0, 1, 0, bool(record), 0, 0, 0, 0])
            if self.resolves:
                server.sendto(header + query[12 : end + 5] + record, client)


class Pod:
    process: subprocess.Popen[bytes]

    def __init__(self, network: Network, workload: Workload) -> None:
        self.network, self.workload = network, workload
        self.mounts = {path: SCRATCH / name for path, name in workload.volumes.items()}
        self.volume = self.mounts[HOME]
        self.log = SCRATCH / f"{workload.name}.log"
        self.address = self.link = ""
        self.make_volumes()

    def make_volumes(self) -> None:
        for volume in self.mounts.values():
            (volume / "lost+found").mkdir(parents=True, exist_ok=True)
            os.chown(volume, self.workload.user, self.workload.user)

    def lose_volume(self) -> None:
        """Empties the volume with the data. The backups stay."""
        shutil.rmtree(self.volume)
        self.make_volumes()

    def lose_all_volumes(self) -> None:
        for volume in self.mounts.values():
            shutil.rmtree(volume)
        self.make_volumes()

    def has_data(self) -> bool:
        return any(path.is_file() for path in self.volume.rglob("*"))

    def as_user(self, command: list[str]) -> list[str]:
        work = self.workload
        variables = {"PATH": "/run/bin:/usr/bin:/bin", "HOME": HOME, **work.environment}
        user = ["setpriv", f"--reuid={work.user}", f"--regid={work.user}", "--clear-groups", "--no-new-privs", "--bounding-set=-all"]
        return [*user, "env", "-i", "-C", HOME, *(f"{name}={value}" for name, value in variables.items()), *command]

    def start(self) -> None:
        """Returns when the liveness probe passes. Only then does the DNS learn the name, because real ones lag, too."""
        work, number = self.workload, next(self.network.numbers)
        self.address, self.link = f"{NETWORK}.{number}", f"pod{number}"
        run("ip", "netns", "add", self.link)
        run("ip", "link", "add", self.link, "type", "veth", "peer", "name", "eth0", "netns", self.link)
        run("ip", "link", "set", self.link, "master", "bridge", "up")
        steps = ["ip link set lo up", f"ip address add {self.address}/24 dev eth0", "ip link set eth0 up"]
        steps += [f"mount --mkdir --bind {shlex.quote(str(volume))} {path}" for path, volume in self.mounts.items()]
        steps += [f"mount -t tmpfs tmpfs {path}" for path in work.scratch]
        steps += [f"mount --mkdir -t tmpfs tmpfs {Path(path).parent}; echo {text} > {path}" for path, text in work.files.items()]
        steps += ["mount -o remount,bind,ro /", 'exec "$@"']
        entrance = ["nsenter", f"--net=/run/netns/{self.link}", "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
        with self.log.open("wb") as log:
            command = [*entrance, "sh", "-ec", "\n".join(steps), "sh", *self.as_user(work.command)]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.wait("alive", lambda: self.passes(work.liveness))
        self.network.addresses[work.host] = self.address

    def first_process(self) -> int:
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text(encoding="ascii"))

    def stop(self, number: signal.Signals = signal.SIGTERM) -> None:
        os.kill(self.first_process(), number)
        code = self.process.wait(self.workload.grace_seconds)
        if number == signal.SIGTERM and code != 0:
            sys.exit(f"{self.workload.name} ended with {code}:\n{self.said()}")
        del self.network.addresses[self.workload.host]
        run("ip", "link", "delete", self.link)
        run("ip", "netns", "delete", self.link)

    def attempt(self, *command: str) -> subprocess.CompletedProcess[str]:
        entrance = ["nsenter", f"--target={self.first_process()}", "--net", "--mount", "--pid"]
        return subprocess.run([*entrance, *self.as_user(list(command))], check=False, text=True, capture_output=True)

    def run(self, *command: str) -> str:
        result = self.attempt(*command)
        if result.returncode != 0:
            sys.exit(f"{self.workload.name}: {shlex.join(command)} fails:\n{result.stdout}{result.stderr}")
        return result.stdout

    def request(self, target: str, body: str | None = None, seconds: float = 3, token: str = "") -> tuple[int, str]:
        """The target is a port and a path. The status is 0 if there is no response."""
        port, _, path = target.partition("/")
        connection = http.client.HTTPConnection(self.address, int(port), timeout=seconds)
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        try:
            connection.request("POST" if body else "GET", f"/{path}", body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)
        finally:
            connection.close()

    def ask(self, path: str, body: str | None = None) -> tuple[int, str]:
        """Sends a program's request, with the cluster's token."""
        return self.request(f"7480{path}", body, 20, self.network.token)

    def passes(self, probe: str | list[str]) -> bool:
        return self.request(probe)[0] == http.HTTPStatus.OK if isinstance(probe, str) else self.attempt(*probe).returncode == 0

    def is_ready(self) -> bool:
        return self.passes(self.workload.readiness)

    def said(self) -> str:
        return self.log.read_text(encoding="utf-8")

    def wait_for_log(self, text: str) -> None:
        self.wait(f"saying {text!r}", lambda: text in self.said())

    def wait(self, state: str, condition: Callable[[], bool]) -> None:
        deadline = time.monotonic() + 90
        while not condition():
            if self.process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"{self.workload.name} is not {state}: {self.request('7480/readyz')}\n{self.said()}")
            time.sleep(0.2)
