"""Sets the schedules of Django's settings, while workers of several versions of the application may run.

No worker knows whether its settings are the newest. So each claims its schedules by ("django", backend, worker, {name: digest}) in
"NAME control", and ends none that another claims.
"""

import contextlib
import hashlib
import threading
import time
import uuid
from collections.abc import Iterator
from typing import Any

from django.utils.module_loading import import_string

from ..attempts import log
from ..errors import FULL, PASSING, StarlingError
from ..jobs import Spaces
from ..outage import Outage
from ..seat import REFUSED
from ..steps import take_if_any, transaction, write
from .backend import StarlingBackend
from .calls import Call

# Seconds between two renewals of a claim, its lease, and the seconds that a stopping worker waits for its removal.
INTERVAL = 20.0
LEASE = 60.0
LEAVING = 3.0


class Schedules:
    """The schedules of one worker for one queue. Those that other programs have set stay."""

    def __init__(self, backend: StarlingBackend, queue: str) -> None:
        self.client, self.name, self.prefix = backend.client, queue, f"django {backend.alias} "
        self.queue, self.control = self.client.queue(queue), Spaces.of(queue).control
        self.claim = ("django", backend.alias, uuid.uuid4().hex)
        self.wanted: dict[str, dict[str, Any]] = {}
        for name, schedule in backend.options.get("schedules", {}).items():
            if (task := import_string(schedule["task"])).queue_name == queue:
                call = Call.of(task, schedule.get("args", []), schedule.get("kwargs", {}))
                times = {"cron": schedule["cron"], "zone": schedule.get("zone", "UTC")}
                self.wanted[self.prefix + name] = {"job": call.text, **times, **backend.job_options(call)}
        self.digests = {name: hashlib.sha256(repr(each).encode()).hexdigest()[:16] for name, each in self.wanted.items()}
        # The schedules to end; None before the first update. Those that appear after it come from a worker that has started later.
        self.unwanted: set[str] | None = None
        # The schedules and claims that the last update has found.
        self.seen: object = None

    @contextlib.contextmanager
    def kept(self) -> Iterator[None]:
        """Sets the schedules, and keeps them up to date during the block."""
        self.begin()
        ended = threading.Event()
        thread = threading.Thread(target=self.keep, args=[ended], name="starling schedules", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join(LEAVING)

    def begin(self) -> None:
        """Waits for the cluster, but not for free memory: the worker's jobs may have to make room first."""
        outage = Outage(self.name)
        while True:
            try:
                self.update()
                return
            except StarlingError as error:
                if error.code in FULL:
                    log.warning("the schedules of queue %r are set when there is room: %s", self.name, error.message)
                    return
                if error.code not in PASSING and error.code != "unsupported":
                    raise
                outage.note_refusal(error.message)
            # An older server refuses at once.
            time.sleep(REFUSED)

    def keep(self, ended: threading.Event) -> None:
        while not ended.wait(INTERVAL):
            try:
                self.update()
            except StarlingError as error:
                # The worker itself logs outages.
                if error.is_final:
                    log.warning("the schedules of queue %r cannot be updated: %s", self.name, error.message)
        if self.wanted:
            # The claim expires anyway.
            with contextlib.suppress(StarlingError):
                self.client.run(transaction(take_if_any(self.control, *self.claim, dict)))

    def update(self) -> None:
        if self.wanted:
            renewal = write(self.control, *self.claim, self.digests, lease=LEASE)
            self.client.run(transaction(take_if_any(self.control, *self.claim, dict), renewal))
        # Workers claim a schedule before they set it, so the claims must be read last.
        stored = {each.name: each for each in self.queue.schedules() if each.name.startswith(self.prefix)}
        claims = self.claims()
        if (stored, claims) == self.seen:
            return
        for name, arguments in self.wanted.items():
            # While workers disagree, the one that has started last decides.
            if self.unwanted is None or name not in stored or claims.get(name) == {self.digests[name]}:
                self.queue.schedule(name, **arguments)
        unwanted = stored.keys() - self.wanted.keys() if self.unwanted is None else self.unwanted
        for name in sorted(unwanted - claims.keys()):
            if self.queue.unschedule(name):
                log.warning("schedule %r of queue %r has ended, because no running worker has it in its settings", name, self.name)
        self.unwanted, self.seen = unwanted & claims.keys(), (stored, claims)

    def claims(self) -> dict[str, set[str]]:
        """Returns the digests that running workers have for each schedule."""
        found: dict[str, set[str]] = {}
        after = None
        while True:
            page = self.client.space(self.control).read_all(*self.claim[:2], str, dict, after=after)
            for claim in page.tuples:
                for name, digest in claim.fields[3].items():
                    found.setdefault(name, set()).add(str(digest))
            if (after := page.next) is None:
                return found
