"""Runs checks, some side by side, and says what differs."""

import tempfile
import threading
import time
import traceback
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from servers import Failed

# Seconds after which a check that has found something looks no further: of a program that does not answer, each question takes long.
TIME_LIMIT = 90


class Check(NamedTuple):
    """One thing that later releases owe."""

    sentence: str
    # The recording that says how it was.
    file: str
    # Yields the differences. Its argument is a new folder, which is removed afterwards.
    differences: Callable[[Path], Iterable]


class Runner:
    """Counts what passed."""

    def __init__(self, ordered, time_limit=TIME_LIMIT):
        self.ordered, self.time_limit, self.passed, self.failed = ordered, time_limit, 0, 0
        self.speaking = threading.Lock()

    def run(self, checks, at_once=1):
        """The checks begin in this order."""
        with ThreadPoolExecutor(at_once) as pool:
            list(pool.map(self.check, checks))

    def check(self, check):
        """Runs one and says how it ended."""
        began, wrong = time.monotonic(), []
        with tempfile.TemporaryDirectory(prefix="compatibility-", ignore_cleanup_errors=True) as folder:
            try:
                for sentence in self.ordered.judge(check.file, check.differences(Path(folder))):
                    wrong.append(sentence)
                    if time.monotonic() > began + self.time_limit:
                        wrong.append(f"and perhaps more: the check was stopped after {self.time_limit} s")
                        break
            except Failed as problem:
                wrong.append(str(problem))
            except Exception:
                wrong.append("the check itself failed:\n" + traceback.format_exc())
        with self.speaking:
            print(f"{'FAILED' if wrong else 'passed'}  {check.sentence} ({check.file}, {time.monotonic() - began:.1f} s)", flush=True)
            for sentence in wrong:
                print("          " + sentence.replace("\n", "\n          "), flush=True)
            self.failed += bool(wrong)
            self.passed += not wrong
