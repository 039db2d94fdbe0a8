"""script/bench mix: what posts cost with their usual details, answers, likes, boosts and bookmarks: memory, restarts and snapshots."""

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
0.3 boosts and 0.1 bookmarks. Prints the memory of a server by component, the time of a restart of all servers after a kill, and the size of
a snapshot. With --before, a second program does the same. A million posts take a quarter of an hour. With --elsewhere, it measures only the
memory of 200,000 posts from other servers, and fails if they use more than 250 MB."""
# How many of these tuples there are for each post.
SHARES = {"details": 0.8, "reply": 0.4, "favourite": 1.5, "boost": 0.3, "bookmark": 0.1}
PEOPLE, TEXT, STEPS = 1000, 150, 1000
# Posts from other servers, the bytes of their texts and addresses, and the memory that all of them may use.
ELSEWHERE, ELSEWHERE_TEXT, ELSEWHERE_ADDRESS, ELSEWHERE_BYTES = 200_000, 250, 80, 250 * 10**6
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
    results: dict[str, Measured]  # by program


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench mix", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PROGRAM", help="the program that is compared with")
    add("--posts", type=positive(int), default=1_000_000, help="how many (1000000)")
    add("--elsewhere", action="store_true", help="measure posts from other servers instead")
    add_usual(add, "mix")
    return parser.parse_args(arguments)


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


def elsewhere(first: int, size: int) -> list[Step]:
    """The steps that write some posts from other servers, each with the mark that keeps it from being stored twice."""
    source = random.Random(first)
    steps: list[Step] = []
    for number in range(first, first + size):
        host = f"b{number % PEOPLE}.example"
        uri = f"https://{host}/users/bea/statuses/{number}/".ljust(ELSEWHERE_ADDRESS, "0")
        fields = [f"bea@{host}", "general", text(source, number, ELSEWHERE_TEXT), 0, {"map": {"language": "en", "uri": uri}}]
        mark = base64.b64encode(hashlib.sha256(uri.encode()).digest()).decode()
        steps.append({"write": {"space": "limited", "tuple": fields, "lease": 14 * 86_400}})
        steps.append({"write": {"space": "federation marks", "tuple": [{"bytes": mark}], "lease": 7 * 86_400}})
    return steps


def accounts(prefix: str = "") -> list[Step]:
    """Only people with an account are notified."""
    names = [f"user{number}" for number in range(PEOPLE)]
    return [{"write": {"space": f"{prefix}accounts", "tuple": [name, name, "user", "active", {"map": {}}]}} for name in names]


def blocks(posts: int) -> Iterator[tuple[int, int]]:
    """The first post and the size of each transaction."""
    size = int(STEPS / (1 + sum(SHARES.values()))) - 1
    for first in range(0, posts, size):
        yield first, min(size, posts - first)


# ---- The servers


def fill(cluster: Cluster, posts: int, prefix: str = "") -> None:
    write_all(cluster, [partial(accounts, prefix)])
    write_all(cluster, (partial(block, first, size, prefix) for first, size in blocks(posts)))


def write_all(cluster: Cluster, transactions: Iterable[Callable[[], list[Step]]]) -> None:
    """Runs transactions, four at a time. Their steps are made only then, because those of all transactions take gigabytes."""
    port = cluster.http_port(cluster.leader())

    def send(steps: list[Step]) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
        try:
            for attempt in range(100):
                connection.request(
                    "POST", "/v1/statements", json.dumps({"alternatives": [{"steps": steps}]}), {"Content-Type": "application/json"}
                )
                answer = connection.getresponse()
                said = answer.read()
                if answer.status == 200:
                    return
                if answer.status != 503:
                    break
                time.sleep(0.01 * (attempt + 1))
            raise Failure(f"posts were refused: {answer.status} {said[:500]!r}")
        finally:
            connection.close()

    with ThreadPoolExecutor(4) as pool:
        for _ in pool.map(lambda steps: send(steps()), transactions):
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


def measure(program: str, posts: int, processes: Processes, work: Path, say: Say) -> Measured:
    memory: dict[str, float] = {}
    cluster = Cluster(program, processes, work / "tuples", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    empty = settled(cluster)
    fill(cluster, posts, "mix-")
    memory["tuplespace"] = (settled(cluster) - empty) / posts
    cluster.discard()

    cluster = Cluster(program, processes, work / "posts", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    fill(cluster, posts)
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
    cluster.discard()
    return {"memory": memory, "restart": seconds, "snapshot": snapshot}


def measure_elsewhere(program: str, processes: Processes, work: Path, say: Say) -> tuple[float, float]:
    """The memory of the posts from other servers, after they were written and after a restart.

    Until the restart, servers also remember the last events and a part of the log. There are no accounts: with accounts, only servers
    could write such posts."""
    cluster = Cluster(program, processes, work / "elsewhere", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    empty = settled(cluster)
    size = STEPS // 2
    write_all(cluster, (partial(elsewhere, first, min(size, ELSEWHERE - first)) for first in range(0, ELSEWHERE, size)))
    written = settled(cluster) - empty
    cluster.take_snapshots(NAMES)
    cluster.kill()
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    restarted = settled(cluster) - empty
    cluster.discard()
    return written, restarted


def run_elsewhere(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    say(f"writing {ELSEWHERE:,} posts from other servers")
    written, restarted = measure_elsewhere(options.starling, processes, work, say)
    say(f"  memory of a server: {written / 1e6:,.0f} MB")
    say(f"  after a restart: {restarted / 1e6:,.0f} MB, {restarted / ELSEWHERE:,.0f} bytes a post")
    if restarted <= ELSEWHERE_BYTES:
        return 0
    say(f"  That is more than {ELSEWHERE_BYTES / 1e6:,.0f} MB.")
    return 1


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.run(["swift", "build", "-c", "release", "--product", "starling"], 3600)
    if options.elsewhere:
        return run_elsewhere(options, processes, work, say)
    described = machine.describe(work)
    programs = ({BEFORE: options.before} if options.before else {}) | {AFTER: options.starling}
    results: dict[str, Measured] = {}
    for name, program in programs.items():
        say(f"posting {options.posts:,} times, with all that belongs to it: {name}")
        results[name] = measure(program, options.posts, processes, work / name, say)
        for what, figure in rows(results[name], options.posts):
            say(f"  {what:45} {figure}")
    page: Page = {
        "title": "Posts with their usual details, answers and likes",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "posts": options.posts,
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
    shares = ", ".join(f"{number} {kind}" for kind, number in SHARES.items())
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
