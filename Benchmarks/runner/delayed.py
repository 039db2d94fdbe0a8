"""script/bench delayed: counting and listing a queue with many delayed jobs, and the latency of writes meanwhile."""

import argparse
import statistics
import sys
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import mix
from cluster import Cluster, Progress
from failure import Failure
from microblog import ask
from options import positive
from processes import Processes, Say
from samples import Samples
from servers import tail

DESCRIPTION = """Fills a queue of three servers with delayed jobs. Then counts them over HTTP, and runs `starling queue list` and
`starling queue show`, while another client writes 200 tuples a second. The times of commands include the program's start, which
`starling --version` shows alone."""
QUEUE, BATCH, WRITES_A_SECOND = "mail", 1000, 200
# Seconds between two calls.
PAUSE = 0.05


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench delayed", description=DESCRIPTION)
    add = parser.add_argument
    add("--jobs", type=positive(int), default=1_000_000, help="delayed jobs in the queue (1000000)")
    add("--repeats", type=positive(int), default=21, help="calls of each kind (21)")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep the servers' data and logs")
    return parser.parse_args(arguments)


def fill(url: str, jobs: int, say: Say) -> None:
    """Adds jobs that are due tomorrow, in another order than they are added."""
    progress = Progress(say, f"adding {jobs:,} delayed jobs")
    for first in range(0, jobs, BATCH):
        steps = [
            {"write": {"space": f"{QUEUE} jobs", "tuple": ["job", f"reminder {number}"], "delay": 86_400 + number % 5000}}
            for number in range(first, min(first + BATCH, jobs))
        ]
        ask(f"{url}/v1/statements", {"alternatives": [{"steps": steps}]})
        progress.show(first / jobs)
    progress.end()


def count(url: str, jobs: int) -> None:
    """Sends the request with which the client packages count delayed jobs, and checks the result."""
    counted = ask(f"{url}/v1/spaces/{QUEUE}%20jobs/counts")
    if sum(group["reserved"] for group in counted["groups"]) != jobs:
        raise Failure(f"the queue should have {jobs:,} delayed jobs, but the server counts {counted}")


def measure(call: Callable[[], object], repeats: int, samples: Path) -> list[float]:
    """Milliseconds of the median and the longest call, and of the median and the longest write meanwhile."""
    began, times = time.monotonic(), []
    for _ in range(repeats):
        before = time.monotonic()
        call()
        times.append(1000 * (time.monotonic() - before))
        time.sleep(PAUSE)
    writes = Samples.read(samples).window(began, time.monotonic())
    if not writes["requests"]:
        raise Failure("no write succeeded during the calls")
    return [statistics.median(times), max(times), writes["p50_ms"], writes["max_ms"]]


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    cluster = Cluster(options.starling, processes, work, say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    port = cluster.http_port(cluster.leader())
    url, samples = f"http://127.0.0.1:{port}", work / "writes"
    fill(url, options.jobs, say)
    mix.settled(cluster)
    files = {"STARLING_CLIENT_FILE": f"{work}/client.json", "STARLING_OPERATOR_FILE": f"{work}/operator.json"}
    token = processes.run([options.starling, "admin", "token", "create", "--user", "steady-writer"], 60, files).strip()
    writer = processes.start(
        [sys.executable, "Benchmarks/runner/steady_writes.py", str(port), token, str(WRITES_A_SECOND), str(samples)], work / "writes.log"
    )
    cluster.wait(lambda: samples.exists() and samples.stat().st_size, "the first write succeeds")
    calls: dict[str, Callable[[], object]] = {"only writes": lambda: None, "count over HTTP": partial(count, url, options.jobs)}
    for command in ("--version", "queue list", f"queue show {QUEUE}"):
        calls[f"starling {command}"] = partial(processes.run, [options.starling, *command.split()], 60, files)
    say(f"{'milliseconds':24}" + "".join(f"{title:>15}" for title in ("median", "longest", "median write", "longest write")))
    for name, call in calls.items():
        say(f"{name:24}" + "".join(f"{value:15.1f}" for value in measure(call, options.repeats, samples)))
        if writer.poll() is not None:
            raise Failure(f"the writer has ended: {tail(writer.log)}")
    return 0
