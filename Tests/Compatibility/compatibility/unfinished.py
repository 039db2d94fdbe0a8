"""Sets of stored data with unfinished work: deliveries to remote instances, jobs, mails and reminders.

This work expires or becomes due as time passes. So the servers always start with a clock that shows half an hour after the recording.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from servers import Program
from servers.clock import Clock
from servers.instances import RETRY_AFTER
from servers.mail_server import MailServer

from . import club, community, federating, groups, jobs, nights, queues, recorded, stored, team
from .cluster import Cluster
from .comparison import Difference, differences
from .filling import Filling
from .mail import mail_server
from .peer import Peer

SETS = ("federating", "queues", "community", "groups", "jobs", "club", "nights", "team")
# Seconds between the end of the recorded cluster and its next start. All waiting deliveries are due then.
DOWNTIME = 2 * RETRY_AFTER


def record(release: str, kind: str, program: Program, folder: Path) -> None:
    """Makes a set. Then starts the same program on it, and notes how it finishes the work."""
    name, clock = f"{release}-{kind}", Clock(program)
    with Cluster(folder, program, stored.unused_port()) as cluster, Peer(cluster, clock) as peer, mail_server(cluster) as mail:
        cluster.start(options=options(name, peer))
        cluster.wait()
        filling, notes = fill(kind, peer, mail)
        known = {"keys": filling.keys, "questions": stored.answered(filling), "notes": notes, "time": clock.now()}
        cluster.kill()
    stored.pack(name, folder)
    again = folder / "again"
    with restarted(name, known, Program(program.path, again / "home"), again) as (peer, mail):
        recorded.write(f"data/{name}.json.xz", known | {"after the start": resume(name, known, peer, mail)})


def check(name: str, program: Program, folder: Path) -> Iterator[Difference]:
    """Yields the answers that differ from those of the set's own program, and the work that is done differently."""
    known = recorded.read(f"data/{name}.json.xz")
    holds_news = name.endswith("club")
    if holds_news:
        # After the downtime, servers soon rewrite the news of an event's second change. So a copy answers at the time of the recording.
        with restarted(name, known, program, folder / "at once", downtime=0) as (peer, _):
            yield from stored.check_answers(name, peer.cluster)
    with restarted(name, known, program, folder) as (peer, mail):
        if not holds_news:
            yield from stored.check_answers(name, peer.cluster)
        yield from differences(known["after the start"], resume(name, known, peer, mail), "after the start")


@contextmanager
def restarted(
    name: str, known: dict[str, Any], program: Program, folder: Path, downtime: int = DOWNTIME
) -> Iterator[tuple[Peer, MailServer]]:
    """Runs a program on a copy of a set, beside the mocks of the other hosts."""
    recorded.unpack(f"data/{name}.tar.xz", folder)
    program.has_video = name.endswith("community")
    clock = Clock(program)
    clock.move(known["time"] + downtime - clock.now())
    cluster = Cluster(folder, program)
    with Peer(cluster, clock) as peer, mail_server(cluster) as mail, cluster:
        stored.reopen(cluster, options(name, peer))
        yield peer, mail


def options(name: str, peer: Peer) -> list[str]:
    """The settings of a set's servers."""
    if name.endswith(("club", "nights")):
        return club.options(peer)
    return [] if name.endswith(("queues", "jobs")) else peer.options


def fill(kind: str, peer: Peer, mail: MailServer) -> tuple[Filling, dict[str, Any]]:
    """Returns a set's questions, and the notes that `resume` needs."""
    if kind == "federating":
        return federating.fill(peer.cluster, peer)
    if kind == "community":
        return community.fill(peer.cluster, peer, mail)
    if kind == "groups":
        return groups.fill(peer)
    if kind == "jobs":
        return jobs.fill(peer.cluster)
    if kind == "club":
        return club.fill(peer, mail)
    if kind == "nights":
        return nights.fill(peer)
    if kind == "team":
        return team.fill(peer, mail)
    return queues.fill(peer.cluster), {}


def resume(name: str, known: dict[str, Any], peer: Peer, mail: MailServer) -> dict[str, Any]:
    """Lets the cluster finish its work, and returns the outcome."""
    if name.endswith("federating"):
        return federating.resume(peer.cluster, peer, known["keys"], known["notes"])
    if name.endswith("community"):
        return community.resume(peer.cluster, peer, mail, known["keys"], known["notes"])
    if name.endswith("groups"):
        return groups.resume(peer, known["keys"], known["notes"])
    if name.endswith("jobs"):
        return jobs.resume(peer.cluster, known["notes"])
    if name.endswith("club"):
        return club.resume(name, peer, mail, known["keys"], known["notes"])
    if name.endswith("nights"):
        return nights.resume(peer, known["keys"], known["notes"])
    if name.endswith("team"):
        return team.resume(peer, mail, known["keys"], known["notes"])
    return queues.resume(peer.cluster)
