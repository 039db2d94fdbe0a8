"""script/bench microblog: posts over HTTP against nginx, home timelines among many posts, and many open streams."""

import argparse
import datetime
import json
import shlex
import statistics
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import bars
import machine
import peer_nginx
import report
import wrk
from cluster import Cluster
from failure import Failure
from options import add_usual, positive
from processes import Processes, Say, pin
from report import Figure, exit_status, figures_table, footer, missed_rows, table, write_files
from servers.browser import Browser
from streams import Streams

DESCRIPTION = """Measures posts over HTTP at the leader of three servers, in turn with nginx, which only confirms them; how much
slower they are while others sign in; the home timeline of somebody who follows 500 others, before and after many more posts; and how long
a post takes to 5,000 open streams. Takes about five minutes with a million posts."""
SCRIPT = "Benchmarks/microblog/post.lua"
NGINX, MASTODON, TUPLES = "nginx", "starling, Mastodon API", "starling, /v1 tuples"
LEAST = {MASTODON: 0.06, TUPLES: 0.09}  # of nginx's rate
MOST_MILLISECONDS, MOST_STREAM_SECONDS, MOST_SLOWER = 20, 1, 0.1
# The leader, or nginx; and everything else: clients and the other servers, which elsewhere are other machines.
DOOR, REST = {0}, {1}
PASSWORD = "a horse on the battery"
SMALL = 20_000
MESSAGE = "Good morning, everybody, and a good day"


class Page(report.Page):
    others: float
    connections: int
    rates: dict[str, list[float]]  # by system
    timelines: dict[int, float]  # milliseconds, by posts
    streams: dict[int, float]  # seconds, by streams
    hashing: float  # by what share posting is slower while others sign in


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench microblog", description=DESCRIPTION)
    add = parser.add_argument
    add("--connections", type=positive(int), default=64, help="clients that post at once (64)")
    add("--seconds", type=positive(int), default=3, help="how long a run lasts (3)")
    add("--repeats", type=positive(int), default=5, help="repetitions, the systems in turn (5)")
    add("--streams", type=positive(int), default=5000, help="streams that are open at once (5000)")
    add("--posts", type=positive(int), default=1_000_000, help="posts among which timelines are read (1000000)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "microblog")
    return parser.parse_args(arguments)


def ask(url: str, fields: dict[str, Any] | None = None, token: str | None = None) -> Any:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    data = json.dumps(fields).encode() if fields is not None else None
    with urllib.request.urlopen(urllib.request.Request(url, data, headers), timeout=60) as reply:
        return json.load(reply)


def sign_in(port: int, name: str) -> str:
    """The cookies of a new session."""
    browser = Browser(f"http://127.0.0.1:{port}")
    browser.sign_in(name, PASSWORD)
    return browser.cookie_header


def account(options: argparse.Namespace, cluster: Cluster, url: str) -> str:
    """Makes alice, an admin, whose requests are not counted; her token."""
    done = subprocess.run(
        [
            options.starling,
            "admin",
            "user",
            "create",
            "alice",
            "--role",
            "admin",
            "--servers",
            ",".join(cluster.client_addresses()),
            "--client-file",
            f"{cluster.directory}/client.json",
            "--operator-file",
            f"{cluster.directory}/operator.json",
        ],
        input=PASSWORD,
        text=True,
        capture_output=True,
        timeout=60,
    )
    if done.returncode != 0:
        raise Failure(done.stderr)
    return str(ask(f"{url}/api/starling/keys", {"name": "alice", "password": PASSWORD})["token"])


def load(options: argparse.Namespace, processes: Processes, cluster: Cluster, count: int) -> None:
    """Posts of 500 users."""
    processes.run(
        [
            options.starling,
            "bench",
            "post",
            "--sessions",
            "500",
            "--connections",
            "32",
            "--requests",
            str(count),
            "--size",
            "64",
            "--servers",
            ",".join(cluster.client_addresses()),
            "--client-file",
            f"{cluster.directory}/client.json",
            "--json",
        ],
        900,
    )


def home(options: argparse.Namespace, processes: Processes, url: str, token: str) -> float:
    """The 99th percentile in milliseconds, asked for by one client without pause."""
    return wrk.run(processes, f"{url}/api/v1/timelines/home", SCRIPT, 1, options.seconds, METHOD="GET", TOKEN=token)[1]


def told(options: argparse.Namespace, url: str, port: int, token: str) -> float:
    """Seconds from a post to the last of many streams that tell of it; the longest of five."""
    streams = Streams(port, options.streams)
    try:
        took = []
        for number in range(5):
            text = f"streams {number} {time.monotonic_ns()}"
            began = time.monotonic()
            ask(f"{url}/api/v1/statuses", {"status": text}, token)
            took.append(streams.wait(text.encode(), 30) - began)
        return max(took)
    finally:
        streams.close()


class SignIns:
    """People who sign in without pause, each with a password to be hashed."""

    def __init__(self, url: str, count: int = 4) -> None:
        self.url, self.ending, self.done = url, threading.Event(), 0
        self.threads = [threading.Thread(target=self.sign_in, daemon=True) for _ in range(count)]
        for thread in self.threads:
            thread.start()

    def sign_in(self) -> None:
        while not self.ending.is_set():
            ask(f"{self.url}/api/starling/keys", {"name": "alice", "password": PASSWORD})
            self.done += 1

    def end(self) -> None:
        self.ending.set()
        for thread in self.threads:
            thread.join()


def slower(options: argparse.Namespace, processes: Processes, url: str, target: str, body: str, token: str) -> float:
    """By what share posting is slower while others sign in: the median of pairs."""

    def rate() -> float:
        return wrk.run(processes, target, SCRIPT, options.connections, options.seconds, BODY=body, TOKEN=token)[0]

    shares = []
    for _ in range(options.repeats):
        alone, others = rate(), SignIns(url)
        try:
            shares.append(1 - rate() / alone)
        finally:
            others.end()
        if not others.done:
            raise Failure("nobody signed in meanwhile")
    return statistics.median(shares)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    timelines: dict[int, float] = {}
    for posts in sorted({min(SMALL, options.posts), options.posts}):
        # Before there are accounts: then everybody may post in others' names.
        place = work / str(posts)
        cluster = Cluster(options.starling, processes, place, say)
        cluster.start(flags=["--no-request-limits"])
        cluster.wait_ready()
        say(f"posting {posts:,} times by 500 users")
        load(options, processes, cluster, posts)
        leader = next(name for name in cluster.servers if cluster.metrics(name).get("starling_server_is_leader"))
        url = f"http://127.0.0.1:{cluster.http_port(leader)}"
        token = account(options, cluster, url)
        for number in range(500):
            found = ask(f"{url}/api/v1/accounts/lookup?acct=user{number}", token=token)
            ask(f"{url}/api/v1/accounts/{found['id']}/follow", {}, token)
        timelines[posts] = home(options, processes, url, token)
        say(f"home among {posts:,} posts: {timelines[posts]:.2f} ms at the 99th percentile")
        if posts < options.posts:
            cluster.discard()
    nginx, door = peer_nginx.start(processes, work)

    body = {MASTODON: json.dumps({"status": MESSAGE}), TUPLES: json.dumps({"tuple": ["alice", "general", MESSAGE]})}
    targets = {
        NGINX: (f"{door}/api/v1/statuses", body[MASTODON]),
        MASTODON: (f"{url}/api/v1/statuses", body[MASTODON]),
        TUPLES: (f"{url}/v1/spaces/blog/tuples", body[TUPLES]),
    }
    late = told(options, url, cluster.http_port(leader), token)
    say(f"a post reaches {options.streams:,} streams within {late:.2f} s")
    hashing = slower(options, processes, url, *targets[MASTODON], token)
    say(f"posting is {100 * hashing:.0f} % slower while others sign in")
    for name, server in cluster.servers.items():
        pin(server, DOOR if name == leader else REST)
    pin(nginx, DOOR)
    others = machine.BusyShare(processes.core_seconds)
    rates: dict[str, list[float]] = {system: [] for system in targets}
    for repeat in range(options.repeats):
        for system, (target, text) in targets.items():
            rates[system].append(
                wrk.run(processes, target, SCRIPT, options.connections, options.seconds, core=max(REST), BODY=text, TOKEN=token)[0]
            )
            say(f"[{repeat + 1}/{options.repeats}] {system:24} {rates[system][-1]:10,.0f} a second")
    busy = others.read()
    page: Page = {
        "title": "The microblog over HTTP",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "others": round(busy, 3),
        "connections": options.connections,
        "rates": rates,
        "timelines": timelines,
        "streams": {options.streams: late},
        "hashing": hashing,
        "versions": {"starling": processes.run(["git", "describe", "--always", "--dirty"], 10).strip()},
    }
    say(f"written: {write(page, options.out)}")
    return exit_status(missed_rows(figures(page)), options.require)


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met)."""
    rows = []
    for system, least in LEAST.items():
        ratio = statistics.median(a / b for a, b in zip(page["rates"][system], page["rates"][NGINX], strict=True))
        rows.append((f"posts a second, {system}, to nginx", f"{100 * ratio:.0f} %", f"at least {100 * least:.0f} %", ratio >= least))
    for posts, late in page["timelines"].items():
        rows.append(
            (
                f"home timeline of who follows 500, among {int(posts):,} posts, 99th percentile",
                f"{late:.1f} ms",
                f"under {MOST_MILLISECONDS} ms",
                late < MOST_MILLISECONDS,
            )
        )
    for count, late in page["streams"].items():
        rows.append(
            (f"a post to all of {int(count):,} open streams", f"{late:.2f} s", f"under {MOST_STREAM_SECONDS} s", late < MOST_STREAM_SECONDS)
        )
    rows.append(
        (
            "posting slower while others sign in",
            f"{100 * page['hashing']:.0f} %",
            f"at most {100 * MOST_SLOWER:.0f} %",
            page["hashing"] <= MOST_SLOWER,
        )
    )
    return rows


def markdown(page: Page, image: str) -> str:
    rows = [
        (system, bars.figure(statistics.median(values)), f"{bars.figure(min(values))}–{bars.figure(max(values))}")
        for system, values in page["rates"].items()
    ]
    return "\n".join(
        [
            f"# {page['title']}",
            "",
            f"{page['date']}. Medians of {len(page['rates'][NGINX])} repetitions, the systems in turn.",
            "",
            *figures_table(figures(page)),
            "",
            f"![Posts a second]({image})",
            "",
            f"{page['connections']} clients post at the leader. nginx only sends a fixed response. Either has "
            "one core of its own; "
            "the clients and the other two servers, which elsewhere are other machines, share another. Through the Mastodon API the "
            "author's session is judged, the post is on the disks of two servers and in this one's index, and the answer is the whole "
            "entity; through `/v1` it is the tuple alone.",
            "",
            *table(("system", "posts a second", "lowest–highest"), rows),
            "",
            *footer(page),
        ]
    )


def write(page: Page, directory: str) -> Path:
    rows = [("posts", system, statistics.median(values), min(values), max(values)) for system, values in page["rates"].items()]
    image = bars.plot(f"Posts over HTTP, {page['date']}", "posts a second", rows)
    return write_files(page, directory, lambda name: markdown(page, name), image)
