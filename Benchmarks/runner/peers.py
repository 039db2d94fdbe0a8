"""Starling beside other systems under the same loads: plain script/bench, and script/bench queue."""

import argparse
import datetime
import shlex
import sys
from pathlib import Path

import machine
import report
import requirements
import work_queue
from matrix import Matrix, Peer, ratios
from peer_bare import Bare
from peer_etcd import EncryptedEtcd, Etcd
from peer_nats import NATS
from peer_starling import Starling
from processes import Processes, Say
from report import MatrixPage

SYSTEMS: tuple[type[Peer], ...] = (Starling, Etcd, EncryptedEtcd, Bare, work_queue.EtcdSpread, NATS)
PEERS = {peer.name: peer for peer in SYSTEMS}


def measure(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> MatrixPage:
    """Builds, starts and drives everything, and returns the run as it is written to the raw file."""
    peers: list[Peer] = []
    for name in options.only:
        directory = work / name
        directory.mkdir(parents=True)
        peers.append(PEERS[name](options, processes, directory))
    for peer in peers:
        say(f"building {peer.name}")
        peer.build()
    described = machine.describe(work)
    for peer in peers:
        say(f"starting {peer.name}")
        peer.start()
    matrix = Matrix(options, peers, processes, say)
    matrix.measure()
    versions: dict[str, str] = {}
    for peer in peers:
        versions.update(peer.versions())
    return {
        "what": options.what or "-".join(options.only),
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": versions,
        "encrypted": options.curve == "yes",
        "size": options.size,
        "repeats": matrix.repeats,
        "runs": matrix.runs,
        "length": f"{options.requests} requests" if options.requests else f"{options.seconds:g} s",
    }


def conclude(options: argparse.Namespace, run: MatrixPage, say: Say) -> int:
    """Says how Starling compares, and returns the exit status."""
    say("\n".join(report.matrix_tables(run)))
    say(f"written: {report.write(run, options.out)}")
    missed: list[str] = []
    if options.require:
        missed = requirements.misses(options.require, ratios(run["runs"]), run["encrypted"], options.operations)
    for sentence in missed:
        print(f"requirement missed: {sentence}", file=sys.stderr)
    return 1 if missed else 0


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    return conclude(options, measure(options, processes, work, say), say)
