"""script/bench queue: a work queue on Starling, and the same on etcd and NATS JetStream."""

import argparse
from collections.abc import Sequence

import options as command_line
from failure import Misuse
from matrix import Peer
from options import names, page_name, positive, windows
from peer_etcd import Etcd
from peer_nats import NATS
from peer_starling import Starling
from requirements import LEVELS

DESCRIPTION = """Measures a work queue, in turn on Starling, etcd and NATS JetStream: half the sessions put jobs, half wait for them
and take them, until all are taken. On etcd workers take the oldest job by its own recipe (contrib/recipes), and, as etcd-spread, one of
the oldest at random, so that they get less into each other's way. On etcd, a job whose worker dies is lost. JetStream answers before
anything is synced to disk. The latency is that of a take. Takes about nine minutes."""


class EtcdSpread(Etcd):
    name = "etcd-spread"
    claim = "spread"


PEERS: tuple[type[Peer], ...] = (Starling, Etcd, EtcdSpread, NATS)
SYSTEMS = tuple(peer.name for peer in PEERS)


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench queue", description=DESCRIPTION)
    add = parser.add_argument
    add("--only", type=names(SYSTEMS), default=SYSTEMS, metavar="SYSTEMS", help=f"some of {','.join(SYSTEMS)} (all)")
    add(
        "--windows",
        type=windows,
        default=windows("2x1,64x8"),
        metavar="LIST",
        help="loads as SESSIONSxCONNECTIONS, with two sessions for each worker (2x1,64x8)",
    )
    add("--seconds", type=positive(float), default=5.0, help="about how long a run lasts (5)")
    add("--repeats", type=positive(int), default=3, help="repetitions of all runs (3)")
    add("--size", type=positive(int), default=256, help="bytes a job (256)")
    add(
        "--require",
        nargs="?",
        const="minimum",
        choices=tuple(LEVELS),
        metavar="LEVEL",
        help="exit 1 when a ratio is below this level: minimum (the default) or goal",
    )
    add("--limit", type=positive(float), default=30, help="minutes after which no further repetition starts (30)")
    add("--what", type=page_name, default="queue", help="name of the report after its date (queue)")
    command_line.add_common(parser)
    options = parser.parse_args(arguments)
    if options.require and "starling" not in options.only:
        raise Misuse("--require is about Starling, which --only leaves out")
    options.requests, options.zero_filled, options.operations = None, "yes", ("queue",)
    return options
