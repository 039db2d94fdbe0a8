"""The verbs that add, change and describe jobs. Each method is named after its verb."""

import json
from collections import Counter
from datetime import UTC, datetime
from typing import Any

from ..errors import StarlingError
from ..job_state import time_of
from ..jobs import LONGEST_KEEP, job_options
from ..operations import Found, Members, present
from ..templates import ANY, tuple_json
from .cron import Cron
from .stored_queue import FAILED, WEEK, Job, StoredQueue
from .tuples import LARGEST

OPTIONS = ("attempts", "limit", "keep", "unique", "then", "backoff", "headers")


class Managing(StoredQueue):
    def new_job(self, what: str, given: Members) -> Job:
        arguments: Members = dict.fromkeys(OPTIONS) | {"priority": "normal", "then": ()} | given
        options = job_options(self.name, **arguments)
        job = Job(what, options.pop("priority"), options)
        if len(what.encode()) + len(json.dumps(options)) > LARGEST:
            raise StarlingError("tuple-too-large", "a job has at most 1 MiB with its options")
        return job

    def add(self, job: str | None = None, jobs: list[str] | None = None, **options: Any) -> Members:
        times: Members = {name: options.pop(name) for name in ("delay", "at") if name in options}
        if len(times) > 1 or (job is None) == (jobs is None) or (jobs is not None and "unique" in options):
            raise ValueError("give 'delay' or 'at', and either 'job' or 'jobs' without 'unique'")
        delay = self.store.delay(times)
        if job is None:
            return {"status": "added", "ids": [str(self.write_job(self.new_job(each, options), delay)) for each in jobs or []]}
        if other := self.rival(made := self.new_job(job, options)):
            return {"status": "duplicate", "id": self.first_id(other)}
        return {"status": "added", "id": str(self.write_job(made, delay))}

    def retry(self, id: str) -> Members:
        old = self.present_id(id)
        if not (record := self.find(self.spaces.failed, str(old), str, str)):
            return {"status": "unknown"}
        first, kept = self.first_id(old), self.find(self.spaces.control, "options", old, str, dict, ANY)
        priority, options = kept.fields[2:4] if kept else ("normal", {})
        if self.rival(job := Job(record.fields[1], priority, {"id": first, **options, "first": first})):
            return {"status": "key-taken"}
        self.delete(id)
        self.remove(self.spaces.control, "retried", int(first), int)
        self.write(self.spaces.control, "retried", int(first), self.write_job(job), lease=LONGEST_KEEP)
        self.keep_links(job, FAILED)
        return {"status": "done", "id": id if self.link(id) else first}

    def delete(self, id: str) -> Members:
        job = self.present_id(id)
        if (exists := self.exists(job)) and self.status(job) == "running":
            return {"status": "running"}
        self.remove_job(job)
        self.remove(self.spaces.control, "options", job, ANY, ANY, ANY)
        return {"status": "done" if exists or self.remove(self.spaces.failed, str(job), str, str) else "unknown"}

    def cancel(self, id: str) -> Members:
        if not self.exists(job := self.present_id(id)):
            return {"status": "unknown"}
        if self.delete(id)["status"] == "running":
            self.write(self.spaces.control, "cancel", job, lease=WEEK)
        return {"status": "done"}

    def clear(self, results: bool = False) -> Members:
        if results:
            self.remove_leftovers(self.all(self.spaces.errors, str, str) + self.all(self.spaces.errors, str, int, str, str), 0)
            return {"status": "done", "deleted": len(self.remove(self.spaces.results, ANY, ANY)), "refused": 0}
        jobs = [self.store.remove(id) for id in self.job_ids() if self.status(id) != "running"]
        self.remove(self.spaces.control, "options", ANY, ANY, ANY, ANY)
        self.remove_leftovers(self.all(self.spaces.control, "unique", ANY, int), 2)
        return {"status": "done", "deleted": len(jobs + self.remove(self.spaces.failed, str, str, str)), "refused": 0}

    def remove_leftovers(self, records: list[Found], field: int) -> None:
        for record in records:
            if not self.exists(int(record.fields[field])):
                self.store.remove(record.id)

    def pause(self) -> Members:
        if not self.find(self.spaces.control, "paused"):
            self.write(self.spaces.control, "paused")
        return {"status": "done"}

    def resume(self) -> Members:
        self.remove(self.spaces.control, "paused")
        return {"status": "done"}

    # Schedules

    def schedule(self, name: str, cron: str, job: str, zone: str = "UTC", **options: Any) -> Members:
        made = self.new_job(job, options)
        Cron.read(cron, zone)
        fields = ("schedule", name, cron, zone, job, made.options | ({} if made.priority == "normal" else {"priority": made.priority}))
        old = self.find(self.spaces.control, "schedule", name, str, str, str, dict)
        if old and (old.fields[2:4] == (cron, zone) or self.find(self.spaces.jobs, "tick", old.id, int)):
            self.store.replace(old.id, tuple_json(fields))
        else:
            self.unschedule(name)
            self.write_tick(self.write(self.spaces.control, *fields), cron, zone)
        return {"status": "done"}

    def unschedule(self, name: str) -> Members:
        return {"status": "done" if self.remove(self.spaces.control, "schedule", name, str, str, str, dict) else "unknown"}

    def write_tick(self, schedule: int, cron: str, zone: str, after: float = 0.0) -> None:
        due = Cron.read(cron, zone).next(datetime.fromtimestamp(max(after, self.store.start + self.store.time), UTC)).timestamp()
        self.write(self.spaces.jobs, "tick", schedule, round(due * 1000), delay=self.store.delay({"at": due}))

    def run_tick(self, tick: Found) -> Members | None:
        """Adds a schedule's job and its next tick. Returns a notice for the worker, if there is one."""
        _, id, due = tick.fields
        if id not in self.store.tuples:
            self.store.remove(tick.id)
            return None
        _, name, cron, zone, what, options = self.store.tuples[id].found(id).fields
        try:
            self.write_tick(id, cron, zone, due / 1000)
        except ValueError as error:
            self.store.put_back(tick.id, 60)
            return {"kind": "postponed", "schedule": name, "error": str(error)}
        self.store.remove(tick.id)
        if self.rival(job := Job(what, options.pop("priority", "normal"), options)):
            return {"kind": "skipped", "schedule": name}
        self.write_job(job)
        return None

    # Queries

    def state(self, id: str) -> Members:
        job = self.present_id(id)
        attempts, error, traceback = self.last_failure(job)
        state: Members = {"id": id, "added_at": seconds(int(id)), "error": error, "traceback": traceback or None}
        state["tuple"] = None if job == int(id) else str(job)
        if self.exists(job):
            state |= {"status": self.status(job), "job": self.job(job).what}
            if state["status"] == "delayed":
                state["due_in"] = self.store.tuples[job].since - self.store.time
            if state["status"] == "running" and (running := self.find(self.spaces.running, job, str, str, str)):
                state |= {"started_at": seconds(running.id), "worker": running.fields[1], "progress": running.fields[3]}
        elif done := self.find(self.spaces.results, id, str):
            state |= {"status": "done", "finished_at": seconds(done.id), "result": done.fields[1]}
        elif failed := self.find(self.spaces.failed, str(job), str, str):
            state |= {"status": "failed", "finished_at": seconds(failed.id), "job": failed.fields[1], "error": failed.fields[2]}
            attempts = max(1, attempts)
        else:
            return {"status": "unknown", "id": id, "attempts": 0}
        return present(state) | {"attempts": attempts + (state["status"] in ("running", "done"))}

    def counts(self) -> Members:
        jobs = {"waiting": 0, "delayed": 0, "running": 0, **Counter(map(self.status, self.job_ids()))}
        return {"status": "done", **jobs, "failed": len(self.failed()["jobs"]), "paused": bool(self.find(self.spaces.control, "paused"))}

    def failed(self) -> Members:
        records = (each.fields for each in self.all(self.spaces.failed, str, str, str))
        return {"status": "done", "jobs": [{"id": self.added_id(int(id)), "job": job, "error": error} for id, job, error in records]}


def seconds(id: int) -> float:
    return time_of(id).timestamp()
