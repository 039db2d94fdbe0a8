"""script/bench: see its --help and docs/benchmarks/README.md."""

import argparse
import datetime
import shlex
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path
from types import FrameType
from typing import Never

import burst
import costly
import delayed
import failover
import groups
import idle
import large
import live
import machine
import mix
import open_pages
import options as command_line
import paired
import pictures
import prices
import profiles
import publish
import readers
import report
import requirements
import restore
import storage
import storage_options
import timelines
import video
import waiting
import work_queue
import workers
from failure import Failure, Misuse
from matrix import Matrix, Peer, ratios
from peer_bare import Bare
from peer_etcd import EncryptedEtcd, Etcd
from peer_nats import NATS
from peer_starling import Starling
from processes import Processes, Say
from report import MatrixPage
from servers import Failed

SYSTEMS: tuple[type[Peer], ...] = (Starling, Etcd, EncryptedEtcd, Bare, work_queue.EtcdSpread, NATS)
PEERS = {peer.name: peer for peer in SYSTEMS}


def say(text: str) -> None:
    print(text, flush=True)


def measure(options: argparse.Namespace, processes: Processes, work: Path) -> MatrixPage:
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


def conclude(options: argparse.Namespace, run: MatrixPage) -> int:
    """Says how Starling compares, and returns the exit status."""
    say("\n".join(report.matrix_tables(run)))
    say(f"written: {report.write(run, options.out)}")
    missed: list[str] = []
    if options.require:
        missed = requirements.misses(options.require, ratios(run["runs"]), run["encrypted"], options.operations)
    for sentence in missed:
        print(f"requirement missed: {sentence}", file=sys.stderr)
    return 1 if missed else 0


def run_matrix(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    return conclude(options, measure(options, processes, work))


Parse = Callable[[Sequence[str]], argparse.Namespace]
Run = Callable[[argparse.Namespace, Processes, Path, Say], int]
MODES: dict[str, tuple[Parse, Run]] = {
    "publish": (publish.parse, publish.run),
    "storage": (storage_options.parse, storage.run),
    "paired": (paired.parse, paired.run),
    "failover": (failover.parse, failover.run),
    "live": (live.parse, live.run),
    "burst": (burst.parse, burst.run),
    "open-pages": (open_pages.parse, open_pages.run),
    "mix": (mix.parse, mix.run),
    "large": (large.parse, large.run),
    "restore": (restore.parse, restore.run),
    "readers": (readers.parse, readers.run),
    "timelines": (timelines.parse, timelines.run),
    "groups": (groups.parse, groups.run),
    "idle": (idle.parse, idle.run),
    "profiles": (profiles.parse, profiles.run),
    "pictures": (pictures.parse, pictures.run),
    "video": (video.parse, video.run),
    "waiting": (waiting.parse, waiting.run),
    "delayed": (delayed.parse, delayed.run),
    "costly": (costly.parse, costly.run),
    "prices": (prices.parse, prices.run),
    "queue": (work_queue.parse, run_matrix),
    "workers": (workers.parse, workers.run),
}


def interrupted(number: int, frame: FrameType | None) -> Never:
    raise KeyboardInterrupt


def main() -> int:
    signal.signal(signal.SIGTERM, interrupted)
    signal.signal(signal.SIGINT, interrupted)  # also where a shell started this in the background, ignoring it
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup keeps its meaning
        signal.signal(signal.SIGHUP, interrupted)
    processes, work, keep = Processes(), None, False
    try:
        mode = sys.argv[1] if len(sys.argv) > 1 else ""
        parse, run = MODES.get(mode, (command_line.parse, run_matrix))
        options = parse(sys.argv[2 if mode in MODES else 1 :])
        keep = options.keep
        place = Path(".build/benchmarks")
        place.mkdir(parents=True, exist_ok=True)
        work = Path(tempfile.mkdtemp(prefix="run-", dir=place))
        return run(options, processes, work, say)
    except Misuse as problem:
        print(f"script/bench: {problem}", file=sys.stderr)
        return 2
    except (Failure, Failed) as problem:
        print(f"script/bench: {problem}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("script/bench: interrupted", file=sys.stderr)
        return 130
    finally:
        # A second Ctrl-C must not leave a server behind.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        processes.stop()
        if work and keep:
            say(f"kept: {work}")
        elif work:
            shutil.rmtree(work)


if __name__ == "__main__":
    sys.exit(main())
