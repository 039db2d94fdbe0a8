"""The clients of script/bench costly: one who repeats costly requests, and those who measure the effect."""

import contextlib
import http.client
import itertools
import json
import math
import re
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor

# Seconds after which a request counts as unanswered.
PATIENCE = 10
SUCCESS, NO_RESPONSE = "ok", "no response"
BROKEN = (OSError, http.client.HTTPException)


class Caller:
    """A member or a visitor, who sends requests to the servers in turn. Several threads may use it."""

    def __init__(self, ports: Sequence[int], name: str = "", token: str | None = None, address: str = "127.0.0.1") -> None:
        self.ports, self.name, self.token, self.address = itertools.cycle(ports), name, token, address
        self.outcomes: list[str] = []

    def begin(self, path: str, body: object = None, timeout: float = PATIENCE) -> http.client.HTTPConnection:
        """Sends a request without waiting for its response. `finish` reports any error."""
        connection = http.client.HTTPConnection("127.0.0.1", next(self.ports), timeout, (self.address, 0))
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        with contextlib.suppress(*BROKEN):
            if body is None:
                connection.request("GET", path, headers=headers)
            else:
                connection.request("POST", path, json.dumps(body), headers | {"Content-Type": "application/json"})
        return connection

    def finish(self, *connections: http.client.HTTPConnection) -> bytes | None:
        """Notes the outcomes, all within one timeout. Returns the last body if that request succeeded."""
        began, result = time.monotonic(), None
        for connection in connections:
            name, body = NO_RESPONSE, b""
            with contextlib.closing(connection), contextlib.suppress(*BROKEN):
                if connection.sock:
                    connection.sock.settimeout(max(0.001, began + (connection.timeout or 0) - time.monotonic()))
                    response = connection.getresponse()
                    body = response.read()
                    name = outcome(response.status, body)
            self.outcomes.append(name)
            result = body if name == SUCCESS else None
        return result

    def send(self, path: str, body: object = None, timeout: float = PATIENCE) -> bytes | None:
        return self.finish(self.begin(path, body, timeout))


def outcome(status: int, body: bytes) -> str:
    """An error's code, or its status if it has no code."""
    if status < 300:
        return SUCCESS
    code = re.search(rb'"code":"([a-z-]+)"', body)
    return code[1].decode() if code else str(status)


def steadily(request: Callable[[int], bytes | None], rate: float, seconds: float) -> list[float]:
    """Begins requests at a fixed rate, even while earlier ones wait, so that a pause counts for every request that it delays.

    Returns the seconds of each request from the moment when it was due, or infinity if it failed."""

    def timed(number: int, due: float) -> float:
        return math.inf if request(number) is None else time.monotonic() - due

    began, results = time.monotonic(), []
    with ThreadPoolExecutor(math.ceil(rate * (PATIENCE + 1))) as pool:
        for number in range(math.ceil(rate * seconds)):
            due = began + number / rate
            # This keeps the rate.
            time.sleep(max(0, due - time.monotonic()))
            results.append(pool.submit(timed, number, due))
    return [result.result() for result in results]
