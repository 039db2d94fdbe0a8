"""script/chaos: injects faults into a real cluster while clients use it, and reports whether they saw anything wrong."""

import argparse
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from itertools import pairwise
from pathlib import Path
from typing import Any

import faults
from lasting import LastingFaults
from machines import GUEST, Servers
from network import Network
from recovery import RecoveryCheck
from servers import finish

NAMES = ["a", "b", "c"]


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="script/chaos",
        description=__doc__,
        epilog="Needs root, for network namespaces and small disks. A run is not repeated exactly by its seed: the faults are, in "
        "their order, and the processes go their own ways.",
    )
    parser.add_argument("--seconds", type=float, default=600, help="of faults; 600 unless given")
    parser.add_argument("--seed", type=int, help="of the faults' order")
    parser.add_argument("--program", default=".build/release/starling", help="the starling to test")
    parser.add_argument("--clients", default=".build/release/chaos-clients", help="the clients' program")
    parser.add_argument("--transport", choices=("zeromq", "http"), default="zeromq", help="between the servers")
    parser.add_argument(
        "--recovery", type=float, metavar="SECONDS", help="no random faults: only measure the recovery from links that are slow for so long"
    )
    parser.add_argument(
        "--lasting",
        action="store_true",
        help="no random faults: only check that writes succeed while links, disks or a caller hold them up",
    )
    parser.add_argument("--posts", action="store_true", help="give the servers little memory, and also write posts that must move to disk")
    parser.add_argument("--keep", action="store_true", help="keep logs and history, which are kept anyway if something is wrong")
    return parser.parse_args()


def say(text: str) -> None:
    print(text, flush=True)


def longest_gap(history: Path, periods: list[tuple[float, float]]) -> float:
    """The longest time without a write that succeeded, of those that reach into a period. All in seconds since the beginning."""
    operations = [json.loads(line) for line in history.read_text(encoding="utf-8").splitlines()]
    writes = sorted(one["ended"] / 1e9 for one in operations if one["kind"] == "write" and one.get("ended"))

    def counts(last: float, following: float) -> bool:
        return any(last < end and following > begin for begin, end in periods)

    return max((following - last for last, following in pairwise([0.0, *writes]) if counts(last, following)), default=0.0)


class Run:
    def __init__(self, chosen: argparse.Namespace, servers: Servers, directory: Path) -> None:
        self.chosen, self.servers, self.directory = chosen, servers, directory
        self.random = random.Random(chosen.seed)
        self.count = 0
        # When links were slow, in seconds since the beginning.
        self.slow: list[tuple[float, float]] = []

    def clients(self) -> subprocess.Popen[str]:
        words = self.servers.network.words(
            "clients",
            [
                Path(self.chosen.clients).absolute(),
                "load",
                "--client-file",
                self.servers.client_file,
                "--seconds",
                str(self.chosen.seconds),
                "--history",
                self.directory / "history.jsonl",
            ],
        )
        with (self.directory / "clients.log").open("wb") as errors:
            return subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors, text=True)

    def posts(self) -> subprocess.Popen[str]:
        addresses = [f"{self.servers.network.address(name)}:7480" for name in NAMES]
        script = Path(__file__).with_name("post_load.py")
        words = self.servers.network.words("clients", [sys.executable, script, str(self.chosen.seconds), *addresses])
        return subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def check_posts(self, posts: subprocess.Popen[str]) -> None:
        output, _ = posts.communicate(timeout=600)
        result: dict[str, Any] = json.loads(output) if posts.returncode == 0 else {"written": 0, "problems": ["no posts were written"]}
        moves = sum(self.servers.path(f"{name}.log").read_text(errors="replace").count("to the tuple file in") for name in NAMES)
        say(f"{result['written']:,} posts were written, and the servers moved posts to disk {moves} times")
        self.servers.unexpected += result["problems"] + ([] if moves else ["no posts have moved to disk"])

    def inject_faults(self, began: float, clients: subprocess.Popen[str]) -> None:
        """One fault after another, repaired before the next, until the time is up."""
        order: list[type[faults.Fault]] = []
        while time.monotonic() - began < self.chosen.seconds - 6:
            if clients.poll() is not None:
                raise RuntimeError(f"the clients ended early; see {self.directory}/clients.log")
            if not order:
                order = list(faults.ALL)
                self.random.shuffle(order)
            fault = order.pop()(self.servers, self.random)
            since = time.monotonic() - began
            text = fault.begin()
            self.count += 1
            say(f"{time.monotonic() - began:6.1f} s  {text}")
            time.sleep(fault.lasts)
            fault.end()
            if isinstance(fault, faults.SlowLinks):
                self.slow.append((since, time.monotonic() - began))
            time.sleep(self.random.uniform(0.5, 2.5))
            self.servers.check()


def play(chosen: argparse.Namespace, network: Network, directory: Path) -> tuple[int, dict[str, Any], list[str]]:
    servers = Servers(Path(chosen.program).absolute(), network, NAMES, directory, say, chosen.transport)
    if chosen.posts:
        servers.more_arguments = ["--memory-mebibytes", "16"]
        # Ten long tuples fill this memory, and the servers rightly refuse all other writes while they are there.
        servers.long_lease = 1
    try:
        servers.prepare()
        for name in NAMES:
            servers.start(name)
        say(f"three servers are ready after {servers.wait_ready():.1f} s; seed {chosen.seed}")
        run = Run(chosen, servers, directory)
        clients, posts = run.clients(), run.posts() if chosen.posts else None
        began = time.monotonic()
        try:
            run.inject_faults(began, clients)
            say(f"{time.monotonic() - began:6.1f} s  no more faults; the cluster has to recover")
            healed = servers.wait_ready()
            say(f"{time.monotonic() - began:6.1f} s  all follow one leader after {healed:.1f} s; the clients finish")
            output, _ = clients.communicate(timeout=chosen.seconds + 180)
            if posts:
                run.check_posts(posts)
        finally:
            for process in (clients, posts):
                if process and process.poll() is None:
                    process.kill()
                    process.wait()
        servers.check()
        result = json.loads(output)
        result["slowGap"] = longest_gap(directory / "history.jsonl", run.slow)
        return run.count, result, servers.unexpected
    finally:
        servers.close()


def check_measured(chosen: argparse.Namespace, network: Network, directory: Path) -> bool:
    servers = Servers(Path(chosen.program).absolute(), network, NAMES, directory, say, chosen.transport)
    try:
        servers.prepare()
        for name in NAMES:
            servers.start(name)
        servers.wait_ready()
        problems = LastingFaults(servers, say).run() if chosen.lasting else RecoveryCheck(servers, say).run(chosen.recovery)
    finally:
        servers.close()
    for problem in problems:
        say(f"VIOLATION: {problem}")
    return not problems


def check_history(chosen: argparse.Namespace, network: Network, directory: Path) -> bool:
    count, result, unexpected = play(chosen, network, directory)
    verdict = result["verdict"]
    violations = verdict["violations"] + unexpected
    for violation in violations:
        say(f"VIOLATION: {violation}")
    if verdict["undecided"]:
        say(f"{verdict['undecided']} of {verdict['spaces']} spaces were too tangled to be judged")
    say(
        f"chaos: {count} faults, {verdict['operations']:,} operations and {result['jobs']:,} jobs, {len(violations)} violations, "
        f"longest time without service {verdict['longestGap']:.2f} s, from {verdict['gapBegan']:.1f} s on; "
        f"while links were slow {result['slowGap']:.2f} s"
    )
    return bool(not violations and verdict["operations"] > 0 and verdict["undecided"] * 20 <= verdict["spaces"])


def main() -> None:
    chosen = options()
    # Also when it is stopped it repairs and removes everything.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit("script/chaos: asked to end by a signal"))
    if os.geteuid() != 0:
        sys.exit("script/chaos: network namespaces and small disks need root: say sudo script/chaos")
    if chosen.seed is None:
        chosen.seed = random.SystemRandom().randrange(1 << 32)
    directory = Path(tempfile.mkdtemp(prefix="starling-chaos-"))
    isGood = False
    try:
        with Network([*NAMES, GUEST, "clients"]) as network:
            isGood = (check_history if chosen.recovery is None and not chosen.lasting else check_measured)(chosen, network, directory)
    finally:
        if isGood and not chosen.keep:
            shutil.rmtree(directory, ignore_errors=True)
        else:
            say(f"logs and history are in {directory}; seed {chosen.seed}")
    finish(int(isGood), int(not isGood))


main()
