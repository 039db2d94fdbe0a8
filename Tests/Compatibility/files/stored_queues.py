"""Leaves work in queues, or does the work that was left and prints what it found as JSON.

usage: stored_queues.py fill|resume
"""

import json
import sys
import time
from datetime import UTC, datetime
from typing import Any

import starling

DAY = 86_400
# The cluster stores tracebacks, whose frames would name folders of the recording machine.
sys.tracebacklimit = 0


def refuse(job: str) -> str:
    raise ValueError(f"{job} is no picture")


def fill(client: starling.Client) -> None:
    """Stores jobs in every state, schedules, a counter and a limiter."""
    broken = client.queue("broken")
    broken.add("notes.txt", attempts=1, priority="high", unique="notes")
    broken.work(refuse, timeout=1)
    paused = client.queue("paused")
    paused.add("waits for the end of the pause")
    paused.pause()
    photos = client.queue("photos")
    photos.add("low", priority="low")
    photos.add("plain")
    photos.add("high", priority="high", attempts=3, limit=60, keep=DAY)
    photos.add("unique", unique="a key")
    photos.add("chained", then="mail")
    later = client.queue("later")
    later.add("in ten days", delay=10 * DAY, priority="high")
    later.add("in twenty days", at=time.time() + 20 * DAY)
    later.schedule("midsummer", "0 7 21 6 *", "celebrate", "Europe/Berlin", priority="low", attempts=2)
    client.counter("visits").add(41)
    calls = client.limiter("calls", 2, DAY)
    assert calls.wait(timeout=5) and calls.wait(timeout=5)
    # No worker runs at this schedule's first time, so one job is due when the cluster is killed. The next time is in a year.
    due = datetime.fromtimestamp((time.time() + 65) // 60 * 60, UTC)
    client.queue("reports").schedule("yearly", f"{due.minute} {due.hour} {due.day} {due.month} *", "the report", priority="high")
    time.sleep(due.timestamp() - time.time() + 1)
    retried = client.queue("retried")
    retried.add("tea", backoff=3, headers={"traceparent": "00-1"})
    retried.fail(retried.take(timeout=5), "no water", attempts=2)
    client.queue("soon").add("in three seconds", delay=3)


def work(queue: starling.Queue, first_timeout: float = 0) -> list[str]:
    """Does all jobs that can be taken now, and returns them in their order."""
    jobs = []
    while held := queue.take(first_timeout if not jobs else 0):
        jobs.append(held.fields[1])
        queue.finish(held, held.fields[1].upper())
    return jobs


def retry(queue: starling.Queue) -> list[Any]:
    """Does a job whose back-off has ended, and returns what is known of its first attempt. Clusters before 0.2.0 have no such job."""
    found = []

    def look(_: str, job: starling.CurrentJob) -> None:
        found.append({"attempt": job.attempt, "headers": job.headers, "error": queue.state(job.id).error})

    queue.work(look, timeout=0)
    return found


def resume(client: starling.Client) -> dict[str, Any]:
    """Uses everything that `fill` stored."""
    broken, paused, photos = (client.queue(name) for name in ("broken", "paused", "photos"))
    found: dict[str, Any] = {"the job with the same key": photos.add("another", unique="a key"), "given up": broken.failed()}
    found["tracebacks"] = [broken.state(job.id).traceback for job in found["given up"]]
    for job in found["given up"]:
        broken.retry(job.id)
    found["while paused"] = work(paused)
    paused.resume()
    found["jobs"] = {name: work(client.queue(name)) for name in ("broken", "paused", "photos", "mail", "later")}
    found["jobs"] |= {name: work(client.queue(name), 30) for name in ("reports", "soon")}
    found["schedules"] = {name: [each._asdict() for each in client.queue(name).schedules()] for name in ("later", "reports")}
    # The back-off ends before the delay of the job in `soon`.
    found["retried"] = retry(client.queue("retried"))
    found["the counter"] = client.counter("visits").add()
    found["the limiter has room"] = client.limiter("calls", 2, DAY).wait(timeout=0.1)
    return found


with starling.connect() as connected:
    print(json.dumps({"fill": fill, "resume": resume}[sys.argv[1]](connected)))
