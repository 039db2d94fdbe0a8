"""script/bench timelines: what apps and browsers ask for most, of two programs in turn."""

import argparse
import datetime
import json
import shlex
import statistics
import sys
import urllib.parse
import urllib.request
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bars
import machine
import peer_nginx
import report
import wrk
from cluster import Cluster
from failure import Misuse
from microblog import DOOR, MESSAGE, REST, SCRIPT, account, ask, load, sign_in
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say, pin
from report import table
from requirements import OF_LAST_RELEASE

DESCRIPTION = """Has 64 clients ask the leader of three servers for the page, a member's Home, the public and the home timeline
of the Mastodon API, and post there, among 100,000 posts of 500 users. With --before a second program is asked the same in turn.
With --nginx, so is nginx, which only sends the bytes of that home timeline, and only confirms the posts. Takes four minutes."""
PAGE, PUBLIC, HOME, POST = "page", "public timeline", "home timeline", "post"
MEMBER = "member's Home"
BEFORE, AFTER, NGINX = "before", "after", "nginx"
TIMELINE, STATUSES = "/api/v1/timelines/home", "/api/v1/statuses"

ASKED = (PAGE, MEMBER, PUBLIC, HOME, POST)

Rates = dict[str, dict[str, list[float]]]  # by what is asked for and program


class Page(report.Page):
    posts: int
    connections: int
    rates: Rates


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench timelines", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PATH", help="the program that is compared with")
    add("--nginx", "--bare", action="store_true", help="compare with nginx, which sends fixed responses")
    add("--together", action="store_true", help="load all programs at the same time: lower rates, but steadier ratios on a noisy machine")
    add("--connections", type=positive(int), default=64, help="clients at once (64)")
    add("--seconds", type=positive(int), default=3, help="how long a run lasts (3)")
    add("--repeats", type=positive(int), default=5, help="repetitions, the programs in turn (5)")
    add("--posts", type=positive(int), default=100_000, help="posts that are there (100000)")
    add("--require", action="store_true", help=f"exit 1 if a rate is below {OF_LAST_RELEASE} times that of --before")
    add_usual(add, "timelines")
    options = parser.parse_args(arguments)
    if options.require and not options.before:
        raise Misuse("--require compares two programs: name the last release with --before")
    return options


class Side:
    """Three servers of one program, with posts, and a reader who follows 500 people."""

    def __init__(self, options: argparse.Namespace, processes: Processes, place: Path, program: str, say: Say) -> None:
        options = argparse.Namespace(**{**vars(options), "starling": program})
        self.cluster = Cluster(program, processes, place, say)
        self.cluster.start(flags=["--no-request-limits"])
        self.cluster.wait_ready()
        load(options, processes, self.cluster, options.posts)
        self.leader = self.cluster.leader()
        self.url = f"http://127.0.0.1:{self.cluster.http_port(self.leader)}"
        self.token = account(options, self.cluster, self.url)
        self.cookie = sign_in(self.cluster.http_port(self.leader), "alice")
        for number in range(500):
            found = ask(f"{self.url}/api/v1/accounts/lookup?acct=user{number}", token=self.token)
            ask(f"{self.url}/api/v1/accounts/{found['id']}/follow", {}, self.token)

    def pin(self) -> None:
        for name, server in self.cluster.servers.items():
            pin(server, DOOR if name == self.leader else REST)

    def home(self) -> bytes:
        """What nginx sends, too."""
        request = urllib.request.Request(self.url + TIMELINE, headers={"Authorization": f"Bearer {self.token}"})
        with urllib.request.urlopen(request, timeout=30) as answer:
            return bytes(answer.read())

    def rate(self, what: str, options: argparse.Namespace, processes: Processes) -> float:
        return rate(self.url, self.token, what, options, processes, self.cookie)


class Nginx:
    def __init__(self, processes: Processes, place: Path, home: bytes) -> None:
        process, self.url = peer_nginx.start(processes, place, home)
        pin(process, DOOR)

    def rate(self, what: str, options: argparse.Namespace, processes: Processes) -> float:
        return rate(self.url, "none", what, options, processes)


def rate(url: str, token: str, what: str, options: argparse.Namespace, processes: Processes, cookie: str = "") -> float:
    """Answers a second."""
    path, environment = {
        PAGE: ("/", {"METHOD": "GET"}),
        # FRESH and the consistency keep releases up to 0.3.0 from repeating a cached response.
        MEMBER: ("/home", {"METHOD": "GET", "COOKIE": cookie, "FRESH": "yes"}),
        PUBLIC: ("/api/v1/timelines/public", {"METHOD": "GET"}),
        HOME: (f"{TIMELINE}?consistency=local", {"METHOD": "GET", "TOKEN": token}),
        POST: (STATUSES, {"BODY": json.dumps({"status": MESSAGE}), "TOKEN": token}),
    }[what]
    return wrk.run(processes, url + path, SCRIPT, options.connections, options.seconds, core=max(REST), **environment)[0]


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    programs = {AFTER: options.starling} | ({BEFORE: options.before} if options.before else {})
    sides: dict[str, Side] = {}
    for name, program in programs.items():
        say(f"posting {options.posts:,} times: {name}")
        sides[name] = Side(options, processes, work / name, program, say)
    for side in sides.values():
        side.pin()
    asked: dict[str, Side | Nginx] = {**sides}
    if options.nginx:
        asked[NGINX] = Nginx(processes, work, sides[AFTER].home())
    rates: Rates = {what: {name: [] for name in asked if name != NGINX or what in (HOME, POST)} for what in ASKED}
    # Posts come last: the more there are, the longer some answers take.
    for what, measured in rates.items():
        for repeat in range(options.repeats):
            names = list(measured) if repeat % 2 else list(reversed(measured))
            with ThreadPoolExecutor(len(names) if options.together else 1) as pool:
                runs = {name: pool.submit(asked[name].rate, what, options, processes) for name in names}
            for name, done in runs.items():
                measured[name].append(done.result())
        say(f"{what:28} " + ", ".join(f"{name} {statistics.median(values):,.0f}" for name, values in measured.items()) + " a second")
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "posts": options.posts,
        "connections": options.connections,
        "rates": rates,
        "versions": {name: fingerprint(program) for name, program in programs.items()}
        | ({NGINX: peer_nginx.version(processes)} if options.nginx else {}),
    }
    say("\n".join(comparison(rates)))
    say(f"written: {report.write(page, options.out)}")
    return report.exit_status(missed(rates), options.require)


def ratio(measured: dict[str, list[float]], other: str) -> float:
    """The median of the pairs' ratios."""
    return statistics.median(after / before for after, before in zip(measured[AFTER], measured[other], strict=True))


def missed(rates: Rates) -> list[str]:
    ratios = {what: ratio(measured, BEFORE) for what, measured in rates.items() if BEFORE in measured}
    return [f"{what}: {found:.2f} of before, {OF_LAST_RELEASE} is required" for what, found in ratios.items() if found < OF_LAST_RELEASE]


def comparison(rates: Rates) -> list[str]:
    rows = [
        (
            what,
            *(bars.figure(statistics.median(measured[name])) if name in measured else "" for name in (BEFORE, AFTER)),
            *(f"{ratio(measured, name):.2f}" if name in measured else "" for name in (BEFORE, NGINX)),
        )
        for what, measured in rates.items()
    ]
    return table(("asked for", "before, a second", "after", "ratio", "compared with nginx"), rows)
