"""Makes a site with default settings in each way, fills it with markers, and walks every route and space as each kind of outsider."""

import argparse
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from servers import BROKEN, Failed, Program, finish, tail
from servers.instances import Instances

from .routes import LIST, Route, read_routes
from .site import REMOTE_HOSTS, Site
from .trial import Trial
from .ways import ON_LOOPBACK, WAYS, recorded

# Without --verbose, a failure lists so many places for each kind of fault.
MOST_PLACES = 5


def judge(name: str, routes: Sequence[Route], early_routes: Sequence[Route], options: argparse.Namespace, folder: Path) -> bool:
    began, way, stopped = time.monotonic(), WAYS[name], []
    program = Program(options.old_program if way.needs_old_program else options.program, folder / name)
    with Instances(folder / "key.pem", REMOTE_HOSTS) as others, Site(program, way.launch(program), others) as site:
        trial = Trial(site, routes, is_quick=options.quick)
        try:
            if way.needs_old_program:
                trial.make_upgraded(way, Path(options.program).resolve())
            elif way.launch is recorded:
                trial.make_recorded()
            else:
                trial.make_new(way, early_routes)
            trial.look()
        except (Failed, *BROKEN) as problem:
            stopped = [f"  STOPPED: {problem}", *(f"  the server said: {tail(process.log)[-400:]}" for process in site.processes[:1])]
    lines = [*trial.findings.lines(None if options.verbose else MOST_PLACES), *stopped]
    title = f"{name} ({len(routes)} routes, {trial.walk.requests} requests, {time.monotonic() - began:.0f} s)"
    print("\n".join([f"{'FAILED' if lines else 'passed'}: {title}", *lines]), flush=True)
    return not lines


def main() -> None:
    usual = [name for name, way in WAYS.items() if not way.needs_old_program]
    if sys.argv[1:] == ["--list-parts"]:
        print(*usual)
        return
    parser = argparse.ArgumentParser(prog="Tests/Privacy/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--way", action="append", choices=WAYS, help="only this way of making a site; repeat it for more")
    parser.add_argument("--old-program", help="the program of 0.6.0, which the ways upgrade-page and upgrade-command need")
    parser.add_argument("--quick", action="store_true", help="share the routes among the ways, and ask each in fewer forms")
    parser.add_argument("--routes", type=Path, default=LIST, help="another list of routes, such as a part of routes.txt")
    parser.add_argument("--verbose", action="store_true", help=f"list all places of each fault, and not only {MOST_PLACES}")
    parser.add_argument("--loopback-only", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    names = options.way or (list(WAYS) if options.old_program else usual)
    if not options.old_program and not set(names) <= set(usual):
        parser.error("an upgrade needs --old-program")
    if options.loopback_only and not set(names) <= set(ON_LOOPBACK):
        if not options.quick:
            sys.exit(f"FAILED: this system forbids network namespaces, which all ways but {' and '.join(ON_LOOPBACK)} need")
        names = list(ON_LOOPBACK)
        print(f"This system forbids network namespaces, so the ways {' and '.join(names)} share the routes.")
    try:
        routes = read_routes(options.routes)
    except Failed as problem:
        sys.exit(f"FAILED: {problem}")
    results = []
    with tempfile.TemporaryDirectory() as folder:
        for place, name in enumerate(names):
            share = routes[place :: len(names)] if options.quick else routes
            # An upgraded site has an admin from the start. So the first way also tries the others' routes before its first admin.
            results.append(judge(name, share, share if place else routes, options, Path(folder).resolve()))
    finish(sum(results), results.count(False))


if __name__ == "__main__":
    main()
