"""script/bench taps: how long a member on a phone waits after a tap."""

import argparse
import datetime
import json
import shlex
import statistics
import sys
from collections.abc import Sequence
from contextlib import ExitStack, closing
from pathlib import Path

import machine
import report
from cluster import Cluster
from failure import Misuse
from options import add_usual, positive
from paired import fingerprint
from processes import Processes, Say
from slow_link import SlowLink
from taps_site import COMING, Certificate, TapsSite
from taps_steps import ANSWER, TAP, Visit

DESCRIPTION = """Times a member's visit in Chromium, with TLS, a slow link that also delays handshakes, and a slower processor. The member
reads before most taps. A tap lasts until its result is drawn; an answer, a like or a message also until the server has confirmed it.
With --before, two programs take turns. Takes about four minutes for each program."""
BEFORE, AFTER = "before", "after"
PYTHON = ".build/python/browser/bin/python"
# Times release 0.5.0.
HIGHEST_RATIOS = {TAP: 0.6, ANSWER: 0.45}

Times = dict[str, dict[str, list[float]]]  # milliseconds by step and program, one for each repetition


class Page(report.Page):
    times: Times
    connections: Times  # the new ones during each step


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench taps", description=DESCRIPTION)
    add = parser.add_argument
    add("--before", metavar="PATH", help="the program that is compared with")
    add("--repeats", type=positive(int), default=3, help="visits with each program, each in a new browser (3)")
    add("--reading", type=positive(float), default=10, metavar="SECONDS", help="the pause before a tap (10)")
    add("--round-trip", type=positive(float), default=150, metavar="MS", help="of the link (150)")
    add("--megabits", type=positive(float), default=1.6, help="that the link carries in a second, in each direction (1.6)")
    add("--slowdown", type=positive(int), default=4, metavar="TIMES", help="how much slower the browser's processor is (4)")
    add("--require", action="store_true", help="exit 1 if a tap or an answer misses its ratio to release 0.5.0 in --before")
    add_usual(add, "taps")
    options = parser.parse_args(arguments)
    if options.require and not options.before:
        raise Misuse("--require compares two programs: name release 0.5.0 with --before")
    return options


def visit(site: TapsSite, link: SlowLink, key_hash: str, options: argparse.Namespace, processes: Processes) -> dict[str, list[float]]:
    """Returns when each step began and ended, in milliseconds since 1970."""
    events = [site.invite(), site.invite()]
    post = site.post(site.others[0], site.group["name"])
    plan = Visit(
        site=f"https://127.0.0.1:{link.port}",
        key_hash=key_hash,
        cookies=site.reader.cookies,
        reading_seconds=options.reading,
        slowdown=options.slowdown,
        group=f"/groups/{site.group['id']}",
        conversation=site.conversation,
        events=events,
        coming=COMING,
        post=post,
        message=f"See you there, number {post}",
    )
    file = site.cluster.directory / "visit.json"
    file.write_text(json.dumps(plan._asdict()), encoding="utf-8")
    said = processes.run([PYTHON, str(Path(__file__).with_name("taps_phone.py")), str(file)], 600 + 10 * options.reading)
    site.check_stored(events, post, plan.message)
    return dict(json.loads(said))


def ratio(sides: dict[str, list[float]]) -> float:
    """The median of the pairs' ratios."""
    return statistics.median(after / before for after, before in zip(sides[AFTER], sides[BEFORE], strict=True))


def comparison(times: Times, connections: Times) -> list[str]:
    programs, rows = list(times[TAP]), []
    for step, sides in times.items():
        spreads = [f"{statistics.median(values):,.0f} ({min(values):,.0f}–{max(values):,.0f})" for values in sides.values()]
        opened = " → ".join(f"{statistics.median(counts):g}" for counts in connections[step].values())
        rows.append((step, *spreads, f"{ratio(sides):.2f}" if BEFORE in sides else "–", opened))
    return report.table(("step", *(f"{name}, ms" for name in programs), "ratio", "new connections"), rows)


def missed(times: Times) -> list[str]:
    return [
        f"{step}: {ratio(times[step]):.2f} of before, at most {highest} is required"
        for step, highest in HIGHEST_RATIOS.items()
        if BEFORE in times[step] and ratio(times[step]) > highest
    ]


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    described, certificate = machine.describe(work), Certificate(processes, work)
    programs = ({BEFORE: options.before} if options.before else {}) | {AFTER: options.starling}
    times: Times = {}
    connections: Times = {}
    with ExitStack() as stack:
        sides = {}
        for name, program in programs.items():
            say(f"starting {program}")
            site = TapsSite(Cluster(program, processes, work / name, say), certificate)
            link = SlowLink(site.server.web_port, options.round_trip / 1000, options.megabits * 1e6)
            sides[name] = site, stack.enter_context(closing(link))
        for repeat in range(options.repeats):
            for name in list(programs)[:: -1 if repeat % 2 else 1]:
                say(f"visit {repeat + 1} of {options.repeats}: {name}")
                site, link = sides[name]
                for step, (began, ended) in visit(site, link, certificate.key_hash, options, processes).items():
                    opened = sum(began <= 1000 * when <= ended for when in link.connected)
                    for found, value in ((times, ended - began), (connections, opened)):
                        found.setdefault(step, {side: [] for side in programs})[name].append(value)
    page: Page = {
        "what": options.what,
        "date": datetime.date.today().isoformat(),
        "command": shlex.join(["script/bench", *sys.argv[1:]]),
        "machine": described,
        "versions": {name: fingerprint(program) for name, program in programs.items()},
        "times": times,
        "connections": connections,
    }
    say("\n".join(comparison(times, connections)))
    say(f"written: {report.write(page, options.out)}")
    return report.exit_status(missed(times), options.require)
