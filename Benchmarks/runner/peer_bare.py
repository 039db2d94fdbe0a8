"""The bare loop, which starts its own three processes for each run."""

import argparse
from pathlib import Path

from matrix import Length, Window
from processes import Processes

PROGRAM = ".build/benchmarks/bare-loop"


class Bare:
    name = "bare"
    operations: tuple[str, ...] = ("write",)

    def __init__(self, options: argparse.Namespace, processes: Processes, directory: Path) -> None:
        self.options, self.processes, self.directory = options, processes, directory

    def build(self) -> None:
        sources = sorted(map(str, Path("Benchmarks/bare-loop").glob("*.c")))
        self.processes.run(["cc", "-std=gnu11", "-O2", "-Wall", "-Wextra", "-Werror", "-o", PROGRAM, *sources, "-lzmq", "-pthread"], 120)

    def versions(self) -> dict[str, str]:
        return {
            "libzmq": self.processes.run(["pkg-config", "--modversion", "libzmq"], 10).strip(),
            "bare loop": f"{self.processes.run(['cc', '--version'], 10).splitlines()[0]}, -O2; "
            f"CURVE {self.options.curve}, zero-filled log {self.options.zero_filled}",
        }

    def start(self) -> None:
        pass

    def command(self, operation: str, window: Window, length: Length) -> list[str]:
        return [
            PROGRAM,
            "--sessions",
            str(window.sessions),
            "--connections",
            str(window.connections),
            *length,
            "--size",
            str(self.options.size),
            "--json",
            "--curve" if self.options.curve == "yes" else "--no-curve",
            "--zero-filled",
            self.options.zero_filled,
            "--data",
            str(self.directory),
        ]
