"""A client of Starling's native protocol (docs/formats/client-protocol.md) in one file. Needs pyzmq.

    with Starling() as blog:           # the cluster of `starling demo`
        blog.write("blog", ["alice", "distsys", "hi"])
        with blog.take("blog", ["alice", ANY, ANY], timeout=5) as held:
            print(held.tuple)          # acknowledged at the end of the block, given back if the block raises

Small on purpose: one request at a time, one server after another when one fails. Not for several threads at once.
"""
import json
import os
import struct
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Self

import zmq

Fields = Sequence[object]
Found = tuple[int, list[Any]]  # a tuple with its id
CODES = """? malformed unsupported tuple-too-large invalid-tuple invalid-template invalid-space template-too-broad session-expired
session-window-full already-acknowledged too-many-sessions too-many-waiters too-many-spaces idempotency-mismatch idempotency-full
superseded position-gone busy no-leader disk-full outcome-unknown not-allowed statement-failed limit-reached unknown-token""".split()
SINGLES, AGAIN = (None, False, True), ("busy", "no-leader", "outcome-unknown")

class StarlingError(Exception):
    def __init__(self, code: str, message: str) -> None:
        super().__init__(f"{message} ({code})")
        self.code = code

def varint(n: int) -> bytes: return bytes([n]) if n < 0x80 else bytes([n & 0x7F | 0x80]) + varint(n >> 7)
def prefixed(b: bytes) -> bytes: return varint(len(b)) + b
def text(s: str) -> bytes: return prefixed(s.encode())
class Pattern(bytes): "A field of a template that is no value, encoded; starling_statements.py makes more of them."
class Expression(bytes): "What stands for a value in a statement, encoded."
ANY = Pattern(b"\0")
def value(v: object) -> bytes:
    if v is None or isinstance(v, bool): return bytes([SINGLES.index(v)])
    if isinstance(v, Expression): return v
    if isinstance(v, int): return b"\3" + varint((v << 1 ^ v >> 63) & (1 << 64) - 1)
    if isinstance(v, float): return b"\4" + struct.pack("<d", v)
    if isinstance(v, str): return b"\5" + text(v)
    if isinstance(v, bytes): return b"\6" + prefixed(v)
    if isinstance(v, (list, tuple)): return b"\7" + varint(len(v)) + b"".join(map(value, v))
    if isinstance(v, dict): return b"\x08" + varint(len(v)) + b"".join(text(k) + value(v[k]) for k in sorted(v, key=str.encode))
    raise TypeError(f"no Starling value: {v!r}")
def fields(t: Fields) -> bytes: return varint(len(t)) + b"".join(map(value, t))
def template(t: Fields) -> bytes: return varint(len(t)) + b"".join(f if isinstance(f, Pattern) else b"\1" + value(f) for f in t)
def duration(seconds: float | None) -> bytes: return b"\1" if seconds is None else b"\0" + varint(int(seconds * 1000))
def page(limit: int, newest: bool, after: int | None = None, before: int | None = None) -> bytes:
    ends = b"".join(struct.pack("<Q", id) for id in (after, before) if id is not None)
    return varint(limit) + bytes([newest | (after is not None) << 1 | (before is not None) << 2]) + ends

class Reader:
    def __init__(self, data: bytes) -> None: self.data, self.at = data, 0
    def end(self) -> bool: return self.at >= len(self.data)
    def raw(self, n: int) -> bytes:
        if self.at + n > len(self.data): raise StarlingError("malformed", "cut short")
        self.at += n; return self.data[self.at - n:self.at]
    def skip(self, n: int) -> Self: return (self.raw(n), self)[1]
    def byte(self) -> int: return self.raw(1)[0]
    def u32(self) -> int: return int.from_bytes(self.raw(4), "little")
    def u64(self) -> int: return int.from_bytes(self.raw(8), "little")
    def varint(self) -> int: return b if (b := self.byte()) < 0x80 else b & 0x7F | self.varint() << 7
    def prefixed(self) -> bytes: return self.raw(self.varint())
    def string(self) -> str: return self.prefixed().decode()
    def value(self) -> Any:
        tag = self.byte()
        if tag < 3: return SINGLES[tag]
        if tag == 3: return (n := self.varint()) >> 1 ^ -(n & 1)
        if tag == 4: return struct.unpack("<d", self.raw(8))[0]
        if tag in (5, 9): return self.string()
        if tag == 6: return self.prefixed()
        if tag == 7: return [self.value() for _ in range(self.varint())]
        if tag == 8: return {self.string(): self.value() for _ in range(self.varint())}
        raise StarlingError("malformed", f"value tag {tag}")
    def fields(self) -> list[Any]: return [self.value() for _ in range(self.varint())]
    def found(self) -> Found | None: return None if self.byte() == 3 else (self.u64(), self.skip(12).fields())
    def tuples(self) -> list[Found]: return [(self.u64(), self.fields()) for _ in range(self.skip(2).u32())]
    def failure(self) -> StarlingError: return StarlingError(CODES[self.byte()], self.string())

def client_file() -> list[tuple[str, bytes]]:
    """The servers in the client file that STARLING_CLIENT_FILE names, or else in the one that `starling demo` saved."""
    saved = Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config", "starling/context.json")
    file = Path(os.environ.get("STARLING_CLIENT_FILE") or json.loads(saved.read_bytes())["client-file"])
    return [(s["client"], s.get("publicKey", "").encode()) for s in json.loads(file.read_bytes())["servers"]]

class Held:
    """A taken tuple. It is removed once acknowledged, and put back if it is released or this client dies."""
    def __init__(self, client: "Starling", sequence: int, id: int, tuple: list[Any]) -> None:
        self.client, self.sequence, self.id, self.tuple = client, sequence, id, tuple
    def __enter__(self) -> Self: return self
    def __exit__(self, kind: object, *_: object) -> None: self.release() if kind else self.acknowledge()
    def acknowledge(self) -> None: self.client.pending.discard(self.sequence)  # sent with the next command, or by flush()
    def release(self) -> None: self.client.command(b"\7" + varint(self.sequence)); self.acknowledge()

class Starling:
    """`servers`: "HOST:PORT" or (that, public key) each, and none for those of the client file. A key means encryption."""
    def __init__(self, *servers: str | tuple[str, bytes], token: str = "", cluster: int = 0, patience: float = 10.0,
                 session_seconds: int = 30) -> None:
        self.servers = [(s, b"") if isinstance(s, str) else s for s in servers or client_file()]
        self.hello = b"\1\1" + struct.pack("<Q", cluster) + text(token)
        self.patience, self.connected, self.turn, self.ids, self.sequence = patience, False, 0, 0, 0
        self.session, self.third = int.from_bytes(os.urandom(8), "little") or 1, session_seconds / 3
        self.alive = b"\2\0\4" + prefixed(struct.pack("<Q", self.session))  # a request to keep the session, with the id 0
        self.pending: set[int] = set()  # sequence numbers without acknowledgement
        self.command(b"\1" + varint(session_seconds * 1000))
    def __enter__(self) -> Self: return self
    def __exit__(self, *_: object) -> None:
        try: self.command(b"\2")
        except StarlingError as error:
            if error.code != "session-expired": raise  # The session had already ended, and the reply was lost.
        self.leave()

    def greet(self) -> "zmq.Socket[bytes]":
        """Opens a connection to the next server, and sends the hello."""
        address, self.key = self.servers[self.turn % len(self.servers)]
        # TCP reconnects if the server acknowledges no data for three seconds.
        options: list[tuple[int, int | bytes]] = [(zmq.LINGER, 0), (zmq.TCP_MAXRT, 3000), (zmq.IPV6, address.startswith("["))]
        if self.key:
            curve = zmq.CURVE_PUBLICKEY, zmq.CURVE_SECRETKEY, zmq.CURVE_SERVERKEY
            options += zip(curve, (*zmq.curve_keypair(), self.key), strict=True)
        socket: zmq.Socket[bytes] = zmq.Context.instance().socket(zmq.DEALER)
        for option, its in options: socket.set(option, its)
        socket.connect(f"tcp://{address}")
        socket.send(self.hello)
        return socket
    def connect(self) -> None:
        self.socket, self.connected = self.greet(), True
        if (frame := self.receive(1.0)) is None: raise ConnectionError("no welcome")
        if frame.byte() == 255: raise frame.failure()
        if frame.byte() != 1: raise StarlingError("unsupported", "the server speaks another version")
        self.cluster, _, self.leader, _ = (frame.u64() for _ in range(4))
        for _ in range(frame.varint()):
            _, _, found, _, public = frame.u64(), frame.string(), frame.string(), frame.string(), frame.prefixed()
            if found not in [s for s, _ in self.servers] and (public or not self.key): self.servers.append((found, public))
    def receive(self, seconds: float) -> Reader | None:
        return Reader(self.socket.recv()) if self.socket.poll(int(seconds * 1000)) else None
    def leave(self) -> None:
        if self.connected: self.socket.close()
        self.connected, self.turn = False, self.turn + 1

    def request(self, kind: int, payload: bytes, wait: float | None = 0.0) -> tuple[tuple[int, int], Reader]:
        """Sends the same request to one server after another until one answers. Returns (position, reply)."""
        self.ids += 1
        frame = b"\2" + varint(self.ids) + bytes([kind]) + prefixed(payload)
        deadline, error = None if wait is None else time.monotonic() + wait + self.patience, None
        while deadline is None or time.monotonic() < deadline:
            try:
                if not self.connected: self.connect()
                self.socket.send(frame)
                if not (reply := self.answer(self.ids, wait)): raise ConnectionError("the server is silent")
                if reply[1].data[:1] != b"\6": return reply
                raise reply[1].skip(1).failure()
            except (ConnectionError, StarlingError) as problem:
                if isinstance(problem, StarlingError) and problem.code not in AGAIN: raise
                error = problem; self.leave(); time.sleep(0.05)
        raise StarlingError("outcome-unknown", f"no answer in time; last: {error}")
    def answer(self, id: int, wait: float | None) -> tuple[tuple[int, int], Reader] | None:
        """The answer to the request, in whatever order answers come; None if the server falls silent."""
        until, latest = (None if wait is None else time.monotonic() + wait + more for more in (2.0, self.patience))
        while until is None or time.monotonic() < until:
            if (frame := self.receive(min(1.0, self.third))) is None:
                self.socket.send(self.alive)  # Keep the session alive while waiting, and check that the server is alive, too.
                if (frame := self.receive(1.0)) is None:
                    with self.greet() as other:  # If another connection gets an answer, a large message is delaying this one.
                        if not other.poll(1000): return None
                    until = latest and min(time.monotonic() + 2.0, latest)
                    continue
            if frame.byte() == 255: raise ConnectionError(frame.failure())  # The server has restarted, and needs a hello.
            while not frame.end():
                got, _, position, payload = frame.varint(), frame.byte(), (frame.varint(), frame.varint()), frame.prefixed()
                if got == id or (not got and payload[:1] == b"\6" and CODES[payload[1]] in AGAIN): return position, Reader(payload)
        return None
    def command(self, operation: bytes, wait: float | None = 0.0, holds: bool = False) -> Reader:
        self.sequence += 1; self.pending.add(self.sequence)
        below, sequence = min(self.pending), self.sequence
        done = [n for n in range(below, sequence) if n not in self.pending][:4096]
        header = struct.pack("<QQ", self.session, sequence) + varint(below) + varint(len(done))
        _, reply = self.request(1, header + b"".join(map(varint, done)) + operation, wait)
        if not (holds and reply.data[:1] == b"\2"): self.pending.discard(sequence)
        return reply
    def query(self, q: bytes, timeout: float | None = 0.0) -> Reader: return self.request(2, b"\0" + duration(timeout) + q, timeout)[1]

    # The tuplespace. Timeouts and leases are in seconds; None means forever. A pattern is a tuple whose fields may be ANY, or one from
    # starling_statements.py. A missing tuple gives None or False. `after` and `before` are ids.
    def flush(self) -> None: self.command(b"\x08")
    def keep_alive(self) -> None: self.request(4, struct.pack("<Q", self.session))  # needed after session_seconds without a request
    def write(self, space: str, tuple: Fields, lease: float | None = None) -> int:
        kind = b"\4" + text(space) if lease is None else b"\x0a" + text(space) + varint(int(lease * 1000))
        return self.command(kind + fields(tuple)).skip(1).u64()
    def take(self, space: str, pattern: Fields, timeout: float | None = 0.0) -> Held | None:
        found = self.command(b"\5" + text(space) + duration(timeout) + b"\1" + template(pattern), timeout, holds=True).found()
        return found and Held(self, self.sequence, *found)
    def take_all(self, space: str, pattern: Fields, limit: int = 100, newest: bool = False) -> list[Found]:  # permanent and atomic
        return self.command(b"\x0d" + text(space) + page(limit, newest) + template(pattern)).tuples()
    def by_id(self, kind: bytes, space: str, id: int, more: bytes = b"") -> Reader:
        return self.command(kind + text(space) + struct.pack("<Q", id) + more)
    def renew(self, space: str, id: int, lease: float | None) -> bool: return self.by_id(b"\x0b", space, id, duration(lease)).byte() == 0
    def take_id(self, space: str, id: int) -> list[Any] | None: return (self.by_id(b"\x0c", space, id).found() or (id, None))[1]
    def replace(self, space: str, id: int, tuple: Fields) -> bool: return self.by_id(b"\x0e", space, id, fields(tuple)).byte() == 1
    def read(self, space: str, pattern: Fields, timeout: float | None = 0.0) -> list[Any] | None:
        return (self.query(b"\1" + text(space) + template(pattern), timeout).found() or (0, None))[1]
    def read_all(self, space: str, pattern: Fields, limit: int = 100, newest: bool = False, after: int | None = None,
                 before: int | None = None) -> list[Found]:
        reply = self.query(b"\2" + text(space) + page(limit, newest, after, before) + template(pattern))
        if reply.data[0] != 12: return reply.tuples()
        ends = (after, reply.skip(1).u64()) if newest else (reply.skip(1).u64(), before)  # no match so far: continue after this id
        return self.read_all(space, pattern, limit, newest, *ends)
    def count(self, space: str, pattern: Fields) -> int: return self.query(b"\3" + text(space) + template(pattern)).skip(1).u64()
