"""The implementation of `Tests/Clients/run`."""

import argparse
import os
import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from .cluster import Cluster
from .job_promises import JobPromises
from .outage import Outage
from .outage_promises import OutagePromises
from .players import Library, kinds
from .promises import Promises
from .queue_promises import QueuePromises
from .worker_promises import WorkerPromises


def run():
    """Exits 1 if a promise is broken."""
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    parser.add_argument("program", nargs="?", default=os.environ.get("STARLING_PROGRAM"), help="the starling program (STARLING_PROGRAM)")
    parser.add_argument("players", nargs="*", help="which libraries; else all")
    parser.add_argument("--only", default="", metavar="WORD", help="only the promises with this word in their names")
    parser.add_argument("--port-base", type=int, help="the first of a hundred ports; else free ones are found")
    parser.add_argument("--failed", type=Path, metavar="FILE", help="notes there which tests fail; if it names any, only those run")
    options = parser.parse_intermixed_args()
    if not options.program:
        parser.error("name the starling program, or set STARLING_PROGRAM")
    known = kinds(options.program)
    if unknown := set(options.players) - known.keys():
        parser.error(f"there is no player {', '.join(unknown)}; there are {', '.join(known)}")
    again = failed_before(options.failed)
    chosen = options.players or [name for name in known if not again or name in dict(again)]
    if missing := [name for name in chosen if not Path(known[name].command[0]).exists()]:
        parser.error(f"what plays for {', '.join(missing)} is not there: {known[missing[0]].command[0]}")
    suites = (Promises, QueuePromises, JobPromises, WorkerPromises, OutagePromises)
    found = [(suite, name) for suite in suites for name in unittest.TestLoader().getTestCaseNames(suite)]
    promises = [(suite, name) for suite, name in found if options.only in name]
    if not promises:
        parser.error(f"no promise has '{options.only}' in its name")
    with (
        tempfile.TemporaryDirectory(prefix="clients-", ignore_cleanup_errors=True) as folder,
        Cluster(options.program, folder, options.port_base) as cluster,
    ):
        libraries = [Library(name, known[name], cluster) for name in chosen]
        try:
            for library in libraries:
                library.wait()
            tests = [
                type(library.name, (suite,), {"library": library})(name)
                for suite, name in promises
                for library in libraries
                if not again or (library.name, name) in again
            ]
            # All at once, their players would overload a small machine while they start.
            later = [test for test in tests if isinstance(test, (JobPromises, WorkerPromises))]
            last = [test for test in tests if isinstance(test, OutagePromises)]
            failed = play([test for test in tests if test not in later + last], len(tests)) + play(later, 15)
            OutagePromises.outage = Outage(cluster, max(1, len(last)))
            failed += play(last, len(last))
            if options.failed:
                options.failed.write_text("".join(f"{test.library.name} {test._testMethodName}\n" for test in failed))
            sys.exit(bool(failed))
        finally:
            for library in libraries:
                library.end()


def failed_before(file):
    """The libraries and promises that an earlier run has noted in a file."""
    return [tuple(line.split()) for line in file.read_text().splitlines()] if file and file.exists() else []


def play(tests, at_once):
    """Runs many tests at once, since most of them wait. Returns those that failed."""
    failed = []
    with ThreadPoolExecutor(max(1, at_once)) as pool:
        for done in as_completed([pool.submit(one, test) for test in tests]):
            test, problem, skipped, seconds = done.result()
            outcome, reason = ("FAILED", "") if problem else ("skipped", f", since {skipped}") if skipped else ("passed", "")
            promise = test._testMethodName[5:].replace("_", " ")
            print(f"{outcome}  {test.library.name}: {promise} ({seconds:.1f} s{reason})", flush=True)
            if problem:
                failed.append(test)
                print("          " + problem.strip().replace("\n", "\n          "), flush=True)
    return failed


def one(test):
    """The test, what went wrong, why it was skipped, and how long it took."""
    began, result = time.monotonic(), unittest.TestResult()
    test.run(result)
    problem, skipped = ("\n".join(text for _, text in found) for found in (result.failures + result.errors, result.skipped))
    return test, problem, skipped, time.monotonic() - began
