"""Takes all free descriptors from a running process, and gives them back."""

import contextlib
import itertools
import resource
import time
from collections.abc import Iterator, Sequence

from connections import Connection, Port

from processes import Process, until

SHORTAGE_SECONDS = 6
# A process that spins gets much more than this share of a core, even on a busy machine.
SHARE = 0.05
# The process can accept this many of the clients.
FREE_DESCRIPTORS = 3
CLIENTS = 20
REQUEST = b"GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"


@contextlib.contextmanager
def few_descriptors(process: Process) -> Iterator[None]:
    """A server that starts with a low limit accepts fewer connections, and keeps a reserve. So this lowers the limit while it runs."""
    used = {int(entry.name) for entry in (process.folder / "fd").iterdir()}
    free = (number for number in itertools.count() if number not in used)
    limit = next(itertools.islice(free, FREE_DESCRIPTORS, None))
    usual = resource.prlimit(process.child.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(process.child.pid, resource.RLIMIT_NOFILE, (limit, usual[1]))
    yield
    resource.prlimit(process.child.pid, resource.RLIMIT_NOFILE, usual)


def check_shortage(ports: list[Port], silent: Sequence[Port] = ()) -> None:
    """The ports belong to one process, and the peers' port is the last. `silent` has its ports of ZeroMQ."""
    process = ports[0].process
    start = len(process.child.output())

    def counts(sentence: str) -> list[int]:
        return [process.child.output()[start:].count(sentence.format(port.number)) for port in ports]

    complaint, recovery, once = (
        "new connections wait at port {}: Too many open files",
        "port {} accepts new connections again",
        [1] * len(ports),
    )
    with few_descriptors(process):
        crowd = [Connection(port) for port in ports for _ in range(CLIENTS)]
        until(f"{process.name} reports the shortage at each port", lambda: all(counts(complaint)))
        native = [Connection(port) for port in silent for _ in range(CLIENTS)]
        before = process.child.processor_seconds()
        # Each client that leaves frees a descriptor for a moment. That is no recovery.
        for connection in crowd[:SHORTAGE_SECONDS]:
            connection.close()
            time.sleep(1)
        process.child.require_alive()
        share = (process.child.processor_seconds() - before) / SHORTAGE_SECONDS
        assert share < SHARE, f"{process.name} uses {share:.0%} of a core without descriptors"
        assert not any(counts(recovery)), process.child.output()
        waiting = [Connection(port) for port in ports]
    # The peers' port comes first, because it gives a client only two seconds.
    for connection in reversed(waiting):
        connection.secure()
        connection.socket.sendall(REQUEST)
        connection.read_until(b"HTTP/1.1 ")
    for connection in native:
        assert connection.socket.recv(1) == b"\xff", "ZeroMQ does not greet a client that has waited"
    for connection in waiting + crowd + native:
        connection.socket.close()
    until(f"{process.name} reports the recovery at each port", lambda: all(counts(recovery)))
    assert counts(complaint) == once and counts(recovery) == once, process.child.output()
    print(f"{process.name}, without descriptors: {share:.1%} of a core; it said so once at each port, and recovered", flush=True)
