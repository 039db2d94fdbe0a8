"""Kills a server at each commit of each action that narrows access, restarts it, and tries every credential and stream."""

import argparse
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from servers import BROKEN, Failed, Program, finish, tail

from .actions import ACTIONS, Action
from .disk import build_library
from .site import Site
from .sources import omissions
from .trial import Outcome, Trial
from .victim import PROFILES

# The actions of the short form, by victim.
QUICK = {"admin": ("recovery", "new-password"), "member": ("suspension", "removal")}


def outcomes_of(trial: Trial, action: Action | None, is_quick: bool) -> Iterator[Outcome]:
    if not action:
        yield trial.control()
        return
    yield trial.with_open_streams(action)
    yield from trial.with_kills(action, stops_at_decision=is_quick)


def judge(trial: Trial, profile: str, action: Action | None, options: argparse.Namespace) -> bool:
    began, lines, states, is_right = time.monotonic(), [], 0, True
    try:
        for moment, is_decided, faults in outcomes_of(trial, action, options.quick):
            states += 1
            is_right &= not faults
            if faults or options.verbose:
                lines += [f"  {moment}" + ("" if is_decided else ", before the decision"), *(f"    {fault}" for fault in faults)]
    except (Failed, *BROKEN) as problem:
        is_right = False
        lines += [f"  STOPPED: {problem}", f"  the server said: {tail(trial.site.server.log)}"]
    if not is_right and action:
        lines.append(f"  repeat: Tests/Access/run {options.program} --action {action.name} --victim {profile}")
    title = f"{action.name if action else 'control'} ({profile}, {states} states, {time.monotonic() - began:.0f} s)"
    print("\n".join([f"{'passed' if is_right else 'FAILED'}: {title}", *lines]), flush=True)
    return is_right


def play(profile: str, actions: list[Action], options: argparse.Namespace, library: Path) -> list[bool]:
    with tempfile.TemporaryDirectory() as folder, Site(Program(options.program, Path(folder).resolve()), library) as site:
        trial = Trial(site, PROFILES[profile])
        return [judge(trial, profile, action, options) for action in (None, *actions)]


def chosen(profile: str, options: argparse.Namespace) -> list[Action]:
    names = options.action or (QUICK.get(profile, ()) if options.quick else None)
    return [action for action in ACTIONS if profile in action.profiles and (names is None or action.name in names)]


def main() -> None:
    names = [action.name for action in ACTIONS]
    parser = argparse.ArgumentParser(prog="Tests/Access/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--quick", action="store_true", help="no kills after the deciding commit, and by default only four actions")
    parser.add_argument("--action", action="append", choices=names, metavar="NAME", help=f"repeat it for more: {', '.join(names)}")
    parser.add_argument("--victim", action="append", choices=PROFILES, help="only this kind of account; repeat it for more")
    parser.add_argument("--jobs", type=int, default=2, help="the number of sites at once")
    parser.add_argument("--verbose", action="store_true", help="also list the states that are right")
    if sys.argv[1:] == ["--list-parts"]:
        print(*PROFILES)
        return
    options = parser.parse_args()
    lacking = omissions()
    print("\n".join(["FAILED: completeness", *(f"  {line}" for line in lacking)]) if lacking else "passed: completeness", flush=True)
    plan = {profile: chosen(profile, options) for profile in options.victim or PROFILES}
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(options.jobs) as pool:
        library = build_library(Path(folder))
        sites = [pool.submit(play, profile, actions, options, library) for profile, actions in plan.items() if actions]
        results = [not lacking, *(result for site in sites for result in site.result())]
    finish(sum(results), results.count(False))


if __name__ == "__main__":
    main()
