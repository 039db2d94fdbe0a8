"""Which runs are made, in which order, and what is kept of them."""

import argparse
import json
import statistics
import time
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Literal, NamedTuple, Protocol, TypedDict, cast

from failure import Failure
from machine import BusyShare
from processes import Processes, Say


class Window(NamedTuple):
    sessions: int
    connections: int

    def __str__(self) -> str:
        return f"{counted(self.sessions, 'session')}, {counted(self.connections, 'connection')}"


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


class Cell(NamedTuple):
    operation: str
    window: Window
    system: str


Length = tuple[str, str]  # of a run, as a driver's option: --seconds or --requests, and the number


class Peer(Protocol):
    """A system that is measured."""

    name: str
    operations: tuple[str, ...]

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None: ...
    def build(self) -> None: ...
    def versions(self) -> dict[str, str]: ...
    def start(self) -> None: ...
    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        """What drives it, and prints a `Result`."""


class Result(TypedDict):
    operation: str
    sessions: int
    requests: int
    errors: int
    rate: float
    p50_ms: float
    p99_ms: float


class Run(Result):
    repeat: int
    system: str
    connections: int
    others: float  # the share of all cores that others used


class Summary(TypedDict):
    rate: float
    lowest: float
    highest: float
    p50_ms: float
    p99_ms: float
    others: float


MEASURES: tuple[Literal["rate", "p50_ms", "p99_ms"], ...] = ("rate", "p50_ms", "p99_ms")
Ratio = tuple[str, Window, str, float]  # operation, window, other system, rate over the other's


def cells(operations: Iterable[str], windows: Iterable[Window], peers: Sequence[Peer]) -> list[Cell]:
    """One repetition: for each load, the systems in turn, so that a slow minute of the machine hits all of them."""
    return [
        Cell(operation, window, peer.name)
        for operation in operations
        for window in windows
        for peer in peers
        if operation in peer.operations
    ]


def parse_result(text: str, cell: Cell) -> Result:
    """The JSON object a driver printed; a driver that prints anything else, or counts errors, has failed."""
    try:
        read = json.loads(text)
        result = cast(Result, {key: read[key] for key in Result.__annotations__})
    except (ValueError, KeyError, TypeError) as problem:
        raise Failure(f"{cell.system} printed no result ({problem!r}): {text.strip()[-500:]}") from None
    if result["errors"] or result["requests"] < 1 or not result["rate"] > 0:
        raise Failure(
            f"{cell.system}: {result['errors']} errors, {result['requests']} requests done in a run of "
            f"{cell.operation}s at {cell.window.sessions} sessions"
        )
    if (result["operation"], result["sessions"]) != (cell.operation, cell.window.sessions):
        raise Failure(f"{cell.system} measured something else than was asked: {result}")
    return result


class Matrix:
    def __init__(self, options: argparse.Namespace, peers: Sequence[Peer], processes: Processes, say: Say) -> None:
        self.options, self.processes, self.say = options, processes, say
        self.peers = {peer.name: peer for peer in peers}
        self.cells = cells(options.operations, options.windows, peers)
        self.rates: dict[Cell, float] = {}
        self.runs: list[Run] = []
        self.repeats = 0
        self.deadline = time.monotonic() + options.limit * 60

    def measure(self) -> None:
        for cell in self.cells:
            self.warm_up(cell)
        for repeat in range(self.options.repeats):
            for cell in self.cells:
                if time.monotonic() > self.deadline:
                    self.end_early()
                    return
                self.record(cell, repeat)
            self.repeats += 1

    def end_early(self) -> None:
        if self.repeats == 0:
            raise Failure(f"not one repetition was done within {self.options.limit} minutes (--limit)")
        self.runs = [run for run in self.runs if run["repeat"] < self.repeats]
        self.say(f"stopped after {self.repeats} repetitions: {self.options.limit} minutes are over (--limit)")

    def warm_up(self, cell: Cell) -> None:
        if self.options.requests:
            return
        if cell.operation == "queue":
            self.rates[cell] = self.run(cell, ("--requests", str(max(200, 10 * cell.window.sessions))))["rate"]
        self.rates[cell] = self.run(cell, self.length(cell, min(1, self.options.seconds)))["rate"]

    def length(self, cell: Cell, seconds: float) -> Length:
        if self.options.requests:
            return "--requests", str(self.options.requests)
        if cell.operation == "queue":
            # A queue's run ends when all jobs are taken. The further fifth allows for a rate that rises.
            return "--requests", str(max(10 * cell.window.sessions, round(1.2 * self.rates[cell] * seconds)))
        return "--seconds", f"{seconds:g}"

    def record(self, cell: Cell, repeat: int) -> None:
        share = BusyShare(self.processes.core_seconds)
        result = self.run(cell, self.length(cell, self.options.seconds))
        others = share.read()
        self.rates[cell] = result["rate"]
        self.runs.append(
            {"repeat": repeat, "system": cell.system, "connections": cell.window.connections, **result, "others": round(others, 3)}
        )
        self.say(
            f"[{len(self.runs):3}/{self.options.repeats * len(self.cells)}] {cell.operation:5} "
            f"{cell.window.sessions:4} sessions  {cell.system:8} {result['rate']:10,.0f}/s  "
            f"p50 {result['p50_ms']:8.3f} ms  p99 {result['p99_ms']:8.3f} ms  others {100 * others:3.0f} %"
        )

    def run(self, cell: Cell, length: Length) -> Result:
        command = self.peers[cell.system].command(cell.operation, cell.window, length)
        return parse_result(self.processes.run(command, 60 + 10 * self.options.seconds), cell)


def summarize(runs: Iterable[Run]) -> dict[Cell, Summary]:
    """For each cell the median of its repetitions, and the lowest and highest rate among them."""
    groups: dict[Cell, list[Run]] = {}
    for run in runs:
        window = Window(run["sessions"], run["connections"])
        groups.setdefault(Cell(run["operation"], window, run["system"]), []).append(run)
    return {
        cell: {
            "rate": statistics.median(run["rate"] for run in group),
            "lowest": min(run["rate"] for run in group),
            "highest": max(run["rate"] for run in group),
            "p50_ms": statistics.median(run["p50_ms"] for run in group),
            "p99_ms": statistics.median(run["p99_ms"] for run in group),
            "others": max(run["others"] for run in group),
        }
        for cell, group in groups.items()
    }


def ratios(runs: Iterable[Run], system: str = "starling") -> list[Ratio]:
    """Of the rates of `system` over those of the others, in the order of the runs: the median of the repetitions' ratios, each of
    two runs that lie seconds apart, so that a machine that slows down hits both."""
    rates: dict[tuple[str, Window], dict[str, dict[int, float]]] = {}
    for run in runs:
        load = run["operation"], Window(run["sessions"], run["connections"])
        rates.setdefault(load, {}).setdefault(run["system"], {})[run["repeat"]] = run["rate"]
    return [
        (*load, other, statistics.median(of_system[system][repeat] / rate for repeat, rate in others.items()))
        for load, of_system in rates.items()
        if system in of_system
        for other, others in of_system.items()
        if other != system
    ]
