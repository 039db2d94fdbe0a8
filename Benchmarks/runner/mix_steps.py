"""The transactions that script/bench mix writes."""

import base64
import hashlib
import random
from collections.abc import Callable, Iterator
from typing import Any

import mix_content

# How many of these tuples there are for each post.
SHARES = {"details": 0.8, "reply": 0.4, "favourite": 1.5, "boost": 0.3, "bookmark": 0.1}
# --plain leaves these out. Each post with a picture must also have details.
RICH_SHARES = {"picture": 0.2, "edit": 0.05}
PEOPLE, TEXT, STEPS = 1000, 150, 1000
# The bytes of the texts and addresses of posts from other servers.
ELSEWHERE_TEXT, ELSEWHERE_ADDRESS = 250, 80
WORDS = """about after again always another around because before begins better between bicycle bread breakfast bridge bring building
city cloud coffee come could country dance deep different door dream early evening every fast feeling finally flower forest
found friend garden good great green half happy hear history home house idea island journey just keep kitchen lake language
large late learn letter light listen little long made many market maybe meet minute moment month morning mountain music near
never night nobody noise north often open other over paint paper people perhaps picture place plan poem possible question
quiet rain read really remember river road room running school season second share ship short silence simple sing slowly
small snow something song south spring station still stone story street strong summer sunday table take talk tell thing think
thought through today together tomorrow town train travel tree turn under until village voice walk warm water weather week
west while wind window winter without woman wonder word work world write year yellow yesterday young""".split()

Step = dict[str, Any]


def count(share: float, number: int) -> int:
    """How many tuples of a kind come with a post. Over all posts, their number is exact."""
    return int((number + 1) * share + 1e-6) - int(number * share + 1e-6)


def text(source: random.Random, number: int, size: int = TEXT) -> str:
    words = [f"{number:x}"]
    while sum(map(len, words)) + len(words) <= size:
        words.append(source.choice(WORDS))
    return " ".join(words)[:size]


def block(first: int, size: int, prefix: str = "") -> list[Step]:
    """The steps that write some posts, and all that belongs to them.
    `prefix` comes before the name of each space. The microblog does not know spaces with other names."""
    source = random.Random(first)
    steps: list[Step] = []
    authors = [f"user{source.randrange(PEOPLE)}" for _ in range(size)]

    def write(space: str, *fields: Any) -> None:
        steps.append({"write": {"space": prefix + space, "tuple": list(fields)}})

    for place, author in enumerate(authors):
        write("blog", author, "general", text(source, first + place))
    marked: set[tuple[str, int, str]] = set()
    for place in range(size):
        post, author = {"id-of": place + 1}, authors[place]
        for kind, share in SHARES.items():
            for _ in range(count(share, first + place)):
                if kind == "details":
                    write("relations", kind, author, post, {"map": {"application": "Starling", "language": "en"}})
                    continue
                if kind == "reply":
                    other = source.randrange(place) if place else size - 1
                    write("relations", kind, author, post, {"id-of": other + 1}, authors[other])
                    continue
                while (key := (kind, source.randrange(size), f"user{source.randrange(PEOPLE)}")) in marked:
                    pass
                marked.add(key)
                _, other, name = key
                if kind == "bookmark":
                    write("own", kind, name, {"id-of": other + 1})
                else:
                    write("relations", kind, name, {"id-of": other + 1}, authors[other])
    return steps


def with_pictures(first: int, size: int) -> Iterator[int]:
    """The numbers of the posts that have a picture."""
    return (number for number in range(first, first + size) if count(RICH_SHARES["picture"], number))


def rich_block(first: int, size: int, prefix: str, store: Callable[[list[Step]], list[int]], own_files: bool = False) -> list[Step]:
    """The steps of `block`, with pictures and edits.
    `store` writes the pictures first and returns their ids, because a map cannot contain an `id-of`."""
    source = random.Random(first)
    steps = block(first, size, prefix)
    tuples = [step["write"]["tuple"] for step in steps]
    details = {fields[2]["id-of"] - 1: fields[3] for fields in tuples[size:] if fields[0] == "details"}
    pictured = [number - first for number in with_pictures(first, size)]
    records = [mix_content.picture_record(tuples[place][0], first + place if own_files else None) for place in pictured]
    ids = store([{"write": {"space": f"{prefix}media", "tuple": record}} for record in records]) if records else []
    for place, picture in zip(pictured, ids, strict=True):
        details[place]["map"]["images"] = [mix_content.attachment(picture)]
    for place in source.sample(range(size), sum(count(RICH_SHARES["edit"], first + place) for place in range(size))):
        edit = ["edit", tuples[place][0], {"id-of": place + 1}, text(source, first + place), details.get(place, {"map": {}})]
        steps.append({"write": {"space": f"{prefix}relations", "tuple": edit}})
    return steps


def elsewhere(first: int, size: int, plain: bool = True, prefix: str = "") -> list[Step]:
    """The steps that write some posts from other servers, each with the mark that keeps it from being stored twice."""
    source = random.Random(first)
    steps: list[Step] = []
    for number in range(first, first + size):
        host = f"b{number % PEOPLE}.example"
        uri = f"https://{host}/users/bea/statuses/{number}/".ljust(ELSEWHERE_ADDRESS, "0")
        author, message = f"bea@{host}", text(source, number, ELSEWHERE_TEXT)
        details: dict[str, Any] = {"language": "en"}
        origin: dict[str, Any] = {"uri": uri}
        features = set() if plain else mix_content.remote_features(source)
        if not plain:
            message, content = mix_content.remote_content(message, host, number, features)
            details |= content
            origin["url"] = f"https://{host}/@bea/{number:018}"
        if "edit" in features:
            origin["updated"] = 1_800_000_000_000
        fields = [author, "general", message, 0, {"map": details | origin}]
        mark = base64.b64encode(hashlib.sha256(uri.encode()).digest()).decode()
        steps.append({"write": {"space": f"{prefix}limited", "tuple": fields, "lease": 14 * 86_400}})
        if "edit" in features:
            edit = ["edit", author, {"id-of": len(steps)}, message, {"map": details}]
            steps.append({"write": {"space": f"{prefix}relations", "tuple": edit}})
        steps.append({"write": {"space": f"{prefix}federation marks", "tuple": [{"bytes": mark}], "lease": 7 * 86_400}})
    return steps


def accounts(prefix: str = "") -> list[Step]:
    """Only people with an account are notified."""
    names = [f"user{number}" for number in range(PEOPLE)]
    return [{"write": {"space": f"{prefix}accounts", "tuple": [name, name, "user", "active", {"map": {}}]}} for name in names]


def blocks(posts: int, plain: bool = True) -> Iterator[tuple[int, int]]:
    """The first post and the size of each transaction."""
    size = int(STEPS / (1 + sum(SHARES.values()) + (0 if plain else RICH_SHARES["edit"]))) - 1
    for first in range(0, posts, size):
        yield first, min(size, posts - first)
