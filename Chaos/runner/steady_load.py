"""Writes to one server at a steady rate, whether or not earlier writes were answered, and prints a line of JSON for each. Repeats nothing.

usage: steady_load.py ADDRESS WRITES_PER_SECOND BYTES [COUNT]

The variable TOKEN may name the account that writes.
"""

import http.client
import itertools
import json
import os
import sys
import threading
import time

AUTHORIZATION = {"Authorization": f"Bearer {os.environ['TOKEN']}"} if os.environ.get("TOKEN") else {}


def write(address: str, body: bytes) -> None:
    begun, status, pause, error = time.monotonic(), 0, None, "no answer"
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request("POST", "/v1/spaces/steady/tuples", body, {"Content-Type": "application/json", **AUTHORIZATION})
        answer = connection.getresponse()
        status, pause = answer.status, answer.getheader("Retry-After")
        error = "" if status == 201 else answer.read().decode(errors="replace").strip()
    except (OSError, http.client.HTTPException):
        pass  # The status 0 says that no answer came.
    finally:
        connection.close()
    line = json.dumps({"begun": begun, "ended": time.monotonic(), "status": status, "retry_after": pause, "error": error})
    # One system call, because other threads and processes append to the same file.
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def main() -> None:
    address, rate, size = sys.argv[1], float(sys.argv[2]), int(sys.argv[3])
    # The lease keeps the tuples from filling the memory.
    body = json.dumps({"tuple": ["x" * size], "lease": 1}).encode()
    begun = time.monotonic()
    for number in range(int(sys.argv[4])) if sys.argv[4:] else itertools.count():
        time.sleep(max(0.0, begun + number / rate - time.monotonic()))
        threading.Thread(target=write, args=(address, body)).start()


if __name__ == "__main__":
    main()
