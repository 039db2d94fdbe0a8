"""Makes random verbs of jobs. `tests/test_seeded.py` fails if the sources have a verb or an argument that is never sent."""

from collections.abc import Callable
from typing import Any

from .operations import PLAIN_STEPS, START, STEPS, Dice, Operation, unguarded
from .wire import listed, sized, u8, value

JOB = 30
QUEUES = ("mails", "mails", "photos")
OPTIONS = "priority attempts limit keep unique then backoff headers"
# The arguments that each verb always gets, and the others. Queries are sent as commands, too, which must be refused.
VERBS = {
    "take": ("worker", "concurrency timeout attempts limit"),
    "adopt": ("id worker", ""),
    "finish": ("ticket", "result keep next steps"),
    "fail": ("ticket error", "traceback permanent attempts backoff delay"),
    "release": ("", "ticket delay"),
    "progress": ("ticket progress", ""),
    "report": ("worker", "leave"),
    "stopping": ("worker", ""),
    "add": ("job", f"jobs delay at {OPTIONS}"),
    "retry": ("id", ""),
    "delete": ("id", ""),
    "cancel": ("id", ""),
    "clear": ("", "after results"),
    "pause": ("", ""),
    "resume": ("", ""),
    "schedule": ("name cron job", f"zone {OPTIONS}"),
    "unschedule": ("name", ""),
    "repair": ("id seen due", "local edition"),
    "check": ("ticket", ""),
    "state": ("id", ""),
    "counts": ("", ""),
    "failed": ("", "after"),
    "nonsense": ("", ""),
}
ARGUMENTS: dict[str, Callable[[Dice], Any]] = {
    "after": lambda d: str(d.recent("id")),
    "at": lambda d: START + d.among(-1, 3_600.5),
    "attempts": lambda d: d.among(1, 2, 5),
    "backoff": lambda d: d.among(0, [0, 0.04], 600),
    "concurrency": lambda d: d.among(1, 4),
    "cron": lambda d: d.mostly(d.among("* * * * *", "0 7 * * 1"), "0 0 30 2 *"),
    "delay": lambda d: d.among(0, 0.04, 600),
    "due": lambda d: (START + 3_600) * 1000,
    "edition": lambda d: "2026a",
    "error": lambda d: d.mostly("no water", "é" * 1_001),
    "headers": lambda d: {"traceparent": d.mostly("00-1", "x" * 8_193)},
    "id": lambda d: str(d.recent("id")),
    "job": lambda d: d.mostly(f"job {d.randrange(100)}", "x" * 17_000),
    "jobs": lambda d: ["one of several"] * d.mostly(3, 0, 1_001),
    "keep": lambda d: d.among(0.04, 600),
    "leave": lambda d: d.among(True, True, False),
    "limit": lambda d: d.among(0.5, 60),
    "local": lambda d: (START + 7_200) * 1000,
    "name": lambda d: d.among("daily", "weekly"),
    "next": lambda d: arguments("take", "", d),
    "nonsense": lambda d: 1,
    "permanent": lambda d: d.among(True, True, False),
    "priority": lambda d: d.among("high", "normal", "low"),
    "progress": lambda d: "half",
    "result": lambda d: "a result",
    "results": lambda d: d.among(True, True, False),
    "seen": lambda d: "1",
    "steps": lambda d: unguarded(*(STEPS[name](d) for name in d.sample(PLAIN_STEPS, d.among(1, 2)))),
    "then": lambda d: d.among("photos", ["photos", "archive"], "archive"),
    "ticket": lambda d: str(d.recent("ticket")),
    "timeout": lambda d: d.among(0, 0.04, 600, None),
    "traceback": lambda d: d.mostly("line 1", "é" * 8_001),
    "unique": lambda d: f"key {d.randrange(4)}",
    "worker": lambda d: d.among("host 1", "host 2"),
    "zone": lambda d: d.among("Europe/Berlin", "UTC"),
}
WRONG = (None, -1, 0, 1e300, "", "x" * 301, [None], {"a": 1}, True)


def variants() -> list[tuple[str, str]]:
    """Each verb without a further argument, with each of them, and with an unknown one, whose refusal lists the known ones."""
    return [(name, argument) for name, (_, others) in VERBS.items() for argument in ("", *others.split(), "nonsense")]


def verb(name: str, queue: str, /, steps: bytes = b"", **given: Any) -> Operation:
    data = u8(JOB) + sized(name) + sized(queue) + value(given) + u8(bool(steps)) + steps + listed([])
    return Operation(f"job {name}", data, may_wait="timeout" in given)


def arguments(name: str, wanted: str, dice: Dice) -> dict[str, Any]:
    always, others = (names.split() for names in VERBS[name])
    chosen = {each: ARGUMENTS[each](dice) for each in always + wanted.split() + [each for each in others if dice.random() < 0.15]}
    if "jobs" in chosen:
        del chosen["job"]
    if (names := sorted(chosen.keys() - {"steps"})) and dice.random() < 0.1:
        chosen[dice.choice(names)] = dice.choice(WRONG)
    return chosen


def make(name: str, wanted: str, queue: str, dice: Dice) -> Operation:
    return verb(name, dice.mostly(queue, "", "q" * 124, "closed"), **arguments(name, wanted, dice))
