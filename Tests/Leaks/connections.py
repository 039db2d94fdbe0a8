"""A client's connection, and the ways to end it."""

import contextlib
import ctypes
import itertools
import socket
import ssl
import struct
from dataclasses import dataclass

from processes import WAIT_TIMEOUT, Process

SO_ATTACH_FILTER = 26
# One instruction of classic BPF: accept 0 bytes of the packet.
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0))
# Servers limit the connections of one address.
SOURCES = itertools.cycle(f"127.0.1.{number}" for number in range(1, 17))


def tls_client(version: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3, identity: str | None = None) -> ssl.SSLContext:
    """`identity` is the path of a server's certificate and key, without the endings."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode, context.maximum_version = False, ssl.CERT_NONE, version
    context.set_ecdh_curve("prime256v1")
    if identity:
        context.load_cert_chain(f"{identity}.cert.pem", f"{identity}.key.pem")
    return context


@dataclass
class Port:
    name: str
    process: Process
    number: int
    # Connections use these in turn. A port without TLS has none.
    contexts: tuple[ssl.SSLContext, ...] = ()
    opened: int = 0

    def next_context(self) -> ssl.SSLContext:
        return self.contexts[self.opened % len(self.contexts)]

    def ask(self, request: bytes) -> bytes:
        """Everything that the port sends in response to a request that ends its connection."""
        with contextlib.closing(Connection(self)) as connection:
            connection.secure()
            connection.socket.sendall(request)
            return b"".join(iter(lambda: connection.socket.recv(1 << 16), b""))


class Connection:
    def __init__(self, port: Port) -> None:
        self.port = port
        port.opened += 1
        self.socket = socket.create_connection(("127.0.0.1", port.number), WAIT_TIMEOUT, (next(SOURCES), 0))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def secure(self) -> None:
        if self.port.contexts:
            self.socket = self.port.next_context().wrap_socket(self.socket)

    def send_hello(self, fraction: float) -> None:
        """Sends the first message of a TLS handshake, or its beginning."""
        output = ssl.MemoryBIO()
        with contextlib.suppress(ssl.SSLWantReadError):
            self.port.next_context().wrap_bio(ssl.MemoryBIO(), output).do_handshake()
        hello = output.read()
        self.socket.sendall(hello[: int(len(hello) * fraction)])

    def read_until(self, marker: bytes) -> None:
        received = b""
        while marker not in received:
            part = self.socket.recv(4096)
            assert part, f"{self.port.name} ended a connection before {marker!r}: {received!r}"
            received += part

    def close(self) -> None:
        """Sends close_notify and a FIN. If input is unread, the kernel sends a reset instead of the FIN."""
        if isinstance(self.socket, ssl.SSLSocket):
            self.socket.setblocking(False)
            with contextlib.suppress(OSError, ValueError):
                self.socket.unwrap()
        self.socket.close()

    def half_close(self) -> None:
        """Sends a FIN without close_notify, and reads until the server ends the connection."""
        # The peers' port may have ended a connection already, because its timeouts are short.
        with self.socket, contextlib.suppress(ConnectionResetError):
            with contextlib.suppress(OSError):
                self.socket.shutdown(socket.SHUT_WR)
            while self.socket.recv(1 << 16):
                pass

    def reset(self) -> None:
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.socket.close()

    def vanish(self) -> None:
        """Drops all packets from now on, like a machine that was switched off."""
        self.socket.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(DROP_ALL)))


ENDINGS = (Connection.close, Connection.half_close, Connection.reset)
