"""A relay that behaves like a phone's link to a server. Unlike a browser's own throttling, it also delays TCP's and TLS's handshakes.
It loses no packets, and has no slow start."""

import asyncio
import socket
import threading
import time
from contextlib import closing, suppress
from dataclasses import dataclass

# The link hands over at most one packet at a time, so that a browser can begin with the start of a response.
PACKET_BYTES = 1460
# Beyond this, the sender waits.
QUEUED_PACKETS = 256


@dataclass
class Direction:
    """All connections share it."""

    bits_a_second: float
    delay: float  # seconds
    free: float = 0  # when the last packet will have left

    def arrival(self, size: int, sent: float) -> float:
        self.free = max(self.free, sent) + 8 * size / self.bits_a_second
        return self.free + self.delay


async def carry(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, direction: Direction) -> None:
    """The end of the stream is an empty packet, and is delayed like the others."""
    packets: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(QUEUED_PACKETS)

    async def send() -> None:
        while True:
            try:
                packet = await reader.read(PACKET_BYTES)
            except OSError:
                packet = b""
            await packets.put((direction.arrival(len(packet), time.monotonic()), packet))
            if not packet:
                return

    sending = asyncio.create_task(send())
    try:
        while True:
            due, packet = await packets.get()
            await asyncio.sleep(due - time.monotonic())
            if not packet:
                return writer.write_eof()
            writer.write(packet)
            await writer.drain()
    finally:
        sending.cancel()


class SlowLink:
    """Listens at `port` of the loopback address until `close`, on a thread of its own."""

    def __init__(self, server_port: int, round_trip_seconds: float, bits_a_second: float) -> None:
        self.server_port, self.round_trip = server_port, round_trip_seconds
        self.up, self.down = (Direction(bits_a_second, round_trip_seconds / 2) for _ in range(2))
        self.connected: list[float] = []  # when each connection began, by the wall clock
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self.listener.getsockname()[1]
        self.runner, self.closing = asyncio.Runner(loop_factory=asyncio.new_event_loop), asyncio.Event()
        self.loop = self.runner.get_loop()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self) -> None:
        with self.runner:
            self.runner.run(self.serve())

    async def serve(self) -> None:
        server = await asyncio.start_server(self.relay, sock=self.listener)
        await self.closing.wait()
        server.close()

    async def relay(self, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        self.connected.append(time.time())
        # asyncio turns Nagle's algorithm off only for sockets that it has made itself.
        to_client.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with suppress(OSError, asyncio.CancelledError), closing(to_client):
            # The client's kernel has connected at once. On a real link, its first byte would wait for the server's SYN-ACK.
            await asyncio.sleep(self.round_trip)
            from_server, to_server = await asyncio.open_connection("127.0.0.1", self.server_port)
            with closing(to_server):
                await asyncio.gather(
                    carry(from_client, to_server, self.up), carry(from_server, to_client, self.down), return_exceptions=True
                )

    def close(self) -> None:
        self.loop.call_soon_threadsafe(self.closing.set)
        self.thread.join()
