"""A job that this program works on."""

from .attempts import LONGEST_PAUSE, JobCancelled, JobFailure, added_id, log, stack, text
from .errors import FULL, StarlingError
from .operations import Members, Verb
from .seat import Seat
from .steps import Step


class HeldJob:
    """A job that a take has begun. The cluster decides what each ending does to it."""

    def __init__(self, seat: Seat, taken: Members) -> None:
        assert seat.session, "the take was sent in this session"
        self.seat, self.session, self.taken = seat, seat.session, taken
        self.id = int(taken["id"])
        self.what: str = taken["job"]
        self.attempt: int = taken["attempt"]
        self.attempts: int | None = taken.get("attempts")
        # Any program may have written the options.
        headers = taken.get("options", {}).get("headers")
        self.headers = {name: value for name, value in headers.items() if isinstance(value, str)} if isinstance(headers, dict) else {}
        # Whether another take has reached the job, after its session had expired.
        self.is_lost = False
        # Whether this program has sent the job's end. The cluster then calls its ticket lost, too.
        self.is_ending = False

    def verb(self, name: str, steps: list[Step] | None = None, **arguments: object) -> Verb:
        return Verb(self.seat.queue, name, {"ticket": self.taken["ticket"], **arguments}, steps=steps)

    async def is_cancelled(self) -> bool:
        """Asks whether somebody has cancelled the job, and notes whether it is lost."""
        status: str = (await self.seat.sessions.cluster.ask(self.verb("check")))["status"]
        self.is_lost |= status == "lost" and not self.is_ending
        return status == "cancelled"

    async def end(self, name: str, steps: list[Step] | None = None, **arguments: object) -> Members:
        """Sends `finish`, `fail` or `release`."""
        self.is_ending = True
        try:
            reply = await self.seat.end(self.verb(name, steps, **arguments))
        except Exception:
            self.is_ending = False
            raise
        self.is_lost = reply["status"] == "lost"
        return reply

    async def fail(
        self, error: BaseException | str, is_permanent: bool, attempts: int | None = None, backoff: list[float] | None = None
    ) -> Members:
        """Records a failed attempt. If the cluster would never accept that record, puts the job off instead."""
        try:
            return await self.end(
                "fail", error=text(error), traceback=stack(error), permanent=is_permanent, attempts=attempts, backoff=backoff
            )
        except StarlingError as refusal:
            if not is_hopeless(refusal):
                raise
            log.error("the failure of job %d of queue %r cannot be recorded: %s", self.id, self.seat.queue, refusal)
        reply = await self.end("release", delay=LONGEST_PAUSE)
        return reply | {"retry_in": LONGEST_PAUSE} if reply["status"] == "done" else reply

    async def failure(self, error: BaseException, reply: Members) -> JobFailure:
        """Describes the attempt that has ended with this reply."""
        id = await added_id(self.seat.sessions, self.seat.queue, self.id) if "id" in self.taken.get("options", {}) else self.id
        error = JobCancelled("it was cancelled") if reply.get("cancelled") else error
        attempt = reply.get("attempt", self.attempt)
        return JobFailure(self.seat.queue, id, self.what, self.headers, attempt, error, reply.get("retry_in"))


def duplicate(job: HeldJob) -> StarlingError:
    """The error of a `finish` whose steps the cluster has skipped."""
    return StarlingError("statement-failed", f"job {job.id} has ended without its steps, because its id already has a result")


def is_hopeless(error: StarlingError) -> bool:
    """Whether the cluster would always refuse this ending of a job, but may accept another."""
    return error.is_final and error.code not in (*FULL, "unsupported", "closed")
