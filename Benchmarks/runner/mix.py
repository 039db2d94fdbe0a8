"""script/bench mix: what posts cost with their usual details, pictures, edits, replies and likes: memory, restarts and snapshots."""

import argparse
import base64
import datetime
import hashlib
import http.client
import json
import random
import shlex
import statistics
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, TypedDict

import bars
import machine
import mix_content
import report
from cluster import Cluster, Requests
from failure import Failure
from options import add_usual, positive
from paired import fingerprint
from peer_starling import NAMES
from processes import Processes, Say
from processes import http as get
from report import footer, table, write_files
from storage_restart import WRITE

DESCRIPTION = """Fills three servers with posts of 150 bytes by 1,000 people. For each post there are 0.8 details, 0.4 answers, 1.5 likes,
0.3 boosts, 0.1 bookmarks, 0.2 pictures and 0.05 edits. Prints the memory of a server by component, the time of a restart of all servers
after a kill, and the size of a snapshot. With --before, a second program does the same. A million posts take a quarter of an hour. With
--elsewhere, it measures only the memory of remote posts, with mentions, links, hashtags, formatting, emoji, pictures and edits. With
--elsewhere --plain, it fails if 200,000 posts use more than 250 MB."""
# How many of these tuples there are for each post.
SHARES = {"details": 0.8, "reply": 0.4, "favourite": 1.5, "boost": 0.3, "bookmark": 0.1}
# --plain leaves these out. Each post with a picture must also have details.
RICH_SHARES = {"picture": 0.2, "edit": 0.05}
PEOPLE, TEXT, STEPS = 1000, 150, 1000
# Posts from other servers, the bytes of their texts and addresses, and the memory that all of them may use.
ELSEWHERE, ELSEWHERE_TEXT, ELSEWHERE_ADDRESS, ELSEWHERE_BYTES = 200_000, 250, 80, 250 * 10**6
# Servers would delete some of 200,000 rich posts, because those exceed the quota for remote posts.
RICH_ELSEWHERE = 100_000
WORDS = """about after again always another around because before begins better between bicycle bread breakfast bridge bring building
city cloud coffee come could country dance deep different door dream early evening every fast feeling finally flower forest
found friend garden good great green half happy hear history home house idea island journey just keep kitchen lake language
large late learn letter light listen little long made many market maybe meet minute moment month morning mountain music near
never night nobody noise north often open other over paint paper people perhaps picture place plan poem possible question
quiet rain read really remember river road room running school season second share ship short silence simple sing slowly
small snow something song south spring station still stone story street strong summer sunday table take talk tell thing think
thought through today together tomorrow town train travel tree turn under until village voice walk warm water weather week
west while wind window winter without woman wonder word work world write year yellow yesterday young""".split()
BEFORE, AFTER = "before", "after"

Step = dict[str, Any]


class Measured(TypedDict):
    memory: dict[str, float]  # bytes for each post, by component
    restart: dict[str, float]  # seconds until then
    snapshot: int  # bytes


class Page(report.Page):
    posts: int
    plain: bool
    results: dict[str, Measured]  # by program


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench mix", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PROGRAM", help="the program that is compared with")
    add("--posts", type=positive(int), help="how many (1000000; with --elsewhere 100000, or 200000 plain ones)")
    add("--plain", action="store_true", help="no pictures, edits or rich remote posts")
    add("--elsewhere", action="store_true", help="measure posts from other servers instead")
    add_usual(add, "mix")
    options = parser.parse_args(arguments)
    remote = ELSEWHERE if options.plain else RICH_ELSEWHERE
    options.posts = options.posts or (remote if options.elsewhere else 1_000_000)
    return options


# ---- What is written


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


def rich_block(first: int, size: int, prefix: str, store: Callable[[list[Step]], list[int]]) -> list[Step]:
    """The steps of `block`, with pictures and edits.
    `store` writes the pictures first and returns their ids, because a map cannot contain an `id-of`."""
    source = random.Random(first)
    steps = block(first, size, prefix)
    tuples = [step["write"]["tuple"] for step in steps]
    details = {fields[2]["id-of"] - 1: fields[3] for fields in tuples[size:] if fields[0] == "details"}
    pictured = [place for place in range(size) if count(RICH_SHARES["picture"], first + place)]
    records = [mix_content.picture_record(tuples[place][0]) for place in pictured]
    ids = store([{"write": {"space": f"{prefix}media", "tuple": record}} for record in records]) if records else []
    for place, picture in zip(pictured, ids, strict=True):
        details[place]["map"]["images"] = [mix_content.attachment(picture)]
    for place in source.sample(range(size), sum(count(RICH_SHARES["edit"], first + place) for place in range(size))):
        edit = ["edit", tuples[place][0], {"id-of": place + 1}, text(source, first + place), details.get(place, {"map": {}})]
        steps.append({"write": {"space": f"{prefix}relations", "tuple": edit}})
    return steps


def elsewhere(first: int, size: int, plain: bool = True) -> list[Step]:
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
        steps.append({"write": {"space": "limited", "tuple": fields, "lease": 14 * 86_400}})
        if "edit" in features:
            steps.append({"write": {"space": "relations", "tuple": ["edit", author, {"id-of": len(steps)}, message, {"map": details}]}})
        steps.append({"write": {"space": "federation marks", "tuple": [{"bytes": mark}], "lease": 7 * 86_400}})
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


# ---- The servers


def fill(cluster: Cluster, posts: int, prefix: str = "", plain: bool = True) -> None:
    write_all(cluster, [partial(accounts, prefix)])
    port = cluster.http_port(cluster.leader())

    def store(steps: list[Step]) -> list[int]:
        return [int(result["id"]) for result in json.loads(send(port, steps))["results"] if result]

    def steps(first: int, size: int) -> list[Step]:
        return block(first, size, prefix) if plain else rich_block(first, size, prefix, store)

    write_all(cluster, (partial(steps, first, size) for first, size in blocks(posts, plain)))


def send(port: int, steps: list[Step]) -> bytes:
    """Runs a transaction, and returns the response."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
    try:
        for attempt in range(100):
            connection.request(
                "POST", "/v1/statements", json.dumps({"alternatives": [{"steps": steps}]}), {"Content-Type": "application/json"}
            )
            answer = connection.getresponse()
            said = answer.read()
            if answer.status == 200:
                return said
            if answer.status != 503:
                break
            time.sleep(0.01 * (attempt + 1))
        raise Failure(f"posts were refused: {answer.status} {said[:500]!r}")
    finally:
        connection.close()


def write_all(cluster: Cluster, transactions: Iterable[Callable[[], list[Step]]]) -> None:
    """Runs transactions, four at a time. Their steps are made only then, because those of all transactions take gigabytes."""
    port = cluster.http_port(cluster.leader())
    with ThreadPoolExecutor(4) as pool:
        for _ in pool.map(lambda steps: send(port, steps()), transactions):
            cluster.check()


def has_all(cluster: Cluster, name: str, posts: int) -> bool:
    """Whether a server's pages have all posts."""
    found = get(f"http://127.0.0.1:{cluster.http_port(name)}/api/v1/instance")
    return bool(found) and json.loads(found or b"{}")["stats"]["status_count"] >= posts


def private_bytes(pid: int) -> int:
    """The memory that a process does not share with files."""
    fields = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    return int(fields["RssAnon"].split()[0]) * 1024


def settled(cluster: Cluster) -> float:
    """The median of the servers' memory, once they have nothing more to do.

    Some 100 MiB of it are the last events and the last part of the log, so few posts seem to take more memory than many."""
    used = cluster.processes.core_seconds()
    while True:
        time.sleep(2)
        now = cluster.processes.core_seconds()
        if now - used < 0.5:
            return statistics.median(private_bytes(server.pid) for server in cluster.servers.values())
        used = now


def counted(cluster: Cluster) -> float:
    """The bytes that count towards the memory limit for all tuples."""
    return cluster.metrics(cluster.leader()).get("starling_memory_bytes", 0)


def restart(cluster: Cluster, posts: int) -> dict[str, float]:
    """Seconds after the start until a write succeeds, and until every page has all posts."""
    cluster.kill()
    began = cluster.start(flags=["--no-request-limits"])
    doors = [Requests(cluster.http_port(name)) for name in NAMES]
    number = 0

    def writes() -> bool:
        nonlocal number
        number += 1
        return doors[number % len(doors)].post(WRITE, {"tuple": ["restarted", number]})

    cluster.wait(writes, "a write succeeds", 300, pause=0.02)
    seconds = {"write": time.monotonic() - began}
    for name in NAMES:
        cluster.wait(partial(has_all, cluster, name, posts), f"server {name} has all posts", 300, pause=0.02)
    for door in doors:
        door.close()
    return {**seconds, "all posts": time.monotonic() - began}


def measure(program: str, posts: int, plain: bool, processes: Processes, work: Path, say: Say) -> Measured:
    memory: dict[str, float] = {}
    cluster = Cluster(program, processes, work / "tuples", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    empty = settled(cluster)
    fill(cluster, posts, "mix-", plain)
    memory["tuplespace"] = (settled(cluster) - empty) / posts
    cluster.discard()

    cluster = Cluster(program, processes, work / "posts", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    fill(cluster, posts, plain=plain)
    for name in NAMES:
        cluster.wait(partial(has_all, cluster, name, posts), f"server {name} has all posts", 600)
    everything = (settled(cluster) - empty) / posts
    # Earlier programs do not say it. Then the index includes the search.
    search = statistics.median(cluster.metrics(name).get("starling_search_memory_bytes", 0) for name in NAMES) / posts
    memory |= {"index": everything - memory["tuplespace"] - search, "search": search, "everything": everything}
    cluster.take_snapshots(NAMES)
    snapshot = max(file.stat().st_size for file in cluster.data(NAMES[0]).rglob("snapshot*") if file.is_file())
    seconds = restart(cluster, posts)
    memory["everything, restarted"] = (settled(cluster) - empty) / posts
    memory["counted towards the limit"] = counted(cluster) / posts
    cluster.discard()
    return {"memory": memory, "restart": seconds, "snapshot": snapshot}


def measure_elsewhere(program: str, posts: int, plain: bool, processes: Processes, work: Path, say: Say) -> dict[str, float]:
    """The memory of the posts from other servers, after they were written and after a restart.

    Until the restart, servers also remember the last events and a part of the log. There are no accounts: with accounts, only servers
    could write such posts."""
    cluster = Cluster(program, processes, work / "elsewhere", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    empty = settled(cluster)
    size = STEPS // (2 if plain else 3)
    write_all(cluster, (partial(elsewhere, first, min(size, posts - first), plain) for first in range(0, posts, size)))
    written = settled(cluster) - empty
    cluster.take_snapshots(NAMES)
    cluster.kill()
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready(300)
    memory = {"written": written, "restarted": settled(cluster) - empty, "counted towards the limit": counted(cluster)}
    cluster.discard()
    return memory


def programs_of(options: argparse.Namespace) -> dict[str, str]:
    return ({BEFORE: options.before} if options.before else {}) | {AFTER: options.starling}


def run_elsewhere(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    results: dict[str, dict[str, float]] = {}
    for name, program in programs_of(options).items():
        say(f"writing {options.posts:,} posts from other servers: {name}")
        results[name] = measure_elsewhere(program, options.posts, options.plain, processes, work / name, say)
        for what, used in results[name].items():
            say(f"  memory of a server, {what}: {used / 1e6:,.0f} MB, {used / options.posts:,.0f} bytes a post")
    if not options.plain or options.posts > ELSEWHERE or results[AFTER]["restarted"] <= ELSEWHERE_BYTES:
        return 0
    say(f"  That is more than {ELSEWHERE_BYTES / 1e6:,.0f} MB.")
    return 1


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.run(["swift", "build", "-c", "release", "--product", "starling"], 3600)
    if options.elsewhere:
        return run_elsewhere(options, processes, work, say)
    described = machine.describe(work)
    programs = programs_of(options)
    results: dict[str, Measured] = {}
    for name, program in programs.items():
        say(f"posting {options.posts:,} times, with all that belongs to it: {name}")
        results[name] = measure(program, options.posts, options.plain, processes, work / name, say)
        for what, figure in rows(results[name], options.posts):
            say(f"  {what:45} {figure}")
    page: Page = {
        "title": "Posts with their usual details, answers and likes",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "posts": options.posts,
        "plain": options.plain,
        "results": results,
        "versions": {name: fingerprint(program) for name, program in programs.items()},
    }
    say(f"written: {write(page, options.out)}")
    return 0


# ---- The page


def rows(measured: Measured, posts: int) -> list[tuple[str, str]]:
    """Figures and their values, as text."""
    return [
        *((f"memory of a post: {part}", f"{used:,.0f} bytes") for part, used in measured["memory"].items()),
        ("all killed: until a write succeeds", f"{measured['restart']['write']:.1f} s"),
        ("all killed: until every page has all posts", f"{measured['restart']['all posts']:.1f} s"),
        ("snapshot", f"{measured['snapshot'] / 2**20:,.0f} MiB, {measured['snapshot'] / posts:,.0f} bytes a post"),
    ]


def markdown(page: Page, image: str) -> str:
    shares = ", ".join(f"{number} {kind}" for kind, number in (SHARES if page["plain"] else SHARES | RICH_SHARES).items())
    columns = {name: dict(rows(measured, page["posts"])) for name, measured in page["results"].items()}
    return "\n".join(
        [
            f"# {page['title']}",
            "",
            f"{page['date']}. {page['posts']:,} posts of {TEXT} bytes, and for each {shares}.",
            "Private memory of a server, without that of an empty one.",
            "",
            *table(("figure", *columns), [(what, *(column[what] for column in columns.values())) for what in next(iter(columns.values()))]),
            "",
            f"![Memory of a post]({image})",
            "",
            *footer(page),
        ]
    )


def write(page: Page, directory: str) -> Path:
    parts = [
        (part, name, max(used, 1), max(used, 1), max(used, 1))
        for part in next(iter(page["results"].values()))["memory"]
        for name, measured in page["results"].items()
        for used in [measured["memory"][part]]
    ]
    image = bars.plot(f"Memory of a post, {page['date']}", "bytes", parts)
    return write_files(page, directory, lambda name: markdown(page, name), image)
