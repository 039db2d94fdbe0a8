"""The process that `heartbeat` starts. It exits with its parent, and sends no heartbeats while the parent is stopped."""

import asyncio
import json
import math
import mmap
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

from .backoff import Backoff
from .client import Client, Transport, make_client
from .clock import now
from .errors import StarlingError
from .heartbeat import PLACES, UNTIL
from .operations import KeepAlive
from .reporting import report_stop
from .server import Contact
from .settings import Settings
from .signal_pipe import on_sigterm

# Seconds between two checks of a stopped parent.
STOPPED = 0.5


def main() -> None:
    """Reads the sessions and leases to keep alive from standard input, one JSON object on each line, until the input ends."""
    if os.fork():
        os._exit(0)
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # Exit only with the parent, which may finish its jobs first.
        signal.signal(ending, signal.SIG_IGN)
    with open(0, "rb", 0, closefd=False) as lines:
        told = json.loads(lines.readline())
    parent, table = Parent(told.pop("parent")), mmap.mmap(told.pop("table"), PLACES * UNTIL.size)
    asyncio.run(follow(parent, table, **told))


async def follow(
    parent: "Parent",
    table: mmap.mmap,
    signals: tuple[int, int],
    worker: str,
    settings: dict[str, Any],
    transport: Transport,
    seconds: float,
) -> None:
    """Keeps alive the sessions and leases that the parent names. `seconds` is the session timeout."""
    client = make_client(Settings.read(settings), transport, seconds)
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    beats: dict[int, asyncio.Task[None]] = {}
    queues: list[str] = []
    terminated = asyncio.Event()
    on_sigterm(*signals, terminated.set)

    async def report() -> None:
        await terminated.wait()
        await asyncio.gather(*(report_stop(client._sessions, queue, worker) for queue in {*queues}))

    reporting: asyncio.Task[None] | None = None
    while line := await lines.readline():
        what = json.loads(line)
        if what and "servers" in what:
            client._cluster.learned([Contact(*server) for server in what["servers"]])
        elif what and "queues" in what:
            # The signal may have come while this process started, so the report waits for the first queues.
            if queues := what["queues"]:
                reporting = reporting or asyncio.create_task(report())
        elif what:
            place = what.pop("place")
            if place in beats:
                beats.pop(place).cancel()
            if what:
                beats[place] = asyncio.create_task(beat(client, parent, table, place, **what))


async def beat(
    client: Client, parent: "Parent", table: mmap.mmap, place: int, seconds: float, id: int, space: str = "", until: float = math.inf
) -> None:
    """Renews a session, or the lease of a tuple in `space`, until the time `until`. Writes each new expiry time into the table."""
    sure, pause, backoff = 0.0, seconds / 3, Backoff()
    while sure >= 0:
        await asyncio.sleep(pause)
        if now() > until:
            return
        while parent.is_stopped():
            await asyncio.sleep(STOPPED)
        began = now()
        try:
            if space:
                sure = began + seconds if await client.space(space).renew(id, seconds) else -1.0
            else:
                await client._cluster.ask(KeepAlive(id, seconds / 6))
                sure = began + seconds
            pause, backoff = seconds / 3, Backoff()
        except StarlingError as error:
            sure = -1.0 if error.code == "session-expired" else sure
            pause = seconds / 3 if error.is_final else backoff.after(error)
        UNTIL.pack_into(table, place * UNTIL.size, sure, id)


class Parent:
    """The process that started this one."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.began = self.look()[1:]

    def is_stopped(self) -> bool:
        """Whether SIGSTOP or a debugger has stopped the parent.

        Exits if the parent is dead, because its children may keep the pipe open.
        """
        state, *began = self.look()
        if state in ("", "Z", "X") or began != self.began:
            os._exit(0)
        return state in ("T", "t")

    def look(self) -> list[str]:
        """Returns the parent's state and start time, or empty strings if it no longer exists."""
        if sys.platform == "linux":
            try:
                fields = Path(f"/proc/{self.pid}/stat").read_text(encoding="utf-8", errors="replace").rpartition(")")[2].split()
            except OSError:
                return ["", ""]
            return [fields[0], fields[19]]
        told = subprocess.run(["ps", "-o", "state=,lstart=", "-p", str(self.pid)], capture_output=True, text=True, check=False).stdout
        return [told.strip()[:1], told.strip().partition(" ")[2].strip()]
