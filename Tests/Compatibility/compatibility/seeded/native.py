"""Sends commands as in docs/formats/client-protocol.md. It never repeats one, and interprets no reply."""

import itertools
import json
import time
from collections.abc import Sequence
from contextlib import ExitStack

import zmq

from servers import Failed

from ..cluster import ANSWERING, Cluster
from .wire import Reader, Reply, sized, u8, u64, varint

HELLO, REQUESTS, WELCOME, RESPONSES = 1, 2, 129, 130
COMMAND = 1
# Seconds after which a connection is replaced. Servers forget one that is silent for twice as long.
LIFETIME = 30


class Connections(ExitStack):
    """One for each caller and server, until the end of a `with` block."""

    def __init__(self, cluster: Cluster, names: Sequence[str]) -> None:
        super().__init__()
        self.cluster, self.names, self.ids = cluster, names, itertools.count(1)
        self.context = zmq.Context()
        self.callback(self.context.destroy, linger=0)
        self.sockets: dict[tuple[str, str], zmq.Socket] = {}
        self.used: dict[tuple[str, str], float] = {}
        # The highest log index in any response.
        self.index = 0

    def connect(self, caller: str, name: str) -> zmq.Socket:
        server = next(each for each in json.loads(self.cluster.client_file.read_text())["servers"] if each["name"] == name)
        keys = zmq.curve_keypair()
        if caller == "operator" or caller.startswith("@"):
            operator = json.loads(self.cluster.operator_file.read_text())
            keys = operator["publicKey"].encode(), operator["secretKey"].encode()
        socket = self.context.socket(zmq.DEALER)
        self.callback(socket.close, linger=0)
        socket.curve_publickey, socket.curve_secretkey = keys
        socket.curve_serverkey = server["publicKey"].encode()
        socket.connect(f"tcp://{server['client']}")
        socket.send(u8(HELLO) + u8(1) + u64(0) + sized("" if caller in ("operator", "visitor") else caller))
        self.receive(socket, WELCOME)
        return socket

    def receive(self, socket: zmq.Socket, kind: int) -> Reader:
        deadline = time.monotonic() + ANSWERING
        while not socket.poll(100):
            self.require_servers()
            if time.monotonic() > deadline:
                raise Failed(f"a command got no reply within {ANSWERING} s")
        frame = socket.recv()
        if frame[0] != kind:
            raise Failed(f"a server sent {frame[:200]!r}")
        return Reader(frame, 1)

    def require_servers(self) -> None:
        for name, server in self.cluster.servers.items():
            if server.has_ended():
                raise Failed(f"server {name} has ended: {server.output().strip().splitlines()[-1]}")

    def send(self, caller: str, choice: int, commands: Sequence[bytes]) -> Reply:
        """This is a `Transport`."""
        key = caller, self.names[choice % len(self.names)]
        if key not in self.sockets or time.monotonic() > self.used[key] + LIFETIME:
            self.sockets[key] = self.connect(*key)
        self.used[key] = time.monotonic()
        requests = {next(self.ids): command for command in commands}
        self.sockets[key].send(u8(REQUESTS) + b"".join(varint(id) + u8(COMMAND) + sized(command) for id, command in requests.items()))
        replies: dict[int, bytes] = {}
        while max(requests) not in replies:
            frame = self.receive(self.sockets[key], RESPONSES)
            while frame:
                id, _, index, _ = frame.varint(), frame.number(1), frame.varint(), frame.varint()
                replies[id], self.index = frame.sized(), max(self.index, index)
        return Reply(replies.get(min(requests), b""))
