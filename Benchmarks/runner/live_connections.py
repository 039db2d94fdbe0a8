"""The connections of script/bench live. They use plain sockets, because the load shares its cores with the servers."""

import asyncio
import gzip
import select
import socket
from dataclasses import dataclass

# With this option of Linux, `connect` chooses the local port, which is quicker than in `bind`.
IP_BIND_ADDRESS_NO_PORT = 24
LAST_CHUNK = b"0\r\n\r\n"


@dataclass(frozen=True)
class Reply:
    head: str
    body: bytes

    @property
    def status(self) -> str:
        return self.head[9:12]

    def headers(self, name: str) -> list[str]:
        start = f"{name}:"
        return [line[len(start) :].strip() for line in self.head.split("\r\n") if line[: len(start)].lower() == start]

    def text(self) -> str:
        return (gzip.decompress(self.body) if self.headers("content-encoding") else self.body).decode()


def connect(address: str, port: int) -> socket.socket:
    """Begins to connect from a loopback address. The first write reports a failure."""
    connection = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    connection.setsockopt(socket.IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1)
    connection.bind((address, 0))
    connection.connect_ex(("127.0.0.1", port))
    return connection


async def receive(connection: socket.socket) -> bytes:
    if part := await asyncio.get_running_loop().sock_recv(connection, 1 << 16):
        return part
    raise EOFError("the server has closed the connection")


async def exchange(connection: socket.socket, request: bytes) -> Reply:
    """Reads the whole response, or only the head of a stream."""
    await asyncio.get_running_loop().sock_sendall(connection, request)
    received = b""
    while b"\r\n\r\n" not in received:
        received += await receive(connection)
    head, _, body = received.partition(b"\r\n\r\n")
    length = sum(map(int, Reply(head.decode(), b"").headers("content-length")))
    while len(body) < length:
        body += await receive(connection)
    return Reply(head.decode(), body)


class OpenStreams:
    """Reads and drops the events of many streams. It reads them in batches, so that no event wakes this process."""

    PAUSE_SECONDS = 0.02
    # A longer batch would delay the requests that are being timed.
    BATCH = 200

    def __init__(self) -> None:
        self.poll = select.epoll()
        self.connections: dict[int, socket.socket] = {}
        self.ended = 0

    def add(self, connection: socket.socket) -> None:
        self.connections[connection.fileno()] = connection
        self.poll.register(connection, select.EPOLLIN)

    def note(self, stream: int, part: bytes) -> None:
        """A subclass may look at the events."""

    def read_batch(self) -> None:
        for number, _ in self.poll.poll(0, self.BATCH):
            try:
                part = self.connections[number].recv(1 << 16)
            except ConnectionError:
                part = b""
            self.note(number, part)
            if not part or part.endswith(LAST_CHUNK):
                self.ended += 1
                self.connections.pop(number).close()

    async def listen(self) -> None:
        while True:
            self.read_batch()
            await asyncio.sleep(self.PAUSE_SECONDS)

    def close(self) -> None:
        for connection in self.connections.values():
            connection.close()
        self.poll.close()
