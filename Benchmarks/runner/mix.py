"""script/bench mix: what posts cost with their usual details, pictures, edits, replies and likes: memory, restarts and snapshots."""

import argparse
import datetime
import http.client
import json
import shlex
import statistics
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import TypedDict

import machine
import mix_site
import report
from cluster import Cluster, Requests
from failure import Failure
from mix_site import Site
from mix_steps import PEOPLE, STEPS, Step, accounts, block, blocks, elsewhere, rich_block, with_pictures
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say
from processes import http as get
from servers import NAMES
from storage_restart import WRITE

DESCRIPTION = """Fills three servers with posts of 150 bytes by 1,000 people. For each post there are 0.8 details, 0.4 answers, 1.5 likes,
0.3 boosts, 0.1 bookmarks, 0.2 pictures and 0.05 edits. Prints the memory of a server by component, the time of a restart of all servers
after a kill, and the size of a snapshot. With --before, a second program does the same. A million posts take a quarter of an hour. With
--elsewhere, it measures only the memory of remote posts, with mentions, links, hashtags, formatting, emoji, pictures and edits. With
--elsewhere --plain, it fails if 200,000 posts use more than 250 MB. The memory of follows, remote posts and picture files is divided among
the local posts."""
# The number of posts from other servers, and the memory that all of them may use.
ELSEWHERE, ELSEWHERE_BYTES = 200_000, 250 * 10**6
# Servers would delete some of 200,000 rich posts, because those exceed the quota for remote posts.
RICH_ELSEWHERE = 100_000
BEFORE, AFTER = "before", "after"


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
    mix_site.add_options(parser)
    add_usual(add, "mix")
    options = parser.parse_args(arguments)
    if options.follows >= PEOPLE:
        parser.error(f"there are only {PEOPLE} people to follow")
    if (options.picture_files and options.plain) or (options.elsewhere and mix_site.site_of(options) != Site()):
        parser.error("--plain has no pictures, and --elsewhere has nothing but remote posts")
    remote = ELSEWHERE if options.plain else RICH_ELSEWHERE
    options.posts = options.posts or (remote if options.elsewhere else 1_000_000)
    return options


def fill_elsewhere(cluster: Cluster, posts: int, plain: bool, prefix: str = "") -> None:
    """Call this before there are accounts. With accounts, only servers could write such posts."""
    size = STEPS // (2 if plain else 3)
    write_all(cluster, (partial(elsewhere, first, min(size, posts - first), plain, prefix) for first in range(0, posts, size)))


def fill(cluster: Cluster, posts: int, prefix: str = "", plain: bool = True, site: Site | None = None) -> None:
    site = site or Site()
    fill_elsewhere(cluster, site.remote, plain, prefix)
    write_all(cluster, [partial(accounts, prefix)])
    write_all(cluster, (partial(mix_site.follows, person, site.follows, PEOPLE, prefix) for person in range(PEOPLE) if site.follows))
    port = cluster.http_port(cluster.leader())

    def store(steps: list[Step]) -> list[int]:
        return [int(result["id"]) for result in json.loads(send(port, steps))["results"] if result]

    def steps(first: int, size: int) -> list[Step]:
        return block(first, size, prefix) if plain else rich_block(first, size, prefix, store, site.picture_files)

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


def check_memory(cluster: Cluster, site: Site) -> None:
    for name, server in cluster.servers.items():
        site.check_memory(name, Path(f"/proc/{server.pid}/status").read_text())


def restart(cluster: Cluster, posts: int, site: Site) -> dict[str, float]:
    """Seconds after the start until a write succeeds, and until every page has all posts."""
    cluster.kill()
    began = cluster.start(flags=site.flags())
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


def measure(program: str, posts: int, plain: bool, site: Site, processes: Processes, work: Path, say: Say) -> Measured:
    memory: dict[str, float] = {}
    cluster = Cluster(program, processes, work / "tuples", say)
    cluster.start(flags=site.flags())
    cluster.wait_ready()
    empty = settled(cluster)
    fill(cluster, posts, "mix-", plain, site)
    memory["tuplespace"] = (settled(cluster) - empty) / posts
    cluster.discard()

    cluster = Cluster(program, processes, work / "posts", say)
    for name in NAMES if site.picture_files else ():
        mix_site.write_picture_files(cluster.data(name), with_pictures(0, posts))
    cluster.start(flags=site.flags())
    cluster.wait_ready(300)
    fill(cluster, posts, plain=plain, site=site)
    for name in NAMES:
        cluster.wait(partial(has_all, cluster, name, posts), f"server {name} has all posts", 600)
    everything = (settled(cluster) - empty) / posts
    # Earlier programs do not say it. Then the index includes the search.
    search = statistics.median(cluster.metrics(name).get("starling_search_memory_bytes", 0) for name in NAMES) / posts
    memory |= {"index": everything - memory["tuplespace"] - search, "search": search, "everything": everything}
    cluster.take_snapshots(NAMES)
    snapshot = max(file.stat().st_size for file in cluster.data(NAMES[0]).rglob("snapshot*") if file.is_file())
    check_memory(cluster, site)
    seconds = restart(cluster, posts, site)
    memory["everything, restarted"] = (settled(cluster) - empty) / posts
    memory["counted towards the limit"] = counted(cluster) / posts
    check_memory(cluster, site)
    cluster.discard()
    return {"memory": memory, "restart": seconds, "snapshot": snapshot}


def measure_elsewhere(program: str, posts: int, plain: bool, processes: Processes, work: Path, say: Say) -> dict[str, float]:
    """The memory of the posts from other servers, after they were written and after a restart.

    Until the restart, servers also remember the last events and a part of the log."""
    cluster = Cluster(program, processes, work / "elsewhere", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    empty = settled(cluster)
    fill_elsewhere(cluster, posts, plain)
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
        processes.build("starling")
    if options.elsewhere:
        return run_elsewhere(options, processes, work, say)
    described = machine.describe(work)
    programs = programs_of(options)
    results: dict[str, Measured] = {}
    for name, program in programs.items():
        say(f"posting {options.posts:,} times, with all that belongs to it: {name}")
        results[name] = measure(program, options.posts, options.plain, mix_site.site_of(options), processes, work / name, say)
        for what, figure in rows(results[name], options.posts):
            say(f"  {what:45} {figure}")
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "posts": options.posts,
        "plain": options.plain,
        "results": results,
        "versions": {name: fingerprint(program) for name, program in programs.items()},
    }
    say(f"written: {report.write(page, options.out)}")
    return 0


def rows(measured: Measured, posts: int) -> list[tuple[str, str]]:
    """Figures and their values, as text."""
    return [
        *((f"memory of a post: {part}", f"{used:,.0f} bytes") for part, used in measured["memory"].items()),
        ("all killed: until a write succeeds", f"{measured['restart']['write']:.1f} s"),
        ("all killed: until every page has all posts", f"{measured['restart']['all posts']:.1f} s"),
        ("snapshot", f"{measured['snapshot'] / 2**20:,.0f} MiB, {measured['snapshot'] / posts:,.0f} bytes a post"),
    ]
