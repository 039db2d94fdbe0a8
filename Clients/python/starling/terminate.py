"""Lets workers finish their running jobs after SIGTERM."""

import contextlib
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any


class Termination:
    """Delays this program's reaction to SIGTERM."""

    def __init__(self) -> None:
        self.stops: dict[object, Callable[[], object]] = {}
        self.was_told = False

    @contextlib.contextmanager
    def later(self, stop: Callable[[], object]) -> Iterator[None]:
        """Inside the block, the first SIGTERM calls `stop`, and ends the program only when the last such block ends.

        A second SIGTERM ends it at once. This does nothing if the program has its own handler, or outside the main thread, which alone can
        install handlers.
        """
        is_ours = signal.getsignal(signal.SIGTERM) in (signal.SIG_DFL, self.handle)
        if not is_ours or threading.current_thread() is not threading.main_thread():
            yield
            return
        block = object()
        self.stops[block] = stop
        signal.signal(signal.SIGTERM, self.handle)
        try:
            yield
        finally:
            del self.stops[block]
            if not self.stops:
                signal.signal(signal.SIGTERM, signal.SIG_DFL)
                if self.was_told:
                    signal.raise_signal(signal.SIGTERM)

    def handle(self, number: int, _: Any) -> None:
        """Handles the first SIGTERM."""
        self.was_told = True
        signal.signal(number, signal.SIG_DFL)
        for stop in [*self.stops.values()]:
            stop()


termination = Termination()
