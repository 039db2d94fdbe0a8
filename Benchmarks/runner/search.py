"""script/bench search: searches of the Mastodon API, compared with the same queries in SQLite alone."""

import argparse
import contextlib
import itertools
import random
import shutil
import sqlite3
import statistics
import time
import urllib.parse
from collections.abc import Sequence
from functools import partial
from pathlib import Path

import mix
import mix_steps
import wrk
from cluster import Cluster
from failure import Failure
from microblog import DOOR, REST, ask
from options import add_usual, positive
from processes import Processes, Say, pin

DESCRIPTION = """Fills three servers with 100,000 posts of `script/bench mix`. Then 16 clients search the leader, which has a core of its
own, for one or two words. In turn, one thread asks SQLite for the ids of the same posts, in a copy of the leader's file. Takes a minute."""
SCRIPT = "Benchmarks/pages/search.lua"
CONNECTIONS, PAGE = 16, 20
# The first part of the search file has the first 500,000 posts.
STATEMENT = "SELECT rowid FROM posts_0 WHERE posts_0 MATCH ? ORDER BY rowid DESC LIMIT ?"
# The bytes of a page of the search file and of its checksum, and those of the headers of the log and of a frame: docs/formats/databases.md.
FILE_PAGE, CHECKSUM, LOG_HEADER, FRAME_HEADER = 4096, 4, 32, 24


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench search", description=DESCRIPTION)
    add = parser.add_argument
    add("--seconds", type=positive(int), default=3, help="how long a run lasts (3)")
    add("--repeats", type=positive(int), default=5, help="repetitions, the servers and SQLite in turn (5)")
    add("--posts", type=positive(int), default=100_000, help="posts that are there (100000)")
    add_usual(add, "search")
    return parser.parse_args(arguments)


def queries() -> list[str]:
    """Texts of one word and of two, in turn."""
    source = random.Random(1)
    return [" ".join(source.sample(mix_steps.WORDS, 1 + number % 2)) for number in range(100)]


def found_by_sqlite(database: sqlite3.Connection, text: str) -> list[int]:
    """The newest posts with all words. As in Starling's search, the last word may be the beginning of one."""
    words = " ".join(f'"{word}"' for word in text.split())
    return [row[0] for row in database.execute(STATEMENT, (f"{{message topic beside}} : ({words}*)", PAGE))]


def found_by_server(url: str, text: str) -> list[int]:
    answer = ask(f"{url}/api/v2/search?type=statuses&q={urllib.parse.quote(text)}")
    return [int(status["id"]) for status in answer["statuses"]]


def rate_of_sqlite(database: sqlite3.Connection, texts: Sequence[str], seconds: float) -> float:
    began, done = time.monotonic(), 0
    for text in itertools.cycle(texts):
        found_by_sqlite(database, text)
        done += 1
        if time.monotonic() - began >= seconds:
            break
    return done / (time.monotonic() - began)


def without_checksums(log: bytes) -> bytes:
    """The log as SQLite wrote it. SQLite's own sums over the frames are right only without Starling's checksums."""
    plain, frame = bytearray(log), FRAME_HEADER + FILE_PAGE
    for end in range(LOG_HEADER + frame, len(log) + 1, frame):
        plain[end - CHECKSUM : end] = bytes(CHECKSUM)
    return bytes(plain)


def search_file(cluster: Cluster, name: str) -> sqlite3.Connection:
    """A copy of a server's file. No other program may open the file itself."""
    file, copy = cluster.data(name) / "search.sqlite", cluster.directory / "search-copy.sqlite"
    log = Path(f"{file}-wal").read_bytes()
    # Earlier programs write no checksums, and have no such file.
    Path(f"{copy}-wal").write_bytes(without_checksums(log) if Path(f"{file}-synced").exists() else log)
    shutil.copyfile(file, copy)
    return sqlite3.connect(copy)


def is_indexed(cluster: Cluster, name: str, posts: int) -> bool:
    with contextlib.closing(search_file(cluster, name)) as database:
        try:
            return bool(database.execute("SELECT count(*) FROM posts_0_docsize").fetchone()[0] >= posts)
        except sqlite3.DatabaseError:
            # The server has written while the files were copied.
            return False


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    say(f"posting {options.posts:,} times")
    cluster = Cluster(options.starling, processes, work, say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    mix.fill(cluster, options.posts)
    for name in cluster.servers:
        cluster.wait(partial(is_indexed, cluster, name, options.posts), f"server {name} has indexed all posts", 600, pause=1)
    mix.settled(cluster)
    leader = cluster.leader()
    for name, server in cluster.servers.items():
        pin(server, DOOR if name == leader else REST)
    url, texts = f"http://127.0.0.1:{cluster.http_port(leader)}", queries()
    ratios = []
    with contextlib.closing(search_file(cluster, leader)) as database:
        for text in texts:
            if found_by_server(url, text) != found_by_sqlite(database, text):
                raise Failure(f"the server and SQLite find different posts for '{text}'")
        for _ in range(options.repeats):
            served, _ = wrk.run(processes, url, SCRIPT, CONNECTIONS, options.seconds, core=max(REST), QUERIES=",".join(texts))
            alone = rate_of_sqlite(database, texts, options.seconds)
            ratios.append(served / alone)
            say(f"  Starling {served:,.0f} a second, SQLite alone {alone:,.0f}")
    say(f"Starling / SQLite alone: {statistics.median(ratios):.2f}")
    return 0
