"""Sends the cases straight to Starling, which must find the same requests as h11, or refuse one and close the connection."""

import contextlib
import random
import re
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

from cases import Case, make_case
from reference import Request, find_requests
from responses import Response, read_responses
from server import TIMEOUT, Starling, client_address


def replacing(pattern: bytes, replacement: bytes) -> Callable[[bytes], bytes]:
    return lambda data: re.sub(pattern, replacement, data)


# Starling gets the changed bytes, and h11 the original ones. So Starling behaves as if its parser had the fault.
PLANTED_FAULTS = {
    "ignores the length of a GET": replacing(rb"(GET [^\r]*\r\n(?:[^\r]+\r\n)*?)Content-Length", rb"\1Ignored"),
    "prefers the length to chunks": replacing(rb"(Content-Length: \d+\r\n)Transfer-Encoding", rb"\1Ignored"),
    "allows white space before a colon": replacing(rb"(Length|Encoding)[ \t]+:", rb"\1:"),
    "allows a sign before a length": replacing(rb"Length: [+-]", b"Length: "),
    "finds chunked within other codings": replacing(rb"Encoding: [^\r]*chunked[^\r]*", b"Encoding: chunked"),
    "ends a line at a bare CR": replacing(rb"\r(?!\n)", b"\r\n"),
    "allows 0x before a chunk's size": replacing(rb"\r\n0x", b"\r\n"),
    "ignores Connection: close": replacing(rb"Connection: close", b"Ignored: close"),
    "refuses all chunks": replacing(rb"chunked", b"unknown"),
}
# The search for a planted fault ends after this many seeds.
SEARCHED_SEEDS = 20_000


def converse(port: int, seed: int, data: bytes) -> bytes:
    """Sends the bytes in up to three pieces, closes the sending half, and returns all that arrives until the server closes."""
    chance = random.Random(seed)
    cuts = sorted(chance.randrange(len(data)) for _ in range(chance.randrange(3)))
    received = b""
    with socket.create_connection(("127.0.0.1", port), TIMEOUT, (client_address(seed), 0)) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # The server may have refused a request and closed already.
        with contextlib.suppress(OSError):
            for start, end in zip([0, *cuts], [*cuts, len(data)], strict=True):
                time.sleep(0.001 if start else 0)
                connection.sendall(data[start:end])
            connection.shutdown(socket.SHUT_WR)
        with contextlib.suppress(ConnectionResetError):
            while more := connection.recv(1 << 16):
                received += more
    return received


def disagreements(case: Case, requests: list[Request], responses: list[Response]) -> Iterator[str]:
    for index, response in enumerate(responses):
        request = requests[index] if index < len(requests) else None
        if response.closes and index + 1 < len(responses):
            yield "a response follows the one that announces the end"
        if response.name is None:
            if response.status != 400 or not response.closes:
                yield "a refusal does not close the connection"
        elif request is None or request.name not in (None, response.name):
            yield f"Starling finds the request {response.name}, and h11 does not"
        elif response.is_success and not request.deserves_success():
            yield f"Starling accepts the body or the method of {response.name}, and h11 finds another"
        elif request.body and request.deserves_success() and response.status == 400 and not response.closes:
            yield f"Starling finds another body in {response.name}"
        elif (request.method == b"HEAD") == bool(response.body):
            yield f"the response to {response.name} does not fit its method"
    if [response.name for response in responses[: len(case.ordinary)] if response.is_success] != case.ordinary:
        yield "an ordinary request fails"


def judge(port: int, case: Case, data: bytes) -> tuple[str | None, str]:
    """The report of a disagreement, if there is one, and a word for the outcome."""
    requests = find_requests(case.data)
    responses, rest = read_responses(converse(port, case.seed, data))
    problem = f"these bytes are no response: {rest!r}" if rest else next(disagreements(case, requests, responses), None)
    names = [request.name for request in requests]
    report = problem and f"seed {case.seed}: {problem}\n  sent: {case.data!r}\n  h11: {names}\n  Starling: {responses}"
    is_same = [response.name for response in responses if response.name] == names
    is_complete = is_same and names[-1:] == [f"{case.seed}-last"]
    return report, "parsed to the end" if is_complete else "ended at the same request" if is_same else "ended earlier by Starling"


def find_fault(port: int, distort: Callable[[bytes], bytes]) -> int | None:
    """The first seed that fails with the fault, and passes without it."""
    for case in map(make_case, range(SEARCHED_SEEDS)):
        data = distort(case.data)
        if data != case.data and judge(port, case, data)[0] and not judge(port, case, case.data)[0]:
            return case.seed
    return None


def check(program: str, folder: Path, seeds: range) -> list[str]:
    """Prints what was tried, and returns the failures."""
    starling = Starling(program, folder)
    with starling.running():
        results = [judge(starling.port, case, case.data) for case in map(make_case, seeds)]
        failures = [report for report, _ in results if report]
        outcomes = Counter(outcome for _, outcome in results)
        print(f"h11: {len(seeds)} connections; " + ", ".join(f"{count} {outcome}" for outcome, count in outcomes.most_common()))
        for name, distort in PLANTED_FAULTS.items():
            if (seed := find_fault(starling.port, distort)) is None:
                failures.append(f"no seed finds a parser that {name}")
            else:
                print(f"  seed {seed} finds a parser that {name}")
    return failures
