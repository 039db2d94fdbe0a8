"""The points at which faults are injected, and how a seed chooses one."""

import math
import random
from dataclasses import dataclass, replace

# Patterns of paths in a data directory: see docs/formats/write-ahead-log.md.
FILES = {
    "directory": ".",
    "identity": "identity",
    "genesis": "genesis",
    # It is removed as soon as it is open, so its path ends with " (deleted)".
    "probe": "probe*",
    "log": "segment-*",
    "spare-log": "prepared-*",
    "reserve": "reserve-*",
    "snapshot": "snapshot-*[0-9a-f]",
    "new-snapshot": "snapshot-*.tmp",
    "full-snapshot": "full-snapshot-*",
    "received-snapshot": "receiving-snapshot-*",
    "tuples": "tuples-*",
    "index": "index-*",
    "new-index": "index-*.tmp",
    "search": "search.sqlite*",
    "picture": "blobs/??/*[0-9a-f]",
    "upload": "upload-*",
    "new-picture": "blobs/*.tmp",
    "picture-folder": "blobs/??",
    "backup": "backups/starling-*.snapshot",
    "new-backup": "backups/starling-*.tmp",
    "backup-index": "backups/starling-*.index",
    "backup-list": "backups/starling-*.earlier",
    "backup-trial": "backups/starling-*.passed",
    "backup-folder": "backups",
    "backup-picture": "backups/pictures/??/*",
    "copied-log": "backups/copied-log/*.log",
    "copied-media": "backups/copied-log/*.media",
    "new-copy": "backups/copied-log/*.tmp",
    "copy-folder": "backups/copied-log",
}

# The operations of each scene, by file. With "*4", a seed chooses among the first four occurrences.
OPERATIONS = {
    "posting": {
        "log": "write*9 sync*9",
        "upload": "write",
        "new-picture": "write*2 sync*2",
        "picture": "rename*2 open*4 read*4",
        "search": "write*4",
    },
    "first-move": {"tuples": "open*4 write*9 sync*4 rename"},
    "snapshot": {
        "directory": "sync*6 list*2",
        "spare-log": "write*2",
        "log": "rename*2 remove*3",
        "new-snapshot": "open write*3 sync",
        "snapshot": "rename remove",
        "tuples": "read*9 write*200 sync*6",
        "index": "write*6 sync*3",
    },
    "backup": {
        "full-snapshot": "write*3 rename read*3",
        "new-backup": "write*2 sync",
        "backup": "rename stat*6 read*6 remove",
        "backup-index": "rename remove",
        "backup-list": "rename read*3",
        "backup-trial": "rename",
        "backup-folder": "list*4",
        "backup-picture": "write read*3",
        "copied-log": "remove",
        "copy-folder": "list*3",
    },
    "copy": {"new-copy": "write*4 sync*4", "copied-log": "rename*2", "copied-media": "rename*2", "copy-folder": "sync*4"},
    "start": {
        "directory": "list*4",
        "identity": "read",
        "genesis": "read",
        "probe": "open sync",
        "reserve": "read*4",
        "log": "open*3 read*6",
        "snapshot": "open*2 read*6",
        "tuples": "open*3 read*9",
        "index": "open*3 read*6",
        "search": "open*3 read*6",
        "picture-folder": "list*3",
    },
    "lone-start": {"log": "read*3", "snapshot": "read*3"},
    "catch-up": {"received-snapshot": "write*3 sync", "snapshot": "rename read*3", "tuples": "write*200 remove*3"},
    "rebuild": {"new-index": "sync", "index": "remove"},
    "bad-page": {"tuples": "read*9"},
    "repair": {"received-snapshot": "write*3 sync", "tuples": "remove"},
}
SCENES_WITH_PEERS = ("lone-start", "catch-up", "rebuild", "repair")

ACTIONS = ("stop", "kill", "delay", "fail", "keep-failing")


@dataclass(frozen=True)
class Point:
    scene: str
    operation: str
    file: str
    occurrences: int

    def __str__(self) -> str:
        return f"{self.scene}:{self.operation}:{self.file}"

    @property
    def pattern(self) -> str:
        return f"{self.operation} {FILES[self.file]}"

    @property
    def sizes(self) -> tuple[int, ...]:
        return (3,) if self.scene in SCENES_WITH_PEERS else (1, 3)


def all_points() -> dict[str, Point]:
    points = [
        Point(scene, operation, file, int(count or 1))
        for scene, files in OPERATIONS.items()
        for file, words in files.items()
        for operation, _, count in (word.partition("*") for word in words.split())
    ]
    return {str(point): point for point in points}


POINTS = all_points()


@dataclass(frozen=True)
class Plan:
    """One trial. The seed also chooses the occurrence, the server and what the members do."""

    seed: int
    point: Point
    action: str
    size: int

    def __str__(self) -> str:
        return f"--seed {self.seed} --point {self.point} --action {self.action} --servers {self.size}"

    def dice(self, purpose: str) -> random.Random:
        return random.Random(f"{self.seed} {purpose}")


# The scenes that end with the loss of all disks, and their numbers of servers.
LOSSES = {
    "new-leader": 3,
    "paused-copier": 3,
    "behind": 1,
    "stale": 1,
    "gap": 1,
    "damage": 1,
    "second": 1,
    "rolled-back": 1,
    "wrong-restore": 1,
    "found-damage": 1,
    "own-folders": 3,
    "upgrade": 3,
}
LOSS_PART = "losses"


@dataclass(frozen=True)
class Loss:
    """One trial that loses all disks, and restores. With an even seed, the old posts are in a tuple file."""

    seed: int
    scene: str

    def __str__(self) -> str:
        return f"--seed {self.seed} --loss {self.scene}"

    @property
    def size(self) -> int:
        return LOSSES[self.scene]

    def dice(self, purpose: str) -> random.Random:
        return random.Random(f"{self.seed} {purpose}")


def choose(seed: int, points: list[Point], action: str | None = None, size: int | None = None) -> Plan:
    dice = random.Random(seed)
    point = dice.choice(points)
    # An operation that changes nothing is most interesting when it fails.
    errors = 4 if point.operation in ("open", "read", "stat", "list") else 1
    return Plan(seed, point, action or dice.choices(ACTIONS, (2, 2, 1, errors, errors))[0], size or dice.choice(point.sizes))


# Release 0.3.0 fails each of these. In this order, the single server runs beside the cluster.
QUICK = [
    Plan(2, POINTS["bad-page:read:tuples"], "kill", 3),
    Plan(1, POINTS["snapshot:remove:snapshot"], "stop", 1),
    Plan(5, POINTS["start:read:snapshot"], "keep-failing", 1),
    Plan(6, POINTS["posting:read:picture"], "keep-failing", 1),
    Plan(3, POINTS["lone-start:read:log"], "kill", 3),
    Plan(4, POINTS["rebuild:sync:new-index"], "delay", 3),
]
QUICK_LOSS = Loss(8, "new-leader")

PART_SIZE = 9


def part_of(point: Point) -> str:
    """Parts take the points in turn, so that each gets its share of the slow scenes."""
    return str(1 + list(POINTS).index(str(point)) % math.ceil(len(POINTS) / PART_SIZE))


def unlike_quick(plan: Plan) -> Plan:
    """Changes the action of a trial that would repeat one of `QUICK`."""
    taken = {quick.action for quick in QUICK if (quick.point, quick.size) == (plan.point, plan.size)}
    if plan.action not in taken:
        return plan
    return replace(plan, action=plan.dice("action").choice([action for action in ACTIONS if action not in taken]))
