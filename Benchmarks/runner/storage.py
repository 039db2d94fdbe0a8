"""script/bench storage: what a large state and a long log cost."""

import argparse
import datetime
import json
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

import machine
import report
import storage_catch_up
import storage_report
import storage_restart
import storage_snapshot
from cluster import Cluster
from peer_starling import Starling
from processes import Processes, Say
from report import exit_status
from servers import NAMES
from storage_report import Page, Results
from storage_restart import FIRST


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    peer = Starling(options, processes, work)
    peer.build()
    described = machine.describe(work)
    others = machine.BusyShare(processes.core_seconds)
    results: Results = {}
    if "restart" in options.only or "snapshot" in options.only:
        results.update(with_large_state(options, processes, work, say, peer.curve))
    if "catch-up" in options.only:
        results["catch-up"], results["prepared"] = storage_catch_up.measure(options.starling, processes, options, work, say, peer.curve)
    if "simulator" in options.only:
        results["simulator"] = simulator(options, processes, say)
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": peer.versions(),
        "others": round(others.read(), 3),
        "tuples": options.tuples,
        "trailing": options.trailing,
        "entries": options.entries,
        "size": options.size,
        "results": results,
    }
    say("\n".join(report.figures_table(storage_report.figures(page))))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(storage_report.misses(page), options.require)


def with_large_state(options: argparse.Namespace, processes: Processes, work: Path, say: Say, curve: Sequence[str]) -> Results:
    """Clusters with the state of the title, each made anew: restarts, then snapshots under load, which makes the state grow."""
    results: Results = {}

    def begin(name: str) -> Cluster:
        cluster = Cluster(options.starling, processes, work / name, say, curve)
        cluster.start()
        cluster.wait_ready()
        cluster.load(options.tuples, FIRST, options.size)
        cluster.take_snapshots(NAMES)
        results.setdefault("memory", cluster.memory())
        return cluster

    if "restart" in options.only:
        cluster = begin("restart")
        cluster.load(options.trailing, FIRST + options.tuples, options.size)
        results["restart"] = storage_restart.measure(cluster, options, say)
        cluster.discard()
    if "snapshot" in options.only:
        results["snapshot"] = []
        for repeat in range(options.snapshot_repeats):
            cluster = begin(f"snapshot-{repeat}")
            results["snapshot"] += storage_snapshot.measure(cluster, options, work, say, repeat)
            cluster.discard()
    return results


def simulator(options: argparse.Namespace, processes: Processes, say: Say) -> dict[str, float]:
    say(f"simulating {options.seeds} seeds on one core")
    text = processes.run([options.starling, "simulate", "--seeds", str(options.seeds), "--threads", "1", "--json"], 3600)
    result = json.loads(text)
    say(f"simulator: {result['events_per_second']:,.0f} events a second")
    return {"seeds": result["seeds"], "events": result["events"], "events_per_second": result["events_per_second"]}
