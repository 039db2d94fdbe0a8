"""The tuples of one queue in memory. docs/programming/queues.md lists them."""

from typing import NamedTuple

from ..jobs import Spaces
from ..operations import Found, Members
from ..templates import ANY, template_json, tuple_json
from .tuples import Tuples

DAY = 86_400.0
WEEK = 7 * DAY
FAILED = 90 * DAY


class Job(NamedTuple):
    what: str
    priority: str = "normal"
    options: Members = {}  # noqa: RUF012

    @property
    def is_plain(self) -> bool:
        return not self.options and self.priority == "normal"


class StoredQueue:
    """Methods name a job by the id of its present tuple. A retried job is known to programs by its first one."""

    def __init__(self, store: Tuples, name: str) -> None:
        self.store, self.name, self.spaces = store, name, Spaces.of(name)

    def all(self, space: str, *template: object) -> list[Found]:
        return [entry.found(id) for id, entry in self.store.visible(space, template_json(template))]

    def find(self, space: str, *template: object) -> Found | None:
        return self.store.find(space, template_json(template))

    def remove(self, space: str, *template: object) -> list[Found]:
        return [self.store.remove(found.id) for found in self.all(space, *template)]

    def write(self, space: str, *fields: object, lease: float | None = None, delay: float = 0.0) -> int:
        return self.store.write(space, tuple_json(fields), lease, delay)

    def job_ids(self) -> list[int]:
        """Returns all jobs, also the delayed and running ones."""
        return [id for id in self.store.tuples if self.exists(id)]

    def exists(self, id: int) -> bool:
        entry = self.store.tuples.get(id)
        return entry is not None and entry.space == self.spaces.jobs and entry.fields[0] == "job" and len(entry.fields) in (2, 4)

    def job(self, id: int) -> Job:
        return Job(*self.store.tuples[id].found(id).fields[1:])

    def status(self, id: int) -> str:
        entry = self.store.tuples[id]
        return "running" if entry.holder else "waiting" if self.store.shows(entry) else "delayed"

    def link(self, chain: str) -> Found | None:
        return self.find(self.spaces.control, "chain", int(chain), int, ANY, ANY)

    def write_link(self, chain: str, step: int, previous: str | None, following: str | None, lease: float) -> None:
        self.remove(self.spaces.control, "chain", int(chain), int, ANY, ANY)
        self.write(self.spaces.control, "chain", int(chain), step, previous, following, lease=lease)

    def keep_links(self, job: Job, lease: float) -> None:
        """Renews the links that lead to a step."""
        if (chain := job.options.get("id")) and (link := self.link(chain)):
            step, previous, following = link.fields[2:]
            self.write_link(chain, step, previous, following, max(lease, job.options.get("keep", 0)))
            if previous:
                StoredQueue(self.store, previous).keep_links(job, lease)

    def queue_of(self, id: str) -> str:
        """Returns the queue of a chain's present step, or this one for any other id."""
        link = self.link(id)
        following = link and link.fields[4] and StoredQueue(self.store, link.fields[4])
        return following.queue_of(id) if following and following.link(id) else self.name

    def added_id(self, id: int) -> str:
        link = self.find(self.spaces.control, "chain", int, int(self.first_id(id)), ANY, ANY)
        return str(link.fields[1]) if link else self.first_id(id)

    def present_id(self, id: str) -> int:
        first = step.fields[2] if (step := self.link(id)) else id
        link = self.find(self.spaces.control, "retried", int(first), int)
        return int(link.fields[2] if link else first)

    def first_id(self, id: int) -> str:
        link = self.find(self.spaces.control, "retried", int, id)
        return str(link.fields[1] if link else id)

    def last_failure(self, id: int) -> tuple[int, str | None, str | None]:
        """Returns the number of failed attempts, and the last one's error and traceback."""
        records = self.all(self.spaces.errors, str(id), int, str, str)
        return records[-1].fields[1:] if records else (0, None, None)

    def rival(self, job: Job) -> int | None:
        """Returns another job with the same unique key."""
        mark = self.find(self.spaces.control, "unique", job.options["unique"], int) if "unique" in job.options else None
        return mark.fields[2] if mark and self.exists(mark.fields[2]) else None

    def write_job(self, job: Job, delay: float = 0.0) -> int:
        id = self.write(self.spaces.jobs, "job", *(job[:1] if job.is_plain else job), delay=delay)
        if "unique" in job.options:
            self.remove(self.spaces.control, "unique", job.options["unique"], int)
            self.write(self.spaces.control, "unique", job.options["unique"], id)
        return id

    def remove_job(self, id: int) -> None:
        if self.exists(id):
            self.store.remove(id)
        self.remove(self.spaces.running, id, ANY, ANY, ANY)
        self.remove(self.spaces.control, "unique", ANY, id)
        self.remove(self.spaces.control, "cancel", id)
