"""Lets a program apply a log from its first entry, and compares its states with those of the release that wrote the log."""

import json
import shutil
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

from servers import BROKEN, Failed, Program, Server

from .. import recorded
from ..cluster import Cluster
from ..comparison import Difference
from . import data_directory
from .mock_leader import MockLeader
from .state import Command, State, differences

RECORDING = "data/{}-operations.tar.xz"
# The server whose states are expected, and the one whose log is replayed. That one takes no snapshot.
OLD, WITNESS = "a", "c"
# Beside the plan: the files of the log, the expected snapshot streams by their log indices, and the names of the commands.
LOG, STATES, NOTES = "log", "states", "notes.json"


def keep_log(cluster: Cluster, commands: list[Command]) -> None:
    """Copies the log of the stopped witness. Without a snapshot, a program cannot reach a state without applying each entry."""
    data = cluster.servers[WITNESS].data
    if data_directory.snapshots(data):
        raise Failed("the witness has taken a snapshot, so its log cannot be replayed from the first entry")
    (cluster.folder / LOG).mkdir()
    for file in (data / "identity", data / "genesis", *data.glob("segment-*")):
        shutil.copy(file, cluster.folder / LOG)
    _, leader = data_directory.identity(cluster.servers[OLD].data)
    (cluster.folder / NOTES).write_text(json.dumps({"leader": leader, "commands": commands}))


def answers(server: Server) -> bool:
    with suppress(*BROKEN):
        return bool(server.request("GET", "/healthz"))
    return False


def compare(program: Program, cluster: Cluster) -> Iterator[Difference]:
    """Yields the differences of the first state that has any. The cluster must be stopped."""
    notes, server = json.loads((cluster.folder / NOTES).read_text()), cluster.servers[WITNESS]
    commands = [Command(*each) for each in notes["commands"]]
    server.program, server.data = program, cluster.folder / LOG
    with MockLeader(cluster.servers[OLD], notes["leader"], server) as leader:
        cluster.start(WITNESS)
        cluster.processes[WITNESS].wait_until(lambda: answers(server), "the replaying server has started")
        for index, file in sorted((int(file.name), file) for file in (cluster.folder / STATES).iterdir()):
            expected = State(file.read_bytes())
            _, stream = data_directory.capture(server, index, partial(leader.commit, index, expected.level))
            if found := list(differences(expected, State(stream), commands)):
                yield from (each._replace(where=f"up to entry {index}: {each.where}") for each in found)
                return


def check(release: str, path: Path, folder: Path) -> Iterator[Difference]:
    """Replays a release's recorded log."""
    recorded.unpack(RECORDING.format(release), folder)
    with Cluster(folder, Program(path, folder / "home")) as cluster:
        yield from compare(cluster.program, cluster)
