"""A producer or a worker for the released package and today's. compatibility/shared_queue.py explains the arguments."""

import json
import sys
import time
from pathlib import Path

import starling

role, name, meeting, programs, workers, *jobs = sys.argv[1:]


def meet(place, count):
    """Waits until `count` programs have reached this place."""
    folder = Path(meeting, place)
    (folder / f"{name} {role}").touch()
    while len(list(folder.iterdir())) < int(count):
        time.sleep(0.02)


def do(job):
    """Holds the first job until every worker has one."""
    meet("holding", workers)
    return json.dumps([job.upper(), name])


with starling.connect(timeout=60) as client:
    queue = client.queue("shared")
    ids = [queue.add(job) for job in jobs]
    meet("added", programs)
    print(json.dumps(queue.work(do, timeout=0.1) if role == "worker" else [queue.result(id, timeout=60) for id in ids]))
