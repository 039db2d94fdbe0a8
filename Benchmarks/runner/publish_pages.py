"""Turns the stored results into the tables and plots of the pages. A page marks each place with `<!-- figures: NAME -->`."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import TypedDict

import bars
import live
import report
from publish_parts import CLOSED_STREAMS, ETCD_PLAIN, ETCD_TLS, EVENTS, LATEST_EVENT, PARTS, SYSTEMS, TIMES_LAST_RELEASE, Table, Tables
from requirements import LEVELS, OF_LAST_RELEASE

FOLDER = Path("docs/benchmarks")
RESULTS = FOLDER / "results.json"
PAGES = (FOLDER / "README.md", Path("README.md"), Path("Benchmarks/README.md"))
PLACE = re.compile(r"(<!-- figures: ([a-z-]+) -->\n).*?(<!-- end -->)", re.DOTALL)
UNMEASURED = "Not measured yet: run `script/bench publish`."
# The heading of each table's first column.
SUBJECTS = {
    **dict.fromkeys(("write", "read", "queue"), "clients"),
    "failover": "event",
    "live": "members online",
    "timelines": "request",
    "groups": "request",
    "workers": "library",
    "large": "posts",
    "idle": "three servers of",
}
# The title, the unit, the form of a row's label, and the columns.
PLOTS = {
    "write": ("Durable writes: more is better", "writes a second", "clients: {}", ("Starling", ETCD_TLS, ETCD_PLAIN, "bare loop")),
    "failover": ("How long writes pause: less is better", "milliseconds", "{}", ("median pause, ms", "longest pause, ms")),
    "live": ("How long members wait: less is better", "milliseconds", "{} members online", ("median, ms", "p99, ms")),
}
# The table, row and column, the minimum and the goal. Less is better where the goal is below the minimum.
GOALS: tuple[tuple[str, str, str, float, float], ...] = (
    *(
        (operation, str(clients), f"times {SYSTEMS[other]}", minimum, LEVELS["goal"][operation, other][clients])
        for operation, other in (("write", "etcd-tls"), ("write", "bare"), ("read", "etcd-tls"))
        for clients, minimum in LEVELS["minimum"][operation, other].items()
    ),
    ("timelines", "an app's home timeline", TIMES_LAST_RELEASE, OF_LAST_RELEASE, 1),
    ("timelines", "an app's new post", TIMES_LAST_RELEASE, OF_LAST_RELEASE, 1),
    ("idle", "Starling", "times etcd", 1, 0.75),
)
# The page's names for the other systems, by their names in the reports.
PEERS = {"etcd": "etcd", "NATS": "NATS", "nginx": "nginx", "rq": "RQ", "celery": "Celery", "Redis": "Redis"}
VERSION = re.compile(r"\d+(?:\.\d+)+")


class Result(TypedDict):
    command: str
    program: str
    date: str
    machine: dict[str, str]
    versions: dict[str, str]
    others: float  # the share of all cores that other programs used meanwhile
    tables: Tables


Results = dict[str, Result]  # by part


def load(root: Path) -> Results:
    return dict(json.loads((root / RESULTS).read_text(encoding="utf-8")))


def release(program: str) -> str:
    """The release's number in what `starling version` prints."""
    return str(VERSION.findall(program)[0])


def figure(value: float) -> str:
    """Counts are exact. Measurements get two or three digits, because further ones are noise."""
    if isinstance(value, int):
        return f"{value:,}"
    return f"{float(f'{value:.3g}'):,.0f}" if value >= 10 else f"{value:.1f}" if value >= 2 else f"{value:.2f}"


def table_lines(name: str, table: Table) -> list[str]:
    columns = list(dict.fromkeys(column for row in table.values() for column in row))
    rows = [[label, *(figure(row[column]) if column in row else "–" for column in columns)] for label, row in table.items()]
    picture = [f"![{PLOTS[name][0]}]({name}.svg)", ""] if name in PLOTS else []
    return picture + report.table([SUBJECTS[name], *columns], rows)


def plot(name: str, table: Table) -> str:
    title, unit, label, columns = PLOTS[name]
    cells = [(label.format(key), column, float(f"{row[column]:.3g}")) for key, row in table.items() for column in columns]
    return bars.plot(title, unit, [(key, column.removesuffix(", ms"), value, value, value) for key, column, value in cells])


def peers(result: Result) -> str:
    """The other systems of a part, with their versions."""
    return ", ".join(f"{PEERS[name]} {VERSION.findall(text)[0]}" for name, text in result["versions"].items() if name in PEERS)


def is_carried(row: dict[str, float]) -> bool:
    is_prompt = row["p99, ms"] < live.MOST_MILLISECONDS and row[LATEST_EVENT] < live.MOST_EVENT_MILLISECONDS
    return is_prompt and not row["failed requests"] and not row[CLOSED_STREAMS]


def headlines(tables: Tables, etcd: str) -> Iterator[tuple[str, str]]:
    rounds = tables.get("live", {})
    if carried := [size for size, row in rounds.items() if is_carried(row)]:
        yield f"members online at once, with 99 % of their requests under {live.MOST_MILLISECONDS} ms", carried[-1]
    if killed := tables.get("failover", {}).get(EVENTS["kill"]):
        yield f"longest pause of writes in {killed['trials']} kills of the leading server", f"{figure(killed['longest pause, ms'])} ms"
    if writes := tables.get("write", {}).get("64"):
        yield "durable, encrypted writes a second, from 64 clients", figure(writes["Starling"])
        yield f"the same for {etcd}, with TLS", figure(writes[ETCD_TLS])
        yield f"the same for {etcd}, without encryption", figure(writes[ETCD_PLAIN])


def goals(tables: Tables) -> Iterator[tuple[str, ...]]:
    for name, row, column, minimum, goal in GOALS:
        value = tables.get(name, {}).get(row, {}).get(column)
        is_missed = value is not None and (value < minimum if goal > minimum else value > minimum)
        what = f"{name}s, clients: {row}" if row.isdigit() else f"{name}: {row}"
        yield what, column, str(minimum), str(goal), "–" if value is None else "**no**" if is_missed else "yes"


def provenance(results: Results) -> list[str]:
    """Names the program and the machine of each part, because parts can be measured apart."""
    groups: dict[str, list[tuple[str, ...]]] = {}
    for name in filter(results.__contains__, PARTS):
        result = results[name]
        machine = "{cores} cores of {processor}, {memory}, {system}, {file system}".format_map(result["machine"])
        rows = groups.setdefault(f"`{result['program']}` on {result['date']}, with {machine}:", [])
        rows.append((name, f"`{result['command']}`", peers(result), f"{100 * result['others']:.0f} %"))
    head, align = ("part", "command", "compared with", "other load"), ("---", "---", "---", "---:")
    return [line for where, rows in groups.items() for line in ("", where, "", *report.table(head, rows, align))][1:]


def files(root: Path, results: Results) -> dict[Path, str]:
    """The text that each page and plot has with these results."""
    tables = {name: table for result in results.values() for name, table in result["tables"].items()}
    places = {name: table_lines(name, tables[name]) if name in tables else [] for name in SUBJECTS}
    main = list(headlines(tables, peers(results["writes"]) if "writes" in results else ""))
    places["headlines"] = report.table(("three servers and their load on one machine", "result"), main) if main else []
    places["goals"] = report.table(("what", "unit", "minimum", "goal", "minimum met"), goals(tables), ["---"] * 2 + ["---:"] * 3)
    places["commands"] = provenance(results)

    def fill(place: re.Match[str]) -> str:
        return "\n".join([place[1], *(places[place[2]] or [UNMEASURED]), "", place[3]])

    pages = {root / page: PLACE.sub(fill, (root / page).read_text(encoding="utf-8")) for page in PAGES}
    return pages | {root / FOLDER / f"{name}.svg": plot(name, tables[name]) for name in PLOTS if name in tables}


def save(root: Path, results: Results) -> None:
    (root / RESULTS).write_text(json.dumps(results, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
    for path, text in files(root, results).items():
        path.write_text(text, encoding="utf-8")
