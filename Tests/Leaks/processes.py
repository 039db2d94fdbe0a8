"""Starts servers and adaptors in the current folder, and measures them from outside."""

import contextlib
import re
import socket
import struct
import subprocess
from collections.abc import Callable
from functools import partial
from pathlib import Path

import servers
from servers import Cluster, Program, wait_until

WAIT_TIMEOUT = 60
SIZE = struct.Struct("N")


def run(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, (command, done.stderr)
    return done.stdout


def until(what: str, holds: Callable[[], object], seconds: float = WAIT_TIMEOUT) -> None:
    wait_until(holds, what, seconds)


class Process:
    """A running program with the heap probe in it."""

    def __init__(self, name: str, start: Callable[..., servers.Process], cleanup: contextlib.ExitStack) -> None:
        self.name = name
        self.probe, inherited = socket.socketpair()
        self.probe.settimeout(WAIT_TIMEOUT)
        # Blocks in the caches of threads would count as allocated.
        settings = {
            "LD_PRELOAD": str(Path("heap_probe.so").resolve()),
            "HEAP_PROBE": str(inherited.fileno()),
            "GLIBC_TUNABLES": "glibc.malloc.tcache_count=0",
        }
        with inherited:
            self.child = cleanup.enter_context(start(more=settings, pass_fds=[inherited.fileno()]))
        self.folder = Path(f"/proc/{self.child.pid}")

    def heap(self, planted_bytes: int = 0) -> int:
        """The allocated bytes. Until the next call, each accepted connection leaks `planted_bytes`."""
        self.probe.sendall(SIZE.pack(planted_bytes))
        return SIZE.unpack(self.probe.recv(SIZE.size, socket.MSG_WAITALL))[0]

    def resident(self) -> int:
        return int(re.findall(r"RssAnon:\s+(\d+)", (self.folder / "status").read_text())[0]) << 10

    def descriptors(self) -> int:
        self.child.require_alive()
        return len(list((self.folder / "fd").iterdir()))

    def loop_sleeps(self) -> list[int]:
        """How often each thread that serves HTTP connections has gone to sleep."""
        counts = []
        for thread in sorted((self.folder / "task").iterdir()):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if (thread / "comm").read_text().startswith("http-"):
                    counts.append(int((thread / "status").read_text().partition("\nvoluntary_ctxt_switches:")[2].split()[0]))
        assert counts, f"{self.name} has no thread for HTTP"
        return counts


def start_server(program: Program, name: str, peer_port: int, options: str, cleanup: contextlib.ExitStack) -> Process:
    """Starts a cluster of one server. Its port for native clients is 20 above the peers' port, and its web port is 40 above."""
    cluster = Cluster(program, name, addresses={"a": ("127.0.0.1", peer_port)}, plan=Path(name))
    cluster.make_certificates()
    # An idle server must do nothing, and the PID namespace ends it anyway.
    cluster.servers["a"].ends_with_check = False
    process = Process(name, partial(cluster.servers["a"].start, "--no-request-limits", *options.split()), cleanup)
    cluster.wait()
    return process


def start_adaptor(program: Program, server: str, port: int, cleanup: contextlib.ExitStack) -> Process:
    """Starts an adaptor for a server that runs with --no-curve."""
    notify = "notify: [{address: 127.0.0.1, port: 54321}]"
    Path("adaptor.yaml").write_text(f"name: ada\nadapter: {{host: 127.0.0.1, port: {port}, max_clients: 4096}}\n{notify}\n")
    command = ["adaptor", "-c", "adaptor.yaml", "--no-curve", "--client-file", f"{server}/client.json"]
    return Process("adaptor", partial(program.start, *command, log=Path("adaptor.log")), cleanup)
