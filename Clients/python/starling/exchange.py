"""A minimal HTTP/1.1 client for asyncio, with only the features that Starling's API needs."""

import asyncio
import ssl
from collections.abc import AsyncIterator, Mapping
from typing import NamedTuple, Self
from urllib.parse import urlsplit

from .errors import Foreign, Unreachable

CONNECTING = 6.0
# The maximum length of a line. An event may hold a tuple of 1 MiB, which is longer as JSON.
LINE = 16 << 20


class Address(NamedTuple):
    """The HTTP address of a server."""

    host: str
    port: int
    is_secure: bool
    # The path prefix, if a proxy serves the API below one.
    path: str = ""
    # The name for which the certificate must be valid, if it is not the host.
    tls_name: str = ""

    @classmethod
    def read(cls, text: str) -> Self:
        """Parses HOST:PORT or an HTTP URL. Raises ValueError for anything else."""
        parts = urlsplit(text if "://" in text else f"http://{text}")
        port = parts.port or {"http": 80, "https": 443}.get(parts.scheme)
        if (
            parts.scheme not in ("http", "https")
            or not port
            or not parts.hostname
            or parts.query
            or parts.fragment
            or parts.username
            or not ("://" in text or parts.port)
        ):
            raise ValueError(f"'{text}' is not the address of a server, such as 127.0.0.1:7480 or https://starling.example")
        return cls(parts.hostname, port, parts.scheme == "https", parts.path.rstrip("/"))

    @property
    def authority(self) -> str:
        """The value of the Host header."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return host if self.port == (443 if self.is_secure else 80) else f"{host}:{self.port}"

    def __str__(self) -> str:
        return f"http{'s' if self.is_secure else ''}://{self.authority}{self.path}"


class Response(NamedTuple):
    """The status and headers of a response. Its body is read from the connection."""

    status: int
    headers: Mapping[str, str]

    @property
    def retry_after(self) -> float:
        """The seconds of `Retry-After`, or 0. Starling never sends a date."""
        seconds = self.headers.get("retry-after", "")
        return float(seconds) if seconds.isascii() and seconds.isdigit() else 0.0


class Exchange:
    """One connection, for one request at a time. Its methods raise `Unreachable` if the connection fails."""

    def __init__(self, address: Address, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.address, self.reader, self.writer = address, reader, writer
        self.response = Response(0, {})
        self.descriptor: int = writer.get_extra_info("socket").fileno()

    @classmethod
    async def open(cls, address: Address, ip: str) -> Self:
        """Connects to one IP address of the host, with a timeout."""
        name = (address.tls_name or address.host) if address.is_secure else None
        secure = ssl.create_default_context() if address.is_secure else None
        try:
            async with asyncio.timeout(CONNECTING):
                return cls(address, *await asyncio.open_connection(ip, address.port, ssl=secure, server_hostname=name, limit=LINE))
        except TimeoutError:
            raise Unreachable("it does not accept a connection", reached=False) from None
        except ssl.SSLError as error:
            raise Foreign(f"no secure connection can be made: {error.reason or error}", refused=True, reached=False) from None
        except OSError as error:
            raise Unreachable(error.strerror or str(error), reached=False) from None

    async def ask(self, method: str, path: str, headers: Mapping[str, str], body: bytes) -> Response:
        """Sends a request, and returns the status and headers of the response."""
        fields = {"Host": self.address.authority, "Content-Length": str(len(body)), **headers}
        lines = [f"{method} {self.address.path}{path} HTTP/1.1", *(f"{name}: {value}" for name, value in fields.items())]
        try:
            self.writer.write("\r\n".join([*lines, "", ""]).encode() + body)
            await self.writer.drain()
            await self.begin()
            version, status = (await self.line()).split(" ")[:2]
            # `begin` has consumed the first letter. HTTP/1.0 closes the connection after each request unless a header says otherwise.
            answered = {"connection": "close"} if version == "TTP/1.0" else {}
            while line := await self.line():
                name, _, value = line.partition(":")
                answered[name.lower()] = value.strip()
            self.response = Response(int(status), answered)
        except ValueError:
            raise Foreign("its response is not valid HTTP", refused=True) from None
        except OSError as error:
            raise Unreachable(error.strerror or str(error)) from None
        return self.response

    async def begin(self) -> None:
        """Checks by its first byte that the response is HTTP, because ports are easily confused."""
        match await self.reader.read(1):
            case b"":
                raise Unreachable("it closed the connection")
            case b"H":
                return
            case b"\x15":
                raise Foreign("it speaks TLS there: name its https address", refused=True)
        raise Foreign("it does not speak HTTP there; most servers do at port 7480", refused=True)

    async def line(self) -> str:
        """Reads a line, and strips its line ending."""
        try:
            line = await self.reader.readuntil(b"\n")
        except asyncio.IncompleteReadError:
            raise Unreachable("it closed the connection during the response") from None
        except asyncio.LimitOverrunError:
            raise Unreachable("it sent a line that is too long") from None
        return line.rstrip(b"\r\n").decode("utf-8", "replace")

    async def body(self) -> bytes:
        """Reads the whole body. After that the connection can be reused."""
        return b"".join([piece async for piece in self.pieces()])

    async def pieces(self) -> AsyncIterator[bytes]:
        """Yields the body in pieces as they arrive."""
        headers = self.response.headers
        try:
            if headers.get("transfer-encoding", "").lower() == "chunked":
                while size := int((await self.line()).partition(";")[0], 16):
                    yield await self.reader.readexactly(size)
                    await self.line()
                while await self.line():
                    pass
            elif "content-length" in headers:
                if length := int(headers["content-length"]):
                    yield await self.reader.readexactly(length)
            elif self.response.status not in (204, 304):
                # Some proxies end a body by closing the connection.
                while piece := await self.reader.read(1 << 16):
                    yield piece
        except ValueError:
            raise Foreign("its response is not valid HTTP", refused=True) from None
        except asyncio.IncompleteReadError:
            raise Unreachable("it closed the connection during the response") from None
        except OSError as error:
            raise Unreachable(error.strerror or str(error)) from None

    @property
    def is_open(self) -> bool:
        """Whether the connection seems usable for another request."""
        return not self.writer.is_closing() and not self.reader.at_eof() and self.response.headers.get("connection") != "close"

    def close(self) -> None:
        """Closes the connection and drops unsent data, so that an abandoned request does not compete with its retry."""
        self.writer.transport.abort()
