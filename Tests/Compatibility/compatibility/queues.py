"""A cluster that is killed while its queues have delayed jobs and schedules. Workers must get each job at its time from a later program."""

import json
import signal
import time
from typing import Any

from . import packages, recorded
from .cluster import Cluster
from .filling import Filling

PROGRAM = recorded.HERE / "files/stored_queues.py"
DAY = 86_400


def run(cluster: Cluster, role: str) -> Any:
    """Runs the program with today's Python package, and returns what it prints."""
    return json.loads(packages.output("python", PROGRAM, packages.ROOT, cluster, [role]))


def fill(cluster: Cluster) -> Filling:
    """Returns the questions. One server has the data in a snapshot, and the others in their logs."""
    # The program waits for the start of a minute, and must end within one.
    time.sleep((30 - time.time()) % 60)
    run(cluster, "fill")
    cluster.processes[cluster.names[-1]].send_signal(signal.SIGUSR1)
    filling = Filling(cluster)
    filling.ask("the hidden jobs and ticks", "POST", "/v1/spaces/later%20jobs/hidden", body={}, changes=["until"])
    return filling


def resume(cluster: Cluster) -> dict[str, Any]:
    """Returns the jobs that workers get, and the days until each hidden job or tick appears."""
    found = run(cluster, "resume")
    for queue in ("later", "reports"):
        hidden = cluster.ask("POST", f"/v1/spaces/{queue}%20jobs/hidden", {})[1]["tuples"]
        found[f"days until the hidden tuples of {queue} appear"] = [round(each["until"] / DAY) for each in hidden]
    return found
