"""Runs the workload on real servers. The first and the last always have the old program."""

import time
from collections.abc import Iterator
from pathlib import Path

from servers import Failed, Program, wait_until
from servers.clock import Clock

from .. import recorded, stored
from ..cluster import ANSWERING, Cluster
from ..comparison import Difference
from . import data_directory, replay, state
from .native import Connections
from .operations import START
from .replay import OLD
from .state import Command, State
from .workload import Workload

OTHER = "b"
# Whether the other server has the new program, and the leader.
CLUSTERS = {"old": (False, OLD), "old-leader": (True, OLD), "new-leader": (True, OTHER)}
# The replies that a run must have got, from these feature levels on. Otherwise the workload no longer tests them.
REQUIRED = {
    5: "written found reserved statement malformed not-allowed unknown-token tuple-too-large idempotency-mismatch already-acknowledged",
    7: "limit-reached",
    11: "job busy template-too-broad",
}


class Trial:
    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster, self.clock = cluster, Clock(cluster.program)
        self.clock.move(START - self.clock.now())
        self.connections = Connections(cluster, (OLD, OTHER))
        self.workload = Workload(seed, self.connections.send, self.pass_time)
        (cluster.folder / replay.STATES).mkdir()

    @property
    def commands(self) -> list[Command]:
        return [Command(sent.session, sent.sequence, sent.caller, sent.operation.name) for sent in self.workload.journal]

    def pass_time(self, seconds: int) -> None:
        self.clock.move(seconds)
        time.sleep(2)

    def start(self, leader: str) -> None:
        # The smallest server sets the limit for all. With so little memory, the witness would shorten its log.
        self.cluster.servers[OLD].prefix = ("env", "STARLING_MEMORY_MEBIBYTES=64")
        self.cluster.run(leader=leader)

    def run(self, rounds: int) -> None:
        """Leaves the states and the log in the folder, also if a server ends."""
        try:
            with self.connections:
                for _ in self.workload.run(rounds):
                    latest = self.keep_state()
                self.require_replies(latest.level)
                self.require_agreement()
        except Failed:
            self.keep_state()
            raise
        finally:
            self.cluster.kill()
            replay.keep_log(self.cluster, self.commands)

    def keep_state(self) -> State:
        index, stream = data_directory.capture(self.cluster.servers[OLD], self.connections.index)
        witness = self.cluster.servers[replay.WITNESS]
        wait_until(lambda: index in data_directory.terms(witness.data), f"the witness has entry {index}", ANSWERING)
        (self.cluster.folder / replay.STATES / str(index)).write_bytes(stream)
        return State(stream)

    def require_replies(self, level: int) -> None:
        required = {kind for since, kinds in REQUIRED.items() if since <= level for kind in kinds.split()}
        if missing := required - {sent.reply.kind for sent in self.workload.journal}:
            raise Failed(f"no command got these replies: {', '.join(sorted(missing))}")

    def require_agreement(self) -> None:
        """Compares the running servers. Leases still end, so it may take several snapshots to get two of the same entry."""
        indices = {self.connections.index}

        def at_same_entry() -> list[State] | None:
            taken = [data_directory.capture(self.cluster.servers[name], max(indices)) for name in (OLD, OTHER)]
            indices.update(index for index, _ in taken)
            return [State(stream) for _, stream in taken] if taken[0][0] == taken[1][0] else None

        states = wait_until(at_same_entry, "two servers have snapshots of the same entry", ANSWERING)
        if first := next(state.differences(*states, self.commands), None):
            raise Failed(f"the running servers differ, first in {first}")
        self.connections.require_servers()


def check(old: Path, new: Path, kind: str, seed: int, rounds: int, folder: Path) -> Iterator[Difference]:
    """Yields what the new program makes otherwise of a cluster's log."""
    is_mixed, leader = CLUSTERS[kind]
    with Cluster(folder, Program(old, folder / "home")) as cluster:
        trial, program = Trial(cluster, seed), Program(new, folder / "home")
        program.environment = cluster.program.environment
        if is_mixed:
            cluster.servers[OTHER].program = program
        trial.start(leader)
        try:
            trial.run(rounds)
        except Failed:
            # A server that differs from the others ends itself. The replay then names the commands.
            yield from replay.compare(program, cluster)
            raise
        yield from replay.compare(program, cluster)


def record(release: str, old: Path, seed: int, rounds: int, folder: Path) -> None:
    with Cluster(folder, Program(old, folder / "home"), stored.unused_port()) as cluster:
        trial = Trial(cluster, seed)
        trial.start(OLD)
        trial.run(rounds)
    recorded.pack(replay.RECORDING.format(release), folder, ("plan", replay.LOG, replay.STATES, replay.NOTES))
