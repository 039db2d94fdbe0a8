"""script/bench readers: what everybody else at a server notices while somebody reads one kind of page as fast as they can."""

import argparse
import datetime
import http.client
import json
import re
import shlex
import statistics
import sys
import threading
import time
import urllib.parse
from collections.abc import Sequence
from pathlib import Path

import machine
import report
from animation import Animation
from cluster import Cluster
from failure import Failure
from microblog import account, ask, load
from options import add_usual, positive
from paired import fingerprint
from pictures import upload
from processes import Processes, Say
from report import exit_status, table
from samples import percentile

DESCRIPTION = """Has 24 clients without an account read each kind of page of one server as fast as they can, and asks that server meanwhile
whether it lives, and to store a tuple. With --before a second program is measured in turn. Takes a quarter of an hour for two."""
SCRIPT = "Benchmarks/wrk/readers.lua"
BEFORE, AFTER = "before", "after"
POST = "a post"
MOST_LIVEZ, MOST_WRITE = 500, 2
WARM_UP = 0.5
HEAD = ("page", "/livez before: median; p95, ms", "median write before", "/livez after", "median write after")

Request = tuple[str, str, str | None, dict[str, str]]  # method, path, body, headers
Seen = dict[str, list[float]]  # milliseconds, by LIVEZ and WRITE
LIVEZ, WRITE = "livez", "write"


class Page(report.Page):
    posts: int
    connections: int
    seen: dict[str, dict[str, Seen]]  # by kind of page and program


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench readers", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PATH", help="the program that is compared with")
    add("--connections", type=positive(int), default=24, help="clients that read (24)")
    add("--seconds", type=positive(int), default=3, help="how long a run lasts (3)")
    add("--repeats", type=positive(int), default=3, help="repetitions, the programs in turn (3)")
    add("--posts", type=positive(int), default=20_000, help="posts that are there (20000)")
    add("--only", metavar="TEXT", default="", help="only kinds of pages whose name has this, beside a post")
    add("--limits", action="store_true", help="leave the limits on requests in force, which hold back the readers, too")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "readers")
    return parser.parse_args(arguments)


def kinds(post: int, first: int, picture: str, person: str) -> dict[str, tuple[str, dict[str, object] | None]]:
    """Path and body of each kind of page. Each # becomes another number each time."""
    return {
        POST: (f"/posts/{post}", None),
        "a post, never the same address": (f"/posts/{post}?n=#", None),
        "conversation of 200 replies": (f"/posts/{first}?n=#", None),
        "newest posts": ("/?n=#", None),
        "older posts": ("/?before=99999999999#", None),
        "a person's posts": ("/@user1?n=#", None),
        "search": ("/search?q=good+morning+#", None),
        "search for a word of all posts": ("/search?q=a&n=#", None),
        "names": ("/names?begin=@user", None),
        "metrics": ("/metrics", None),
        "servers": ("/cluster?n=#", None),
        "servers, figures": ("/cluster/figures?n=#", None),
        "spaces": ("/spaces?n=#", None),
        "a space": ("/spaces/blog?n=#", None),
        "about": ("/about?n=#", None),
        "sign in": ("/login?n=#", None),
        "feed": ("/@user1.rss", None),
        "drawn avatar": ("/avatars/user#.png", None),
        "drawn header": ("/headers/user#.png", None),
        "large picture": (picture, None),
        "script of the pages": ("/worker.js", None),
        "no such page": ("/nothing/#", None),
        "API: public timeline": ("/api/v1/timelines/public?limit=40&n=#", None),
        "API: conversation": (f"/api/v1/statuses/{first}/context?n=#", None),
        "API: search": ("/api/v2/search?q=good+morning+#", None),
        "API: trends": ("/api/v1/trends/tags?n=#", None),
        "API: popular posts": ("/api/v1/trends/statuses?n=#", None),
        "API: directory": ("/api/v1/directory?limit=80&n=#", None),
        "API: followers": (f"/api/v1/accounts/{person}/followers?limit=80&n=#", None),
        "API: instance": ("/api/v2/instance?n=#", None),
        "statistics": ("/nodeinfo/2.1", None),
        "description of the API": ("/openapi.json", None),
        "/v1: status": ("/v1/cluster", None),
        "/v1: count": ("/v1/spaces/blog/count", {"template": [None, None, None]}),
        "/v1: 1,000 tuples": ("/v1/spaces/blog/read-all", {"template": [None, None, None], "limit": 1000}),
        "/v1: spaces": ("/v1/spaces", None),
        "/request": ("/request?n=#", None),
    }


class Side:
    """Three servers of one program, with posts, a conversation and a picture."""

    def __init__(self, options: argparse.Namespace, processes: Processes, place: Path, program: str, say: Say) -> None:
        options = argparse.Namespace(**{**vars(options), "starling": program})
        self.cluster = Cluster(program, processes, place, say)
        self.cluster.start(flags=[] if options.limits else ["--no-request-limits"])
        self.cluster.wait_ready()
        load(options, processes, self.cluster, options.posts)
        self.port = self.cluster.http_port(self.cluster.leader())
        url = f"http://127.0.0.1:{self.port}"
        self.token = account(options, self.cluster, url)
        alone, first = (ask(f"{url}/api/v1/statuses", {"status": text}, self.token)["id"] for text in ("Good morning", "Who is there?"))
        for number in range(200):
            ask(f"{url}/api/v1/statuses", {"status": f"I am, number {number}", "in_reply_to_id": first}, self.token)
        picture = upload(self.port, self.token, Animation().version(1))
        ask(f"{url}/api/v1/statuses", {"status": "A large picture", "media_ids": [picture["id"]]}, self.token)
        shown = urllib.parse.urlparse(picture["url"])
        person = ask(f"{url}/api/v1/accounts/lookup?acct=alice")["id"]
        self.kinds = kinds(int(alone), int(first), f"{shown.path}?{shown.query}", person)

    def seen(self, kind: str, options: argparse.Namespace, processes: Processes) -> tuple[Seen, str]:
        """What others notice, and what the readers say in the end."""
        path, body = self.kinds[kind]
        environment = {"PATH_ASKED": path}
        if body:
            environment["BODY"] = json.dumps(body)
        asking = [Asking(self.port, ("GET", "/livez", None, {})), Asking(self.port, write_request(self.token))]
        readers = ["wrk", "-t", "1", "-c", str(options.connections), "-d", f"{options.seconds + 1}s", "--timeout", "60s"]
        threads = [threading.Thread(target=one.run, args=(WARM_UP,)) for one in asking]
        for thread in threads:
            thread.start()
        said = processes.run([*readers, "-s", SCRIPT, f"http://127.0.0.1:{self.port}"], options.seconds + 90, environment)
        for one in asking:
            one.ending.set()
        for thread in threads:
            thread.join()
        found = re.search(r"answers.*", said)
        return dict(zip((LIVEZ, WRITE), (one.late for one in asking), strict=True)), found[0] if found else ""


class Asking:
    """Asks the same again and again, twenty times a second, on one connection."""

    def __init__(self, port: int, request: Request) -> None:
        self.port, self.request = port, request
        self.late: list[float] = []
        self.ending = threading.Event()

    def run(self, warm_up: float) -> None:
        time.sleep(warm_up)
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        while not self.ending.is_set():
            begun = time.monotonic()
            connection.request(*self.request)
            answer = connection.getresponse()
            answer.read()
            if answer.status not in (200, 201):
                raise Failure(f"{self.request[1]} was answered {answer.status}")
            self.late.append(1000 * (time.monotonic() - begun))
            self.ending.wait(0.05)
        connection.close()


def write_request(token: str) -> Request:
    """It lasts for seconds only: the state must not grow."""
    body = json.dumps({"tuple": ["a steady writer", "x" * 64], "lease": 5})
    return "POST", "/v1/spaces/steady/tuples", body, {"Content-Type": "application/json", "Authorization": f"Bearer {token}"}


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    programs = {BEFORE: options.before, AFTER: options.starling} if options.before else {AFTER: options.starling}
    sides = {name: Side(options, processes, work / name, program, say) for name, program in programs.items()}
    names = [name for name in next(iter(sides.values())).kinds if name == POST or options.only in name]
    seen: dict[str, dict[str, Seen]] = {kind: {name: {LIVEZ: [], WRITE: []} for name in sides} for kind in names}
    for repeat in range(options.repeats):
        for kind in names:
            for name in list(sides) if repeat % 2 else reversed(list(sides)):
                found, said = sides[name].seen(kind, options, processes)
                for what, late in found.items():
                    seen[kind][name][what] += late
                say(f"{kind:34} {name:7} " + ", ".join(f"{what} {middle(late):.0f} ms" for what, late in found.items()) + f"; {said}")
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "posts": options.posts,
        "connections": options.connections,
        "seen": seen,
        "versions": {name: fingerprint(program) for name, program in programs.items()},
    }
    say("\n".join(table(HEAD, rows(page))))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(missed(page), options.require)


def middle(late: list[float]) -> float:
    return statistics.median(late) if late else float("inf")


def slowest(late: list[float]) -> float:
    """Of twenty, nineteen are quicker."""
    return percentile(sorted(late), 0.95) if late else float("inf")


def missed(page: Page) -> list[str]:
    """Of the program that is measured."""
    sentences = []
    usual = middle(page["seen"][POST][AFTER][WRITE])
    for kind, by in page["seen"].items():
        livez, write = slowest(by[AFTER][LIVEZ]), middle(by[AFTER][WRITE])
        if livez > MOST_LIVEZ:
            sentences.append(f"{kind}: /livez takes {livez:.0f} ms, {MOST_LIVEZ} are allowed")
        if write > MOST_WRITE * usual:
            sentences.append(
                f"{kind}: a write takes {write:.0f} ms, and {usual:.0f} while a post is read: at most {MOST_WRITE} times as long"
            )
    return sentences


def rows(page: Page) -> list[tuple[str, ...]]:
    """For each kind of page, of each program: the median and the 95th percentile of /livez, and the median write."""
    return [
        (
            kind,
            *(
                text
                for name in (BEFORE, AFTER)
                for text in (
                    (f"{middle(by[name][LIVEZ]):.0f}; {slowest(by[name][LIVEZ]):.0f}", f"{middle(by[name][WRITE]):.0f}")
                    if name in by
                    else ("", "")
                )
            ),
        )
        for kind, by in page["seen"].items()
    ]
