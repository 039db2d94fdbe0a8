"""script/bench first-clients: the XML-RPC door, against the first platform's in Ruby."""

import argparse
import datetime
import shlex
import socket
import statistics
import sys
import time
import xmlrpc.client
from collections.abc import Sequence
from pathlib import Path

import bars
import machine
import report
import wrk
from cluster import Cluster
from failure import Failure
from options import add_usual, positive
from processes import Process, Processes, Say, wait_until
from report import Figure, exit_status, figures_table, footer, missed_rows, table, write_files
from servers import free_ports

DESCRIPTION = """Measures calls by XML-RPC: a tuple written and taken again, by turns, through an adaptor of three Starling servers and
through one in Ruby before a Rinda tuplespace, in turn; and what a blocked `_in` costs in memory. Takes about two minutes."""
PLACE = "Benchmarks/first-clients"
RUBY, RUBY_DRB = "ruby", "ruby, over DRb"
LEAST, MOST_BYTES = 10, 8 * 1024


class Page(report.Page):
    others: float
    connections: int
    blocked: int
    rates: dict[str, list[float]]  # by system
    memory: dict[str, float]  # bytes a blocked call, by process


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench first-clients", description=DESCRIPTION)
    add = parser.add_argument
    add("--connections", type=positive(int), default=32, help="clients at once, each with one call outstanding (32)")
    add("--seconds", type=positive(int), default=5, help="how long a run lasts (5)")
    add("--repeats", type=positive(int), default=5, help="repetitions, the systems in turn (5)")
    add("--blocked", type=positive(int), default=1_000, help="calls of _in that wait at once (1000)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "first-clients")
    return parser.parse_args(arguments)


def adaptor_of(options: argparse.Namespace, processes: Processes, cluster: Cluster, port: int) -> Process:
    """Starts Alice's adaptor."""
    return processes.start(
        [
            options.starling,
            "adaptor",
            "--name",
            "alice",
            "--listen",
            f"127.0.0.1:{port}",
            "--servers",
            ",".join(cluster.client_addresses()),
            "--client-file",
            f"{cluster.directory}/client.json",
        ],
        cluster.directory / "adaptor.log",
    )


def rubies(processes: Processes, work: Path, base: int) -> tuple[list[Process], dict[str, int]]:
    """Starts the Ruby adaptors at ports from `base` on; ports by system."""
    started = [processes.start(["ruby", f"{PLACE}/tuplespace.rb", str(base)], work / "tuplespace.log")]
    time.sleep(1)
    for arguments in ([base + 1], [base + 2, base]):
        started.append(processes.start(["ruby", f"{PLACE}/adaptor.rb", *map(str, arguments)], work / "adaptor.log"))
    return started, {RUBY: base + 1, RUBY_DRB: base + 2}


def answers(port: int) -> bool:
    """Whether an adaptor gives back what it was given."""
    try:
        space = xmlrpc.client.ServerProxy(f"http://127.0.0.1:{port}", allow_none=True)
        space._out(["ready", port])
        return bool(space._inp(["ready", None]) == ["ready", port])
    except (OSError, xmlrpc.client.Error):
        return False


def rate(options: argparse.Namespace, processes: Processes, port: int) -> float:
    """Calls a second."""
    return wrk.run(processes, f"http://127.0.0.1:{port}/", f"{PLACE}/calls.lua", options.connections, options.seconds)[0]


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    cluster = Cluster(options.starling, processes, work / "starling", say)
    cluster.start()
    cluster.wait_ready()
    port = free_ports()
    adaptor = adaptor_of(options, processes, cluster, port)
    started, ports = rubies(processes, work, port + 1)
    ports = {"starling": port, **ports}
    wait_until(lambda: all(answers(port) for port in ports.values()), [adaptor, *started], "the adaptors answer")
    others = machine.BusyShare(processes.core_seconds)
    rates: dict[str, list[float]] = {system: [] for system in ports}
    for repeat in range(options.repeats):
        for system, port in ports.items():
            rates[system].append(rate(options, processes, port))
            say(f"[{repeat + 1}/{options.repeats}] {system:14} {rates[system][-1]:10,.0f} calls a second")
    memory = blocked(options, cluster, adaptor, ports["starling"])
    say(
        f"{options.blocked:,} blocked calls of _in: {memory['adaptor']:,.0f} bytes each in the adaptor, {memory['server']:,.0f} in a server"
    )
    page: Page = {
        "title": "Calls by XML-RPC",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "others": round(others.read(), 3),
        "connections": options.connections,
        "blocked": options.blocked,
        "versions": versions(processes),
        "rates": rates,
        "memory": memory,
    }
    say(f"written: {write(page, options.out)}")
    return exit_status(misses(page), options.require)


# ---- Memory


def call(method: str, *fields: str) -> bytes:
    values = "".join(f"<value><string>{field}</string></value>" for field in fields)
    seconds = "<param><value><nil/></value></param>" if method == "_in" else ""
    body = (
        f"<methodCall><methodName>{method}</methodName><params><param><value><array><data>{values}</data></array></value></param>"
        f"{seconds}</params></methodCall>"
    )
    return f"POST / HTTP/1.1\r\nHost: x\r\nContent-Type: text/xml\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def private_bytes(pid: int) -> int:
    with Path(f"/proc/{pid}/smaps_rollup").open() as file:
        return sum(int(line.split()[1]) * 1024 for line in file if line.startswith("Private_"))


def blocked(options: argparse.Namespace, cluster: Cluster, adaptor: Process, port: int) -> dict[str, float]:
    """What a connection costs more while an `_in` waits on it: bytes in the adaptor, and in the server that has most."""
    servers = [server.pid for server in cluster.servers.values()]

    def settled() -> tuple[int, list[int]]:
        time.sleep(2)
        return private_bytes(adaptor.pid), [private_bytes(pid) for pid in servers]

    connections = [socket.create_connection(("127.0.0.1", port)) for _ in range(options.blocked)]
    try:
        for connection in connections:
            connection.sendall(call("_rdp", "nothing"))
            if b"200 OK" not in connection.recv(65536):
                raise Failure("an adaptor does not answer")
        idle = settled()
        for number, connection in enumerate(connections):
            connection.sendall(call("_in", "wanted", str(number)))
        cluster.wait(lambda: cluster.metrics("a").get("starling_waiters", 0) == options.blocked, f"{options.blocked:,} calls wait")
        waiting = settled()
    finally:
        for connection in connections:
            connection.close()
    cluster.wait(lambda: cluster.metrics("a").get("starling_waiters", 0) == 0, "nobody waits")
    return {
        "adaptor": (waiting[0] - idle[0]) / options.blocked,
        "server": max(after - before for before, after in zip(idle[1], waiting[1], strict=True)) / options.blocked,
    }


# ---- The page


def versions(processes: Processes) -> dict[str, str]:
    find = "print %w[xmlrpc webrick].map { |name| name + ' ' + Gem::Specification.find_by_name(name).version.to_s }.join(', ')"
    return {
        "starling": processes.run(["git", "describe", "--always", "--dirty"], 10).strip(),
        "Ruby": processes.run(["ruby", "--version"], 10).strip(),
        "gems": processes.run(["ruby", "-e", find], 10).strip(),
    }


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met)."""
    rates, memory = page["rates"], page["memory"]["adaptor"]
    ratio = statistics.median(a / b for a, b in zip(rates["starling"], rates[RUBY_DRB], strict=True))
    return [
        (f"calls a second, to {RUBY_DRB}", f"{ratio:.1f} times", f"at least {LEAST} times", ratio >= LEAST),
        (
            "memory of a blocked `_in` beyond an idle connection, in the adaptor",
            f"{memory:,.0f} bytes",
            f"under {MOST_BYTES:,} bytes",
            memory < MOST_BYTES,
        ),
    ]


def misses(page: Page) -> list[str]:
    return missed_rows(figures(page))


def markdown(page: Page, image: str) -> str:
    rows = [
        (system, bars.figure(statistics.median(values)), f"{bars.figure(min(values))}–{bars.figure(max(values))}")
        for system, values in page["rates"].items()
    ]
    lines = [
        f"# {page['title']}",
        "",
        f"{page['date']}. Medians of {len(page['rates']['starling'])} repetitions, the systems in turn; a "
        "ratio is the median of the repetitions' ratios.",
        "",
    ]
    if page["others"] > 0.1:
        lines += [f"**Something else used {100 * page['others']:.0f} % of the machine during this run.**", ""]
    return "\n".join(
        [
            *lines,
            *figures_table(figures(page)),
            "",
            f"![Calls a second]({image})",
            "",
            f"{page['connections']} clients write a tuple of 10, 10 and 44 bytes and take it again, by turns. *starling* is an adaptor "
            "before three "
            "servers: each call is on the disks of two before it is answered. *ruby, over DRb* is what the platform had: an adaptor of "
            "`xmlrpc/server` "
            "before a `Rinda::TupleSpace` in another process, one copy in memory; *ruby* has both in one process, and so saves the way "
            "between them.",
            "",
            *table(("system", "calls a second", "lowest–highest"), rows),
            "",
            f"Memory: private bytes of the adaptor's process and of a server, with {page['blocked']:,} connections on which an `_in` "
            "waits, less those with as "
            f"many that are idle, a connection. The waiter itself costs each server {page['memory']['server']:,.0f} bytes.",
            "",
            *footer(page),
        ]
    )


def write(page: Page, directory: str) -> Path:
    rows = [("calls", system, statistics.median(values), min(values), max(values)) for system, values in page["rates"].items()]
    image = bars.plot(f"Calls by XML-RPC, {page['date']}", "calls a second", rows)
    return write_files(page, directory, lambda name: markdown(page, name), image)
