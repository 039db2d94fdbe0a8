"""A job keeps its id when it is retried, but gets a new tuple.

("retried", job's id, tuple's id) in "NAME control" links the two. All other records name the tuple, as workers of earlier releases expect.
"""

from .cluster import Cluster
from .jobs import LONGEST_KEEP, Spaces
from .operations import Read, ReadAll
from .steps import Alternative, absent, bind, bound, id_of, take, take_if_any, transaction, write
from .templates import ANY, template_json


async def tuple_of(cluster: Cluster, spaces: Spaces, job: int) -> int:
    """Returns the id of a job's present tuple."""
    link = await cluster.ask(Read(spaces.control, template_json(("retried", job, int)), 0.0))
    return int(link.fields[2]) if link else job


async def job_of(cluster: Cluster, spaces: Spaces, id: int) -> int:
    """Returns the id by which programs know the job of a tuple."""
    link = await cluster.ask(Read(spaces.control, template_json(("retried", int, id)), 0.0))
    return int(link.fields[1]) if link else id


async def jobs_by_tuple(cluster: Cluster, spaces: Spaces) -> dict[int, int]:
    """Returns the ids of all retried jobs."""
    found: dict[int, int] = {}
    after = None
    while True:
        page = await cluster.ask(ReadAll(spaces.control, template_json(("retried", int, int)), 1000, False, after))
        found |= {link.fields[2]: link.fields[1] for link in page.tuples}
        if (after := page.next) is None:
            return found


async def retrying(cluster: Cluster, spaces: Spaces, id: int) -> tuple[int, Alternative]:
    """Returns the job's id, and the transaction that adds it again. A step fails if another job has the same unique key."""
    id = await tuple_of(cluster, spaces, id)
    first = await job_of(cluster, spaces, id)
    kept = await cluster.ask(Read(spaces.control, template_json(("options", id, str, dict, ANY)), 0.0))
    priority, options, key = kept.fields[2:] if kept else ("normal", {}, None)
    steps = [
        write(spaces.jobs, "job", bound("what"), priority, {"id": str(first), **options, "first": str(first)}),
        take_if_any(spaces.control, "options", id, ANY, ANY, ANY),
        take_if_any(spaces.control, "retried", first, int),
        write(spaces.control, "retried", first, id_of(1), lease=LONGEST_KEEP),
    ]
    if key is not None:
        steps += [absent(spaces.control, "unique", key, int), write(spaces.control, "unique", key, id_of(1))]
    return first, transaction(*steps, guard=take(spaces.failed, str(id), bind("what", str), str))
