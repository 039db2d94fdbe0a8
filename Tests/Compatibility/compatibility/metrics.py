"""Checks `/metrics`: the names of the metrics, their types, their labels, and the label values that the program defines."""

import re

from . import recorded
from .cluster import Cluster
from .comparison import GONE, Difference

# Their values are of the cluster or of its users.
OTHERS = {"peer", "server", "cluster", "version", "method", "route", "status"}


def series(text):
    """The lines of one server's metrics."""
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE))
    found = {f"{kind} {name}" for name, kind in types.items()}
    for name, labels in re.findall(r"^(\w+)\{(.*)\} \S+$", text, re.MULTILINE):
        pairs = re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels)
        found.add(f"{name}{{{', '.join(key if key in OTHERS else f'{key}={value}' for key, value in pairs)}}}")
    return found


def metrics(program, folder):
    """Returns the metrics of a whole cluster, because only the leader has some of them."""
    with Cluster(folder, program) as cluster:
        cluster.run()
        cluster.ask("POST", "/v1/spaces/counted/tuples", {"tuple": [1]})
        return set().union(*(series(cluster.ask("GET", "/metrics", server=name)[1]) for name in cluster.names))


def record(release, program, folder):
    """Notes the metrics."""
    recorded.write_lines(f"{release}/metrics.txt", metrics(program, folder))


def check(release, program, folder):
    """Yields those that are gone."""
    now = metrics(program, folder)
    yield from (Difference(line, "there", GONE) for line in recorded.read_lines(f"{release}/metrics.txt") if line not in now)
