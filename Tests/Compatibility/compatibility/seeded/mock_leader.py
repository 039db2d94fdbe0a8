"""A leader that only sends heartbeats, as in docs/formats/peer-messages.md. It adds no entry, and never raises the feature level."""

import json
import struct
from contextlib import ExitStack

import zmq

from servers import Server

from . import data_directory
from .wire import listed

MESSAGE, RAFT, APPEND_REQUEST = 1, 1, 5
# Higher than any term of the log.
TERM = 1_000_000


class MockLeader(ExitStack):
    """Stands in for a stopped server with this node id, until the end of a `with` block."""

    def __init__(self, leader: Server, node: int, follower: Server) -> None:
        super().__init__()
        cluster, addressee = data_directory.identity(follower.data)
        self.route, self.terms = struct.pack("<QQQ", cluster, node, addressee), data_directory.terms(follower.data)
        own, other = (json.loads(server.plan.read_text()) for server in (leader, follower))
        self.socket = self.enter_context(self.enter_context(zmq.Context()).socket(zmq.DEALER))
        self.socket.linger = 0
        self.socket.curve_publickey, self.socket.curve_secretkey = own["publicKey"].encode(), own["secretKey"].encode()
        self.socket.curve_serverkey = other["publicKey"].encode()
        self.socket.connect(f"tcp://{follower.host}:{follower.peer_port}")

    def commit(self, index: int, level: int) -> None:
        """Tells the follower to apply its log up to this entry. The message may be lost."""
        header = struct.pack("<BBBI", RAFT, 2, APPEND_REQUEST, level) + self.route
        message = header + struct.pack("<6QI", TERM, index, self.terms[index], index, 0, 0, 0) + listed([])
        self.socket.send(struct.pack("<2sBBI", b"SP", 1, MESSAGE, len(message)) + self.route + bytes(8) + message)
