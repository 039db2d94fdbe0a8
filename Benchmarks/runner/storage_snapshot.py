"""What writers notice of a snapshot."""

import argparse
import statistics
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Literal, TypedDict

from cluster import Cluster
from processes import Say
from samples import Samples
from servers import NAMES

# Seconds. A shorter --seconds shortens each of them.
WARM_UP, BEFORE, PAUSE = 3.0, 6.0, 2.0
FIRST = 1 << 25


class Comparison(TypedDict):
    before: dict[str, float]
    during: dict[str, float]
    ratio: float  # of the p99 during and before


class Snapshot(Comparison):
    repeat: int
    who: str


PARTS: tuple[Literal["before", "during"], ...] = ("before", "during")


def measure(cluster: Cluster, options: argparse.Namespace, work: Path, say: Say, repeat: int) -> list[Snapshot]:
    """The latencies of one load before and while the leader takes a snapshot, then a follower, then all."""
    path = work / "snapshot.samples"
    load = cluster.start_load(path, size=options.size, first=FIRST)
    warm_up, before, pause = (min(usual, options.seconds) for usual in (WARM_UP, BEFORE, PAUSE))
    time.sleep(warm_up)
    taken = []
    for who, names in (("leader", [cluster.leader()]), ("follower", followers(cluster)[:1]), ("all", list(NAMES))):
        time.sleep(before)
        taken.append((who, *cluster.take_snapshots(names)))
        time.sleep(pause)
    time.sleep(1)  # The load writes its samples once a second.
    cluster.processes.stop([load])
    samples = Samples.read(path)
    path.unlink()
    results: list[Snapshot] = [{"repeat": repeat, "who": who, **compare(samples, start, end, before)} for who, start, end in taken]
    for result in results:
        say(
            f"snapshot by {result['who']:8}: {result['during']['seconds']:.2f} s, p99 "
            f"{result['before']['p99_ms']:.2f} -> "
            f"{result['during']['p99_ms']:.2f} ms ({result['ratio']:.2f}), rate {result['before']['rate']:,.0f} -> "
            f"{result['during']['rate']:,.0f}/s"
        )
    return results


def followers(cluster: Cluster) -> list[str]:
    leader = cluster.leader()
    return [name for name in NAMES if name != leader]


def compare(samples: Samples, start: float, end: float, seconds: float = BEFORE) -> Comparison:
    """The load in the seconds before a snapshot, and from its beginning to its end."""
    before, during = samples.window(start - seconds, start), samples.window(start, end)
    return {"before": before, "during": during, "ratio": during["p99_ms"] / before["p99_ms"]}


def summarize(results: Sequence[Snapshot]) -> dict[str, dict[str, float]]:
    """By who took the snapshot: the medians of the repetitions."""
    summary: dict[str, dict[str, float]] = {}
    for who in dict.fromkeys(result["who"] for result in results):
        chosen = [result for result in results if result["who"] == who]
        ratios = [result["ratio"] for result in chosen]
        middle = {
            f"{part}_{key}": statistics.median(result[part][key] for result in chosen)
            for part in PARTS
            for key in ("rate", "p50_ms", "p99_ms", "max_ms")
        }
        summary[who] = {
            "ratio": statistics.median(ratios),
            "lowest": min(ratios),
            "highest": max(ratios),
            "seconds": statistics.median(result["during"]["seconds"] for result in chosen),
            **middle,
        }
    return summary
