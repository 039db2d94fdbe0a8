"""Signs of life from a process of its own, since a long call in C can stop all threads of this one, and a job its event loop."""

import asyncio
import json
import mmap
import os
import struct
import subprocess
import sys
import tempfile
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .clock import now
from .server import Contact

# Seconds for which something is held before the process starts: short jobs do not need it.
SOON = 1.0
# How many sessions and leases the process keeps alive. All that it is told at its start fits into a pipe.
PLACES = 500
# For each place: until when the cluster keeps the thing for sure, on the clock of `clock.now`, and the thing's id. In this order nobody
# takes one thing's time for that of the next one in its place. Below 0: the cluster has forgotten it.
UNTIL = struct.Struct("=dQ")
PROGRAM = """
import json, sys
sys.path = json.loads(open(0, "rb", 0, closefd=False).readline())
from starling import heartbeat_process
heartbeat_process.main()
"""


class Heartbeat:
    """Keeps sessions and leases alive while this process lives and is not stopped (SIGSTOP)."""

    def __init__(self, settings: Mapping[str, Any]) -> None:
        """- settings: which cluster it is, for the other process."""
        self.settings = settings
        self.servers: Sequence[Contact] = []
        self.process = os.getpid()
        self.kept: dict[object, tuple[int, Mapping[str, Any]]] = {}
        self.free = list(range(PLACES))
        self.table: mmap.mmap | None = None
        self.pipe: int | None = None
        self.holding = 0
        self.timer: asyncio.TimerHandle | None = None

    def introduce(self, servers: Sequence[Contact]) -> None:
        """Tells the process the cluster's servers. The one that the program named may be dead before the process first asks it."""
        self.servers = servers
        self.say({"servers": servers})

    def holds(self) -> None:
        """Something is held from now on: starts the process in a second."""
        self.holding += 1
        if self.pipe is None and self.timer is None:
            self.timer = asyncio.get_running_loop().call_later(SOON, self.start)

    def lets_go(self) -> None:
        """It is not held any more."""
        self.holding -= 1
        if self.timer and not self.holding:
            self.timer.cancel()
            self.timer = None

    def keep(self, thing: object, what: Mapping[str, Any]) -> None:
        """Keeps a session or a lease alive until `drop`. If there are too many, it depends on this process alone."""
        if self.free:
            place = self.free.pop()
            self.kept[thing] = (place, what)
            if self.table:
                UNTIL.pack_into(self.table, place * UNTIL.size, 0.0, 0)
            self.say({"place": place, **what})

    def limit(self, thing: object, seconds: float | None) -> None:
        """Keeps it for so long at most, if this process cannot decide that any more. None: until `drop`."""
        if thing in self.kept and (seconds or "until" in self.kept[thing][1]):
            place, what = self.kept[thing]
            kept = {name: value for name, value in what.items() if name != "until"} | ({"until": now() + seconds} if seconds else {})
            self.kept[thing] = (place, kept)
            self.say({"place": place, **kept})

    def drop(self, thing: object) -> None:
        """Keeps it no longer."""
        if thing in self.kept:
            place, _ = self.kept.pop(thing)
            self.free.append(place)
            self.say({"place": place})

    def until(self, thing: object) -> float:
        """Until when the cluster keeps it for sure, as far as the process knows. Below 0: the cluster has forgotten it."""
        kept = self.kept.get(thing)
        if self.table is None or kept is None:
            return 0.0
        place, what = kept
        until, id = UNTIL.unpack_from(self.table, place * UNTIL.size)
        return float(until) if id == what["id"] else 0.0

    def start(self) -> None:
        """Starts the process, unless it is there or cannot be started here."""
        self.timer = None
        # Where Python is a part of another program, `sys.executable` is that program.
        if self.pipe is not None or os.name != "posix" or getattr(sys, "frozen", False) or "py" not in Path(sys.executable or "").name:
            return
        there, here = os.pipe()
        with tempfile.TemporaryFile() as file:
            file.truncate(PLACES * UNTIL.size)
            self.table = mmap.mmap(file.fileno(), PLACES * UNTIL.size)
            settings = {"parent": os.getpid(), "table": file.fileno(), **self.settings}
            try:
                launched = subprocess.Popen(
                    [sys.executable, "-c", PROGRAM],
                    stdin=there,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                    pass_fds=[file.fileno()],
                    # Ctrl-C is not for it.
                    start_new_session=True,
                )
            except OSError:
                os.close(here)
                return
            finally:
                os.close(there)
        # It parts from this process at once. Otherwise a program that waits for all its children would wait for it, too.
        threading.Thread(target=launched.wait, name="starling heartbeat", daemon=True).start()
        os.set_blocking(here, False)
        self.pipe = here
        self.say([*map(str, sys.path), str(Path(__file__).parents[1])])
        self.say(settings)
        self.introduce(self.servers)
        for place, what in self.kept.values():
            self.say({"place": place, **what})

    def say(self, words: object) -> None:
        """Tells the process something, if it is there."""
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
        """Works in the running event loop from now on. In a forked process nothing is kept: the old one does that."""
        self.timer = None
        if self.process != os.getpid():
            self.close()
            self.process, self.kept, self.free, self.holding, self.table = os.getpid(), {}, list(range(PLACES)), 0, None

    def close(self) -> None:
        """The process ends with its input."""
        if self.timer:
            self.timer.cancel()
        if self.pipe is not None:
            os.close(self.pipe)
            self.pipe = None
