"""A program for test_applications.py: time limits interrupt functions in greenlets."""

import time

from gevent import monkey

import starling

monkey.patch_all()
ended = []


def hangs(job):
    try:
        time.sleep(600)
    finally:
        ended.append(job)


with starling.connect() as client:
    queue = client.queue("greenlets")
    for concurrency in (1, 2):
        id = queue.add("slow", attempts=1, limit=0.5)
        queue.work(hangs, timeout=0, concurrency=concurrency)
        assert len(ended) == concurrency and "in hangs" in queue.state(id).traceback, (ended, queue.state(id))
