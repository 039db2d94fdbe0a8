"""script/bench prices: the work that commands are charged, against the time that they take."""

import argparse
import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from options import positive
from processes import Processes, Say

FACTOR = 3
DESCRIPTION = f"""Applies everyday and costly commands in one process, and compares the work that each is charged with its processor time.
An everyday command may be charged {FACTOR} times its cost, and a costly one may take {FACTOR} times its charge.
Prices are those of a 2 GHz Xeon, so a much faster machine misses the first limit. Takes half a minute."""


@dataclass(frozen=True)
class Row:
    kind: str
    command: str
    # Nanoseconds.
    charged: float
    measured: float

    @property
    def ratio(self) -> float:
        return self.charged / self.measured

    @property
    def is_missed(self) -> bool:
        return (self.kind == "everyday" and self.ratio > FACTOR) or (self.kind == "costly" and self.ratio < 1 / FACTOR)

    def line(self) -> str:
        command = self.command.replace("|", "\\|")
        return f"| {command} | {self.kind} | {self.charged / 1e6:.2f} | {self.measured / 1e6:.2f} | {self.ratio:.1f} |"


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench prices", description=DESCRIPTION)
    add = parser.add_argument
    add("--level", type=positive(int), default=12, help="the feature level whose prices apply, from 11 on (12)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add("--program", default=".build/release/tuplespace-benchmark", metavar="PATH", help="the program that measures")
    add("--no-build", dest="build", action="store_false", help="do not build it first")
    add("--keep", action="store_true", help="keep the tuple file")
    return parser.parse_args(arguments)


def rows_of(report: dict[str, float]) -> list[Row]:
    rows = []
    for name, charged in report.items():
        kind, command, figure = name.split(";")
        if figure == "charged":
            rows.append(Row(kind, command, charged, report[f"{kind};{command};measured"]))
    return rows


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("tuplespace-benchmark")
    say("measuring")
    rows = rows_of(json.loads(processes.run([options.program, "prices", str(work), str(options.level)], 600)))
    say("| command | kind | charged, ms | measured, ms | ratio |\n| --- | --- | ---: | ---: | ---: |")
    say("\n".join(row.line() for row in rows))
    missed = [f"missed: {row.command} is charged {row.ratio:.2f} times its cost" for row in rows if row.is_missed]
    say("\n".join(missed) or "all requirements are met")
    return 1 if missed and options.require else 0
