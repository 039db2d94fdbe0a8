"""script/bench profiles: where the leader's processor time goes for a home timeline, a post and an idle second."""

import argparse
import time
from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import idle
import mix
import timelines
from failure import Failure
from options import add_usual, positive
from processes import Processes, Say
from report import table
from servers import tail

DESCRIPTION = """Samples the leader with perf while it is idle as in `script/bench idle`, and under the loads of `script/bench timelines`.
Prints the shares of its threads and of the code that they run. With --keep, `perf report -i FILE` shows the functions. The kernel must
allow perf, which it does for root. Takes a minute."""
IDLE, OTHER = "idle second", "other"
# By the beginning of the name that perf reports.
THREADS = {"oot.default-qos": "handlers", "http-": "HTTP", "replica": "replica", "ZMQ": "ZeroMQ", "storage": "log", "segments": "log"}
CODE = {
    "[kernel": "kernel",
    "libswift": "Swift's runtime",
    "libc.": "libc",
    "libzmq": "libzmq, libsodium",
    "libsodium": "libzmq, libsodium",
}
OWN = "Starling"

Shares = dict[str, float]  # percent of the samples, by row of the table


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench profiles", description=DESCRIPTION)
    add = parser.add_argument
    add("--seconds", type=positive(int), default=5, help="how long each load lasts (5)")
    add("--posts", type=positive(int), default=100_000, help="posts that are there (100000)")
    add_usual(add, "profiles")
    parser.set_defaults(connections=64, pages=2)
    return parser.parse_args(arguments)


def shares(report: str, program: str) -> Shares:
    """Reads the lines `samples;thread;file` of a report by perf. - program: the name of the server's own file."""
    samples: Counter[str] = Counter()
    for line in report.splitlines():
        if line.strip() and not line.startswith("#"):
            count, thread, file = (part.strip() for part in line.split(";"))
            samples[f"threads: {group(thread, THREADS)}"] += int(count)
            samples[f"code: {OWN if file == program else group(file, CODE)}"] += int(count)
    return {row: 200 * count / samples.total() for row, count in samples.items()}


def group(name: str, groups: dict[str, str]) -> str:
    return next((group for beginning, group in groups.items() if name.startswith(beginning)), OTHER)


def sample(pid: int, load: Callable[[], object], file: Path, options: argparse.Namespace, processes: Processes) -> Shares:
    command = ["perf", "record", "-g", "-F", "4999", "-p", str(pid), "-o", str(file), "--", "sleep", str(options.seconds)]
    recording = processes.start(command, file.with_suffix(".log"))
    load()
    status = recording.wait()
    processes.stop([recording])
    if status:
        raise Failure(f"perf cannot sample the server: {tail(recording.log)}")
    report = ["perf", "report", "-i", str(file), "--stdio", "--no-children", "-g", "none", "-t", ";", "-F", "sample,comm,dso"]
    return shares(processes.run(report, 300), Path(options.starling).resolve().name)


def markdown(profiles: dict[str, Shares]) -> list[str]:
    names = [f"threads: {name}" for name in (*THREADS.values(), OTHER)] + [f"code: {name}" for name in (OWN, *CODE.values(), OTHER)]
    rows = [(name, *(f"{profile.get(name, 0):.0f}" for profile in profiles.values())) for name in dict.fromkeys(names)]
    return table(("% of the leader's time", *profiles), rows)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    say("sampling an idle leader")
    resting = idle.Side(options, processes, work / "idle", options.starling, say)
    time.sleep(options.seconds)
    pid = resting.cluster.servers[resting.cluster.leader()].pid
    profiles = {IDLE: sample(pid, lambda: None, work / "idle.perf", options, processes)}
    resting.close()
    resting.cluster.discard()
    say(f"posting {options.posts:,} times")
    side = timelines.Side(options, processes, work / "busy", options.starling, say)
    side.pin()
    mix.settled(side.cluster)
    for what in (timelines.HOME, timelines.POST):
        say(f"sampling: {what}")
        file = work / f"{what.replace(' ', '-')}.perf"
        profiles[what] = sample(
            side.cluster.servers[side.leader].pid, partial(side.rate, what, options, processes), file, options, processes
        )
    say("\n".join(markdown(profiles)))
    return 0
