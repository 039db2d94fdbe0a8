"""The program in Go that loads other systems as `starling bench` loads Starling."""

import argparse
from pathlib import Path

from matrix import Length, Window
from processes import Processes

PROGRAM = ".build/benchmarks/peer-driver"
GO = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOFLAGS": ""}


def build(processes: Processes) -> None:
    processes.run(["go", "build", "-o", str(Path(PROGRAM).resolve()), "."], 600, GO, "Benchmarks/peer-driver")


def go_version(processes: Processes) -> str:
    return processes.run(["go", "version"], 10).split()[2]


def command(system: str, addresses: list[str], operation: str, window: Window, length: Length, options: argparse.Namespace) -> list[str]:
    return [
        PROGRAM,
        "--system",
        system,
        "--op",
        operation,
        "--sessions",
        str(window.sessions),
        "--connections",
        str(window.connections),
        *length,
        "--size",
        str(options.size),
        "--json",
        "--endpoints",
        ",".join(addresses),
    ]
