"""A host name that may resolve to several machines."""

import asyncio
import ipaddress
import itertools
import math
import socket
import time
from collections.abc import Callable

from .errors import Unreachable
from .server import Server

# Seconds until the next address is tried in parallel with one that has not connected yet (RFC 8305, section 5).
HEAD_START = 0.25
# Seconds between lookups while requests fail, and while they succeed.
AFTER_FAILURE = 1.0
REFRESH = 30.0
# Seconds without a lookup after which requests wait for the next one: the addresses may belong to other hosts by then.
STALE = 90.0
# Seconds that requests wait for a lookup if addresses are known. The dead machine may have been a name server, too.
LOOKUP = 0.25


def server_at(host: str, label: str, make: Callable[[str], Server]) -> "Server | Name":
    """Returns the server for an IP address, or a `Name` for a host name.

    - label: the address to show in messages.
    - make: returns the server at an IP address.
    """
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return Name(host, label, make)
    return make(host)


class Name:
    """Keeps a server for each address of the name. Requests stay at one of them until it fails."""

    def __init__(self, host: str, label: str, make: Callable[[str], Server]) -> None:
        self.host, self.label, self.make = host, label, make
        self.machines: dict[str, Server] = {}
        self.current: Server | None = None
        # When each machine last failed or lost a race.
        self.left: dict[Server, float] = {}
        self.looked = -math.inf
        self.problem = ""
        self.lookup: asyncio.Task[None] | None = None
        self.choosing: asyncio.Task[Server] | None = None

    def __str__(self) -> str:
        return self.label

    def is_avoided(self) -> bool:
        """Whether all its machines are silent. If so, the name is looked up again, because it may have other addresses now."""
        if self.machines and all(machine.is_avoided() for machine in self.machines.values()):
            self.refresh(AFTER_FAILURE)
            return True
        return False

    async def choose(self) -> Server:
        """Returns the machine for the next request. Raises `Unreachable` if none connects."""
        if self.current and time.monotonic() - self.looked < STALE:
            self.refresh(REFRESH)
            return self.current
        if self.choosing is None or self.choosing.done():
            self.choosing = asyncio.create_task(self.find())
            # Retrieve the exception, because all requests may have ended before the task fails.
            self.choosing.add_done_callback(lambda done: done.cancelled() or done.exception())
        return await asyncio.shield(self.choosing)

    def leave(self, machine: Server) -> None:
        """Records that the machine has failed, so that later requests prefer the others."""
        if machine is self.current:
            self.left[machine], self.current = time.monotonic(), None

    def refresh(self, age: float) -> None:
        """Starts a lookup, unless one is running or the last one is younger than this many seconds."""
        if time.monotonic() - self.looked >= age and (self.lookup is None or self.lookup.done()):
            self.lookup = asyncio.create_task(self.look_up())

    async def look_up(self) -> None:
        """Resolves the name. Keeps the known addresses if the lookup fails."""
        try:
            found = await asyncio.get_running_loop().getaddrinfo(self.host, None, type=socket.SOCK_STREAM)
        except (OSError, UnicodeError) as error:
            self.problem = getattr(error, "strerror", None) or str(error)
            return
        except RuntimeError:
            self.problem = "names cannot be resolved while this program is exiting"
            return
        finally:
            self.looked = time.monotonic()
        families: dict[int, list[str]] = {}
        for family, _, _, _, address in found:
            # A link-local IPv6 address needs its scope.
            families.setdefault(family, []).append(f"{address[0]}%{address[3]}" if len(address) == 4 and address[3] else str(address[0]))
        # IPv6 and IPv4 alternate, because one of them may not work here at all (RFC 8305, section 4).
        ips = [ip for row in itertools.zip_longest(*families.values()) for ip in row if ip]
        former, self.machines = self.machines, {ip: self.machines.get(ip) or self.make(ip) for ip in ips}
        for ip in former.keys() - self.machines.keys():
            self.leave(former[ip])
            self.left.pop(former[ip], None)
            former[ip].disconnect()
            await former[ip].close()

    async def find(self) -> Server:
        """Looks the name up again, and connects to the best machine that answers."""
        self.refresh(AFTER_FAILURE if self.machines else 0)
        if self.lookup and not self.lookup.done():
            await asyncio.wait({self.lookup}, timeout=LOOKUP if self.machines else None)
        if not self.machines:
            raise Unreachable(self.problem, reached=False)
        order = sorted(self.machines.values(), key=lambda one: (one.is_avoided(), one is not self.current, self.left.get(one, -math.inf)))
        winner = await self.race(order)
        # A lookup may have removed it meanwhile.
        self.current = winner if winner in self.machines.values() else None
        return winner

    async def race(self, order: list[Server]) -> Server:
        """Returns the first machine that connects. No request is sent during the race, so none is sent twice."""
        running: dict[asyncio.Task[None], Server] = {}
        problems: list[Unreachable] = []
        try:
            while order or running:
                if order:
                    machine = order.pop(0)
                    self.left[machine] = time.monotonic()
                    running[asyncio.create_task(machine.connect())] = machine
                done, _ = await asyncio.wait(running, timeout=HEAD_START if order else None, return_when=asyncio.FIRST_COMPLETED)
                for task in done:
                    machine = running.pop(task)
                    try:
                        task.result()
                        return machine
                    except Unreachable as problem:
                        problems.append(problem)
        finally:
            for task in running:
                if not task.cancel() and not task.cancelled():
                    task.exception()
        # A wrong certificate is more informative than a refused connection.
        raise max(problems, key=lambda problem: problem.refused)

    def restart(self) -> None:
        """Forgets the tasks and connections of the previous event loop."""
        self.lookup = self.choosing = None
        for machine in self.machines.values():
            machine.restart()

    async def close(self) -> None:
        """Closes all connections."""
        for task in (self.lookup, self.choosing):
            if task:
                task.cancel()
        for machine in self.machines.values():
            await machine.close()
