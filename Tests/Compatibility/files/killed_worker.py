"""A worker for the released packages and today's. compatibility/killed_workers.py explains the arguments."""

import sys
import time
from pathlib import Path

import starling

name, journal, concurrency, session_timeout, seconds = sys.argv[1:]


def do(text, job):
    with Path(journal).open("a") as file:
        file.write(f"{text} {name} {job.attempt}\n")
    # The job takes time, so that a kill can interrupt it.
    time.sleep(float(seconds))
    if text.startswith("bad"):
        raise starling.PermanentError(text)
    if text.startswith("flaky") and job.attempt == 1:
        raise ValueError(text)
    return f"{text} by {name}"


with starling.connect(timeout=60, session_timeout=int(session_timeout)) as client:
    client.queue("mixed").work(do, attempts=100, backoff=0, concurrency=int(concurrency))
