"""Runs each case with a follower and with the leader as the dead machine, and prints the table."""

import argparse
import subprocess
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import Error as BrowserError

from servers import Failed, finish

from . import chromium, firefox, programs
from .site import Site


class Case(NamedTuple):
    name: str
    limit: float
    measure: Callable[[Site], float]


CASES = [
    Case("Chromium: click after reading", 5, partial(chromium.click_after_reading, has_script=True)),
    Case("Chromium: like after reading", 5, chromium.like_after_reading),
    Case("Chromium: form after reading", 5, chromium.form_after_reading),
    Case("Chromium: click right after a click", 5, partial(chromium.click_at_once, has_script=True)),
    Case("Chromium: click on the first page, idle connections", 5, chromium.click_on_first_page),
    Case("Chromium: click with three tabs, idle connections", 5, chromium.click_among_tabs),
    Case("Chromium: click while pictures load", 5, chromium.click_while_pictures_load),
    Case("Chromium, no JavaScript: click after reading", 5, partial(chromium.click_after_reading, has_script=False)),
    Case("Chromium, no JavaScript: click right after a click", 5, partial(chromium.click_at_once, has_script=False)),
    Case("Chromium: post", 10, partial(chromium.post, loses_answer=False)),
    Case("Chromium: post whose answer is lost", 10, partial(chromium.post, loses_answer=True)),
    Case("Chromium: live updates", 10, chromium.hear_news),
    # Firefox itself waits 5.25 s for a silent address before it tries the next one. Without JavaScript it may wait for minutes,
    # although it has no open connection. No server can change that, so there is no such case.
    Case("Firefox: click after reading", 10, partial(firefox.click, reading=4)),
    Case("Firefox: click right after a click", 10, partial(firefox.click, reading=0)),
    Case("Firefox: form after reading", 10, firefox.form_after_reading),
    *(
        Case(f"{language} package: {state}", 5, partial(programs.package, language=language, is_connected=state == "connected"))
        for language in programs.COMMANDS
        for state in ("new connection", "connected")
    ),
    Case("command line: notifications", 5, programs.command_line),
]
ROLES = ("follower", "leader")


def check(case: Case, site: Site) -> list[str]:
    """Prints the case's row. Returns its problems."""
    cells, problems = [], []
    for role in ROLES:
        site.choose_victim(role)
        try:
            seconds = case.measure(site)
        except (AssertionError, Failed, TimeoutError, BrowserError, subprocess.TimeoutExpired) as error:
            cells.append("failed")
            problems.append(f"{case.name} ({role}): {error}")
            continue
        cells.append(f"{seconds:.1f} s")
        if seconds > case.limit:
            problems.append(f"{case.name} ({role}): {seconds:.1f} s is over the limit of {case.limit} s")
    print_row(case.name, *cells, f"{case.limit} s")
    return problems


def print_row(name: str, *cells: str) -> None:
    print(f"{name:54}" + "".join(f"{cell:>10}" for cell in cells), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/DeadMachine/run", description="Measures how long clients need to get past a dead machine.")
    parser.add_argument("program", type=Path, help="the program starling")
    parser.add_argument("words", nargs="*", help="run only the cases whose names contain one of these")
    arguments = parser.parse_args()
    cases = [case for case in CASES if any(word in case.name for word in arguments.words or [""])]
    if not arguments.program.is_file():
        parser.error(f"{arguments.program} is not a file")
    if not cases:
        parser.error("no case has such a name; the cases are:\n" + "\n".join(case.name for case in CASES))
    site = Site(arguments.program.resolve())
    print_row("the dead machine is a", *ROLES, "limit")
    problems = [problem for case in cases for problem in check(case, site)]
    for problem in problems:
        print(problem)
    finish(len(cases) * len(ROLES) - len(problems), len(problems))


main()
