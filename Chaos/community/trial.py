"""One trial: a copy of a site, members who use it, one fault, and the checks afterwards."""

from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from cluster import Cluster
from copied_log import await_copy
from event import Event
from fault import Fault
from files import check_backups, check_copied_log, check_nothing_discarded, check_state_without_peers
from losses import Losses
from points import Loss, Plan
from readers import Readers
from scenes import Scenes
from server_process import Build
from sites import Sites
from watch import Watch
from writers import Writers

# Seconds between the changes of all members, and between the reads at each server.
WRITE_PAUSE, READ_PAUSE = 0.1, 0.04
# Seconds between the changes of an answer to the event.
ANSWER_PAUSE = 0.5


@dataclass
class Outcome:
    violations: list[str]
    has_fired: bool = False
    changes: int = 0
    reads: int = 0
    # The seconds of acknowledged changes that each restore has lost.
    losses: list[float] = field(default_factory=list)


def run_trial(plan: Plan | Loss, sites: Sites, build: Build, folder: Path, patience: float) -> Outcome:
    """The site may be that of an earlier release. `build` is the program under test."""
    watch = Watch(patience)
    outcome = Outcome(watch.violations)
    with watch.recording():
        has_tuple_file = plan.seed % 2 == 0 if isinstance(plan, Loss) else plan.point.scene != "first-move"
        cluster, community = sites.copy(has_tuple_file, folder, watch)
        readers = Readers(community, watch)
        writers = Writers(cluster, readers, plan.dice("changes"))
        if isinstance(plan, Loss):
            outcome.losses = Losses(plan, writers, build).play()
        else:
            with cluster, watch.recording():
                play(plan, cluster, readers, writers)
        for server in cluster.servers:
            check_nothing_discarded(server, community)
        outcome.has_fired = any(server.disk.has_fired() for server in cluster.servers)
        outcome.changes, outcome.reads = writers.count, readers.count
    watch.is_over.set()
    watch.join()
    return outcome


def play(plan: Plan, cluster: Cluster, readers: Readers, writers: Writers) -> None:
    watch, community, beginning = cluster.watch, readers.community, readers.model.latest()
    cluster.await_ready()
    event = Event(writers, plan.dice("answers"))
    leader = cluster.leader()
    victim = plan.dice("victim").choice([leader, *cluster.others(leader)[:1]])
    if plan.size > 1:
        victim.after_end = partial(check_state_without_peers, victim)
    watch.repeat(writers.change_something, WRITE_PAUSE)
    watch.repeat(event.change_answer, ANSWER_PAUSE)
    for server in cluster.servers:
        watch.repeat(partial(readers.read_something, server, plan.dice(server.name)), READ_PAUSE)
        watch.repeat(partial(check_nothing_discarded, server, community), 2)

    Scenes(writers, Fault(plan, victim, watch)).play(plan.point.scene)

    cluster.await_ready()
    with writers.turn:
        for server in cluster.servers:
            watch.until(f"{server.name} takes a post", partial(writers.post, server))
        for server in cluster.servers:
            readers.read_everything(server)
            event.check(server)
        # A running server can still serve from its memory, or from a file that it has deleted.
        victim.restart_cleanly()
        readers.read_everything(victim)
        event.check(victim)
        if plan.point.scene in ("backup", "copy"):
            await_copy(victim, victim.data / "backups")
        cluster.kill()
    if plan.point.scene == "backup":
        check_backups(cluster, victim, community, beginning)
    if plan.point.scene in ("backup", "copy"):
        check_copied_log(cluster, victim, community)
