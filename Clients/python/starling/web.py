"""One server over HTTP."""

import json
import re
from collections.abc import AsyncIterator
from typing import Any, TypeVar
from urllib.parse import quote

from . import routes
from .errors import Foreign, StarlingError
from .exchange import Address, Exchange, Response
from .liveness import Liveness
from .names import Name, server_at
from .operations import Event, Fields, Operation, Place
from .server import Contact, Server

Result = TypeVar("Result")
COMPACT = json.JSONEncoder(allow_nan=False, ensure_ascii=False, separators=(",", ":"))
# The maximum number of idle connections that are kept for later requests.
IDLE = 64
# Seconds of silence after which an event stream is closed. Servers send something every 15 seconds. /livez cannot show that the stream's
# server is gone if a proxy lets another server answer.
SILENCE = 20.0
EVENTS = "text/event-stream"


def web_server(contact: Contact, token: str) -> Server | Name:
    """Returns the server at an address. Raises ValueError if the address is invalid."""
    address = Address.read(contact.address)._replace(tls_name=contact.tls_name)
    return server_at(address.host, str(address), lambda ip: WebServer(address, ip, token))


class WebServer:
    """One server, with a pool of connections. Its methods raise `Unreachable` for failures that another server may not have."""

    def __init__(self, address: Address, ip: str, token: str) -> None:
        self.address, self.ip = address, ip
        self.headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        # Whether responses have had a `Starling-Position`. A proxy may remove it from all of them.
        self.sends_positions = False
        self.idle: list[Exchange] = []
        self.busy: set[Exchange] = set()
        self.liveness = Liveness(self.prove, lambda: [exchange.descriptor for exchange in self.busy], self.disconnect)

    def __str__(self) -> str:
        return str(self.address)

    def is_avoided(self) -> bool:
        """Whether the server has fallen silent, and has not answered since."""
        return self.liveness.is_avoided()

    async def connect(self) -> None:
        """Makes sure that a connection is open."""
        self.idle.append(await self.connection())

    async def prove(self) -> None:
        """Probes whether the server is alive."""
        await self.exchange(self.reuse() or await Exchange.open(self.address, self.ip), "GET", "/livez", {}, b"")

    async def ask(self, operation: Operation[Result], place: Place | None = None) -> Result:
        """Sends the operation once. Raises `StarlingError` if the server refuses it."""
        method, path, body = routes.request(operation, place.session if place else 0)
        headers = self.headers
        if place:
            headers = headers | {"Starling-Sequence": str(place.sequence), "Starling-Acknowledged": str(place.acknowledged)}
            if not path.startswith("/v1/sessions/"):
                headers["Starling-Session"] = str(place.session)
        data = b"" if body is None else COMPACT.encode(body).encode()
        response, answer = await self.send(method, path, headers, data)
        if response.status < 300:
            return routes.result(operation, answer, response.headers.get("starling-position", ""))  # type: ignore[no-any-return]
        if answer["code"] == "no-match":
            return routes.nothing(operation)  # type: ignore[no-any-return]
        raise StarlingError(answer["code"], answer["error"], response.retry_after)

    async def send(self, method: str, path: str, headers: dict[str, str], body: bytes) -> tuple[Response, dict[str, Any]]:
        """Sends a request, and returns the response with its decoded JSON."""
        response, text = await self.liveness.during(self.exchange(await self.connection(), method, path, headers, body))
        self.liveness.answered()
        has_position = "starling-position" in response.headers
        if response.status < 300 and self.sends_positions and not has_position:
            raise foreign(response)
        self.sends_positions |= has_position
        return response, decode(response, text)

    async def exchange(self, exchange: Exchange, method: str, path: str, headers: dict[str, str], body: bytes) -> tuple[Response, bytes]:
        """Sends a request, and returns the response with its raw body."""
        self.busy.add(exchange)
        try:
            response = await exchange.ask(method, path, headers, body)
            text = await exchange.body()
        except BaseException:
            exchange.close()
            raise
        finally:
            self.busy.discard(exchange)
        if exchange.is_open and len(self.idle) < IDLE:
            self.idle.append(exchange)
        else:
            exchange.close()
        return response, text

    async def connection(self) -> Exchange:
        """Returns an idle connection, or opens a new one."""
        if exchange := self.reuse():
            return exchange
        return await self.liveness.during(Exchange.open(self.address, self.ip), reached=False)

    def reuse(self) -> Exchange | None:
        """Takes an idle connection, if one is still open."""
        while self.idle:
            if (exchange := self.idle.pop()).is_open:
                return exchange
            exchange.close()
        return None

    async def events(self, space: str, template: Fields, after: str) -> AsyncIterator[Event | str]:
        """Yields the events after a position. From time to time it yields only the position that the stream has reached."""
        exchange = await self.connection()
        self.busy.add(exchange)
        try:
            path = f"/v1/spaces/{quote(space, safe='')}/events?template={quote(json.dumps(template))}&from={after}"
            response = await self.liveness.during(exchange.ask("GET", path, self.headers, b""), SILENCE)
            if response.status >= 300:
                answer = decode(response, await self.liveness.during(exchange.body(), SILENCE))
                raise StarlingError(answer["code"], answer["error"], response.retry_after)
            if not response.headers.get("content-type", EVENTS).startswith(EVENTS):
                raise foreign(response)
            pieces = exchange.pieces()
            text = b""
            while piece := await self.liveness.during(anext(pieces, b""), SILENCE):
                self.liveness.answered()
                *blocks, text = (text + piece).split(b"\n\n")
                for block in blocks:
                    lines = dict(line.split(": ", 1) for line in block.decode().split("\n") if ": " in line)
                    if "data" in lines:
                        yield routes.event(lines["data"])
                    elif "id" in lines:
                        yield lines["id"]
        finally:
            self.busy.discard(exchange)
            exchange.close()

    async def neighbours(self) -> list[Contact]:
        """Returns the cluster's servers.

        Returns none if this address is not the server's own, because the others may then be unreachable.
        """
        answer = (await self.send("GET", "/v1/cluster", self.headers, b""))[1]
        pages = [member["http"] for member in answer.get("members", [])]
        scheme = "https" if self.address.is_secure else "http"
        # Members always have a port, but `authority` omits the scheme's default.
        if not {self.address.authority, f"{self.address.authority}:{self.address.port}"}.intersection(pages):
            return []
        return [Contact(f"{scheme}://{page}", tls_name=self.address.tls_name) for page in pages if page]

    def restart(self) -> None:
        """Forgets the connections of the previous event loop, which the new one cannot use."""
        self.idle, self.busy = [], set()
        self.liveness.restart()

    def disconnect(self) -> None:
        """Closes all idle connections."""
        while self.idle:
            self.idle.pop().close()

    async def close(self) -> None:
        """Closes all idle connections, and stops probing the server."""
        self.liveness.close()
        self.disconnect()


def decode(response: Response, text: bytes) -> dict[str, Any]:
    """Returns the JSON of a response. Raises an error unless it has the form of Starling's results or errors."""
    try:
        answer = json.loads(text or b"{}")
    except ValueError:
        raise foreign(response) from None
    match answer:
        case dict() if response.status < 300:
            return answer
        case {"code": str(code), "error": str(error)} if re.fullmatch("[a-z-]+", code):
            return {"code": code, "error": error}
    raise foreign(response)


def foreign(response: Response) -> Foreign | StarlingError:
    """Returns the error for a response that comes from a proxy or another program."""
    if response.status == 413:
        # The request stays too large, however long the client waits.
        return StarlingError("too-large", "a proxy refuses the request as too large, with status 413")
    seconds = response.retry_after or None
    refused = response.status < 500
    return Foreign(f"it answers {response.status}, but not as a Starling server does", refused and not seconds, retry_after=seconds)
