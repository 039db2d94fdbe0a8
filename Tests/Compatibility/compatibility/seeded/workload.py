"""Sends rounds of commands. Each round has every operation, step, verb and argument: plain, under a key, and damaged."""

import itertools
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from . import operations, stories, verbs
from .operations import GUARDS, HOUR, OPERATIONS, STEPS, Dice, Operation
from .sessions import Sent, Session, Transport
from .verbs import verb
from .wire import Reply

CALLERS = ("operator", "operator", "admin", "ann", "ann", "bob", "visitor", "@bob")
# The token `passing` is set and removed at random.
RARE_CALLERS = ("passing", "unknown", "@starling-server")
FORMS = ("plain", "keyed", "damaged")
# The others need tuples to work on.
FREQUENT = ["write"] * 20 + ["writeLeased", "take", "take", "reserve", "reservation", "setPolicy"] * 2


class Workload:
    def __init__(self, seed: int, transport: Transport, pass_time: Callable[[int], None]) -> None:
        """`pass_time` sets the servers' wall clocks forward by so many seconds, and waits until a session of a second has expired."""
        self.seed, self.transport, self.pass_time = seed, transport, pass_time
        self.journal: list[Sent] = []
        self.known: defaultdict[str, list[Any]] = defaultdict(list)
        self.numbers, self.throws = itertools.count(1), itertools.count()

    def run(self, rounds: int) -> Iterator[None]:
        """Yields whenever the states should be compared. The first round has no policies."""
        stories.tokens(self.open)
        for number in range(rounds):
            self.round()
            yield
            if number == 0:
                stories.policies(self.open)
                self.known["policies"].append(True)
        stories.tell(self.open, self.pass_time)
        yield

    def open(self, caller: str, timeout: int = HOUR) -> Session:
        return Session(self.transport, self.journal, next(self.numbers), caller, timeout)

    def dice(self) -> Dice:
        return Dice(f"{self.seed}/{next(self.throws)}", self.known)

    def round(self) -> None:
        makers = [partial(operations.make, name) for name in (*OPERATIONS, *FREQUENT)]
        makers += [partial(operations.transaction, part) for part in (*GUARDS, *STEPS)] + [operations.unknown] * 3
        turns = [partial(self.operate, make) for make in makers] + [partial(self.work, *variant) for variant in verbs.variants()]
        deck = list(itertools.product(turns, FORMS))
        self.dice().shuffle(deck)
        sessions = [self.open(caller) for caller in CALLERS]
        for turn, form in deck:
            dice = self.dice()
            turn(dice.choice(sessions), form, dice)
            if dice.random() < 0.05:
                turn(self.open(dice.choice(RARE_CALLERS)), form, dice)

    def operate(self, make: Callable[[Dice], Operation], session: Session, form: str, dice: Dice) -> None:
        self.known["own waits"], self.known["own found"] = session.replied["waits"], session.replied["found"]
        operation = make(dice)
        if operation.name == "endSession":
            # The round's session must keep its replies.
            session = self.open(session.caller)
            for name in ("leave", "take"):
                session.send(operations.make(name, dice))
        reply = self.send(operation, session, form, dice)
        if reply.id:
            self.known["reserved" if reply.kind == "reserved" else f"written {dice.space}"].append(reply.id)

    def work(self, name: str, argument: str, session: Session, form: str, dice: Dice) -> None:
        """Sends a verb. Most need a job to work on, and a session that has no other."""
        queue, needs = dice.choice(verbs.QUEUES), " ".join(verbs.VERBS[name]).split()
        is_worker = bool({"ticket", "id", "worker"} & {*needs}) and form != "damaged" and argument != "nonsense"
        if is_worker:
            session = self.open(session.caller)
            self.note(session.send(verbs.make("add", "", queue, dice)))
            if "ticket" in needs or dice.random() < 0.3:
                self.note(session.send(verbs.make("take", "", queue, dice)))
        self.note(self.send(verbs.make(name, argument, queue, dice), session, form, dice))
        if name == "pause":
            self.open("operator").send(verbs.make("take", "timeout", queue, dice))
            session.send(verb("resume", queue))
        if is_worker and dice.random() < 0.2:
            session.end()

    def note(self, reply: Reply) -> None:
        for name in reply.members.keys() & {"id", "ticket"}:
            self.known[name] = [reply.members[name]]

    def send(self, operation: Operation, session: Session, form: str, dice: Dice) -> Reply:
        if form == "damaged":
            operation = operations.damaged(operation, dice)
        if form == "keyed" or (form == "damaged" and dice.random() < 0.3):
            operation = operation.keyed(dice.mostly(f"key {len(self.journal)}", "shared"), dice.randbytes(2))
        # Most replies stay unacknowledged, because the state then says which command had another result.
        acknowledged = session.replied[dice.among("found", "statement", "waits", "written")][-1:] if dice.random() < 0.15 else []
        reply = session.send(operation, acknowledged)
        if form == "keyed" and dice.random() < 0.4:
            session.send(operation)
        if dice.random() < 0.05:
            session.send(operation, sequence=session.sequence, caller=dice.among("", "", "bob"))
        return reply
