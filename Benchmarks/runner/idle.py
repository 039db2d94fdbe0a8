"""script/bench idle: the processor time and the wake-ups of three servers that nobody asks for anything."""

import argparse
import datetime
import http.client
import re
import shlex
import statistics
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

import machine
import report
from cluster import Cluster
from failure import Failure
from microblog import account, ask, sign_in
from options import add_usual, positive
from paired import fingerprint
from peer_etcd import Etcd
from processes import Process, Processes, Say
from report import exit_status, table

DESCRIPTION = """Starts three servers with accounts and open pages, and measures the processor time and the wake-ups of their threads while
nobody does anything. Three servers of etcd, without TLS or clients, are measured in the same seconds, and so is the program in --before.
Takes a minute."""
BEFORE, AFTER, ETCD = "before", "after", "etcd"
ALL = "all threads"
HEAD = ("threads", "% of a core before", "wake-ups a second before", "% of a core after", "wake-ups after")

Thread = tuple[str, int, int]  # name, nanoseconds on a core, how often it has slept
Use = dict[str, tuple[float, float]]  # by thread name: percent of a core, wake-ups a second


class Page(report.Page):
    seconds: float
    pages: int
    uses: dict[str, list[Use]]  # by program, one for each repetition


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench idle", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PATH", help="the program that is compared with")
    add("--pages", type=positive(int), default=2, help="pages that are open at each server, every other one signed in (2)")
    add("--rest", type=positive(float), default=8, help="seconds before the first measurement (8)")
    add("--seconds", type=positive(float), default=10, help="how long a measurement lasts (10)")
    add("--repeats", type=positive(int), default=3, help="measurements (3)")
    add("--require", action="store_true", help="exit 1 if the servers use more processor time than those of etcd")
    add_usual(add, "idle")
    return parser.parse_args(arguments)


class Side:
    """Three servers of one program, with two accounts, some posts and open pages."""

    def __init__(self, options: argparse.Namespace, processes: Processes, place: Path, program: str, say: Say) -> None:
        self.cluster = Cluster(program, processes, place, say)
        self.cluster.start()
        self.cluster.wait_ready()
        ports = [self.cluster.http_port(name) for name in self.cluster.servers]
        url = f"http://127.0.0.1:{ports[0]}"
        token = account(argparse.Namespace(**{**vars(options), "starling": program}), self.cluster, url)
        for number in range(10):
            ask(f"{url}/api/v1/statuses", {"status": f"Good morning, number {number}"}, token)
        self.pages = [open_page(port, sign_in(port, "alice") if number % 2 else None) for port in ports for number in range(options.pages)]

    def close(self) -> None:
        for page in self.pages:
            page.close()


def open_page(port: int, cookie: str | None) -> http.client.HTTPConnection:
    """The connection by which an open page learns of new posts. The rest of a page asks for nothing."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request("GET", f"/live?list={'home' if cookie else 'everyone'}&from=0", headers={"Cookie": cookie} if cookie else {})
    answer = connection.getresponse()
    if answer.status != 200:
        raise Failure(f"an open page was answered {answer.status}")
    return connection


def threads(pid: int) -> dict[int, Thread]:
    """The threads of a process by their ids."""
    found = {}
    for place in Path(f"/proc/{pid}/task").iterdir():
        try:
            name, time_spent, status = ((place / file).read_text() for file in ("comm", "schedstat", "status"))
        except (FileNotFoundError, ProcessLookupError):
            continue  # it has just ended
        found[int(place.name)] = thread(name, time_spent, status)
    return found


def all_threads(servers: Sequence[Process]) -> list[dict[int, Thread]]:
    return [threads(server.pid) for server in servers]


def thread(name: str, schedstat: str, status: str) -> Thread:
    """From the three files of /proc. Threads that differ only by a number get the same name."""
    slept = re.search(r"^voluntary_ctxt_switches:\s*(\d+)", status, re.MULTILINE)
    return re.sub(r"[\s\d#/-]+$", "", name) or name.strip(), int(schedstat.split()[0]), int(slept[1]) if slept else 0


def use(before: list[dict[int, Thread]], after: list[dict[int, Thread]], seconds: float) -> Use:
    """What the threads of all servers have used in so many seconds."""
    sums: dict[str, list[int]] = {ALL: [0, 0]}
    for earlier, later in zip(before, after, strict=True):
        for number, (name, spent, slept) in later.items():
            _, spent_before, slept_before = earlier.get(number, (name, 0, 0))
            for total in (sums[ALL], sums.setdefault(name, [0, 0])):
                total[0] += spent - spent_before
                total[1] += slept - slept_before
    return {name: (100 * spent / 1e9 / seconds, slept / seconds) for name, (spent, slept) in sums.items()}


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described = machine.describe(work)
    programs = {AFTER: options.starling} | ({BEFORE: options.before} if options.before else {})
    sides = {name: Side(options, processes, work / name, program, say) for name, program in programs.items()}
    etcd = Etcd(options, processes, work)
    etcd.start()
    systems = {name: list(side.cluster.servers.values()) for name, side in sides.items()} | {ETCD: etcd.servers}
    time.sleep(options.rest)
    uses: dict[str, list[Use]] = {name: [] for name in systems}
    for _ in range(options.repeats):
        before = {name: (time.monotonic(), all_threads(servers)) for name, servers in systems.items()}
        time.sleep(options.seconds)
        for name, servers in systems.items():
            since, threads_then = before[name]
            threads_now = all_threads(servers)
            uses[name].append(use(threads_then, threads_now, time.monotonic() - since))
        latest = {name: measured[-1][ALL] for name, measured in uses.items()}
        say("; ".join(f"{name} {percent:.2f} %, {wakeups:,.0f} wake-ups a second" for name, (percent, wakeups) in latest.items()))
    for side in sides.values():
        side.close()
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "seconds": options.seconds,
        "pages": options.pages,
        "uses": uses,
        "versions": {name: fingerprint(program) for name, program in programs.items()} | {ETCD: etcd.version()},
    }
    say("\n".join(table(HEAD, rows(page))))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(missed(page), options.require)


def medians(uses: Sequence[Use]) -> Use:
    """Of all measurements of a program; the busiest threads first."""
    names = dict.fromkeys(name for one in uses for name in one)
    found = {name: tuple(statistics.median(one.get(name, (0.0, 0.0))[i] for one in uses) for i in (0, 1)) for name in names}
    return {name: (percent, wakes) for name, (percent, wakes) in sorted(found.items(), key=lambda item: (item[0] != ALL, -item[1][0]))}


def missed(page: Page) -> list[str]:
    ours, theirs = (medians(page["uses"][name])[ALL][0] for name in (AFTER, ETCD))
    return [f"the servers use {ours:.2f} % of a core, and those of etcd only {theirs:.2f} %"] if ours > theirs else []


def rows(page: Page) -> Iterator[tuple[str, ...]]:
    """The threads that use anything, and all together."""
    found = {name: medians(uses) for name, uses in page["uses"].items()}
    for thread_name in dict.fromkeys(name for name in (AFTER, BEFORE) if name in found for name in found[name]):
        cells = [found[name].get(thread_name, (0.0, 0.0)) if name in found else None for name in (BEFORE, AFTER)]
        if any(cell and (cell[0] >= 0.005 or cell[1] >= 0.1) for cell in cells):
            yield thread_name, *(text for cell in cells for text in ((f"{cell[0]:.2f}", f"{cell[1]:,.1f}") if cell else ("", "")))
