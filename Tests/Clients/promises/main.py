"""The implementation of `Tests/Clients/run`."""

import argparse
import os
import sys
import tempfile
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from servers import finish

from .cluster import Cluster
from .job_promises import JobPromises
from .outage import Outage
from .outage_promises import OutagePromises
from .players import Library, kinds
from .promises import Promises
from .queue_promises import QueuePromises
from .worker_promises import WorkerPromises

# Each part's suites, and how many of its tests run at once; None for all. Too many starting players would overload a small machine.
PARTS = {"deaths": ((Promises, QueuePromises), None), "jobs": ((JobPromises, WorkerPromises), 15), "outage": ((OutagePromises,), None)}


def run():
    """Exits 1 if a promise is broken."""
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    parser.add_argument("program", nargs="?", default=os.environ.get("STARLING_PROGRAM"), help="the starling program (STARLING_PROGRAM)")
    parser.add_argument("players", nargs="*", help="which libraries; else all")
    parser.add_argument("--only", default="", metavar="WORD", help="only the promises with this word in their names")
    parser.add_argument("--part", choices=PARTS, help="only this part")
    parser.add_argument("--list-parts", action="store_true", help="only print the names of the parts")
    options = parser.parse_intermixed_args()
    if options.list_parts:
        print("\n".join(PARTS))
        return
    if not options.program:
        parser.error("name the starling program, or set STARLING_PROGRAM")
    known = kinds(options.program)
    if unknown := set(options.players) - known.keys():
        parser.error(f"there is no player {', '.join(unknown)}; there are {', '.join(known)}")
    chosen = options.players or list(known)
    if missing := [name for name in chosen if not Path(known[name].command[0]).exists()]:
        parser.error(f"what plays for {', '.join(missing)} is not there: {known[missing[0]].command[0]}")
    parts = [(promises_of(suites, options.only), at_once) for name, (suites, at_once) in PARTS.items() if options.part in (None, name)]
    if not any(promises for promises, _ in parts):
        parser.error(f"no promise has '{options.only}' in its name")
    outcomes = Counter()
    with tempfile.TemporaryDirectory(prefix="clients-", ignore_cleanup_errors=True) as folder, Cluster(options.program, folder) as cluster:
        libraries = [Library(name, known[name], cluster) for name in chosen]
        try:
            for library in libraries:
                library.wait()
            for promises, at_once in parts:
                tests = [type(library.name, (suite,), {"library": library})(name) for suite, name in promises for library in libraries]
                if tests:
                    OutagePromises.outage = Outage(cluster, len(tests))
                    outcomes.update(play(tests, at_once or len(tests)))
        finally:
            for library in libraries:
                library.end()
    finish(outcomes["passed"], outcomes["FAILED"])


def promises_of(suites, word):
    return [(suite, name) for suite in suites for name in unittest.TestLoader().getTestCaseNames(suite) if word in name]


def play(tests, at_once):
    """Runs many tests at once, since most of them wait. Yields the outcome of each that was not skipped."""
    with ThreadPoolExecutor(at_once) as pool:
        for done in as_completed([pool.submit(one, test) for test in tests]):
            test, problem, skipped, seconds = done.result()
            promise = test._testMethodName[5:].replace("_", " ")
            if skipped and not problem:
                print(f"SKIPPED {test.library.name}, {promise}: {skipped}", flush=True)
                continue
            outcome = "FAILED" if problem else "passed"
            print(f"{outcome}  {test.library.name}: {promise} ({seconds:.1f} s)", flush=True)
            if problem:
                print("          " + problem.strip().replace("\n", "\n          "), flush=True)
            yield outcome


def one(test):
    """The test, what went wrong, why it was skipped, and how long it took."""
    began, result = time.monotonic(), unittest.TestResult()
    test.run(result)
    problem, skipped = ("\n".join(text for _, text in found) for found in (result.failures + result.errors, result.skipped))
    return test, problem, skipped, time.monotonic() - began
