"""Tells whether a TCP connection makes progress. Only Linux reports the numbers."""

import socket
import struct
import sys
from typing import NamedTuple

# From `struct tcp_info`: unacked, bytes_acked, bytes_received and notsent_bytes.
TCP_INFO = struct.Struct("=24xI92xQQ8xI")


class Traffic(NamedTuple):
    """The counters of one connection, in bytes."""

    is_sending: bool
    acknowledged: int
    received: int

    def has_moved_since(self, earlier: "Traffic") -> bool:
        """Acknowledgements count only for data that was already queued, because the kernel also accepts data for a frozen server."""
        return self.received > earlier.received or (earlier.is_sending and self.acknowledged > earlier.acknowledged)


def measure(descriptors: list[int]) -> dict[int, Traffic]:
    """Returns the counters of the connections that are still open."""
    found: dict[int, Traffic] = {}
    if sys.platform == "linux":
        for descriptor in descriptors:
            try:
                with socket.fromfd(descriptor, socket.AF_INET, socket.SOCK_STREAM) as copy:
                    unacked, acknowledged, received, unsent = TCP_INFO.unpack(
                        copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO.size)
                    )
            except (OSError, struct.error):
                continue
            found[descriptor] = Traffic(bool(unacked or unsent), acknowledged, received)
    return found
