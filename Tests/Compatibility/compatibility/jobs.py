"""A cluster that is killed with jobs in each state that the verbs of queues can leave. A later program must let workers finish them."""

import signal
import time
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

from servers.instances import Document

from .cluster import Cluster
from .federating import until
from .filling import Filling

ZONE = "Europe/Berlin"
DAY = 86_400
# The queues of a chain are in its order.
QUEUES = ("waiting", "later", "paused", "broken", "running", "orphans", "suspects", "resize", "upload", "notify", "reports")


class Queues(Filling):
    """Sends verbs by HTTP."""

    def verb(self, queue: str, verb: str, **arguments: Any) -> Document:
        return self.must("POST", f"/v1/queues/{queue}/{verb}", arguments)

    def add(self, queue: str, job: str, **options: Any) -> str:
        """Adds a job, and asks later releases for its state."""
        added = self.verb(queue, "add", job=job, **options)["id"]
        self.ask(f"the state of the job '{job}'", "POST", f"/v1/queues/{queue}/state", body={"id": added}, changes=["due_in"])
        return added

    def take(self, queue: str, **arguments: Any) -> Document:
        """Takes in a new session, and returns the reply with that `session`."""
        session = self.must("POST", "/v1/sessions", {"timeout": 3_600})["session"]
        reply, sequence = {"status": "again"}, 0
        while reply["status"] == "again":
            sequence += 1
            headers = {"Starling-Session": session, "Starling-Sequence": str(sequence)}
            reply = self.must("POST", f"/v1/queues/{queue}/take", {"worker": f"a worker of {queue}", **arguments}, headers=headers)
        return reply | {"session": session}

    def waiting(self) -> None:
        self.add("waiting", "done", keep=30 * DAY)
        self.verb("waiting", "finish", ticket=self.take("waiting")["ticket"], result="a result")
        self.add("waiting", "low", priority="low")
        self.add("waiting", "unique", unique="a key")
        self.add("waiting", "high", priority="high", attempts=3, limit=60, backoff=[1, 2], headers={"traceparent": "00-1"})
        self.add("later", "backing off", backoff=10 * DAY)
        self.verb("later", "fail", ticket=self.take("later")["ticket"], error="not yet")
        self.add("later", "in twenty days", at=time.time() + 20 * DAY)
        self.add("paused", "paused")
        self.verb("paused", "pause")

    def begun(self) -> Document:
        """A failed job, two running ones, and two whose workers have died."""
        notes = {"failed": self.add("broken", "failed", attempts=1)}
        self.verb("broken", "fail", ticket=self.take("broken")["ticket"], error="no picture", traceback="line 1")
        self.ask("the failed jobs", "POST", "/v1/queues/broken/failed", body={})
        ids = {job: self.add("running", job) for job in ("running", "cancelled")}
        notes |= {job: self.take("running", concurrency=2)["ticket"] for job in ids}
        self.verb("running", "progress", ticket=notes["running"], progress="half")
        self.verb("running", "cancel", id=ids["cancelled"])
        for queue, concurrency, deaths in (("orphans", 1, 1), ("suspects", 4, 2)):
            self.add(queue, f"one of the {queue}")
            for _ in range(deaths):
                self.must("DELETE", f"/v1/sessions/{self.take(queue, concurrency=concurrency)['session']}")
        return notes

    def stopping(self) -> str:
        """A job with one attempt, whose worker has reported its stop. Returns the worker's session."""
        self.add("deployed", "interrupted", attempts=1)
        session = self.take("deployed")["session"]
        self.verb("deployed", "stopping", worker="a worker of deployed")
        return session

    def chains(self) -> list[str]:
        """One has failed in its second queue, one waits there, and one has not begun. Returns their ids."""
        ids = [self.add("resize", job, then=["upload", "notify"]) for job in ("failed chain", "begun chain", "new chain")]
        for _ in range(2):
            self.finish("resize", self.take("resize"))
        self.verb("upload", "fail", ticket=self.take("upload")["ticket"], error="no room", permanent=True)
        return ids

    def schedules(self) -> None:
        """Both are yearly. The first becomes due while the cluster is down."""
        for queue, seconds in (("reports", 600), ("later", 180 * DAY)):
            due = datetime.fromtimestamp(time.time() + seconds, ZoneInfo(ZONE))
            cron = f"{due.minute} {due.hour} {due.day} {due.month} *"
            self.verb(queue, "schedule", name="yearly", cron=cron, zone=ZONE, job="scheduled", priority="high")

    def finish(self, queue: str, taken: Document) -> None:
        self.verb(queue, "finish", ticket=taken["ticket"], result=f"{taken['job']}, after {queue}")

    def work(self, queue: str) -> list[Document]:
        """Does all jobs that can be taken now, and returns them in their order."""
        jobs = []
        while (taken := self.take(queue))["status"] == "job":
            jobs.append({name: taken.get(name) for name in ("job", "attempt", "attempts", "priority", "limit")})
            self.finish(queue, taken)
        return jobs


def fill(cluster: Cluster) -> tuple[Filling, Document]:
    """Returns the questions, and the notes that `resume` needs. One server has the data in a snapshot, and the others in their logs."""
    queues = Queues(cluster)
    queues.waiting()
    notes = queues.begun() | {"stopping": queues.stopping(), "chains": queues.chains()}
    queues.schedules()
    for queue in QUEUES:
        queues.ask(f"the counts of {queue}", "POST", f"/v1/queues/{queue}/counts", body={})
    cluster.processes[cluster.names[-1]].send_signal(signal.SIGUSR1)
    return queues, notes


def resume(cluster: Cluster, notes: Document) -> Document:
    """Ends all jobs that are due, and returns the replies."""
    queues = Queues(cluster)
    found = {
        "the job with the same key": queues.verb("waiting", "add", job="another", unique="a key"),
        "the cancelled job": queues.verb("running", "check", ticket=notes["cancelled"]),
        "the end of the running job": queues.verb("running", "finish", ticket=notes["running"], result="whole")["status"],
        "a retry": queues.verb("broken", "retry", id=notes["failed"])["status"],
        "a retry in a chain": [queues.verb("upload", "retry", id=job["id"])["status"] for job in queues.verb("upload", "failed")["jobs"]],
        "while paused": queues.work("paused"),
        "the schedule's job": until("the schedule runs", lambda: queues.work("reports")),
    }
    queues.verb("paused", "resume")
    found["jobs"] = {queue: queues.work(queue) for queue in QUEUES}
    results = queues.must("POST", "/v1/spaces/notify%20results/read-all", {"template": [None, None]})["tuples"]
    found["the results of the chains"] = [each["tuple"] for each in results]
    for queue in ("later", "reports"):
        hidden = queues.must("POST", f"/v1/spaces/{queue}%20jobs/hidden", {})["tuples"]
        found[f"days until the hidden tuples of {queue} appear"] = sorted(round(each["until"] / DAY) for each in hidden)
    # Releases before 0.5.0 had no verb `stopping`, and a chain's id did not follow its steps.
    if "stopping" in notes:
        queues.must("DELETE", f"/v1/sessions/{notes['stopping']}")
        found["the job of a stopped worker"] = queues.work("deployed")
        found["the results by the chains' ids"] = [queues.verb("resize", "state", id=id)["result"] for id in notes["chains"]]
    return found
