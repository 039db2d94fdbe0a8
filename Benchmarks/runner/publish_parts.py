"""The parts of the benchmark page: their commands, and the figures that the page takes from each command's report."""

import statistics
from collections.abc import Callable
from typing import Any, NamedTuple

import groups
import idle
import live
import timelines
from matrix import ratios, summarize

Table = dict[str, dict[str, float]]  # by row and column
Tables = dict[str, Table]  # by the name of their place on the page
ETCD_TLS, ETCD_PLAIN = "etcd with TLS", "etcd without TLS"
TIMES_LAST_RELEASE = "times the last release"
LATEST_EVENT, CLOSED_STREAMS = "latest event, ms", "closed streams"
SYSTEMS = {
    "starling": "Starling",
    "etcd": ETCD_PLAIN,
    "etcd-tls": ETCD_TLS,
    "etcd-spread": "etcd, spread",
    "bare": "bare loop",
    "nats": "NATS",
}
WORKERS = {"python": "Starling, Python", "javascript": "Starling, JavaScript", "celery": "Celery", "rq": "RQ"}
EVENTS = {"kill": "the leader is killed", "transfer": "the leader hands over", "restart": "all servers restart in turn"}
REQUESTS = {
    timelines.PAGE: "a visitor's front page",
    timelines.MEMBER: "a member's Home page",
    timelines.PUBLIC: "an app's public timeline",
    timelines.HOME: "an app's home timeline",
    timelines.POST: "an app's new post",
}
SITE = {
    "memory": "memory, MiB",
    "disk": "disk, MiB",
    "a write": "restart until a write, s",
    "full pages": "restart until full pages, s",
    "thread": "old thread, ms",
    "profile": "old profile, ms",
}


class Part(NamedTuple):
    arguments: str  # of script/bench
    tables: Callable[[Any], Tables]  # from the JSON of the command's report


def matrix_tables(report: Any) -> Tables:
    tables: Tables = {}
    summary = summarize(report["runs"])
    for cell, values in summary.items():
        tables.setdefault(cell.operation, {}).setdefault(str(cell.window.sessions), {})[SYSTEMS[cell.system]] = values["rate"]
    for operation, window, other, ratio in ratios(report["runs"]):
        tables[operation][str(window.sessions)][f"times {SYSTEMS[other]}"] = ratio
    for cell, values in summary.items():
        if cell.system == "starling" and cell.operation != "queue":
            tables[cell.operation][str(cell.window.sessions)] |= {"median, ms": values["p50_ms"], "p99, ms": values["p99_ms"]}
    return tables


def failover_tables(report: Any) -> Tables:
    table: Table = {}
    for kind, events in report["results"].items():
        pauses = [1000 * event["seconds"] for event in events]
        table[EVENTS[kind]] = {
            "trials": len(events),
            "median pause, ms": statistics.median(pauses),
            "longest pause, ms": max(pauses),
            "failed writes": sum(event["failed"] for event in events),
        }
    return {"failover": table}


def live_tables(report: Any) -> Tables:
    columns = {"rate": "requests a second", "median": "median, ms", "p99": "p99, ms", "failures": "failed requests"}
    columns |= {"event": LATEST_EVENT, "closed": CLOSED_STREAMS}
    rounds = sorted(report["rounds"], key=lambda one: one["members"])
    table: Table = {}
    for one in rounds:
        row = table[f"{one['members']:,}"] = {column: one[key] for key, column in columns.items()}
        row |= {"servers' µs a second for each member": live.member_microseconds(one), "cores of the load": one["load_cores"]}
    return {"live": table}


def timeline_tables(report: Any) -> Tables:
    table: Table = {}
    for what, rates in report["rates"].items():
        row = table[REQUESTS[what]] = {"requests a second": statistics.median(rates[timelines.AFTER])}
        if timelines.NGINX in rates:
            row["% of nginx"] = 100 * timelines.ratio(rates, timelines.NGINX)
        if timelines.BEFORE in rates:
            row[TIMES_LAST_RELEASE] = timelines.ratio(rates, timelines.BEFORE)
    return {"timelines": table}


def group_tables(report: Any) -> Tables:
    table: Table = {}
    for what, sides in report["costs"].items():
        pairs = zip(sides[groups.WITH], sides[groups.WITHOUT], strict=True)
        table[what] = {f"{side}, µs": statistics.median(sides[side]) for side in (groups.WITH, groups.WITHOUT)}
        table[what]["ratio"] = statistics.median(one / other for one, other in pairs)
    return {"groups": table}


def worker_tables(report: Any) -> Tables:
    def rate(system: str, workers: int) -> float:
        return float(statistics.median(rate for name, _, count, rate in report["runs"] if (name, count) == (system, workers)))

    return {"workers": {name: {"1 worker": rate(system, 1), "16 workers": rate(system, 16)} for system, name in WORKERS.items()}}


def large_tables(report: Any) -> Tables:
    return {"large": {f"{report['posts']:,}": {column: report[key] for key, column in SITE.items()}}}


def idle_tables(report: Any) -> Tables:
    ours, theirs = (idle.medians(report["uses"][name])[idle.ALL][0] for name in (idle.AFTER, idle.ETCD))
    return {"idle": {"Starling": {"% of a core": ours, "times etcd": ours / theirs}, "etcd": {"% of a core": theirs}}}


PARTS = {
    "writes": Part("--seconds 5 --repeats 3", matrix_tables),
    "failover": Part("failover --kills 10 --transfers 10 --restarts 2", failover_tables),
    "live": Part("live --club", live_tables),
    "timelines": Part("timelines --nginx --seconds 5 --repeats 3", timeline_tables),
    "groups": Part("groups", group_tables),
    "queue": Part("queue --only starling,nats --windows 2x1,32x4,128x16 --seconds 5 --repeats 3", matrix_tables),
    "idle": Part("idle --seconds 8 --repeats 3", idle_tables),
    "workers": Part(f"workers --only {','.join(WORKERS)} --jobs 3000 --repeats 1", worker_tables),
    "large": Part("large --posts 300000 --memory-limit 2048 --seconds 1", large_tables),
}
