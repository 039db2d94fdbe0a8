"""A server that was away for very many log entries comes back while the others work."""

import argparse
import math
import os
import shutil
import statistics
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Literal, TypedDict

from cluster import Cluster, Progress
from failure import Failure
from processes import Processes, Say
from samples import Samples
from servers import NAMES

# The seconds of each usual rate, and of each point of the series.
WINDOW, STEP = 15.0, 0.5
# The load settles for this share of a window before it counts.
SETTLING = 0.2
KEEP_ALL = ["--trailing-entries", "1000000000", "--trailing-mebibytes", "1000000"]
MEMORY = "/dev/shm"
FIRST = 1 << 20
BATCH_SESSIONS = 3  # so few that an entry carries one to three commands

Series = TypedDict("Series", {"from": float, "step": float, "rates": list[int]})


class Prepared(TypedDict):
    away: str
    had: int
    entries: int
    commands: int
    seconds: float


class Comparison(TypedDict):
    """What was measured before, during and after the server caught up, and again without it; the rates that count."""

    before: dict[str, float]
    during: dict[str, float]
    after: dict[str, float]
    again: dict[str, float]
    usual: float
    ratio: float
    worst: float


class Returned(Comparison):
    behind: int
    seconds: float
    series: Series


class CatchUp(Returned):
    repeat: int
    way: str


PARTS: tuple[Literal["before", "during", "after", "again"], ...] = ("before", "during", "after", "again")


def measure(
    program: str, processes: Processes, options: argparse.Namespace, work: Path, say: Say, curve: Sequence[str]
) -> tuple[list[CatchUp], Prepared]:
    """Prepares once, then repeats from copies: the follower is brought back by the log, and by a snapshot."""
    cluster = Cluster(program, processes, work / "catch-up", say, curve)
    directory = Path(tempfile.mkdtemp(prefix="starling-bench-", dir=MEMORY if Path(MEMORY).is_dir() else work))
    try:
        prepared = prepare(cluster, directory, options, say)
        results = [
            repetition(cluster, directory, prepared, repeat, way, options, work, say)
            for repeat in range(options.catch_up_repeats)
            for way in ("log", "snapshot")
        ]
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    return results, prepared


def repetition(
    cluster: Cluster, directory: Path, prepared: Prepared, repeat: int, way: str, options: argparse.Namespace, work: Path, say: Say
) -> CatchUp:
    for name in NAMES:
        shutil.rmtree(cluster.data(name), ignore_errors=True)
        shutil.copytree(directory / name, cluster.data(name))
    os.sync()
    result: CatchUp = {"repeat": repeat, "way": way, **catch_up(cluster, prepared, way, options, work)}
    cluster.stop()
    say(
        f"catch-up by {way:8}: {result['behind']:,} entries in {result['seconds']:.1f} s; writes "
        f"{result['before']['rate']:,.0f} -> {result['during']['rate']:,.0f} -> {result['after']['rate']:,.0f}/s "
        f"({result['ratio']:.2f}; worst second {result['worst']:.2f})"
    )
    return result


def prepare(cluster: Cluster, directory: Path, options: argparse.Namespace, say: Say) -> Prepared:
    """Data directories of three servers of which one lacks the entries. They are made in memory, where a sync costs
    nothing, and measured on the disk: the files are the same."""
    place, cluster.place = cluster.place, directory
    cluster.start(flags=KEEP_ALL)
    cluster.wait_ready()
    leader = cluster.leader()
    away = next(name for name in NAMES if name != leader)
    had = int(cluster.metrics(away)["starling_log_last_index"])
    cluster.stop([away])
    others = [name for name in NAMES if name != away]
    began = time.monotonic()
    commands = grow(cluster, leader, others, options, say)
    entries = int(cluster.metrics(leader)["starling_log_last_index"]) - had
    seconds = time.monotonic() - began
    cluster.stop()
    cluster.place = place
    return {"away": away, "had": had, "entries": entries, "commands": commands, "seconds": seconds}


def grow(cluster: Cluster, leader: str, others: Sequence[str], options: argparse.Namespace, say: Say) -> int:
    """Writes by few sessions until the log has grown by the entries asked for; returns how many commands that took."""
    base = cluster.metrics(leader)

    def grown() -> float:
        return cluster.metrics(leader).get("starling_log_last_index", 0) - base["starling_log_last_index"]

    progress = Progress(say, f"making {options.entries:,} log entries while a server is away")
    path = cluster.directory / "growth"
    load = cluster.start_load(path, BATCH_SESSIONS, 1, options.size, FIRST, others)
    while (share := grown() / options.entries) < 1:
        cluster.check()
        if load.poll() is not None:
            raise Failure("the load that makes log entries ended")
        progress.show(share)
        time.sleep(0.2)
    cluster.processes.stop([load])
    progress.end()
    path.unlink()
    return int(cluster.metrics(leader)["starling_tuples"] - base["starling_tuples"])


def catch_up(cluster: Cluster, prepared: Prepared, way: str, options: argparse.Namespace, work: Path) -> Returned:
    away, window = prepared["away"], options.seconds
    others = [name for name in NAMES if name != away]
    flags = KEEP_ALL if way == "log" else []
    cluster.start(others, flags)
    cluster.wait_ready(120)
    if way == "snapshot":
        cluster.take_snapshots(others)
    leader = cluster.leader()
    path = work / "catch-up.samples"
    load = cluster.start_load(path, size=options.size, first=FIRST + (1 << 25), names=others)
    time.sleep((1 + SETTLING) * window)
    behind = int(cluster.metrics(leader)["starling_proposals_committed_total"]) - prepared["had"]
    began = cluster.start([away], flags)
    done = wait_caught_up(cluster, leader, away)
    time.sleep(window)
    by_snapshot = cluster.said(away, "caught up by a snapshot", began) is not None
    cluster.kill([away])
    gone = time.monotonic()
    time.sleep((1 + SETTLING) * window + 1)  # The load writes its samples once a second.
    cluster.processes.stop([load])
    samples = Samples.read(path)
    path.unlink()
    if by_snapshot != (way == "snapshot"):
        raise Failure(f"the server was to catch up by {way}, and did not")
    series: Series = {"from": -window, "step": STEP, "rates": [round(rate) for rate in samples.rates(began - window, done + window, STEP)]}
    return {"behind": behind, "seconds": done - began, **compare(samples, began, done, gone, window), "series": series}


def wait_caught_up(cluster: Cluster, leader: str, away: str) -> float:
    """Until it has applied what was committed a moment before: when."""

    def caught_up() -> bool:
        commit = cluster.metrics(leader).get("starling_proposals_committed_total", 0)
        applied = cluster.metrics(away).get("starling_proposals_applied_total", 0)
        return commit > 0 and applied >= commit - 1_000

    cluster.wait(caught_up, "the server catches up", 600, pause=0.1)
    return time.monotonic()


def compare(samples: Samples, began: float, done: float, gone: float, window: float = WINDOW) -> Comparison:
    before, during = samples.window(began - window, began), samples.window(began, done)
    after = samples.window(done, done + window)
    worst = min(samples.rates(began, max(done, began + 1), 1.0))
    again = samples.window(gone + SETTLING * window, gone + (1 + SETTLING) * window)
    # A third server takes its share of this machine's cores and disk, catching up or not: what counts is what three usually do. That is
    # measured afterwards, when the state has grown; how the rate drifts with that, the same two servers show before and afterwards.
    usual = after["rate"] * math.sqrt(before["rate"] / again["rate"])
    return {
        "before": before,
        "during": during,
        "after": after,
        "again": again,
        "usual": usual,
        "ratio": during["rate"] / usual,
        "worst": worst / usual,
    }


def summarize(results: Sequence[CatchUp]) -> dict[str, dict[str, float]]:
    summary = {}
    for way in dict.fromkeys(result["way"] for result in results):
        chosen = [result for result in results if result["way"] == way]
        ratios = [result["ratio"] for result in chosen]
        summary[way] = {
            "behind": statistics.median(result["behind"] for result in chosen),
            "seconds": statistics.median(result["seconds"] for result in chosen),
            "ratio": statistics.median(ratios),
            "lowest": min(ratios),
            "highest": max(ratios),
            "worst": statistics.median(result["worst"] for result in chosen),
            "usual": statistics.median(result["usual"] for result in chosen),
            **{
                f"{part}_{key}": statistics.median(result[part][key] for result in chosen)
                for part in PARTS
                for key in ("rate", "p50_ms", "p99_ms")
            },
        }
    return summary
