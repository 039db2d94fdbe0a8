"""Makes the bytes of one connection from a seed: a few pipelined requests, most of them framed in an unusual way."""

import itertools
import random
from dataclasses import dataclass, field

HOST = "starling.example"
TUPLE = b'{"tuple":["every byte of this text must arrive"]}'
# The server finds the tuple only if it has read this body exactly.
QUESTION = TUPLE.replace(b"tuple", b"template")
QUESTION_PATH = "/v1/spaces/framing/count"
CRLF = b"\r\n"

LINE_ENDS = [b"\n", b"\r", b"\r\r\n", b"\n\r", b"\r\n\r", b"\r\n ", b"\r\n\t", b" \r\n", b"\0\r\n", b"\r\0\n", b"\x85", b""]
SPACES = [b"", b"  ", b"\t", b"\x0b", b"\x0c", b"\0", b"\r", b"\n", b"\r\n ", b"\xa0", b"\xc2\xa0", b"\x7f"]
VERSIONS = [b"HTTP/1.0", b"HTTP/1.2", b"HTTP/2.0", b"HTTP/0.9", b"http/1.1", b"HTTP/1.10", b"HTTP/01.1", b"HTTP/1", b"HTTP/1.1 ", b""]
CODINGS = [
    *(b"Chunked", b"CHUNKED", b"identity", b"gzip", b"", b"xchunked", b"chunkedx", b"chunk", b'"chunked"', b"chunked;q=1"),
    *(b"chunked,", b",chunked", b"chunked, chunked", b"gzip, chunked", b"chunked, gzip", b"identity, chunked", b"chun\xe2\x84\xaaed"),
]
EXTENSIONS = [
    *(b";a", b";a=b;c=d", b';a="b;c"', b';a="\\""', b"; a = b", b" ;a", b"\t;a", b" ", b"\t", b";", b";=", b";a=", b";a b", b";\xff"),
    *(b';a="', b';a="\\', b';a="\r\n"', b';a="\n"', b";a\nb", b";a\rb", b";a\0", b";" + b"a" * 5_000),
]
OTHER_FIELDS = [
    *(b"Expect: 100-continue", b"Expect: 100-Continue", b"Expect: 100-continue, x", b"Expect: x", b"TE: trailers", b"Trailer: A"),
    *(b"Upgrade: websocket\r\nConnection: upgrade", b"Upgrade: h2c\r\nConnection: Upgrade, HTTP2-Settings\r\nHTTP2-Settings: "),
    *(b"Connection: close", b"Connection: keep-alive, close", b"Connection: close\r\nConnection: keep-alive", b"Connection: a b"),
    *(b"Connection: Content-Length", b"Connection: Transfer-Encoding", b"Proxy-Connection: keep-alive", b"Upgrade: x"),
    *(b"Host: other.example", b"A", b": b", b"A:", b"A: b\0c", b"A: \xff", b"A\xff: b", b"A: " + b"a" * 7_000, b" ", b"\t"),
]


@dataclass
class Case:
    seed: int
    data: bytes = b""
    # The ids of the ordinary requests at the beginning. Every server must answer these with success.
    ordinary: list[str] = field(default_factory=list)


class RequestWriter:
    """Writes one request. With `oddness`, each place where clients could differ is odd with that probability."""

    def __init__(self, chance: random.Random, name: str, oddness: float) -> None:
        self.chance, self.name, self.oddness = chance, name, oddness

    def is_odd(self, weight: float = 1) -> bool:
        return self.chance.random() < self.oddness * weight

    def vary(self, usual: bytes, others: list[bytes], weight: float = 1) -> bytes:
        return self.chance.choice(others) if self.is_odd(weight) else usual

    def line_end(self) -> bytes:
        return self.vary(CRLF, LINE_ENDS, 0.3)

    def request(self) -> bytes:
        method = self.chance.choice([b"GET", b"HEAD", b"POST", b"POST", b"POST"])
        asks = method == b"POST" and not self.is_odd(2)
        has_body = asks or self.chance.random() < 0.7
        body = QUESTION if asks else plain_request(f"{self.name}-hidden") if has_body else b""
        version = self.vary(b"HTTP/1.1", VERSIONS + [b"HTTP/1.0"] * 10)
        fields, framed = self.framing(body) if has_body else ([], b"")
        if version == b"HTTP/1.0":
            fields.append(self.chance.choice([b"Connection: keep-alive"] * 3 + [b"Proxy-Connection: keep-alive"]))
        if self.is_odd(3):
            fields.append(self.chance.choice(OTHER_FIELDS))
        self.chance.shuffle(fields)
        # The id comes first and stays intact, so that every parser that accepts the request finds it.
        head = self.first_line(method, version) + f"X-Request-Id: {self.name}\r\nHost: {HOST}\r\n".encode()
        head += b"".join(line + self.line_end() for line in [b"Content-Type: application/json", b"Accept: */*", *fields])
        return head + self.line_end() + framed

    def first_line(self, method: bytes, version: bytes) -> bytes:
        path = QUESTION_PATH.encode() if method == b"POST" else b"/livez"
        origins = [b"http://" + HOST.encode(), b"HTTPS://" + HOST.encode() + b":443", b"http://", b"x", HOST.encode() + b":80"]
        target = self.vary(b"", origins) + path + self.vary(b"", [b"?", b"?a b", b"?\xff", b"?\0", b"?\t"], 0.5)
        start = self.vary(b"", [CRLF, CRLF * 2, b"\n", b"\r", b" ", b"\0", b"\xef\xbb\xbf"])
        method = self.vary(method, [method.lower(), b"CONNECT", b"OPTIONS", b"TRACE", b"DELETE"], 0.5)
        return start + method + self.vary(b" ", SPACES, 0.2) + target + self.vary(b" ", SPACES, 0.2) + version + self.line_end()

    def framing(self, body: bytes) -> tuple[list[bytes], bytes]:
        """The fields that announce the body, and the body as it is sent."""
        is_chunked = self.chance.random() < 0.5
        framed = self.chunks(body) if is_chunked else body
        kinds = "T" if is_chunked else "L"
        if self.is_odd(2):
            kinds = self.chance.choice(["", "L", "T", "LT", "LT", "LT", "LL", "TT", "LTT"])
        if kinds == "LT" and self.chance.random() < 0.5:
            # One of the two fields ends the body before this request, and the other one after it.
            framed = b"0\r\n\r\n" + plain_request(f"{self.name}-hidden")
        return [self.length_field(len(framed)) if kind == "L" else self.coding_field() for kind in kinds], framed

    def length_field(self, length: int) -> bytes:
        forms = [b"+%d", b"-%d", b"0%d", b"0" * 30 + b"%d", b"0x%x", b"%d.0", b"%de0", b"%d,", b",%d", b"%d;a", b'"%d"', b"0_%d"]
        wrong = [0, length - 1, length + 1, length + 2, 2**32 + length, 2**63 + length, 2**64 + length]
        others = [form % length for form in forms] + [b"%d" % number for number in wrong]
        others += [b"", b"%d, %d" % (length, length), b"%d, 0" % length, b"0 %d" % length]
        return self.field(b"Content-Length", self.vary(b"%d" % length, others, 3))

    def coding_field(self) -> bytes:
        return self.field(b"Transfer-Encoding", self.vary(b"chunked", CODINGS, 2))

    def field(self, name: bytes, value: bytes) -> bytes:
        name = self.vary(name, [name.lower(), name.upper(), name.replace(b"-", b"_"), name.replace(b"-", b"\r"), name + b"x"])
        before, between, after = (self.vary(b"", SPACES, 0.5) for _ in range(3))
        return before + name + between + b":" + self.vary(b" ", SPACES) + value + after

    def chunks(self, body: bytes) -> bytes:
        cuts = sorted({0, len(body), *(self.chance.randrange(len(body)) for _ in range(self.chance.randrange(3)))})
        parts = [body[start:end] for start, end in itertools.pairwise(cuts)]
        framed = b"".join(self.chunk_line(len(part)) + part + self.vary(CRLF, [*LINE_ENDS, b"ab", b"a\r\n"], 0.5) for part in parts)
        trailers = [b"A: b", b"Content-Length: 5", b"Transfer-Encoding: chunked", b"Connection: close", b"A", b"A: b\r\n c"]
        trailer = self.chance.choice([*trailers, b"GET /livez HTTP/1.1"]) + self.line_end() if self.is_odd(2) else b""
        return framed + self.chunk_line(0) + trailer + self.line_end()

    def chunk_line(self, size: int) -> bytes:
        forms = [b"%X", b"0%x", b"%016x", b"%017x", b"%030x", b"0x%x", b"+%x", b"-%x", b" %x", b"0_%x", b"%xg", b"%x.0"]
        others = [form % size for form in forms] + [b"%x" % (size + more) for more in (1, 2, 2**32, 2**63, 2**64)] + [b""]
        return self.vary(b"%x" % size, others) + self.vary(b"", EXTENSIONS, 1.5) + self.line_end()


def plain_request(name: str, *fields: str) -> bytes:
    return "\r\n".join(["GET /livez HTTP/1.1", f"X-Request-Id: {name}", f"Host: {HOST}", *fields, "", ""]).encode()


def make_case(seed: int) -> Case:
    chance, case = random.Random(seed), Case(seed)
    ordinary_count = chance.choice([0, 0, 1, 2])
    for number in range(ordinary_count + chance.choice([1, 1, 2])):
        name, is_ordinary = f"{seed}-{number}", number < ordinary_count
        case.data += RequestWriter(chance, name, 0 if is_ordinary else chance.choice([0.03, 0.06, 0.15])).request()
        if is_ordinary:
            case.ordinary.append(name)
    # This request shows where the one before it has ended.
    case.data += plain_request(f"{seed}-last", "Connection: close")
    return case
