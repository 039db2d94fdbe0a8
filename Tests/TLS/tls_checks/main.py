"""Runs the checks whose names contain one of the words on the command line, or all. Start this with `run`."""

import itertools
import os
import sys
import tempfile
from pathlib import Path

from servers import Failed, finish

from . import clients, keys, scans
from .programs import run


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit("usage: Tests/TLS/run PROGRAM [WORD...]")
    program, words = Path(sys.argv[1]).resolve(), sys.argv[2:]
    run("ip", "link", "set", "lo", "up")
    assert not run("ip", "route").strip(), "the network must have no route out: start this with Tests/TLS/run"
    passed = failed = 0
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        os.chdir(folder)
        os.environ["HOME"] = folder
        for name, check in itertools.chain(scans.checks(program), clients.checks(program), keys.checks(program)):
            if words and not any(word in name for word in words):
                continue
            try:
                check()
                passed += 1
                print(f"ok      {name}", flush=True)
            except (AssertionError, Failed, OSError) as error:
                failed += 1
                print(f"FAILED  {name}: {error}", flush=True)
    finish(passed, failed)


main()
