"""script/bench pictures: what gigabytes of pictures cost the servers in memory, and other writers in time."""

import argparse
import datetime
import math
import shlex
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import TypedDict

import machine
import report
from animation import Animation
from cluster import Cluster
from failure import Failure
from microblog import account
from options import add_usual, positive
from processes import Processes, Say
from report import Figure, exit_status, missed_rows
from samples import Samples
from servers import NAMES
from servers.forms import MULTIPART, multipart
from servers.server import request

DESCRIPTION = """Uploads animated GIFs of nearly 16 MiB, each different, to three servers in turn, while somebody writes tuples over HTTP
at a steady pace. Compares each server's private memory and the time of those writes with before. The disk needs three times as much room
as there are pictures."""
MOST_MEGABYTES, MOST_TIMES = 100, 1.2
WARM_UP, SETTLE = 5.0, 10.0  # seconds
PARTS = ("before", "meanwhile", "afterwards")


class Memory(TypedDict):
    """Bytes of one server."""

    before: int
    highest: int
    afterwards: int


class Page(report.Page):
    gigabytes: float
    uploads: int
    seconds: float
    pace: float  # megabytes a second; 0: without pause
    others: float
    memory: dict[str, Memory]
    writes: dict[str, dict[str, float]]  # by part


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench pictures", description=DESCRIPTION)
    add = parser.add_argument
    add("--gigabytes", type=positive(float), default=10.0, help="of pictures (10)")
    add("--pace", type=float, default=0.0, metavar="MB", help="megabytes a second, at most (0: one after another without pause)")
    add("--writes", type=positive(float), default=50.0, help="writes a second meanwhile (50)")
    add("--seconds", type=positive(float), default=20.0, help="how long writes are measured before and afterwards (20)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "pictures")
    return parser.parse_args(arguments)


def upload(port: int, token: str, picture: bytes) -> dict[str, str]:
    """What the Mastodon API says of it."""
    headers = MULTIPART | {"Authorization": f"Bearer {token}"}
    answer = request(f"http://127.0.0.1:{port}", "POST", "/api/v2/media", multipart({"file": picture}, ".gif"), headers, timeout=120)
    if answer.status != 200:
        raise Failure(f"a picture was answered {answer.status}: {answer.text}")
    image: dict[str, str] = answer.json()
    if image["type"] not in ("gifv", "image"):
        raise Failure(f"a picture was taken for something else: {answer.text}")
    return image


def private_bytes(pid: int) -> int:
    with Path(f"/proc/{pid}/smaps_rollup").open() as file:
        return sum(int(line.split()[1]) * 1024 for line in file if line.startswith("Private_"))


def private(cluster: Cluster) -> dict[str, int]:
    return {name: private_bytes(server.pid) for name, server in cluster.servers.items()}


def upload_all(options: argparse.Namespace, cluster: Cluster, token: str, say: Say) -> tuple[int, dict[str, int]]:
    """How many pictures that were, and the most memory of each server meanwhile."""
    animation = Animation()
    count = math.ceil(options.gigabytes * 1e9 / len(animation.file))
    highest = private(cluster)
    begun = told = time.monotonic()
    for number in range(count):
        upload(cluster.http_port(NAMES[number % len(NAMES)]), token, animation.version(number))
        cluster.check()
        highest = {name: max(highest[name], size) for name, size in private(cluster).items()}
        sent = (number + 1) * len(animation.file) / 1e6
        now = time.monotonic()
        if now - told >= 10:
            told = now
            say(f"uploaded {sent:,.0f} MB at {sent / (now - begun):.0f} MB a second")
        if options.pace > 0:
            time.sleep(max(0, begun + sent / options.pace - now))
    return count, highest


def wait_for_copies(cluster: Cluster, files: int) -> None:
    """Every server has every file."""

    def are_there() -> bool:
        seen = [cluster.metrics(name) for name in cluster.servers]
        return all(metrics.get("starling_blobs", 0) >= files and not metrics["starling_blobs_missing"] for metrics in seen)

    cluster.wait(are_there, "all servers have all pictures", 600, pause=1)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    cluster = Cluster(options.starling, processes, work / "cluster", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    leader = cluster.leader()
    token = account(options, cluster, f"http://127.0.0.1:{cluster.http_port(leader)}")
    # Whatever is made once is there before anything is measured.
    first = Animation(120, 100, 2)
    for number, name in enumerate(NAMES):
        upload(cluster.http_port(name), token, first.version(number))

    path = work / "writes"
    writer = [sys.executable, "Benchmarks/runner/steady_writes.py", str(cluster.http_port(leader)), token, str(options.writes), str(path)]
    writes = processes.start(writer, work / "writes.log")
    time.sleep(WARM_UP + options.seconds)
    before, others = private(cluster), machine.BusyShare(processes.core_seconds)
    begun = time.monotonic()
    count, highest = upload_all(options, cluster, token, say)
    ended = time.monotonic()
    busy = others.read()
    wait_for_copies(cluster, count)
    time.sleep(SETTLE)
    settled = time.monotonic()
    afterwards = private(cluster)
    time.sleep(options.seconds)
    if writes.poll() is not None:
        raise Failure(f"the writer ended: {writes.log.read_text()}")
    processes.stop([writes])

    samples = Samples.read(path)
    spans = ((begun - options.seconds, begun), (begun, ended), (settled, settled + options.seconds))
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "gigabytes": options.gigabytes,
        "uploads": count,
        "seconds": round(ended - begun, 1),
        "pace": options.pace,
        "others": round(busy, 3),
        "memory": {name: {"before": before[name], "highest": highest[name], "afterwards": afterwards[name]} for name in before},
        "writes": {part: samples.window(*span) for part, span in zip(PARTS, spans, strict=True)},
        "versions": {"starling": processes.run(["git", "describe", "--always", "--dirty"], 10).strip()},
    }
    for what, measured, asked, met in figures(page):
        say(f"{what}: {measured} ({asked}{'' if met else ': missed'})")
    say(f"written: {report.write(page, options.out)}")
    return exit_status(missed_rows(figures(page)), options.require)


def ratio(page: Page, part: str, key: str) -> float:
    return page["writes"][part][key] / page["writes"]["before"][key]


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met)."""
    growth = max(memory["afterwards"] - memory["before"] for memory in page["memory"].values()) / 1e6
    times = ratio(page, "meanwhile", "p50_ms")
    return [
        (
            f"memory that {page['gigabytes']:g} GB of pictures cost a server",
            f"{growth:.0f} MB",
            f"under {MOST_MEGABYTES} MB",
            growth < MOST_MEGABYTES,
        ),
        ("median write while they come, by that before", f"{times:.2f} times", f"at most {MOST_TIMES:g} times", times <= MOST_TIMES),
    ]
