"""The threads of one trial, and the violations that they find."""

import threading
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from model import Violation
from servers import Failed

PATIENCE_AFTER_VIOLATION = 15
# Set when the whole run must end.
interrupted = threading.Event()


class Abandoned(Exception):
    """The trial is over, so waiting is pointless."""


class Watch:
    def __init__(self, patience: float) -> None:
        self.patience = patience
        self.violations: list[str] = []
        self.is_over = threading.Event()
        self.threads: list[threading.Thread] = []

    def report(self, violation: str) -> None:
        """The trial goes on, to show the consequences."""
        if violation not in self.violations:
            self.violations.append(violation)
        self.patience = min(self.patience, PATIENCE_AFTER_VIOLATION)

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Any exception fails the trial, and ends it."""
        try:
            yield
        except Abandoned:
            pass
        except Exception as error:
            self.report(str(error) if isinstance(error, Violation | Failed) else traceback.format_exc())
            self.is_over.set()

    def spawn(self, work: Callable[[], object]) -> None:
        thread = threading.Thread(target=self.recording()(work))
        self.threads.append(thread)
        thread.start()

    def repeat(self, work: Callable[[], object], pause: float) -> None:
        def loop() -> None:
            while True:
                self.sleep(pause)
                work()

        self.spawn(loop)

    def sleep(self, seconds: float) -> None:
        if self.is_over.wait(seconds) or interrupted.is_set():
            raise Abandoned

    def holds_within(self, seconds: float, condition: Callable[[], object]) -> bool:
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                return False
            self.sleep(0.05)
        return True

    def until(self, expectation: str, condition: Callable[[], object]) -> None:
        began = time.monotonic()
        while not condition():
            if (waited := time.monotonic() - began) > self.patience:
                raise Violation(f"waited {waited:.0f} s in vain until {expectation}")
            self.sleep(0.05)

    def join(self) -> None:
        for thread in self.threads:
            thread.join()
