"""The results of script/bench storage, and the figures that are asked of them."""

from typing import TypedDict

import report
import storage_catch_up
import storage_restart
import storage_snapshot
from report import Figure, missed_rows
from storage_catch_up import CatchUp, Prepared
from storage_restart import Restart
from storage_snapshot import Snapshot

Results = TypedDict(
    "Results",
    {
        "restart": list[Restart],
        "snapshot": list[Snapshot],
        "catch-up": list[CatchUp],
        "prepared": Prepared,
        "simulator": dict[str, float],
        "memory": dict[str, dict[str, int]],  # by server: tuples, and resident bytes
    },
    total=False,
)


class Page(report.Page):
    others: float
    tuples: int
    trailing: int
    entries: int
    size: int
    results: Results


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met) of what was measured."""
    results = page["results"]
    rows: list[Figure] = []
    if "restart" in results:
        # All three at once share this machine's cores, which no figure is asked for: the JSON has them.
        seconds = storage_restart.summarize(results["restart"])["one"]["seconds"]
        rows.append((f"restart with {page['tuples']:,} tuples, until a linearizable read", f"{seconds:.2f} s", "under 2 s", seconds < 2))
    if "snapshot" in results:
        summary = storage_snapshot.summarize(results["snapshot"])
        ratio = summary["leader"]["ratio"]
        rows.append(
            (
                f"p99 of writes while the leader takes a snapshot of {page['tuples']:,} tuples",
                f"{ratio:.2f} times",
                "at most 2 times",
                ratio <= 2,
            )
        )
    if "catch-up" in results:
        for way, values in storage_catch_up.summarize(results["catch-up"]).items():
            rows.append(
                (
                    f"writes while a server {values['behind']:,.0f} entries behind catches up by {way}",
                    f"{100 * values['ratio']:.0f} %",
                    "above 70 %",
                    values["ratio"] > 0.7,
                )
            )
    if "simulator" in results:
        rate = results["simulator"]["events_per_second"]
        rows.append(("simulated events a second on one core", f"{rate:,.0f}", "at least 100,000", rate >= 100_000))
    return rows


def misses(page: Page) -> list[str]:
    return missed_rows(figures(page))
