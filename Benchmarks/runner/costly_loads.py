"""The costly requests of script/bench costly. A server may refuse any of them."""

import json
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from costly_callers import Caller
from costly_site import BUSY_AUTHOR, LARGE_TOPIC, PRIVATE_READER, TEXT

Step = dict[str, Any]
# One round of requests. Each round of a load gets another number.
Round = Callable[[Caller, int], object]
STATEMENTS = "/v1/statements"
NO_TEXT = {"prefix": "z"}
WITHIN, BEYOND = [None, LARGE_TOPIC, NO_TEXT], [None, None, NO_TEXT]
# The topic of the posts that are measured.
NEW_TOPIC = "general"
DISJOINT = [BUSY_AUTHOR, LARGE_TOPIC, None]
# Its automaton needs a state for each arrangement of vowels and digits.
SLOW_PATTERN = "[aeiou0-4].{0,200}[a-m5-9].{200}#"


@dataclass(frozen=True)
class Load:
    description: str
    round: Round
    is_visitor: bool = False
    # A member does this once, before the measurement.
    prepare: Callable[[Caller], None] = lambda _: None


def absent(template: list[Any]) -> Step:
    return {"absent": {"space": "blog", "template": template}}


def write(space: str, *fields: object) -> Step:
    return {"write": {"space": space, "tuple": fields}}


def transaction(steps: list[Step]) -> Round:
    return lambda caller, _: caller.send(STATEMENTS, {"alternatives": [{"steps": steps}]})


def searches(template: list[Any], count: int = 1) -> Round:
    """The transaction also writes, so every server must apply it."""
    return transaction([absent(template)] * count + [write("marks", "searched")])


def woken(steps: list[Step], waiters: int = 1) -> Round:
    """Transactions wait for one tuple, which then wakes them all."""

    def run(caller: Caller, number: int) -> None:
        signal = [caller.name, number]
        alternative = {"guard": {"read": {"space": "signals", "template": signal}}, "steps": [*steps, write("marks", "woken")]}
        waiting = [caller.begin(STATEMENTS, {"timeout": 5, "alternatives": [alternative]}) for _ in range(waiters)]
        # No response says that a transaction has begun to wait.
        time.sleep(0.5)
        caller.finish(*waiting, caller.begin("/v1/spaces/signals/tuples", {"tuple": signal}))

    return run


def waiting_patterns(caller: Caller, number: int) -> None:
    """Each new post must be compared with all of these templates. Its topic has few posts to search before they wait."""
    templates = ([None, NEW_TOPIC, {"regex": f"{SLOW_PATTERN}{number}-{waiter}"}] for waiter in range(50))
    path = f"/v1/spaces/blog/{'take' if number % 2 else 'read'}"
    caller.finish(*(caller.begin(path, {"template": template, "timeout": 5}) for template in templates))


def reads(caller: Caller, number: int) -> None:
    route, template = [("count", [None, None, {"prefix": ""}]), ("read", WITHIN), ("read-all", BEYOND), ("count", DISJOINT)][number % 4]
    caller.send(f"/v1/spaces/blog/{route}", {"template": template})


def bulk_posts(caller: Caller, number: int) -> None:
    transaction([write("blog", caller.name, "bulk", f"{number}.{step}: {TEXT}") for step in range(1000)])(caller, number)


def slow_texts(piece: str, author: str = "") -> Round:
    """Each of 500 posts repeats a piece that may name a group or a private topic."""
    text = (piece * 500).encode()[:490].decode(errors="ignore")
    return lambda caller, number: transaction([write("blog", author or caller.name, NEW_TOPIC, text)] * 500)(caller, number)


def edits(caller: Caller, number: int) -> None:
    text = f"@importer {number}" + " #a" * 100
    if post := caller.send("/api/v1/statuses", {"status": text}):
        edit = write("relations", "edit", caller.name, int(json.loads(post)["id"]), text, {"map": {}})
        transaction([edit] * 500)(caller, number)


def inflate_posts(caller: Caller) -> None:
    """Writes 40 posts of 30 KB, each with the longest language that the server accepts."""
    for number in range(40):
        # A server refuses the writes of a user who is far ahead of its index.
        time.sleep(0.05)
        text = f"{number} " + ("e" + "\u0301" * 30) * 490
        if post := caller.send("/v1/spaces/blog/tuples", {"tuple": [caller.name, "large", text]}):
            for size in (1_000_000, 10_000, 100):
                details = ["details", caller.name, int(json.loads(post)["id"]), {"map": {"language": "x" * size}}]
                if caller.send("/v1/spaces/relations/tuples", {"tuple": details}):
                    break


def pages(caller: Caller, number: int) -> None:
    """Each address is new to the cache, and shows the same posts."""
    caller.send(f"/topics/large?before={2**62 + number}")


# Loads that leave data behind come last.
LOADS = {
    "none": Load("no costly requests", lambda _caller, _number: None),
    "patterns": Load("50 reads or takes that wait with slow regular expressions", waiting_patterns),
    "within": Load("transactions that examine 199,000 posts", searches(WITHIN)),
    "visitor": Load("the same by a visitor, without a write", transaction([absent(WITHIN)]), is_visitor=True),
    "beyond": Load("transactions that examine over 200,000 posts", searches(BEYOND)),
    "steps": Load("transactions with 999 searches of 199,000 posts", searches(WITHIN, 999)),
    "narrow": Load("transactions that examine 4,000 posts", searches(["user1", None, NO_TEXT])),
    "disjoint": Load("999 searches for two common values that never meet", searches(DISJOINT, 999)),
    "regex": Load("a slow regular expression on 199,000 posts", searches([None, LARGE_TOPIC, {"regex": SLOW_PATTERN}])),
    "woken": Load("waiting transactions that examine 199,000 posts", woken([absent(WITHIN)])),
    "waiters": Load("50 of those that one write wakes", woken([absent(WITHIN)], 50)),
    "reads": Load("a visitor's counts and reads of all posts", reads, is_visitor=True),
    "forged": Load("a visitor's 500 posts full of #é, in a member's name", slow_texts("#é ", PRIVATE_READER), is_visitor=True),
    "groups": Load("transactions with 500 posts full of !é", slow_texts("!é ")),
    "pages": Load("a visitor's pages of huge posts, at ever new addresses", pages, is_visitor=True, prepare=inflate_posts),
    "edits": Load("transactions with 500 edits of a post with a mention", edits),
    "writes": Load("transactions that write 1,000 posts", bulk_posts),
    "memory": Load("tuples of 1 MB, up to the member's share and beyond", transaction([write("heap", "x" * 1_000_000)])),
}
