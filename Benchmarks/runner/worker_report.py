"""The results of script/bench workers."""

import itertools
import statistics
from collections.abc import Iterator
from typing import NamedTuple

import report

LANGUAGES, OTHERS = ("python", "javascript", "swift"), ("rq", "celery")
BEFORE, AFTER, REDIS = "before", "after", "redis"
# Times the rate of 0.3.0. The goal depends on the number of workers.
MINIMUM, GOALS = 1, {1: 1.5, 16: 2}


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


def medians(page: Page) -> list[str]:
    cells = []
    for system, side, workers in dict.fromkeys(run[:3] for run in page["runs"]):
        found = rates(page, system, side, workers)
        cells.append((f"{workers} × {system}", side, f"{statistics.median(found):,.0f}", f"{min(found):,.0f}–{max(found):,.0f}"))
    lines = report.table(("workers", "servers", "jobs a second", "lowest–highest"), cells)
    return [*lines, "", *report.figures_table(figures(page))] if page["compared"] else lines
