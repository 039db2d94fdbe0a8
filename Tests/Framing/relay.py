"""Stands between a proxy and Starling, and changes bytes, so that Starling seems to have a fault."""

import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator

Change = Callable[[bytes], bytes]


def copy(source: socket.socket, target: socket.socket, change: Change) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(change(data))
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)


@contextlib.contextmanager
def relay(port: int, change: Change) -> Iterator[int]:
    """Yields the port at which the relay listens. It changes both directions, one read at a time."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with socket.create_connection(("127.0.0.1", port)) as server:
                forward = threading.Thread(target=copy, args=(self.request, server, change))
                forward.start()
                copy(server, self.request, change)
                forward.join()

    class Listener(socketserver.ThreadingTCPServer):
        request_queue_size = 128

    with Listener(("127.0.0.1", 0), Handler) as listener:
        threading.Thread(target=listener.serve_forever).start()
        try:
            yield listener.server_address[1]
        finally:
            listener.shutdown()
