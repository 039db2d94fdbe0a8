"""Writes and deletes tuples that move to disk, until its input ends. Then compares each server with what was acknowledged, and prints JSON.

usage: post_load.py SECONDS ADDRESS...
"""

import http.client
import json
import random
import select
import sys
import time
from typing import Any

TEXT = "x" * 4000
# The posts of a run, which are spread over its seconds.
# Their idempotency keys stay in memory, with the replies of the takes: about 5 of the 8 MiB.
POSTS = 4000
# How long a request is repeated until its outcome is known.
PATIENCE = 180


def ask(addresses: list[str], route: str, body: dict[str, Any], key: str | None = None) -> dict[str, Any]:
    """Repeats a request at the servers until one answers for certain."""
    headers = {"Content-Type": "application/json"} | ({"Idempotency-Key": key} if key else {})
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        connection = http.client.HTTPConnection(random.choice(addresses), timeout=5)
        try:
            connection.request("POST", f"/v1/spaces/relations/{route}", json.dumps(body), headers)
            response = connection.getresponse()
            if response.status < 500:
                answer: dict[str, Any] = json.loads(response.read())
                return answer
        except (OSError, http.client.HTTPException):
            pass  # The next attempt asks again.
        finally:
            connection.close()
        time.sleep(0.05)
    sys.exit(f"no server has answered {route} within {PATIENCE} s")


def numbers(address: str) -> list[int]:
    """The numbers of a server's tuples that have the right text, in their order."""
    found: list[int] = []
    request: dict[str, Any] = {"template": ["details", "ann", None, None], "limit": 500}
    while True:
        page = ask([address], "read-all", request)
        found += [one["tuple"][2] for one in page["tuples"] if one["tuple"][3] == TEXT]
        if not page["more"]:
            return found
        request["after"] = page["next"]


def main() -> None:
    seconds, addresses = float(sys.argv[1]), sys.argv[2:]
    began = time.monotonic()
    kept: list[int] = []
    problems: list[str] = []
    written = 0
    while True:
        pause = max(0.0, began + seconds * written / POSTS - time.monotonic()) if written < POSTS else None
        if select.select([sys.stdin], [], [], pause)[0]:
            break
        written += 1
        if "id" not in (answer := ask(addresses, "tuples", {"tuple": ["details", "ann", written, TEXT]}, f"write {written}")):
            problems.append(f"post {written} was refused: {answer}")
            continue
        kept.append(written)
        if written % 5 == 0:
            number = kept.pop(random.randrange(len(kept)))
            if "tuple" not in (answer := ask(addresses, "take", {"template": ["details", None, number, None]}, f"take {number}")):
                problems.append(f"post {number} was not found: {answer}")
    for address in addresses:
        if (found := numbers(address)) != kept:
            problems.append(f"{address} has {len(found)} posts instead of {len(kept)}; these differ: {sorted({*found} ^ {*kept})[:10]}")
    print(json.dumps({"written": written, "problems": problems}))


if __name__ == "__main__":
    main()
