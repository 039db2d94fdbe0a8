"""Plays each seed's month on a new site, or measures one cancellation, mail through a provider that refuses, or a term."""

import argparse
import tempfile
from random import Random

from servers import BROKEN, PATIENCE, Failed, Program, finish, tail
from servers.clock import Clock

from . import cancellation, month, provider, term
from .driver import Driver
from .model import DAY, HOUR, Model
from .site import new_site

MEMBERS, CANCELLATION_SECONDS = 79, 120
# The first Monday of 1970.
MONDAY = 4 * DAY


def play(options: argparse.Namespace, seed: int) -> tuple[int, int]:
    """Returns the numbers of required deliveries that happened, and of faults."""
    with tempfile.TemporaryDirectory() as folder:
        program, random = Program(options.program, folder), Random(seed)
        clock, model = Clock(program), Model(month.draw_members(random))
        # Each month begins on a Monday at 18:00 UTC, so that a seed does not depend on the time of the run.
        clock.move((MONDAY + 18 * HOUR - clock.now()) % (7 * DAY))
        with_mail = sum(member.gets_mail for member in model.members.values())
        with new_site(program) as site:
            club = Driver(site, clock, model, random, options.patience)
            try:
                month.play(club)
                for process in site.cluster.processes.values():
                    process.require_alive()
            except (Failed, *BROKEN) as error:
                club.fault(f"STOPPED: {error}; server {site.server.name} said: {tail(site.server.log)}")
    mails, readers = club.inboxes.busiest_day()
    busiest = f"the busiest day had {mails} mails to {readers} of {with_mail} members with mail"
    steps = club.log if club.faults or options.verbose else []
    print(f"{'FAILED' if club.faults else 'passed'}: seed {seed}; {busiest}", *steps, sep="\n    ", flush=True)
    if club.faults:
        print(f"repeat: Tests/Club/run {options.program} --start {seed}")
    return len(model.required - club.reported & club.inboxes.heard), club.faults


def measure(options: argparse.Namespace) -> tuple[int, int]:
    with tempfile.TemporaryDirectory() as folder:
        program = Program(options.program, folder)
        if options.part == "provider":
            rows = provider.measure(program, MEMBERS, options.patience)
        elif options.part == "term":
            rows = term.measure(program, options.patience)
        else:
            rows = cancellation.figures(cancellation.measure(program, MEMBERS, options.patience), CANCELLATION_SECONDS)
    for what, measured, required, is_met in rows:
        print(f"{'passed' if is_met else 'FAILED'}: {what}: {measured}; required: {required}")
    passed = sum(is_met for *_, is_met in rows)
    return passed, len(rows) - passed


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/Club/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--start", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--part", choices=("month", "cancellation", "provider", "term"), default="month")
    parser.add_argument("--patience", type=float, default=PATIENCE, help="the seconds after which news counts as lost")
    parser.add_argument("--verbose", action="store_true", help="also print the steps of a month that passes")
    options = parser.parse_args()
    if options.part != "month":
        finish(*measure(options))
    results = [play(options, seed) for seed in range(options.start, options.start + options.seeds)]
    finish(sum(passed for passed, _ in results), sum(failed for _, failed in results))


if __name__ == "__main__":
    main()
