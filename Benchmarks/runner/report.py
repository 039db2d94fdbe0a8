"""The results of a run: tables for the terminal, and a JSON file that also says where and how they were measured."""

import json
import sys
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import TypedDict

import requirements
from matrix import Cell, Run, Summary, counted, ratios, summarize

Figure = tuple[str, str, str, bool]  # what, measured as text, asked as text, whether it is met


class Page(TypedDict):
    """What every measurement writes to its raw file, besides its results."""

    what: str
    date: str
    command: str
    machine: dict[str, str]
    versions: dict[str, str]


class MatrixPage(Page):
    encrypted: bool
    size: int
    repeats: int
    runs: list[Run]
    length: str


def table(head: Sequence[str], rows: Iterable[Sequence[str]], align: Sequence[str] | None = None) -> list[str]:
    align = align or ["---"] + ["---:"] * (len(head) - 1)
    return [f"| {' | '.join(cells)} |" for cells in (head, align, *rows)]


def figures_table(rows: Iterable[Figure]) -> list[str]:
    """Each figure beside what is asked of it."""
    return table(
        ("figure", "measured", "asked", "met"), [(what, measured, asked, "yes" if met else "**no**") for what, measured, asked, met in rows]
    )


def rate_rows(summary: dict[Cell, Summary]) -> Iterator[tuple[str, ...]]:
    for cell, v in summary.items():
        yield (
            f"{cell.operation}, {cell.window}",
            cell.system,
            f"{v['rate']:,.0f}",
            f"{v['lowest']:,.0f}–{v['highest']:,.0f}",
            f"{v['p50_ms']:.2f}",
            f"{v['p99_ms']:.2f}",
            f"{100 * v['others']:.0f} %",
        )


def ratio_rows(runs: Sequence[Run], encrypted: bool) -> Iterator[tuple[str, ...]]:
    """Starling's ratios beside what the levels of `requirements` ask."""
    for operation, window, other, ratio in ratios(runs):
        asked = [requirements.threshold(level, operation, window.sessions, other, encrypted) for level in requirements.LEVELS]
        yield (
            f"{operation}, {counted(window.sessions, 'session')}",
            f"starling / {other}",
            f"{ratio:.2f}",
            *("" if least is None else f"{least:g}" for least in asked),
        )


def disturbed(summary: dict[Cell, Summary]) -> bool:
    """Whether in any run others used more than a tenth of the cores."""
    return any(values["others"] > 0.1 for values in summary.values())


def matrix_tables(run: MatrixPage) -> list[str]:
    summary = summarize(run["runs"])
    head = ("load", "system", "a second", "lowest–highest", "p50 ms", "p99 ms", "others")
    lines = table(head, rate_rows(summary), ["---"] * 2 + ["---:"] * 5)
    if rows := list(ratio_rows(run["runs"], run["encrypted"])):
        lines += ["", *table(("load", "of", "ratio", *requirements.LEVELS), rows, ["---"] * 2 + ["---:"] * len(rows[0][2:]))]
    if disturbed(summary):
        lines.append("warning: something else used the machine meanwhile (others): measure again when it is idle")
    return lines


def exit_status(missed: Iterable[str], required: bool) -> int:
    """Says which figures are missed, and returns the exit status."""
    for sentence in missed:
        print(f"figure missed: {sentence}", file=sys.stderr)
    return 1 if missed and required else 0


def missed_rows(rows: Iterable[Figure]) -> list[str]:
    """The missed ones as sentences."""
    return [f"{what}: {measured}, {asked} is required" for what, measured, asked, met in rows if not met]


def write(run: Page, directory: str) -> Path:
    """Writes the results under a free name."""
    place, name = Path(directory), f"{run['date']}-{run['what']}"
    place.mkdir(parents=True, exist_ok=True)
    path, number = place / f"{name}.json", 1
    while path.exists():
        number += 1
        path = place / f"{name}-{number}.json"
    path.write_text(json.dumps(run, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
    return path
