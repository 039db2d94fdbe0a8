"""Compares two snapshot streams byte for byte, and names the commands whose remembered replies differ."""

from collections import defaultdict
from collections.abc import Iterator
from itertools import zip_longest
from typing import NamedTuple

from ..comparison import Difference
from .wire import Reader, Reply, sized

FIRST_BLOCK = 20
# Releases below this feature level worded some failures differently. Only the length of a message has effects, through the limits.
SAME_WORDS = 9
HEADER, SESSION, COMMANDS = 1, 6, 7
BLOCKS = """end,header,spaces,tuples,waiters,keys,sessions,commands,events,ended sessions,policies,tokens,reserved and delayed tuples,\
last wills,clock corrections,purges,limit of the disk,tuple file,shares of the disk,changed tuples,debts of work,jobs of sessions""".split(
    ","
)
# The name of each outcome, the number of its fixed bytes, and whether a reply follows them.
OUTCOMES = [("waits", 8, False), ("done", 0, False), ("no-match", 0, False), ("written", 20, False), ("held", 20, False)]
OUTCOMES += [("", 0, True), ("holding", 8, True)]


class Command(NamedTuple):
    session: int
    sequence: int
    caller: str
    name: str


class Outcome(NamedTuple):
    name: str
    numbers: bytes = b""
    reply: Reply = Reply()

    def __repr__(self) -> str:
        return " ".join(filter(None, (self.name, self.numbers.hex(), self.reply and repr(self.reply))))


class State:
    def __init__(self, stream: bytes) -> None:
        self.parts: defaultdict[str, bytes] = defaultdict(bytes)
        self.outcomes: dict[tuple[int, int], Outcome] = {}
        reader, session = Reader(stream, FIRST_BLOCK), 0
        while kind := reader.number(1):
            block = reader.raw(reader.number(4))
            if kind == HEADER:
                self.parts["digest"], block = block[24:32], block[:24] + block[32:]
            elif kind == SESSION:
                session = Reader(block).number()
            if kind == COMMANDS:
                self.read_outcomes(session, Reader(block))
            else:
                self.parts[BLOCKS[kind] if kind < len(BLOCKS) else f"block {kind}"] += block

    @property
    def level(self) -> int:
        return Reader(self.parts["header"], 104).number(4)

    def read_outcomes(self, session: int, reader: Reader) -> None:
        while reader:
            sequence, (name, fixed, has_reply) = reader.number(), OUTCOMES[reader.number(1)]
            numbers, reply = reader.raw(fixed), Reply(reader.sized() if has_reply else b"")
            if reply.is_failure and self.level < SAME_WORDS:
                reply = Reply(reply[:2] + sized(f"a reply of {len(reply)} bytes"))
            self.outcomes[session, sequence] = Outcome(name, numbers, reply)


def differences(was: State, now: State, commands: list[Command]) -> Iterator[Difference]:
    """Yields one command of each operation that differs, in the order in which they began to differ, and then the other parts."""
    nothing = Outcome("not remembered")
    pairs = {key: (was.outcomes.get(key, nothing), now.outcomes.get(key, nothing)) for key in sorted(was.outcomes | now.outcomes)}
    differing = {key: pair for key, pair in pairs.items() if pair[0] != pair[1]}
    by_operation = defaultdict(list)
    for number, command in enumerate(commands, 1):
        if pair := differing.pop((command.session, command.sequence), None):
            where = f"{command.name} (command {number}, by {command.caller})"
            by_operation[command.name.partition(",")[0]].append(Difference(where, *pair))
    for found in by_operation.values():
        # Another kind of reply says more than another message.
        yield min(found, key=lambda each: each.was.reply.kind == each.now.reply.kind)
    for (session, sequence), pair in differing.items():
        yield Difference(f"command {sequence} of a server's session {session}", *pair)
    for name in was.parts | now.parts:
        before, after = was.parts[name], now.parts[name]
        if before != after:
            start = max(0, next(at for at, (old, new) in enumerate(zip_longest(before, after)) if old != new) - 16)
            yield Difference(f"the {name}, from byte {start}", before[start : start + 40], after[start : start + 40])
