"""script/bench restore: what the loss of all disks costs, what the copied log costs each post, and how long its replay takes."""

import argparse
import datetime
import json
import os
import random
import shlex
import shutil
import statistics
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import bars
import large_steps
import machine
import report
import restore_trial
import wrk
from cluster import Cluster
from failure import Failure
from large_site import LargeSite
from microblog import MESSAGE, SCRIPT, account, ask
from options import add_usual, names, positive
from paired import fingerprint
from processes import Processes, Say
from report import Figure, exit_status, figures_table, missed_rows
from restore_site import FIRST, PATIENCE, await_copy, back_up, public_posts, restore, url_of
from servers import NAMES

DESCRIPTION = """Measures four things. loss: the seconds of acknowledged posts that a restore lacks after all servers were killed. cost:
the servers' processor time for a post with backups on, in turn with the program in --before. replay: the restore of a large site with a
day of copied log, in turn with that of its backup alone. trial: the next backup of that site, its trial restore, and what a member waits
meanwhile."""
PARTS = ("loss", "cost", "replay", "trial")
BEFORE, AFTER, ALONE, REPLAYED = "before", "after", "the backup alone", "with the log"
MOST_LOST_SECONDS, MOST_COST, MOST_REPLAY = 15, 1.05, 2
# Longer than the pause between two copies, so that the processor time includes the copy of the last posts.
SETTLING_SECONDS = 3
MICROSECONDS, RATE, COMMAND, SERVING = "µs of processor time a post", "posts a second", "s for the command", "s until the site serves"

Series = dict[str, dict[str, list[float]]]  # by unit and side, one value for each repetition


class Page(report.Page):
    servers: int
    posts: int
    later: int
    lost: list[float]  # seconds
    series: Series


class Site(NamedTuple):
    cluster: Cluster
    backups: Path
    token: str


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench restore", description=DESCRIPTION)
    add = parser.add_argument
    add("--only", type=names(PARTS), default=PARTS, metavar="PARTS", help="some of loss,cost,replay (all)")
    add("--before", metavar="PATH", help="release 0.4.0; without it, the cost of a post has no ratio")
    add("--servers", type=int, choices=(1, 3), default=3, help="the servers for loss and cost (3)")
    add("--losses", type=positive(int), default=5, help="how often all disks are lost (5)")
    add("--pairs", type=positive(int), default=5, help="how often the cost of a post is measured with each program (5)")
    add("--seconds", type=positive(int), default=10, help="how long each of these measurements lasts (10)")
    add("--posts", type=positive(int), default=300_000, help="the posts in the backup, as in script/bench large (300000)")
    add("--later", type=positive(int), default=20_000, help="the posts after the backup, each with a like (20000)")
    add("--follows", type=int, default=200, help="how many others each of the 2,000 people follows (200)")
    add("--picture-files", action="store_true", help="keep the files of pictures; copying them takes most of both restores")
    add("--restores", type=positive(int), default=3, help="how often each of the two restores is made (3)")
    add("--require", action="store_true", help="exit 1 when a figure is missed")
    add_usual(add, "restore")
    parser.set_defaults(remote_share=0.5, memory_limit=None, patience=PATIENCE)
    return parser.parse_args(arguments)


def small_site(options: argparse.Namespace, processes: Processes, place: Path, program: str, say: Say) -> Site:
    """A new site with a backup. Its first server leads, and also copies the log."""
    cluster, backups = Cluster(program, processes, place, say, names=NAMES[: options.servers]), place / "backups"
    cluster.start(list(cluster.ports), ["--no-request-limits", "--backups", str(backups)])
    cluster.wait_ready()
    if cluster.leader() != FIRST:
        cluster.planned.operate("cluster", "transfer", FIRST)
    token = account(argparse.Namespace(starling=program), cluster, url_of(cluster))
    back_up(cluster, backups)
    return Site(cluster, backups, token)


def lost_seconds(site: Site) -> float:
    """The age of the newest post that the restore has, at the time when all servers are killed."""
    cluster, times = site.cluster, list[float]()
    # A copy that never happens must show as more than the limit.
    end = time.monotonic() + MOST_LOST_SECONDS + random.uniform(1, 3)
    while time.monotonic() < end:
        ask(f"{url_of(cluster)}/api/v1/statuses", {"status": f"{MESSAGE} {len(times)}"}, site.token)
        times.append(time.monotonic())
        time.sleep(0.05)
    killed = time.monotonic()
    cluster.kill(list(cluster.ports))
    cluster.discard()
    kept = restore(cluster, site.backups, cluster.directory / "restored").public_posts
    return killed - times[max(0, kept - 1)]


def cost(site: Site, seconds: int, copies_log: bool) -> dict[str, float]:
    cluster = site.cluster

    def post(seconds: int) -> float:
        target, body = f"{url_of(cluster)}/api/v1/statuses", json.dumps({"status": MESSAGE})
        rate, _ = wrk.run(cluster.processes, target, SCRIPT, 16, seconds, BODY=body, TOKEN=site.token)
        time.sleep(SETTLING_SECONDS)
        return rate

    def totals() -> tuple[float, int]:
        return sum(server.processor_seconds() for server in cluster.servers.values()), public_posts(cluster) or 0

    post(1)
    before, rate, after = totals(), post(seconds), totals()
    # A copy that has given up would be cheap.
    if copies_log:
        await_copy(cluster, site.backups)
    if any(site.backups.glob("*-extra.snapshot")):
        cluster.say("warning: the copy of the log fell behind, and the server made an extra backup")
    cluster.kill(list(cluster.ports))
    cluster.discard()
    shutil.rmtree(site.backups)
    return {MICROSECONDS: 1e6 * (after[0] - before[0]) / (after[1] - before[1]), RATE: rate}


def note(series: Series, side: str, values: dict[str, float], say: Say) -> None:
    for unit, value in values.items():
        series.setdefault(unit, {}).setdefault(side, []).append(value)
    say(f"{side}: " + "; ".join(f"{bars.figure(value)} {unit}" for unit, value in values.items()))


def add_day(site: LargeSite, count: int) -> None:
    """Unlike the posts of the backup, each post and each like is an entry of its own."""

    def post(number: int) -> None:
        made = site.api("/api/v1/statuses", {"status": f"{number} {large_steps.texts()[number % large_steps.TEXTS]}"})
        site.api(f"/api/v1/statuses/{made['id']}/favourite", {})

    site.say(f"adding {count:,} posts after the backup")
    pool = ThreadPoolExecutor(2)
    try:
        list(pool.map(post, range(count)))
    finally:
        pool.shutdown(cancel_futures=True)


def replay(options: argparse.Namespace, processes: Processes, work: Path, series: Series, say: Say) -> None:
    site = LargeSite(options, processes, work / "large", say)
    cluster, backups, alone = site.cluster, site.cluster.data(FIRST) / "backups", work / "alone"
    site.start()
    cluster.wait_ready()
    site.fill()
    # This script has written the picture files, so the next start must count them.
    cluster.stop([FIRST])
    if not options.picture_files:
        shutil.rmtree(cluster.data(FIRST) / "blobs")
    site.start()
    cluster.wait_ready(PATIENCE)
    site.wait_for_rest()
    say("making the backup")
    cookies, posts = back_up(cluster, backups), public_posts(cluster) or 0
    shutil.copytree(backups, alone, copy_function=os.link, ignore=shutil.ignore_patterns("copied-log"))
    add_day(site, options.later)
    await_copy(cluster, backups)
    expected = {ALONE: posts, REPLAYED: posts + options.later}
    if len(list(backups.glob("*.snapshot"))) != 1:
        raise Failure("the server has made another backup, so a restore would not replay the whole day")
    shutil.copytree(backups, with_log := work / "with-log", copy_function=os.link, ignore=shutil.ignore_patterns("*.tmp"))
    if "trial" in options.only:
        for side, values in restore_trial.measure(site, backups).items():
            note(series, side, values, say)
    cluster.kill([FIRST])
    for repeat in range(options.restores if "replay" in options.only else 0):
        for side, folder in ((ALONE, alone), (REPLAYED, with_log))[:: -1 if repeat % 2 else 1]:
            # Without a log, the site waits for its admin.
            restored = restore(cluster, folder, work / f"{folder.name}-{repeat}", cookies if side == ALONE else None)
            if restored.public_posts != expected[side]:
                raise Failure(f"{side}, the site has {restored.public_posts} public posts instead of {expected[side]}")
            note(series, side, {COMMAND: restored.command_seconds, SERVING: restored.serving_seconds}, say)


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    work = work.absolute()
    programs = ({BEFORE: options.before} if options.before else {}) | {AFTER: options.starling}
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": machine.describe(work),
        "versions": {side: fingerprint(program) for side, program in programs.items()},
        "servers": options.servers,
        "posts": options.posts,
        "later": options.later,
        "lost": [],
        "series": {},
    }
    for number in range(options.losses if "loss" in options.only else 0):
        page["lost"].append(lost_seconds(small_site(options, processes, work / f"loss-{number}", options.starling, say)))
        say(f"lost with all disks: {page['lost'][-1]:.1f} s")
    for number in range(options.pairs if "cost" in options.only else 0):
        for side in list(programs)[:: -1 if number % 2 else 1]:
            site = small_site(options, processes, work / f"{side}-{number}", programs[side], say)
            note(page["series"], side, cost(site, options.seconds, copies_log=side == AFTER), say)
    if {"replay", "trial"} & set(options.only):
        replay(options, processes, work, page["series"], say)
    say("\n".join(figures_table(figures(page))))
    say(f"written: {report.write(page, options.out)}")
    return exit_status(missed_rows(figures(page)), options.require)


def figures(page: Page) -> list[Figure]:
    """Each ratio is the median of the pairs that were measured in turn."""
    rows: list[Figure] = []
    if page["lost"]:
        lost = max(page["lost"])
        rows.append(("writes lost with all disks, at most", f"{lost:.1f} s", f"at most {MOST_LOST_SECONDS} s", lost <= MOST_LOST_SECONDS))
    day = f"a restore of {page['posts']:,} posts and {page['later']:,} more, against the backup alone"
    for what, unit, side, base, most in (
        ("cost of a post with backups on, against before", MICROSECONDS, AFTER, BEFORE, MOST_COST),
        (f"{day}: until the site serves", SERVING, REPLAYED, ALONE, MOST_REPLAY),
        (f"{day}: the command", COMMAND, REPLAYED, ALONE, None),
    ):
        if base in (sides := page["series"].get(unit, {})):
            ratio = statistics.median(one / other for one, other in zip(sides[side], sides[base], strict=True))
            rows.append((what, f"{ratio:.2f}", f"at most {most}" if most else "nothing", most is None or ratio <= most))
    return rows
