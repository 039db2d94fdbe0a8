"""Starts servers and adaptors in the current folder, and measures them from outside."""

import contextlib
import os
import re
import socket
import struct
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

WAIT_TIMEOUT = 60
SIZE = struct.Struct("N")


def run(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, (command, done.stderr)
    return done.stdout


def until(what: str, holds: Callable[[], object], seconds: float = WAIT_TIMEOUT) -> None:
    end, pause = time.monotonic() + seconds, 0.002
    while not holds():
        assert time.monotonic() < end, f"never came true: {what}"
        time.sleep(pause)
        pause = min(pause * 1.5, 0.5)


class Process:
    """A running program with the heap probe in it."""

    def __init__(self, name: str, command: list[str], cleanup: contextlib.ExitStack) -> None:
        self.name = name
        self.probe, inherited = socket.socketpair()
        self.probe.settimeout(WAIT_TIMEOUT)
        # Blocks in the caches of threads would count as allocated.
        settings = {
            "LD_PRELOAD": str(Path("heap_probe.so").resolve()),
            "HEAP_PROBE": str(inherited.fileno()),
            "GLIBC_TUNABLES": "glibc.malloc.tcache_count=0",
        }
        with inherited, Path(f"{name}.log").open("w") as log:
            child = subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | settings, pass_fds=[inherited.fileno()])
        self.child = cleanup.enter_context(child)
        cleanup.callback(child.kill)
        self.folder = Path(f"/proc/{child.pid}")

    def log(self) -> str:
        return Path(f"{self.name}.log").read_text()

    def heap(self, planted_bytes: int = 0) -> int:
        """The allocated bytes. Until the next call, each accepted connection leaks `planted_bytes`."""
        self.probe.sendall(SIZE.pack(planted_bytes))
        return SIZE.unpack(self.probe.recv(SIZE.size, socket.MSG_WAITALL))[0]

    def resident(self) -> int:
        return int(re.findall(r"RssAnon:\s+(\d+)", (self.folder / "status").read_text())[0]) << 10

    def require_alive(self) -> None:
        assert self.child.poll() is None, f"{self.name} has ended with status {self.child.returncode}:\n{self.log()}"

    def descriptors(self) -> int:
        self.require_alive()
        return len(list((self.folder / "fd").iterdir()))

    def processor_seconds(self) -> float:
        fields = (self.folder / "stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def loop_nanoseconds(self) -> int:
        """The processor time of the threads that serve HTTP connections."""
        times = []
        for thread in (self.folder / "task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if (thread / "comm").read_text().startswith("http-"):
                    times.append(int((thread / "schedstat").read_text().split()[0]))
        assert times, f"{self.name} has no thread for HTTP"
        return sum(times)


def start_server(program: str, name: str, peer_port: int, options: str, cleanup: contextlib.ExitStack) -> Process:
    """Starts a cluster of one server. Its port for native clients is 20 above the peers' port, and its web port is 40 above."""
    run(program, "cluster", "plan", "--servers", f"a=127.0.0.1:{peer_port}", "--out", name)
    run(program, "cert", "authority", "--out", name)
    run(program, "cert", "node", "--authority", name, "--plan", f"{name}/a.plan.json")
    serve = f"serve --name a --data {name}/data --plan {name}/a.plan.json --no-request-limits {options}"
    return Process(name, [program, *serve.split()], cleanup)


def start_adaptor(program: str, server: str, port: int, cleanup: contextlib.ExitStack) -> Process:
    """Starts an adaptor for a server that runs with --no-curve."""
    notify = "notify: [{address: 127.0.0.1, port: 54321}]"
    Path("adaptor.yaml").write_text(f"name: ada\nadapter: {{host: 127.0.0.1, port: {port}, max_clients: 4096}}\n{notify}\n")
    return Process("adaptor", [program, "adaptor", "-c", "adaptor.yaml", "--no-curve", "--client-file", f"{server}/client.json"], cleanup)
