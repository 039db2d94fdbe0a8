"""script/bench large: one server with millions of posts: memory, disk, restarts, rates, and reads with cold caches."""

import argparse
import http.client
import json
import os
import re
import statistics
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path

import wrk
from cluster import Requests
from failure import Failure
from large_site import NAME, LargeSite
from microblog import MESSAGE, SCRIPT
from options import positive
from processes import Processes, Say
from processes import http as get
from storage_restart import WRITE

DESCRIPTION = """Fills one server with the posts of `script/bench mix` by 2,000 people, with follows, remote posts and files for each
picture. Prints its memory at rest, its files, the time of a restart after a kill, the rates of posts, likes and timelines, and how long
other requests take while old threads and profiles are read with cold caches. With --data, the site stays, and a later run adds only the
posts that it lacks. Each run also leaves the posts with which it measures the rate."""
PAGE_BYTES = 4096
# The first start after an upgrade builds the index.
START_SECONDS = 3600
# The old threads and profiles that are read with cold caches, once alone and once beside other requests.
COLD_READS = 20


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench large", description=DESCRIPTION)
    add = parser.add_argument
    add("--posts", type=positive(int), default=300_000, help="local and remote ones together (300000)")
    add("--remote-share", type=float, default=0.5, help="the share of added posts that are remote (0.5)")
    add("--follows", type=int, default=200, help="how many others each person of a new site follows (200)")
    add("--data", type=Path, metavar="DIRECTORY", help="keeps the site there, or continues with the one that is there")
    add("--out", type=Path, metavar="DIRECTORY", help="writes the main figures to large.json there")
    add("--fill-only", action="store_true", help="measures nothing")
    add("--memory-limit", type=positive(int), metavar="MIB", help="tells the server this limit, and fails if it exceeds it")
    add("--seconds", type=positive(int), default=10, help="how long each rate is measured (10)")
    add("--restarts", type=positive(int), default=3, help="the restarts of which the median is printed (3)")
    add("--patience", type=positive(int), default=3600, help="seconds to wait for the server to rest (3600)")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep the server's data and log")
    return parser.parse_args(arguments)


def mebibytes(site: LargeSite, name: str) -> float:
    fields = dict(line.split(":", 1) for line in site.status().splitlines())
    return int(fields[name].split()[0]) / 1024


def memory(site: LargeSite) -> str:
    return f"{mebibytes(site, 'RssAnon'):,.0f} MiB private; at most {mebibytes(site, 'VmHWM'):,.0f} MiB resident since the start"


def data_files(site: LargeSite) -> list[Path]:
    """All files but those of pictures."""
    tops = [top for top in site.cluster.data(NAME).iterdir() if top.name != "blobs"]
    return [file for top in tops for file in (top, *top.rglob("*")) if file.is_file()]


def disk(site: LargeSite) -> list[str]:
    sizes: dict[str, int] = {}
    for file in data_files(site):
        top = re.sub("[0-9a-f]{16}", "*", file.relative_to(site.cluster.data(NAME)).parts[0])
        sizes[top] = sizes.get(top, 0) + file.stat().st_size
    rows = sorted(((size, name) for name, size in sizes.items() if size >= 100_000), reverse=True)
    rows.append((sum(sizes.values()), "in all"))
    lines = [f"{name}: {size / 2**20:,.1f} MiB, {size / site.contents['posts']:,.0f} bytes a post" for size, name in rows]
    return [*lines, f"picture files: {site.cluster.metrics(NAME).get('starling_blobs', 0):,.0f}"]


def public_posts(site: LargeSite) -> int:
    found = get(f"{site.url}/api/v1/instance")
    return int(json.loads(found)["stats"]["status_count"]) if found else 0


def restart(site: LargeSite) -> dict[str, float]:
    """Seconds from the start after a kill."""
    posts, door = public_posts(site), Requests(site.port, site.contents["token"])
    site.cluster.kill([NAME])
    began = site.start()
    conditions: dict[str, Callable[[], object]] = {
        "a write": lambda: door.post(WRITE, {"tuple": ["restarted"]}),
        "full pages": lambda: public_posts(site) >= posts and get(f"{site.url}/api/v1/timelines/public"),
        "ready": lambda: get(f"{site.url}/readyz") is not None,
    }
    seconds = {}
    for what, holds in conditions.items():
        site.cluster.wait(holds, what, START_SECONDS, pause=0.02)
        seconds[what] = time.monotonic() - began
    door.close()
    return seconds


def timed(connection: http.client.HTTPConnection, site: LargeSite, path: str, method: str = "GET") -> float:
    """Milliseconds for one request of alice."""
    began = time.monotonic()
    connection.request(method, path, headers={"Authorization": f"Bearer {site.contents['token']}"})
    response = connection.getresponse()
    said = response.read()
    if response.status != 200:
        raise Failure(f"{path}: {response.status} {said[:300]!r}")
    return (time.monotonic() - began) * 1000


def connect(site: LargeSite) -> http.client.HTTPConnection:
    return http.client.HTTPConnection("127.0.0.1", site.port, timeout=60)


def rates(site: LargeSite, processes: Processes) -> list[str]:
    seconds, token, lines = site.options.seconds, site.contents["token"], []
    recent, connection, likes = site.contents["samples"][-1], connect(site), list[float]()
    while sum(likes) < seconds * 1000:
        likes += [timed(connection, site, f"/api/v1/statuses/{recent}/{verb}", "POST") for verb in ("favourite", "unfavourite")]
    lines.append(f"a like or its removal, one at a time: {statistics.median(likes):.2f} ms")
    for what, path, environment in (
        ("home timelines", "/api/v1/timelines/home?consistency=local", {"METHOD": "GET"}),
        ("public timelines", "/api/v1/timelines/public", {"METHOD": "GET", "FRESH": "yes"}),
        ("posts without pause", "/api/v1/statuses", {"BODY": json.dumps({"status": MESSAGE})}),
    ):
        rate, late = wrk.run(processes, site.url + path, SCRIPT, 16, seconds, None, TOKEN=token, **environment)
        lines.append(f"{what}: {rate:,.0f} a second; 99 % within {late:.1f} ms")
    return lines


def forget_files(site: LargeSite) -> None:
    """Removes the server's files from the system's cache."""
    for file in data_files(site):
        try:
            descriptor = os.open(file, os.O_RDONLY)
        except FileNotFoundError:
            continue
        os.fdatasync(descriptor)
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)


def read_bytes(site: LargeSite) -> int:
    return int(Path(f"/proc/{site.pid}/io").read_text().split()[1])


def beside(site: LargeSite, path: str, work: Callable[[], object]) -> str:
    """The latency of a request that is repeated without pause during the work."""
    latencies: list[float] = []
    connection, ended = connect(site), threading.Event()

    def repeat() -> None:
        while not ended.is_set() or not latencies:
            latencies.append(timed(connection, site, path))

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        work()
    finally:
        ended.set()
        thread.join()
    return f"median {statistics.median(latencies):.2f} ms, longest {max(latencies):.1f} ms of {len(latencies):,}"


def cold(site: LargeSite, figures: dict[str, float]) -> list[str]:
    """Call this after a restart, when the server's own caches have no old posts. Adds the medians to `figures`."""
    older = site.contents["samples"][: max(2, len(site.contents["samples"]) // 2)]
    posts = older[:: max(1, len(older) // (2 * COLD_READS))][: 2 * COLD_READS]
    people = [site.api(f"/api/v1/accounts/lookup?acct=user{number}")["id"] for number in range(len(posts))]
    paths = {
        "thread": [f"/api/v1/statuses/{post}/context" for post in posts],
        "profile": [f"/api/v1/accounts/{person}/statuses?max_id={post}" for person, post in zip(people, posts, strict=True)],
    }
    connection, recent, lines = connect(site), f"/api/v1/statuses/{site.contents['samples'][-1]}", []
    for what, some in paths.items():
        measured = []
        for path in some[1::2] or some:
            forget_files(site)
            before = read_bytes(site)
            measured.append((timed(connection, site, path), (read_bytes(site) - before) / PAGE_BYTES))
        milliseconds, pages = zip(*measured, strict=True)
        figures[what] = statistics.median(milliseconds)
        lines.append(f"an old {what}: median {figures[what]:.1f} ms and {statistics.median(pages):.0f} page reads")
    timed(connection, site, recent)
    lines.append(f"a recent post alone: {beside(site, recent, lambda: time.sleep(1))}")
    forget_files(site)
    rest = [path for some in paths.values() for path in some[::2]]
    return [*lines, f"a recent post beside cold reads: {beside(site, recent, lambda: [timed(connection, site, path) for path in rest])}"]


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    site = LargeSite(options, processes, (options.data or work / "site").absolute(), say)

    def show(title: str, lines: list[str]) -> None:
        say("\n  ".join([title, *lines]))
        site.limits.check_memory(NAME, site.status())

    site.start()
    site.cluster.wait_ready(START_SECONDS)
    site.fill()
    show(f"at rest after {site.wait_for_rest():.0f} s more, with {site.contents['posts']:,} posts", [memory(site)])
    # This script has written the picture files, so the next start must count them.
    site.cluster.stop([NAME])
    site.start()
    site.cluster.wait_ready(START_SECONDS)
    site.wait_for_rest()
    if options.fill_only:
        return 0
    restarts = [restart(site) for _ in range(options.restarts)]
    figures = {what: statistics.median(one[what] for one in restarts) for what in restarts[0]}
    show("restart after a kill", [f"until {what}: {seconds:.2f} s" for what, seconds in figures.items()])
    show(f"at rest {site.wait_for_rest():.0f} s after a restart", [memory(site)])
    show("disk", disk(site))
    figures |= {"memory": mebibytes(site, "RssAnon"), "disk": sum(file.stat().st_size for file in data_files(site)) / 2**20}
    show("cold caches", cold(site, figures))
    if options.out:
        options.out.mkdir(parents=True, exist_ok=True)
        (options.out / "large.json").write_text(json.dumps({"posts": site.contents["posts"], **figures}))
    show("rates", rates(site, processes))
    show(f"at rest {site.wait_for_rest():.0f} s after that", [memory(site)])
    return 0
