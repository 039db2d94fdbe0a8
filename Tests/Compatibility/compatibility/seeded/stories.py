"""Fixed series of commands, for the states and refusals that random ones seldom reach."""

import random
from collections.abc import Callable

from .operations import EVERYBODY, GUARDS, HOUR, NOBODY, PATTERNS, Operation, exactly, token_digest, unguarded, write_step
from .sessions import Session
from .verbs import verb
from .wire import ANY, duration, fields, listed, regex, sized, u8, u64, varint

# Opens a session for a caller, perhaps with a timeout.
Opener = Callable[..., Session]
# Each token is also the name of its user.
ROLES = {"admin": ["admin"], "ann": ["editor"], "bob": [], "debtor": [], "hoarder": [], "searcher": [], "leaver": []}
SLOW_PATTERN = "[ab]*a[ab]{100}c"


def write(space: str, *items: object) -> Operation:
    return exactly("write", sized(space), fields(*items))


def take(space: str, *template: bytes, holds: bool = False, timeout: int = 0) -> Operation:
    return exactly("take", sized(space), duration(timeout), u8(holds), listed(template))._replace(may_wait=timeout > 0)


def tokens(open: Opener) -> None:
    operator = open("operator")
    for user, roles in ROLES.items():
        operator.send(exactly("setToken", token_digest(user), sized(user), listed(map(sized, roles))))


def policies(open: Opener) -> None:
    operator = open("operator")
    # Operators have the role, but no token.
    members, server = [b"\0", b"\2" + sized("admin")], b"\1" + sized("starling-server")
    known, owner, servers, both = (listed([listed(clause)]) for clause in (members, [b"\3\0"], [server], [*members, server]))
    folded = listed([listed([b"\4" + sized("names") + listed([b"\4\0"])])])
    rules = {"": known * 3, "open": EVERYBODY * 3, "owned": owner + EVERYBODY + owner, "closed jobs": NOBODY * 3}
    rules |= {"secrets": servers * 3, "own": both * 3, "folded": folded * 3}
    for space, rule in rules.items():
        operator.send(exactly("setPolicy", sized(space), b"\1", rule, NOBODY))
    for name in ("ann", "editor"):
        operator.send(write("names", name))
    for name in ("ANN", "BOB"):
        operator.send(write("folded", name))
    open("admin").send(exactly("setPolicy", sized("secrets"), b"\0"))


def tell(open: Opener, pass_time: Callable[[int], None]) -> None:
    for story in (acknowledgements, keys, waiters, edits, hidden_tuples, chain, deaths, adoption, debt):
        story(open)
    timers(open, pass_time)
    limits(open)


def acknowledgements(open: Opener) -> None:
    """They ride on commands that succeed, and on those that fail."""
    ann = open("ann")
    for rider in (write("held", 1, 2), write("secrets", 1), write("", 1), Operation("unknown code", b"\xff"), verb("pause", "held")):
        ann.send(write("held", "a tuple"))
        ann.send(take("held", ANY, holds=True))
        ann.send(rider, [ann.sequence])
    ann.send(exactly("acknowledge"), below=4)
    ann.send(write("held", "a tuple"), sequence=2)
    ended = open("ann")
    ended.end()
    ended.send(write("held", "too late"))
    open("unknown")


def keys(open: Opener) -> None:
    """A second session takes over a waiting request."""
    first, second, waiting = open("ann"), open("ann"), take("awaited", ANY, timeout=HOUR)
    for session in (first, second):
        session.send(waiting.keyed("awaited"))
    first.send(write("awaited", 1))
    first.send(waiting.keyed("awaited"))
    first.send(take("awaited", ANY).keyed("awaited", b"another digest"))


def waiters(open: Opener) -> None:
    """Each kind of waiting request times out, is cancelled, is woken, and stays."""
    ann, space = open("ann"), "woken jobs"
    for timeout, ending in ((1, ""), (HOUR, "cancel"), (HOUR, "write"), (HOUR, "")):
        alternative = u8(GUARDS["guardTake"]) + sized(space) + listed([ANY, ANY]) + listed([write_step("woken", fields(1))])
        for request in (
            take(space, regex("^j"), ANY, holds=True, timeout=timeout),
            exactly("reserve", sized(space), duration(timeout), varint(HOUR), listed([ANY, ANY])),
            Operation("transaction with guardTake", u8(15) + duration(timeout) + listed([alternative]), may_wait=True),
            verb("take", "woken", worker="host 3", timeout=timeout / 1000),
        ):
            waiter = open("bob")
            waiter.send(request)
            if ending == "cancel":
                waiter.send(exactly("cancel", varint(waiter.sequence)))
            elif ending == "write":
                ann.send(write(space, "job", "awaited"))


def edits(open: Opener) -> None:
    """Only the owner may change a tuple. A removed token changes nothing."""
    ann, bob, operator = open("ann"), open("bob"), open("operator")
    place = sized("owned") + u64(ann.send(write("owned", "ann")).id)
    for name, rest in (("renew", duration(HOUR)), ("replace", fields("ann", "edited")), ("takeByID", b"")):
        for session in (bob, ann):
            session.send(exactly(name, place, rest))
    operator.send(exactly("setToken", token_digest("passing"), sized("cleo"), listed([])))
    open("passing").send(take("revoked", ANY, timeout=HOUR))
    operator.send(exactly("removeToken", token_digest("passing")))
    ann.send(write("revoked", 1))


def hidden_tuples(open: Opener) -> None:
    """Each way in which a held or reserved tuple ends."""
    user, admin = open("leaver"), open("admin")
    for number in range(8):
        user.send(write("hidden", number))
    for action in (b"\0", b"\1" + varint(HOUR), b"\2"):
        reserve = exactly("reserve", sized("hidden"), duration(0), varint(HOUR), listed([ANY]))
        user.send(exactly("reservation", u64(user.send(reserve).id), action))
    for name, rest in (("release", b""), ("releaseLater", varint(HOUR)), ("cancel", b"")):
        user.send(take("hidden", ANY, holds=True))
        user.send(exactly(name, varint(user.sequence), rest))
    admin.send(exactly("dropHeld", sized("hidden"), u64(2**62)))
    admin.send(exactly("dropHidden", sized("leaver")))
    admin.send(exactly("clear", sized("leaver")))


def begin(session: Session, queue: str, concurrency: int = 1) -> dict[str, str]:
    """Takes a job. Releases without verbs give none, but the stories go on."""
    for _ in range(8):
        taken = session.send(verb("take", queue, worker="host 3", concurrency=concurrency)).members
        if taken.get("status") != "again":
            break
    return {"ticket": "1", "id": "1"} | taken


def chain(open: Opener) -> None:
    """Its second step fails. Verbs then name it by the chain's id and by its own, in both queues."""
    for name in ("retry", "cancel", "delete"):
        ann, first, second = open("ann"), f"before {name}", f"at {name}"
        ann.send(verb("add", first, job="a chain", then=[second, "last"], unique="chain"))
        began = begin(ann, first)
        ann.send(verb("finish", first, ticket=began["ticket"], result="step 2"))
        step = begin(ann, second)
        ann.send(verb("fail", second, ticket=step["ticket"], error="no room", permanent=name != "cancel"))
        for queue, job in ((first, began), (second, began), (second, step)):
            ann.send(verb(name, queue, id=job["id"]))
        ann.send(verb("finish", second, ticket=begin(ann, second)["ticket"], result="step 3", next={"worker": "host 3"}))


def deaths(open: Opener) -> None:
    """A job becomes a suspect, while its worker also serves another queue."""
    ann = open("ann")
    ann.send(verb("add", "exports", job="kills its worker", attempts=2))
    for number in range(5):
        worker, beside = open("ann"), open("ann")
        begin(worker, "exports", 4)
        ann.send(verb("add", "urgent", job="innocent"))
        beside.send(verb("finish", "urgent", ticket=begin(beside, "urgent", 4)["ticket"]))
        ann.send(verb("report", "exports", worker="host 3", leave=number == 1))
        if number == 2:
            worker.send(verb("stopping", "exports", worker="host 3"))
        worker.end()


def adoption(open: Opener) -> None:
    ann = open("ann")
    ann.send(verb("add", "adopted", job="taken from its space"))
    held = ann.send(take("adopted jobs", ANY, ANY, holds=True))
    ann.send(verb("adopt", "adopted", id=str(held.id), worker="host 3"))
    ann.send(verb("cancel", "adopted", id=str(held.id)))
    ann.send(verb("release", "adopted"), [ann.sequence - 2])


def debt(open: Opener) -> None:
    """The digest has the prices of costly searches. After a very costly one, commands that acknowledge held tuples get `busy`."""
    operator, searcher, debtor = open("operator"), open("searcher"), open("debtor")
    operator.send(write("texts", "b" * 30_000))
    for pattern in PATTERNS:
        searcher.send(take("texts", regex(pattern)))
    # From level 12 on, a search pays for each new state of its automaton, and only an irregular text has many.
    operator.send(write("texts", "".join(random.Random(0).choices("ab", k=60_000)) * 10))
    search = take("texts", regex(SLOW_PATTERN))
    result = Operation("transaction with write", u8(15) + unguarded(write_step("results", fields("r" * 40_000))))
    debtor.send(search)
    for costly in (search, result, result.keyed("result"), verb("add", "many", jobs=["small"] * 200)):
        debtor.send(write("held", "a debtor's"))
        debtor.send(take("held", ANY, holds=True))
        debtor.send(costly._replace(name=f"{costly.name}, in debt"), [debtor.sequence])
    operator.send(take("texts", regex(SLOW_PATTERN + "[ab]{200}")))


def timers(open: Opener, pass_time: Callable[[int], None]) -> None:
    """A session expires with its last will. One schedule becomes due, and another is set again after it has lost its tick."""
    ann, leaver = open("ann"), open("leaver")
    schedule = {"name": "often", "cron": "* * * * *", "zone": "Europe/Berlin", "job": "scheduled"}
    ann.send(verb("schedule", "due", **schedule))
    leaver.send(verb("schedule", "lost", **schedule))
    open("operator").send(exactly("dropHidden", sized("leaver")))
    for queue in ("due", "lost"):
        ann.send(verb("schedule", queue, **schedule))
    open("bob", 1_000).send(exactly("leave", listed([sized("wills") + duration(None) + fields("bob")])))
    pass_time(120)
    for queue in ("due", "lost"):
        begin(open("ann"), queue)


def limits(open: Opener) -> None:
    """Of tuples, members' records and a user's memory."""
    user = open("hoarder")
    user.send(write("large", "x" * 2**20))
    user.send(write("own", "pin", "hoarder", "x" * 3_000))
    user.send(write("own", "notice", "hoarder", 1))
    user.send(Operation("transaction with write", u8(26) + unguarded(*[write_step("own", fields("bookmark", "hoarder", 1))] * 21)))
    for _ in range(12):
        user.send(write("large", "x" * 1_000_000))
    user.send(verb("add", "large", job="x" * 1_000_000))
