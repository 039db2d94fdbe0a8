"""Recurring jobs with cron schedules.

("schedule", name, cron, time zone, what, options)  in "NAME control"
("tick", schedule's id, due)                        in "NAME jobs", hidden until `due` (ms since 1970)
"""

from datetime import UTC, datetime
from typing import Any, NamedTuple

from .attempts import log
from .cron import Cron
from .held import Held
from .jobs import Job, Spaces
from .operations import ReadAll, Transaction
from .sessions import Sessions
from .steps import Step, id_of, read, take, transaction, write
from .templates import template_json

# Seconds until a schedule that a worker cannot parse is offered again.
UNKNOWN = 60.0


class Schedule(NamedTuple):
    """A recurring job, with the times at which it is added to its queue."""

    name: str
    cron: str
    zone: str
    job: str
    options: dict[str, Any]


class Schedules:
    """The schedules of one queue. Any running worker of the queue executes them."""

    def __init__(self, sessions: Sessions, spaces: Spaces) -> None:
        self.sessions, self.spaces = sessions, spaces

    async def set(self, name: str, cron: str, zone: str, job: Job) -> None:
        """Adds a schedule, or replaces the one with this name. An identical schedule changes nothing."""
        if not all(isinstance(text, str) for text in (name, cron, zone)):
            raise TypeError(f"a schedule's name, times and time zone must be strings, not {name!r}, {cron!r} and {zone!r}")
        times = Cron.read(cron, zone)
        fields = (name, cron, zone, job.what, dict(job.options) | ({} if job.priority == "normal" else {"priority": job.priority}))
        due = milliseconds(times.next(await self.now()))
        begin = (write(self.spaces.control, "schedule", *fields), tick(self.spaces, id_of(1), due))
        old = take(self.spaces.control, "schedule", name, str, str, str, dict)
        same = transaction(guard=read(self.spaces.control, "schedule", *fields))
        await self.sessions.do(Transaction([same, transaction(*begin, guard=old), transaction(*begin)], 0.0))

    async def remove(self, name: str) -> bool:
        """Removes a schedule. Returns False if it does not exist."""
        ending = transaction(guard=take(self.spaces.control, "schedule", name, str, str, str, dict))
        return await self.sessions.do(Transaction([ending], 0.0)) is not None

    async def all(self) -> dict[int, Schedule]:
        """Returns all schedules by their ids."""
        template = template_json(("schedule", str, str, str, str, dict))
        found: dict[int, Schedule] = {}
        after = None
        while True:
            page = await self.sessions.cluster.ask(ReadAll(self.spaces.control, template, 1000, False, after))
            found |= {each.id: Schedule(*each.fields[1:]) for each in page.tuples}
            if (after := page.next) is None:
                return found

    async def due(self, held: Held[Any], now: int) -> None:
        """Atomically adds a schedule's job and the tick for its next run. `now` is the cluster's time, in ms since 1970."""
        _, id, due = held.fields
        schedule = (await self.all()).get(id)
        if schedule is None:
            # The schedule was removed or replaced.
            await held.acknowledge()
            return
        priority = schedule.options.get("priority", "normal")
        job = Job(schedule.job, priority, {name: value for name, value in schedule.options.items() if name != "priority"})
        # All runs that were missed while no worker was running become one run.
        try:
            following = Cron.read(schedule.cron, schedule.zone).next(datetime.fromtimestamp(max(due, now) / 1000, UTC))
        except ValueError as error:
            # Another machine may know the time zone.
            log.error("schedule %r of queue %r is left to other workers: %s", schedule.name, self.spaces.queue, error)
            await held.end(lambda: held.session.release(UNKNOWN))
            return
        same, following_tick = read(self.spaces.control, "schedule", *schedule), tick(self.spaces, id, milliseconds(following))
        steps = [same, write(self.spaces.jobs, *job.fields), following_tick]
        if (key := job.option("unique", str)) is None:
            await held.finish_unless_done(*steps)
            return
        skip = transaction(same, following_tick, guard=read(self.spaces.control, "unique", key, int))
        done = await held._finish_with([skip, transaction(*steps, write(self.spaces.control, "unique", key, id_of(2)))])
        if done and done.alternative == 0:
            log.warning("schedule %r of queue %r skips a run, because the previous one has not ended", schedule.name, self.spaces.queue)

    async def now(self) -> datetime:
        """Returns the cluster's time, which it reads from the id of a new tuple."""
        done = await self.sessions.do(Transaction([transaction(write(self.spaces.control, "now", lease=1))], 0.0))
        id = done.results[-1] if done else None
        assert isinstance(id, int), "a transaction without a guard is done at once"
        return datetime.fromtimestamp((id >> 16) / 1000, UTC)


def tick(spaces: Spaces, id: object, due: int) -> Step:
    """Returns the step that writes a tick, which stays hidden until the schedule with this id is due."""
    return write(spaces.jobs, "tick", id, due, at=due / 1000)


def milliseconds(moment: datetime) -> int:
    """Returns the milliseconds since 1970."""
    return round(moment.timestamp() * 1000)
