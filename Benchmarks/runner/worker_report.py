"""The page of script/bench workers."""

import itertools
import statistics
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import bars
import report

LANGUAGES, OTHERS = ("python", "javascript", "swift"), ("rq", "celery")
BEFORE, AFTER, REDIS = "before", "after", "redis"
# Times the rate of 0.3.0. The goal depends on the number of workers.
MINIMUM, GOALS = 1, {1: 1.5, 16: 2}
METHOD = """Each worker is a process that runs one job at a time. A job has 256 bytes, and its result about as many. Starling has three
servers. RQ (SimpleWorker) and Celery (solo pool, late acknowledgements) have one Redis with `appendfsync always`. Swift's worker is the
player of the clients' tests, which also parses and prints each job."""


class Run(NamedTuple):
    system: str
    side: str
    workers: int
    rate: float


class Page(report.Page):
    jobs: int
    compared: list[str]  # the languages that should have both sides
    runs: list[Run]


def rates(page: Page, system: str, side: str, workers: int) -> list[float]:
    return [run.rate for run in page["runs"] if run[:3] == (system, side, workers)]


def figures(page: Page) -> Iterator[report.Figure]:
    """Each ratio is the median of those of neighbouring runs."""
    for workers, system in itertools.product(GOALS, page["compared"]):
        what, asked = f"{workers} × {system}, after / before", f"{MINIMUM} (goal: {GOALS[workers]})"
        before, after = (rates(page, system, side, workers) for side in (BEFORE, AFTER))
        if before and after:
            ratio = statistics.median(new / old for old, new in zip(before, after, strict=True))
            yield what, f"{ratio:.2f}", asked, ratio >= MINIMUM
        else:
            yield what, "not measured", asked, False


def rows(page: Page) -> Iterator[bars.Row]:
    for system, side, workers in dict.fromkeys(run[:3] for run in page["runs"]):
        found = rates(page, system, side, workers)
        yield f"{workers} × {system}", side, statistics.median(found), min(found), max(found)


def markdown(page: Page, image: str) -> str:
    cells = [(label, side, f"{rate:,.0f}", f"{lowest:,.0f}–{highest:,.0f}") for label, side, rate, lowest, highest in rows(page)]
    lines = [f"# {page['title']}", "", f"{page['date']}. Medians of runs in which workers drain {page['jobs']:,} jobs. {METHOD}", ""]
    lines += report.table(("workers", "servers", "jobs a second", "lowest–highest"), cells)
    if page["compared"]:
        lines += ["", *report.figures_table(figures(page))]
    return "\n".join([*lines, "", f"![Jobs a second]({image})", "", *report.footer(page)])


def write(page: Page, directory: str) -> Path:
    image = bars.plot(page["title"], "jobs a second", list(rows(page)))
    return report.write_files(page, directory, lambda name: markdown(page, name), image)
