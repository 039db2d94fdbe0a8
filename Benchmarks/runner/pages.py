"""script/bench pages: the public timeline under load, and how soon a post shows in a second browser at another server."""

import argparse
import datetime
import http.client
import json
import shlex
import sys
import threading
import time
from collections.abc import Sequence
from pathlib import Path

import bars
import machine
import report
from cluster import Cluster
from failure import Failure
from microblog import PASSWORD, account
from options import add_usual, positive
from processes import Processes, Say
from report import Figure, exit_status, figures_table, footer, missed_rows, write_files
from samples import percentile

DESCRIPTION = """Asks three servers' public timeline of 20 posts at a steady rate, as many people do who come one after the other; then
posts in one browser and looks when a second one, at another server, shows that there is news. Takes a minute."""
PYTHON, SCRIPT = ".build/python/browser/bin/python", "Benchmarks/pages/live.py"
MOST_PAGE, MOST_LIVE, MOST_WEIGHT = 10, 200, 100_000


class Page(report.Page):
    rate: int
    timeline: list[float]  # milliseconds
    live: list[float]  # milliseconds
    weight: int
    round_trips: int


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench pages", description=DESCRIPTION)
    add = parser.add_argument
    add("--rate", type=positive(int), default=200, help="requests a second (200)")
    add("--seconds", type=positive(int), default=10, help="how long (10)")
    add("--posts", type=positive(int), default=100, help="posts that are looked for in the second browser (100)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "pages")
    return parser.parse_args(arguments)


def steadily(port: int, path: str, rate: int, seconds: int, clients: int = 8) -> list[float]:
    """Milliseconds of each request, from when it was due: one that waits for another before it counts its waiting."""
    began = time.monotonic() + 0.1
    late: list[float] = []
    failures: list[int] = []

    def ask(first: int) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
        for number in range(first, rate * seconds, clients):
            due = began + number / rate
            time.sleep(max(0, due - time.monotonic()))
            connection.request("GET", path)
            reply = connection.getresponse()
            reply.read()
            late.append(1000 * (time.monotonic() - due))
            if reply.status != 200:
                failures.append(reply.status)
        connection.close()

    threads = [threading.Thread(target=ask, args=(first,)) for first in range(clients)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failures or len(late) != rate * seconds:
        raise Failure(f"{path}: {len(failures)} of {rate * seconds} requests failed: {failures[:3]}")
    return late


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if not Path(PYTHON).exists():
        raise Failure("the browser's library is missing: script/bootstrap bench installs it")
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    cluster = Cluster(options.starling, processes, work, say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    here, there, *_ = sorted(cluster.servers)
    url, other = (f"http://127.0.0.1:{cluster.http_port(name)}" for name in (here, there))
    token = account(options, cluster, url)
    for number in range(20):
        connection = http.client.HTTPConnection("127.0.0.1", cluster.http_port(here), timeout=10)
        connection.request(
            "POST",
            "/api/v1/statuses",
            json.dumps({"status": f"Post {number}: good morning, everybody, and a good day"}),
            {"Content-Type": "application/json", "Authorization": f"Bearer {token}"},
        )
        if connection.getresponse().status != 200:
            raise Failure("the posts could not be made")
    steadily(cluster.http_port(here), "/", options.rate, 1)
    late = steadily(cluster.http_port(here), "/", options.rate, options.seconds)
    say(f"the public timeline: {percentile(sorted(late), 0.5):.1f} ms, 99th percentile {percentile(sorted(late), 0.99):.1f} ms")
    seen = json.loads(processes.run([PYTHON, SCRIPT, url, other, "alice", PASSWORD, str(options.posts)], 300))
    say(
        f"a post in the second browser: {percentile(sorted(seen['late']), 0.5):.0f} ms, 95th percentile "
        f"{percentile(sorted(seen['late']), 0.95):.0f} ms"
    )
    page: Page = {
        "title": "Pages",
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "rate": options.rate,
        "timeline": late,
        "live": seen["late"],
        "weight": seen["weight"],
        "round_trips": seen["round_trips"],
        "versions": {"starling": processes.run(["git", "describe", "--always", "--dirty"], 10).strip()},
    }
    say(f"written: {write(page, options.out)}")
    return exit_status(missed_rows(figures(page)), options.require)


def figures(page: Page) -> list[Figure]:
    """Rows (figure, measured as text, asked as text, whether it is met)."""
    timeline, live = percentile(sorted(page["timeline"]), 0.99), percentile(sorted(page["live"]), 0.95)
    return [
        (
            f"public timeline of 20 posts at {page['rate']} requests a second, 99th percentile",
            f"{timeline:.1f} ms",
            f"under {MOST_PAGE} ms",
            timeline < MOST_PAGE,
        ),
        (
            "a post shows in a second browser at another server, 95th percentile",
            f"{live:.0f} ms",
            f"at most {MOST_LIVE} ms",
            live <= MOST_LIVE,
        ),
        ("round trips before a browser can paint", str(page["round_trips"]), "1", page["round_trips"] == 1),
        (
            "all that a first visit fetches",
            f"{page['weight'] / 1000:.0f} KB",
            f"under {MOST_WEIGHT / 1000:.0f} KB",
            page["weight"] < MOST_WEIGHT,
        ),
    ]


def markdown(page: Page, image: str) -> str:
    return "\n".join(
        [
            f"# {page['title']}",
            "",
            f"{page['date']}. {len(page['timeline']):,} requests at a steady rate; {len(page['live'])} posts.",
            "",
            *figures_table(figures(page)),
            "",
            f"![How long it takes]({image})",
            "",
            "Three servers, both browsers and whoever asks share the machine. A request's time begins when it was due, so one that waits "
            "for another "
            "counts its waiting. A post's time is from the pressing of *Post* in the first browser to the frame in which the second says "
            "that there is a new post.",
            "",
            *footer(page),
        ]
    )


def write(page: Page, directory: str) -> Path:
    rows = [
        ("milliseconds", name, percentile(sorted(values), 0.5), percentile(sorted(values), 0.05), percentile(sorted(values), 0.95))
        for name, values in (("public timeline", page["timeline"]), ("post in a second browser", page["live"]))
    ]
    image = bars.plot(f"Pages, {page['date']}", "milliseconds", rows)
    return write_files(page, directory, lambda name: markdown(page, name), image)
