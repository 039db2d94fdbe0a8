"""Makes random operations. `tests/test_seeded.py` fails if the sources have a code that is never sent."""

import hashlib
import random
from collections import defaultdict
from collections.abc import Callable
from typing import Any, NamedTuple

from .wire import ANY, Symbol, duration, fields, listed, literal, regex, sized, u8, u64, value, varint

# The servers' clocks begin here, in seconds since 1970. The next purge, which would shorten the log, is a day later.
START = 1_800_144_000
HOUR, YEAR = 3_600_000, 366 * 86_400_000
SPACES = ("open", "open", "owned", "members", "changing")
USERS = ("ann", "bob", "Ann")
VALUES = (None, True, False, -1, 2**63 - 1, 2.0, -0.0, "", "naïve", "invoice-12", b"\0\xff", Symbol("s"), [1, ["a"]], {"a": None})
PATTERNS = ("^a", "n+$", "(?:ann|bob)", r"^\w{3}$", r"[^b]\B", r"invoice-[0-9a-f]{32}", r"^uploads/\d{4}/\d{2}/[0-9a-f-]{36}/.*\.pdf$")
BAD_PATTERNS = ("(", "(?i)a", r"(a)\1", "a{256}", "a" * 257, "(a{200}){200}")
EVERYBODY, NOBODY = listed([]), listed([listed([])])


class Operation(NamedTuple):
    name: str
    data: bytes
    may_wait: bool = False

    def keyed(self, key: str, digest: bytes = b"digest") -> "Operation":
        return self._replace(name=f"{self.name}, under a key", data=u8(9) + sized(key) + sized(digest) + self.data)


class Dice(random.Random):
    """The choices for one command. Each has its own seed, so that a reply that depends on time does not shift all later choices."""

    def __init__(self, seed: str, known: defaultdict[str, list[Any]]) -> None:
        """`known` has the ids and numbers from earlier replies, by their kinds."""
        super().__init__(seed)
        self.known = known
        self.space = self.mostly(self.choice(SPACES), "", "a\nb", "s" * 129, "own", "mails jobs")

    def among(self, *choices: Any) -> Any:
        return self.choice(choices)

    def mostly(self, usual: Any, *rare: Any) -> Any:
        return self.choice(rare) if self.random() < 0.05 else usual

    def recent(self, kind: str) -> Any:
        latest = self.known[kind][-3:] or [1]
        return latest[int(self.random() * len(latest))]

    def place(self) -> bytes:
        """A space and the id of one of its tuples."""
        return sized(self.space) + u64(self.recent(f"written {self.space}"))

    def milliseconds(self) -> int:
        return self.mostly(self.among(1, 40, HOUR, HOUR), 0, YEAR + 1, 2**64 - 1)

    def lease(self) -> bytes:
        return duration(self.among(None, self.milliseconds()))

    def timeout(self) -> bytes:
        return duration(self.mostly(self.among(0, 0, 0, 40, HOUR), None, YEAR))

    def tuple(self) -> bytes:
        usual = fields(self.choice(USERS), self.randrange(4), self.choice(VALUES))
        return self.mostly(usual, fields(), fields(*range(65)), fields(float("inf")), b"\1" + b"\7\1" * 33 + b"\0", b"\1\5\1\xff")

    def template(self) -> bytes:
        pattern = self.choice(self.among(PATTERNS, PATTERNS, BAD_PATTERNS))
        name = self.among(ANY, ANY, literal(self.choice(USERS)), b"\5" + sized("a"), regex(pattern))
        number = self.among(ANY, ANY, literal(float(self.randrange(4))), u8(self.among(3, 4)) + value(0) + value(self.mostly(2, "z")))
        return listed([name, number, self.among(ANY, ANY, ANY, b"\2" + u8(self.randrange(10)))])

    def condition(self) -> bytes:
        part = self.among(b"\0" + value("ann"), b"\1\0", b"\2", b"\3", b"\4\0")
        lookup = u8(self.among(4, 5)) + sized("names") + listed([part])
        return self.among(b"\0", b"\1" + sized(self.choice(USERS)), b"\2" + sized("editor"), b"\3\0", lookup, lookup)

    def policy(self) -> bytes:
        rules = [listed(listed(self.condition() for _ in range(2)) for _ in range(self.mostly(self.randrange(3), 9))) for _ in range(3)]
        return b"".join(rules) + self.among(NOBODY, EVERYBODY)


def token_digest(token: str) -> bytes:
    return sized(hashlib.sha256(token.encode()).hexdigest())


# Transactions

# The names are those of `TransactionCode`.
GUARDS = {"guardAlways": 0, "guardTake": 1, "guardRead": 2, "guardHold": 3}
# Binds the variable 0 to an int, and the variable 1 to any type.
BINDING = listed([ANY, b"\7\0\2", b"\7\1\xff"])
# Each makes a step that may follow a guard with `BINDING`.
STEPS: dict[str, Callable[[Dice], bytes]] = {
    "write": lambda d: u8(1) + sized(d.choice(SPACES)) + d.lease() + d.tuple(),
    "take": lambda d: u8(2) + sized(d.space) + d.template(),
    "takeIfAny": lambda d: u8(3) + sized(d.space) + d.template(),
    "read": lambda d: u8(4) + sized(d.space) + d.template(),
    "absent": lambda d: u8(5) + sized(d.among(d.space, "empty")) + d.template(),
    "replace": lambda d: u8(6) + varint(d.mostly(0, 9)) + d.tuple(),
    "writeHidden": lambda d: u8(7) + sized(d.space) + d.lease() + appearance(d) + d.tuple(),
    "formal": lambda d: write_step(d.space, listed([value("ann"), b"\x0a\0", b"\x0a\1"])),
    "id": lambda d: write_step(d.space, listed([value("bob"), value(0), b"\x0b\0"])),
    "sum": lambda d: write_step(d.space, listed([value("ann"), b"\x0c\0" + u64(d.among(1, 1, 2**63 - 1)), value(None)])),
    "bind": lambda d: u8(4) + sized(d.space) + listed([b"\7\2\0", b"\1\x0a\0", ANY]),
    "anyType": lambda d: u8(4) + sized(d.space) + listed([b"\7\3\xff", ANY, ANY]),
}
# These need no guard before them.
PLAIN_STEPS = ("write", "take", "takeIfAny", "read", "absent", "writeHidden")
# These need the operation `extendedStatement`.
EXTENDED = {"guardHold", "writeHidden", "sum"}


def appearance(dice: Dice) -> bytes:
    return dice.among(b"\0" + varint(dice.milliseconds()), b"\1" + varint(START * 1000 + dice.among(0, HOUR, 2 * YEAR, 11 * YEAR)))


def write_step(space: str, expression: bytes) -> bytes:
    return u8(1) + sized(space) + duration(None) + expression


def unguarded(*steps: bytes) -> bytes:
    return duration(0) + listed([u8(GUARDS["guardAlways"]) + listed(steps)])


def transaction(part: str, dice: Dice) -> Operation:
    """A transaction with this guard or step, and perhaps others."""
    guard = part if part in GUARDS else "guardRead"
    names = ([] if part in GUARDS else [part]) + dice.sample(PLAIN_STEPS, dice.among(0, 0, 1, 2)) + dice.mostly([], ["write"] * 17)
    condition = b"" if guard == "guardAlways" else sized(dice.space) + BINDING
    unmet = u8(GUARDS["guardTake"]) + sized("empty") + listed([ANY]) + listed([])
    alternatives = [unmet] * dice.mostly(dice.among(0, 1), 8) + [
        u8(GUARDS[guard]) + condition + listed(STEPS[name](dice) for name in names)
    ]
    code = 26 if EXTENDED & {guard, *names} or len(names) > 16 else 15
    return Operation(f"transaction with {part}", u8(dice.mostly(code, 15, 26)) + dice.timeout() + listed(alternatives), may_wait=True)


# All other operations but the verbs of jobs

# The names are those of `OperationCode`. Each has its code, and makes the bytes after it.
OPERATIONS: dict[str, tuple[int, Callable[[Dice], bytes]]] = {
    "openSession": (1, lambda d: varint(d.among(HOUR, 999, HOUR + 1))),
    "endSession": (2, lambda d: b""),
    "expireSessions": (3, lambda d: listed([u64(1)])),
    "write": (4, lambda d: sized(d.space) + d.tuple()),
    "take": (5, lambda d: sized(d.space) + d.timeout() + u8(d.among(0, 1)) + d.template()),
    "cancel": (6, lambda d: varint(d.recent("own waits"))),
    "release": (7, lambda d: varint(d.recent("own found"))),
    "acknowledge": (8, lambda d: b""),
    "keyed": (9, lambda d: sized(d.among("", "k", "k" * 256)) + sized(bytes(d.among(0, 64, 65))) + make("write", d).data),
    "writeLeased": (10, lambda d: sized(d.space) + varint(d.milliseconds()) + d.tuple()),
    "renew": (11, lambda d: d.place() + d.lease()),
    "takeByID": (12, lambda d: d.place()),
    "takeAll": (13, lambda d: sized(d.space) + varint(d.mostly(2, 0, 1001)) + page(d) + d.template()),
    "replace": (14, lambda d: d.place() + d.tuple()),
    "setPolicy": (16, lambda d: sized("changing") + (d.mostly(b"\1" + d.policy(), b"\0") if d.known["policies"] else b"\0")),
    "leave": (17, lambda d: listed(sized(d.space) + d.lease() + d.tuple() for _ in range(d.among(0, 1, 2, 17)))),
    "setToken": (18, lambda d: token_digest("passing") + sized(d.mostly("cleo", "", "!")) + listed([sized("editor")] * d.mostly(1, 2))),
    "removeToken": (19, lambda d: d.mostly(token_digest("passing"), sized("no digest"))),
    "reserve": (20, lambda d: sized(d.space) + d.timeout() + varint(d.milliseconds()) + d.template()),
    "reservation": (21, lambda d: u64(d.recent("reserved")) + d.mostly(d.among(b"\0", b"\1" + varint(d.milliseconds()), b"\2"), b"\3")),
    "raiseLevel": (22, lambda d: (99).to_bytes(4, "little")),
    "dropHeld": (23, lambda d: d.place()),
    "clear": (24, lambda d: sized(d.mostly(d.choice(USERS), ""))),
    "limitMemory": (25, lambda d: u64(1)),
    "releaseLater": (27, lambda d: varint(d.recent("own found")) + varint(d.milliseconds())),
    "limitDisk": (28, lambda d: u64(1)),
    "dropHidden": (29, lambda d: sized(d.mostly(d.choice(USERS), ""))),
}


def page(dice: Dice) -> bytes:
    flags = dice.randrange(8)
    return u8(flags) + (u64(1) if flags & 2 else b"") + (u64(dice.recent(f"written {dice.space}")) if flags & 4 else b"")


def exactly(name: str, *parts: bytes) -> Operation:
    return Operation(name, u8(OPERATIONS[name][0]) + b"".join(parts), may_wait=name in ("take", "reserve"))


def make(name: str, dice: Dice) -> Operation:
    return exactly(name, OPERATIONS[name][1](dice))


def unknown(dice: Dice) -> Operation:
    """Has a code that a later release may give to an operation or a step."""
    rest = sized(dice.space) + dice.tuple()
    step = u8(dice.among(15, 26)) + unguarded(u8(dice.among(8, 9)) + rest)
    return Operation("unknown code", dice.among(u8(dice.among(0, 31, 32, 33, 255)) + rest, step), may_wait=True)


def damaged(operation: Operation, dice: Dice) -> Operation:
    """Is cut short, too long, or has one other byte. It keeps its code."""
    data = operation.data
    at = 1 + int(dice.random() * (len(data) - 1))
    changed = dice.among(data[:at], data + b"\0", data[:at] + dice.randbytes(1) + data[at + 1 :])
    return Operation(f"{operation.name}, damaged", changed, may_wait=True)
