"""One server over ZeroMQ. See docs/formats/client-protocol.md. This module needs pyzmq."""

import asyncio
import os
import random
import struct
from collections.abc import AsyncIterator
from typing import Any, TypeVar

import zmq
import zmq.asyncio
from zmq.utils import z85

from . import binary
from .binary import sized, text, u64, varint
from .binary_reader import Reader
from .errors import StarlingError, Unreachable
from .liveness import Liveness
from .names import Name, server_at
from .operations import Acknowledge, EndSession, Event, Fields, KeepAlive, OpenSession, Operation, Place
from .server import Contact, Server

Result = TypeVar("Result")
CONNECTING = 6.0
COMMAND, QUERY, KEEP_ALIVE, SUBSCRIBE = 1, 2, 4, 5
REFUSED_KEY = (
    "it does not hold the key that the client file lists, or needs a key although none is listed: use the cluster's current client file"
)


class Contexts(dict[int, "zmq.asyncio.Context"]):
    """A context for each process id, because a forked process lacks the threads of its parent's context."""

    def __missing__(self, process: int) -> "zmq.asyncio.Context":
        return self.setdefault(process, zmq.asyncio.Context())


def native_server(contexts: Contexts, contact: Contact, token: str, cluster: int) -> Server | Name:
    """Returns the server at an address of the form HOST:PORT."""
    host = contact.address.rpartition(":")[0].strip("[]")
    return server_at(host, contact.address, lambda ip: NativeServer(contexts, contact, ip, token, cluster))


class NativeServer:
    """One server, with one connection for all requests. The connection is encrypted only if the contact has a key."""

    def __init__(self, contexts: Contexts, contact: Contact, ip: str, token: str, cluster: int) -> None:
        self.contexts, self.address, self.key = contexts, contact.address, contact.key
        self.endpoint = f"{f'[{ip}]' if ':' in ip else ip}:{self.address.rpartition(':')[2]}"
        self.hello = b"\1\1" + u64(cluster) + text(token)
        self.link: asyncio.Task[Link] | None = None
        self.liveness = Liveness(self.prove, lambda: link.descriptors if (link := self.standing()) else [], self.disconnect)

    def __str__(self) -> str:
        return self.address

    def is_avoided(self) -> bool:
        """Whether the server has fallen silent, and has not answered since."""
        return self.liveness.is_avoided()

    def standing(self) -> "Link | None":
        """Returns the connection if it is open, and otherwise None."""
        if self.link and self.link.done() and not self.link.cancelled() and not self.link.exception() and not self.link.result().end:
            return self.link.result()
        return None

    async def connect(self) -> None:
        """Makes sure that the connection is open."""
        await self.connection()

    async def connection(self) -> "Link":
        """Returns the open connection, or opens a new one."""
        if link := self.standing():
            return link
        return await self.liveness.during(self.opening(), reached=False)

    def opening(self) -> "asyncio.Future[Link]":
        """Returns the connection that is being opened. It continues to open when requests move on, because the link may only be slow."""
        if self.link is None or self.link.done():
            self.link = asyncio.create_task(self.open())
            self.link.add_done_callback(lambda done: done.cancelled() or done.exception())
        return asyncio.shield(self.link)

    async def open(self) -> "Link":
        """Opens a connection. Raises `Unreachable` if the server's welcome does not arrive in time."""
        link = Link(self.contexts[os.getpid()], self.endpoint, self.key, self.hello, self.liveness)
        try:
            async with asyncio.timeout(CONNECTING):
                await link.welcome
        except BaseException as error:
            link.close()
            if isinstance(error, TimeoutError):
                raise Unreachable("it sent no welcome", reached=False) from None
            raise
        return link

    async def prove(self) -> None:
        """Probes the server with a ping. Also tries a new connection, because a large message may delay the pong."""
        if not (link := self.standing()):
            await self.opening()
            return
        signs = [asyncio.create_task(link.ping())]
        try:
            if not (await asyncio.wait(signs, timeout=0.4))[0]:
                signs.append(asyncio.create_task(self.greet()))
            await next(asyncio.as_completed(signs))
        finally:
            for sign in signs:
                if not sign.cancel() and not sign.cancelled():
                    sign.exception()

    async def greet(self) -> None:
        """Returns when the server has welcomed another connection."""
        (await self.open()).close()

    async def ask(self, operation: Operation[Result], place: Place | None = None) -> Result:
        """Sends the operation once. Raises `StarlingError` if the server refuses it."""
        kind, payload, result = request(operation, place)
        link = await self.connection()
        position, reply = await self.liveness.during(link.ask(kind, payload))
        self.liveness.answered()
        answer = reply.reply(operation, position)
        return answer if result is None else result  # type: ignore[return-value]

    async def events(self, space: str, template: Fields, after: str) -> AsyncIterator[Event | str]:
        """Yields the events after a position. From time to time it yields only the position that the stream has reached."""
        index, ordinal = map(int, after.split("."))
        payload = text(space) + b"\1" + binary.Expressions().template(template) + b"\1" + varint(index) + varint(ordinal)
        link = await self.connection()
        id, answers = link.send(SUBSCRIBE, payload)
        try:
            while True:
                kind, position, reply = await self.liveness.during(link.next(answers))
                self.liveness.answered()
                if kind != 2:
                    if not reply.is_at_end:
                        raise reply.failure() if kind == 4 else reply.skip(1).failure()
                    return
                while not reply.is_at_end:
                    yield reply.event()
                yield position
        finally:
            link.cancel(id)

    async def neighbours(self) -> list[Contact]:
        """Returns the servers that this server listed in its welcome."""
        members = await (await self.connection()).welcome
        # A missing key must not turn encryption off.
        return [Contact(address, key) for address, key in members if bool(key) == bool(self.key)]

    def restart(self) -> None:
        """Forgets the connection of the previous event loop, which the new one cannot use."""
        self.link = None
        self.liveness.restart()

    def disconnect(self) -> None:
        """Closes the connection and drops its unsent requests, which would compete with their retries."""
        if link := self.standing():
            link.break_off(Unreachable("it has fallen silent"))

    async def close(self) -> None:
        """Closes the connection."""
        self.liveness.close()
        if link := self.standing():
            link.close()


def request(operation: Operation[Any], place: Place | None) -> tuple[int, bytes, int | None]:
    """Returns the request's kind and payload, and its result if the reply will not contain it."""
    match operation:
        case KeepAlive(session):
            return KEEP_ALIVE, u64(session), None
        case _ if not operation.changes:
            return QUERY, b"\0" + binary.duration(operation.timeout) + binary.operation(operation), None
        case OpenSession():
            session = random.randrange(1, 1 << 64)
            return COMMAND, u64(session) + u64(1) + b"\0\0" + binary.operation(operation), session
        case Acknowledge(session) | EndSession(session):
            below = operation.sequence + 1 if isinstance(operation, Acknowledge) else 0
            # The session does not remember these commands, so any unused sequence number works.
            return (
                COMMAND,
                u64(session) + u64(random.randrange(1 << 63, 1 << 64)) + varint(below) + b"\0" + binary.operation(operation),
                None,
            )
    assert place is not None
    return COMMAND, u64(place.session) + u64(place.sequence) + varint(place.acknowledged + 1) + b"\0" + binary.operation(operation), None


def members(welcome: Reader) -> list[tuple[str, str]]:
    """Decodes the addresses and public keys of the servers in a welcome."""
    welcome.skip(33)
    found = []
    for _ in range(welcome.varint()):
        _, _, address, _, key = welcome.u64(), welcome.text(), welcome.text(), welcome.text(), welcome.sized()
        found.append((address, z85.encode(key).decode()))
    return found


Answer = tuple[int, str, Reader]


class Link:
    """One connection. It does not reconnect by itself."""

    def __init__(self, context: "zmq.asyncio.Context", address: str, key: str, hello: bytes, liveness: Liveness) -> None:
        self.liveness = liveness
        self.end: Exception | None = None
        # The descriptor of the TCP connection, as soon as it exists.
        self.descriptors: list[int] = []
        self.ids = 0
        self.answers: dict[int, asyncio.Queue[Answer | None]] = {}
        self.welcome: asyncio.Future[list[tuple[str, str]]] = asyncio.get_running_loop().create_future()
        self.pongs: dict[int, asyncio.Future[None]] = {}
        self.socket = context.socket(zmq.DEALER)
        self.socket.linger = 0
        self.socket.ipv6 = address.startswith("[")
        self.socket.setsockopt(zmq.RECONNECT_IVL, -1)
        # Drop the connection if the server acknowledges no data for three seconds.
        self.socket.setsockopt(zmq.TCP_MAXRT, 3000)
        if key:
            self.socket.curve_publickey, self.socket.curve_secretkey = zmq.curve_keypair()
            self.socket.curve_serverkey = key.encode()
        self.monitor = self.socket.get_monitor_socket()
        self.socket.connect(f"tcp://{address}")
        self.socket.send(hello)
        self.tasks = [asyncio.create_task(self.receive()), asyncio.create_task(self.watch())]

    async def ask(self, kind: int, payload: bytes) -> tuple[str, Reader]:
        """Sends a request, and returns its position and reply. Raises `Unreachable` if the connection breaks."""
        id, answers = self.send(kind, payload)
        try:
            _, position, reply = await self.next(answers)
            return position, reply
        finally:
            del self.answers[id]

    def send(self, kind: int, payload: bytes) -> "tuple[int, asyncio.Queue[Answer | None]]":
        """Sends a request. Returns its id, and the queue that receives its responses."""
        self.ids += 1
        answers: asyncio.Queue[Answer | None] = asyncio.Queue()
        self.answers[self.ids] = answers
        if self.end:
            answers.put_nowait(None)
        else:
            self.socket.send(b"\2" + varint(self.ids) + bytes([kind]) + sized(payload))
        return self.ids, answers

    async def next(self, answers: "asyncio.Queue[Answer | None]") -> Answer:
        """Waits for the next response in the queue."""
        answer = await answers.get()
        if answer is None:
            raise self.end or Unreachable("the connection was closed")
        return answer

    def cancel(self, id: int) -> None:
        """Ends a subscription."""
        del self.answers[id]
        if not self.end:
            self.ids += 1
            self.socket.send(b"\2" + varint(self.ids) + b"\3" + sized(varint(id)))

    async def ping(self) -> None:
        """Sends a ping, and waits for the pong."""
        number = random.getrandbits(64)
        self.pongs[number] = asyncio.get_running_loop().create_future()
        try:
            self.socket.send(b"\3" + u64(number))
            await self.pongs[number]
        finally:
            del self.pongs[number]

    async def receive(self) -> None:
        """Dispatches incoming frames to their requests."""
        while True:
            frame = Reader(await self.socket.recv())
            self.liveness.hears()
            kind = frame.byte()
            if kind == 129 and not self.welcome.done():
                self.welcome.set_result(members(frame))
            elif kind == 131 and (pong := self.pongs.get(frame.u64())) and not pong.done():
                pong.set_result(None)
            elif kind == 255:
                refusal = frame.failure()
                # A server forgets a connection that was silent for a minute, and then asks for a new hello.
                is_forgotten = self.welcome.done() and refusal.code == "not-allowed"
                return self.break_off(Unreachable("it has forgotten the connection") if is_forgotten else refusal)
            while kind == 130 and not frame.is_at_end:
                id, answer, position, payload = frame.varint(), frame.byte(), f"{frame.varint()}.{frame.varint()}", frame.sized()
                if answers := self.answers.get(id):
                    answers.put_nowait((answer, position, Reader(payload)))

    async def watch(self) -> None:
        """Detects when the connection breaks, and why."""
        while True:
            news = (await self.monitor.recv_multipart())[0]
            event, value = struct.unpack_from("=HI", news)
            if event == zmq.EVENT_CONNECTED:
                self.descriptors = [value]
            if event in (zmq.EVENT_HANDSHAKE_FAILED_NO_DETAIL, zmq.EVENT_HANDSHAKE_FAILED_PROTOCOL, zmq.EVENT_HANDSHAKE_FAILED_AUTH):
                return self.break_off(Unreachable(REFUSED_KEY, refused=True, reached=False))
            if event in (zmq.EVENT_DISCONNECTED, zmq.EVENT_CLOSED, zmq.EVENT_CONNECT_RETRIED):
                return self.break_off(
                    Unreachable("it closed the connection" if self.welcome.done() else "it cannot be reached", reached=self.welcome.done())
                )

    def break_off(self, reason: Exception) -> None:
        """Fails all waiting requests, and closes the connection."""
        self.end = self.end or reason
        if not self.welcome.done():
            self.welcome.set_exception(reason)
        for answers in self.answers.values():
            answers.put_nowait(None)
        self.close()

    def close(self) -> None:
        """Closes the connection at once."""
        self.end = self.end or StarlingError("closed", "the client was closed")
        for task in self.tasks:
            task.cancel()
        if not self.socket.closed:
            self.socket.disable_monitor()
            self.monitor.close(0)
            self.socket.close(0)
