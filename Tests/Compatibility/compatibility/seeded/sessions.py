"""Numbers the commands of sessions, and notes what was sent."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from typing import NamedTuple

from .operations import HOUR, Operation, exactly
from .wire import Reply, listed, u64, varint

# Takes a caller, a number that chooses the server, and commands. Waits for the last one's reply, and returns that of the first.
Transport = Callable[[str, int, Sequence[bytes]], Reply]


class Sent(NamedTuple):
    session: int
    sequence: int
    caller: str
    operation: Operation
    reply: Reply


class Session:
    """Is opened at once. The caller is `operator`, `visitor`, `@NAME` for an operator who acts for a user, or else a token."""

    def __init__(self, transport: Transport, journal: list[Sent], number: int, caller: str, timeout: int = HOUR) -> None:
        self.transport, self.journal, self.number, self.caller = transport, journal, number, caller
        self.sequence = 0
        # The sequence numbers, by the kinds of their replies.
        self.replied: defaultdict[str, list[int]] = defaultdict(list)
        self.send(exactly("openSession", varint(timeout)))

    def send(self, operation: Operation, acknowledged: Sequence[int] = (), below: int = 0, sequence: int = 0, caller: str = "") -> Reply:
        """`sequence` repeats an earlier number, and `caller` sends in somebody else's session."""
        if not sequence:
            sequence = self.sequence = self.sequence + 1
        commands = [u64(self.number) + u64(sequence) + varint(below) + listed(map(varint, acknowledged)) + operation.data]
        if operation.may_wait:
            # A command that has no reply when the next one has it is waiting. Sessions do not remember this number.
            commands.append(u64(self.number) + u64(self.sequence + 1_000) + varint(0) + listed([]) + exactly("acknowledge").data)
        reply = self.transport(caller or self.caller, len(self.journal), commands)
        self.journal.append(Sent(self.number, sequence, caller or self.caller, operation, reply))
        self.replied[reply.kind].append(sequence)
        return reply

    def end(self) -> None:
        self.send(exactly("endSession"))
