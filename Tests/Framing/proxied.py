"""Sends the cases through a proxy. Starling must handle only requests that the proxy has found, and each response must reach its own.

Many clients are connected at once, so the proxy sends their requests over the same connections to Starling.
"""

import contextlib
import os
import subprocess
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cases import Case, make_case
from direct import PLANTED_FAULTS, replacing
from proxies import Caddy, Nginx, Proxy
from relay import Change, relay
from responses import Response, read_responses
from server import TIMEOUT, Starling, client_address

CLIENTS = 16
# A proxy waits for the rest of an incomplete request. Once its ordinary requests are answered, a client waits only this many seconds.
SILENCE = 1
HIDDEN, MISDIRECTED = "Starling handles a request that the proxy has not found", "a response goes to the wrong request"
# Each fault, with the rule that it must break.
FAULTS = {
    "ignores the length of a GET": (PLANTED_FAULTS["ignores the length of a GET"], HIDDEN),
    "answers a request with the response to the previous one": (
        replacing(rb"(?s)\A(HTTP/1.*?Request-Id: \d+)-1\r", rb"\1-0\r"),
        MISDIRECTED,
    ),
}
FAULT_SEEDS = range(100)


@dataclass
class Trial:
    """What the clients, the proxy and Starling have seen."""

    responses: list[tuple[Case, list[Response]]]
    found: dict[str, list[str | None]]
    handled: list[str]

    def disagreements(self) -> Iterator[str]:
        names = [name for names in self.found.values() for name in names]
        # Starling makes up an id for a request that has none. Ids of the cases have a hyphen.
        unnamed = [name for name in self.handled if "-" not in name]
        if len(unnamed) > names.count(None):
            yield f"{HIDDEN}: {len(unnamed)} have no id, and only {names.count(None)} at the proxy"
        for name in sorted(set(self.handled) - set(names) - set(unnamed)):
            yield f"{HIDDEN}: {name}\n  sent: {make_case(int(name.partition('-')[0])).data!r}"
        handled = set(self.handled)
        for case, responses in self.responses:
            found = self.found.get(client_address(case.seed), [])
            details = f"seed {case.seed}\n  sent: {case.data!r}\n  the proxy: {found}\n  responses: {responses}"
            named = [(index, response.name) for index, response in enumerate(responses) if response.name]
            if any(found[index : index + 1] != [name if "-" in name else None] for index, name in named):
                yield f"{MISDIRECTED}: {details}"
            elif any(name not in handled for _, name in named):
                yield f"Starling's log lacks a request: {details}"
            elif [response.name for response in responses[: len(case.ordinary)] if response.is_success] != case.ordinary:
                yield f"an ordinary request fails: {details}"


def converse(proxy: Proxy, case: Case) -> tuple[Case, list[Response]]:
    """The client does not close its sending half, because a proxy would then drop its requests."""
    received = b""
    with proxy.connect(client_address(case.seed)) as connection, contextlib.suppress(OSError):
        connection.sendall(case.data)
        while True:
            connection.settimeout(TIMEOUT if len(read_responses(received)[0]) < len(case.ordinary) else SILENCE)
            if not (more := connection.recv(1 << 16)):
                break
            received += more
    return case, read_responses(received)[0]


def try_cases(program: str, parent: Path, kind: type[Proxy], seeds: range, fault: Change | None = None) -> Trial:
    folder = Path(tempfile.mkdtemp(dir=parent))
    starling, proxy = Starling(program, folder), kind(folder)
    way = relay(starling.port, fault) if fault else contextlib.nullcontext(starling.port)
    with starling.running(), way as port, proxy.running(port), ThreadPoolExecutor(CLIENTS) as clients:
        responses = list(clients.map(lambda seed: converse(proxy, make_case(seed)), seeds))
    return Trial(responses, proxy.found_requests(), starling.handled_requests())


def check(program: str, folder: Path, seeds: range) -> list[str]:
    """Prints what was tried, and returns the failures."""
    if os.getpid() != 1:
        raise RuntimeError("start this check with Tests/Framing/run, which gives it a network of its own")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    failures = []
    for kind in (Nginx, Caddy):
        trial = try_cases(program, folder, kind, seeds)
        failures += [f"{kind.name}: {problem}" for problem in trial.disagreements()]
        found = sum(map(len, trial.found.values()))
        print(f"{kind.name}: {len(seeds)} connections; it found {found} requests, and Starling handled {len(trial.handled)}")
        for name, (fault, rule) in FAULTS.items():
            problems = try_cases(program, folder, kind, FAULT_SEEDS, fault).disagreements()
            if count := sum(problem.startswith(rule) for problem in problems):
                print(f"  {count} findings in {len(FAULT_SEEDS)} connections show a server that {name}")
            else:
                failures.append(f"{kind.name}: no seed finds a server that {name}")
    return failures
