"""The verbs of workers. Each method is named after its verb. No job is set aside or isolated."""

import sys
from dataclasses import dataclass

from ..attempts import ERROR_LENGTH, LONGEST_PAUSE, TRACEBACK_LENGTH
from ..jobs import PRIORITIES, Backoff, pauses, stored_result
from ..operations import Members, present
from ..steps import Step
from ..templates import ANY
from .managing import Managing
from .stored_queue import FAILED, WEEK, Job, StoredQueue
from .tuples import LARGEST, Tuples

# Seconds before the first retry of a job without a backoff, and the attempts of one without a limit.
PAUSE = 1.0
ATTEMPTS = 5


@dataclass
class SessionJobs:
    """What a session remembers from one verb to the next."""

    id: int
    ticket: int = 0
    # The newest job that the session has put back, and the last one unless another has overtaken it.
    newest: int = 0
    last: int = 0


class Working(StoredQueue):
    def __init__(self, store: Tuples, name: str, session: SessionJobs) -> None:
        super().__init__(store, name)
        self.session = session

    def take(self, worker: str, concurrency: int = 1, attempts: int | None = None, limit: float | None = None) -> Members:
        if self.session.ticket in self.store.tuples:
            raise ValueError("a session holds one job at a time")
        if not (id := self.most_urgent()):
            return {"status": "none"}
        if not self.exists(id):
            return present({"status": "again", "notice": Managing(self.store, self.name).run_tick(self.store.tuples[id].found(id))})
        job = self.job(id)
        attempts, known = job.options.get("attempts", attempts), {"id": self.first_id(id), "job": job.what}
        if left := self.remove(self.spaces.running, id, str, ANY, ANY):
            was_shared = left[0].fields[1].endswith(" at once)")
            death = self.end_if_cancelled(id) or ({} if was_shared else self.count(id, "its worker died", "", attempts or ATTEMPTS, [0]))
            death.pop("status", None)
            return {"status": "again", "notice": {"kind": "died", "headers": job.options.get("headers", {}), **known, **death}}
        # No acknowledgement reaches this sequence number.
        self.store.hold(id, (self.session.id, sys.maxsize))
        name = f"{worker} ({concurrency} at once)" if concurrency > 1 else worker
        self.session.ticket, self.session.last = self.write(self.spaces.running, id, name, job.what, ""), 0
        reply: Members = {"status": "job", "ticket": str(self.session.ticket), "tuple": str(id), "priority": job.priority, **known}
        reply |= {"attempt": self.last_failure(id)[0] + 1, "attempts": attempts, "limit": job.options.get("limit", limit)}
        return present(reply | {"options": None if job.is_plain else job.options})

    def most_urgent(self) -> int | None:
        """Returns the tick or job for the next take. After a job was put back, a newer one of its priority gets its turn."""
        if self.find(self.spaces.control, "paused"):
            return None
        if tick := self.find(self.spaces.jobs, "tick", int, int):
            return tick.id
        last = self.session.last
        owed = self.job(last).priority if self.exists(last) else None
        jobs = {id: (*entry.fields, "normal")[2] for id, entry in self.store.visible(self.spaces.jobs) if self.exists(id)}
        for priority in PRIORITIES:
            for after in (self.session.newest, last, 0) if priority == owed else (0,):
                if found := next((id for id in jobs if id > after and jobs[id] == priority), None):
                    return found
        return None

    def job_of(self, ticket: str) -> int | None:
        entry = self.store.tuples.get(int(ticket))
        return entry.fields[0] if entry and entry.space == self.spaces.running and self.exists(entry.fields[0]) else None

    def finish(
        self, ticket: str, result: str | None = None, keep: float = WEEK, steps: list[Step] | None = None, next: Members | None = None
    ) -> Members:
        text, status = stored_result(self.name, steps or [], result), "lost"
        if id := self.job_of(ticket):
            job = self.job(id)
            self.remove_job(id)
            status = "done" if text is None else self.file(id, job, text, keep)
            if steps and status == "done":
                self.store.run({"steps": steps}, None)
        return present({"status": status, "next": None if next is None else self.take(**next)})

    def file(self, id: int, job: Job, result: str, keep: float) -> str:
        """Stores a result, and continues its chain."""
        filed = job.options.get("id", str(id))
        if self.find(self.spaces.results, filed, str):
            return "duplicate"
        keep = job.options.get("keep", keep)
        self.write(self.spaces.results, filed, result, lease=keep)
        if chain := job.options.get("then"):
            options = present(job.options | {"id": filed, "then": chain[1:] or None, "unique": None, "first": None})
            following, own = StoredQueue(self.store, chain[0]), self.link(filed)
            following.write_link(filed, following.write_job(Job(result, job.priority, options)), self.name, None, max(keep, WEEK))
            self.write_link(filed, int(self.first_id(id)), own.fields[3] if own else None, chain[0], max(keep, WEEK))
        else:
            self.keep_links(job, keep)
        return "done"

    def fail(
        self,
        ticket: str,
        error: str,
        traceback: str = "",
        permanent: bool = False,
        attempts: int | None = None,
        backoff: Backoff = None,
        delay: float | None = None,
    ) -> Members:
        if not (id := self.job_of(ticket)):
            return {"status": "lost"}
        if not permanent and (reply := self.end_if_cancelled(id)):
            return reply
        options = self.job(id).options
        attempts = options.get("attempts", attempts)
        backoff = pauses(delay) or pauses(options.get("backoff", backoff if attempts else 0))
        self.note_return(id)
        return self.count(id, error[:ERROR_LENGTH], traceback[-TRACEBACK_LENGTH:], 1 if permanent else attempts or ATTEMPTS, backoff)

    def release(self, ticket: str | None = None, delay: float | None = None) -> Members:
        if not (id := self.job_of(ticket or str(self.session.ticket))):
            return {"status": "lost"}
        if reply := self.end_if_cancelled(id):
            return {"status": "done"} if delay is None else reply
        if delay is not None:
            self.note_return(id)
        self.put_back(id, delay or 0.0)
        return {"status": "done"}

    def progress(self, ticket: str, progress: str) -> Members:
        if not self.job_of(ticket):
            return {"status": "lost"}
        self.store.replace(int(ticket), [*self.store.tuples[int(ticket)].fields[:3], progress])
        return {"status": "done"}

    def check(self, ticket: str) -> Members:
        id = self.job_of(ticket)
        return {"status": "lost" if not id else "cancelled" if self.find(self.spaces.control, "cancel", id) else "running"}

    def report(self, worker: str, leave: bool = False) -> Members:
        self.remove(self.spaces.control, "worker", worker)
        if not leave:
            self.write(self.spaces.control, "worker", worker, lease=60)
        return {"status": "done"}

    def stopping(self, worker: str) -> Members:
        records = [each for each in self.all(self.spaces.running, int, str, ANY, ANY) if self.exists(each.fields[0])]
        own = [each for each in records if f"{each.fields[1]} (".startswith(f"{worker} (") and self.status(each.fields[0]) == "running"]
        for record in own:
            self.store.replace(record.id, [record.fields[0], f"{worker} (stopping; {len(own)} at once)", *record.fields[2:]])
        return {"status": "done"}

    def note_return(self, id: int) -> None:
        self.session.newest, self.session.last = max(id, self.session.newest), id

    def put_back(self, id: int, delay: float) -> None:
        self.remove(self.spaces.running, id, ANY, ANY, ANY)
        self.store.put_back(id, delay)

    def end_if_cancelled(self, id: int) -> Members | None:
        return self.count(id, "it was cancelled", "", 1, []) | {"cancelled": True} if self.find(self.spaces.control, "cancel", id) else None

    def count(self, id: int, error: str, traceback: str, attempts: int, backoff: list[float]) -> Members:
        """Records a failed attempt, and retries the job or gives it up."""
        job, attempt, pause = self.job(id), self.last_failure(id)[0] + 1, None
        # The record of a failed job is one tuple, which also has its id.
        room = LARGEST - 32 - len(job.what.encode())
        if attempt < attempts:
            pause = backoff[:attempt][-1] if backoff else min(PAUSE * 2 ** min(attempt - 1, 20), LONGEST_PAUSE)
        elif room < 0:
            pause = LONGEST_PAUSE
        if pause is None:
            self.remove_job(id)
            self.write(self.spaces.failed, str(id), job.what, error[: room // 4], lease=FAILED)
            if not job.is_plain:
                self.write(self.spaces.control, "options", id, job.priority, job.options, job.options.get("unique"), lease=FAILED)
        else:
            self.put_back(id, pause)
        lease = FAILED if pause is None else pause + WEEK
        self.keep_links(job, lease)
        for record in ((error,), (attempt, error, traceback)):
            self.write(self.spaces.errors, str(id), *record, lease=lease)
        return present({"status": "failed" if pause is None else "retry", "attempt": attempt, "error": error, "retry_in": pause})
