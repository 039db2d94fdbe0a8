"""Sends heartbeats from a separate process, because a long call in C can block all threads, and a job can block the event loop."""

import asyncio
import contextlib
import json
import mmap
import os
import struct
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from .clock import now
from .jobs import worker_name
from .server import Contact
from .signal_pipe import signal_pipe

# Seconds for which a tuple or lock is held before the process starts. Short jobs do not need it.
SOON = 1.0
# The maximum number of sessions and leases that the process keeps alive. Its initial messages must fit into a pipe's buffer.
PLACES = 500
# One slot of the shared table: the time (`clock.now`) until which the cluster certainly keeps a session or lease, and then its id. This
# order prevents a reader from pairing an id with the time of the slot's previous user. A negative time means that it has expired.
UNTIL = struct.Struct("=dQ")
PROGRAM = """
import json, sys
sys.path = json.loads(open(0, "rb", 0, closefd=False).readline())
from starling import heartbeat_process
heartbeat_process.main()
"""


class Heartbeat:
    """Keeps sessions and leases alive while this process is alive and not stopped (SIGSTOP)."""

    def __init__(self, settings: Mapping[str, Any]) -> None:
        """`settings` tells the heartbeat process which cluster to connect to."""
        self.settings = settings
        self.servers: Sequence[Contact] = []
        self.process = os.getpid()
        self.kept: dict[object, tuple[int, Mapping[str, Any]]] = {}
        self.free = list(range(PLACES))
        self.table: mmap.mmap | None = None
        self.pipe: int | None = None
        self.holding = 0
        self.queues: list[str] = []
        self.timer: asyncio.TimerHandle | None = None

    def introduce(self, servers: Sequence[Contact]) -> None:
        """Sends the cluster's servers to the process.

        The server that the program named may be dead before the process first contacts it.
        """
        self.servers = servers
        self.say({"servers": servers})

    @contextlib.contextmanager
    def working(self, queue: str) -> Iterator[None]:
        """Inside the block, the process reports a SIGTERM for the queue's worker, which a job may keep from doing so."""
        queues = self.queues
        queues.append(queue)
        self.say({"queues": self.queues})
        try:
            yield
        finally:
            queues.remove(queue)
            self.say({"queues": self.queues})

    def holds(self) -> None:
        """Records that one more tuple or lock is held, and starts the process after a second."""
        self.holding += 1
        if self.pipe is None and self.timer is None:
            self.timer = asyncio.get_running_loop().call_later(SOON, self.start)

    def lets_go(self) -> None:
        """Records that a tuple or lock is no longer held."""
        self.holding -= 1
        if self.timer and not self.holding:
            self.timer.cancel()
            self.timer = None

    def keep(self, thing: object, what: Mapping[str, Any]) -> None:
        """Keeps a session or a lease alive until `drop`. If all slots are in use, only the main process renews it."""
        if self.free:
            place = self.free.pop()
            self.kept[thing] = (place, what)
            if self.table:
                UNTIL.pack_into(self.table, place * UNTIL.size, 0.0, 0)
            self.say({"place": place, **what})

    def limit(self, thing: object, seconds: float | None) -> None:
        """Keeps it alive for at most `seconds`, in case this process hangs. With None, keeps it alive until `drop`."""
        if thing in self.kept and (seconds or "until" in self.kept[thing][1]):
            place, what = self.kept[thing]
            kept = {name: value for name, value in what.items() if name != "until"} | ({"until": now() + seconds} if seconds else {})
            self.kept[thing] = (place, kept)
            self.say({"place": place, **kept})

    def drop(self, thing: object) -> None:
        """Stops keeping the session or lease alive."""
        if thing in self.kept:
            place, _ = self.kept.pop(thing)
            self.free.append(place)
            self.say({"place": place})

    def until(self, thing: object) -> float:
        """Returns the time until which the cluster certainly keeps it, as far as the process knows. Negative if it has expired."""
        kept = self.kept.get(thing)
        if self.table is None or kept is None:
            return 0.0
        place, what = kept
        until, id = UNTIL.unpack_from(self.table, place * UNTIL.size)
        return float(until) if id == what["id"] else 0.0

    def start(self) -> None:
        """Starts the process, unless it is running or cannot be started on this system."""
        self.timer = None
        # If Python is embedded in another program, `sys.executable` is that program.
        if self.pipe is not None or os.name != "posix" or getattr(sys, "frozen", False) or "py" not in Path(sys.executable or "").name:
            return
        there, here = os.pipe()
        with tempfile.TemporaryFile() as file:
            file.truncate(PLACES * UNTIL.size)
            self.table = mmap.mmap(file.fileno(), PLACES * UNTIL.size)
            settings = {
                "parent": os.getpid(),
                "table": file.fileno(),
                "signals": signal_pipe.ends(),
                "worker": worker_name(),
                **self.settings,
            }
            try:
                launched = subprocess.Popen(
                    [sys.executable, "-c", PROGRAM],
                    stdin=there,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                    pass_fds=[file.fileno(), *signal_pipe.ends()],
                    # Ctrl-C must not reach the process.
                    start_new_session=True,
                )
            except OSError:
                os.close(here)
                return
            finally:
                os.close(there)
        # The child forks and exits at once. Otherwise a program that waits for all its children would wait for it, too.
        threading.Thread(target=launched.wait, name="starling heartbeat", daemon=True).start()
        os.set_blocking(here, False)
        self.pipe = here
        self.say([*map(str, sys.path), str(Path(__file__).parents[1])])
        self.say(settings)
        self.introduce(self.servers)
        self.say({"queues": self.queues})
        for place, what in self.kept.values():
            self.say({"place": place, **what})

    def say(self, words: object) -> None:
        """Sends a message to the process, if it is running."""
        if self.pipe is not None:
            try:
                os.write(self.pipe, json.dumps(words).encode() + b"\n")
            except OSError:
                self.close()

    def check(self) -> None:
        """Starts the process again if it was killed."""
        if self.pipe is not None:
            self.say(None)
            if self.pipe is None:
                self.start()

    def settle(self) -> None:
        """Adapts to the running event loop. After a fork the child keeps nothing alive, because the parent still does."""
        self.timer = None
        if self.process != os.getpid():
            self.close()
            self.process, self.kept, self.free, self.holding, self.table = os.getpid(), {}, list(range(PLACES)), 0, None
            self.queues = []

    def close(self) -> None:
        """Closes the process's input, which makes it exit."""
        if self.timer:
            self.timer.cancel()
        if self.pipe is not None:
            os.close(self.pipe)
            self.pipe = None
