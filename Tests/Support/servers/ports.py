"""Reserves ports in blocks of a hundred, by listening at the last port of each. The Swift and JavaScript tests do the same."""

import contextlib
import random
import socket

from .waiting import wait_until

BLOCK = 100
# The distances from a server's peer port, as in the defaults 7440, 7460 and 7480.
CLIENT_OFFSET, HTTP_OFFSET = 20, 40
# The kernel gives only higher ports to outgoing connections.
ALL_PORTS = range(16_000, 32_000, BLOCK)
# Stored clusters name their ports, so these blocks are never chosen at random.
RECORDED_PORTS = range(20_000, 26_000, BLOCK)


class Ports(contextlib.ExitStack):
    """Consecutive blocks that begin at `first`. They are reserved until this object is closed or dropped, also while servers are down."""

    def __init__(self, first: int | None = None, blocks: int = 1) -> None:
        """Takes any free blocks, or waits for those that begin at `first`."""
        super().__init__()
        self.size = blocks * BLOCK
        usable = set(ALL_PORTS) - set(RECORDED_PORTS)
        choices = [first] if first else [port for port in usable if usable.issuperset(range(port, port + self.size, BLOCK))]
        random.SystemRandom().shuffle(choices)
        what = f"the ports from {first} on are free" if first else "any ports are free"
        self.first: int = wait_until(lambda: next(filter(self.reserve, choices), None), what)

    def __del__(self) -> None:
        self.close()

    def reserve(self, first: int) -> bool:
        ports = range(first, first + self.size)
        markers = ports[BLOCK - 1 :: BLOCK]
        try:
            # The markers come first, because a probe could take a port from the block's owner for a moment.
            for port in markers:
                self.enter_context(socket.create_server(("127.0.0.1", port)))
            for port in set(ports) - set(markers):
                with socket.socket() as probe:
                    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    probe.bind(("", port))
        except OSError:
            self.close()
            return False
        return True


kept: list[Ports] = []


def free_ports() -> int:
    """Returns the first of 99 ports that stay reserved until this process ends."""
    kept.append(ports := Ports())
    return ports.first
