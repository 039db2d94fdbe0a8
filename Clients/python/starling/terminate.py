"""Lets workers finish their running jobs after SIGTERM."""

import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any

from .signal_pipe import signal_pipe

# Seconds that a program has to clean up after its last worker has returned.
CLEANING = 10.0


class Termination:
    """Delays this program's reaction to SIGTERM."""

    def __init__(self) -> None:
        self.stops: dict[object, Callable[[], object]] = {}
        # The process that has installed the handler.
        self.process = 0
        self.was_told = False

    @contextlib.contextmanager
    def later(self, stop: Callable[[], object]) -> Iterator[None]:
        """Inside the block, the first SIGTERM calls `stop`. A second one ends the program at once.

        When the last such block has ended, the program has some seconds to clean up. It exits if it enters another block. This does
        nothing if the program has its own handler, or outside the main thread, which alone can install handlers.
        """
        is_ours = signal.getsignal(signal.SIGTERM) in (signal.SIG_DFL, self.handle)
        if not is_ours or threading.current_thread() is not threading.main_thread():
            yield
            return
        if self.was_told and not self.stops:
            raise SystemExit(128 + signal.SIGTERM)
        block = object()
        self.stops[block], self.process = stop, os.getpid()
        signal.signal(signal.SIGTERM, self.handle)
        signal_pipe.connect()
        try:
            yield
        finally:
            del self.stops[block]
            if not self.stops:
                signal_pipe.disconnect()
                signal.signal(signal.SIGTERM, signal.SIG_DFL)
                if self.was_told:
                    timer = threading.Timer(CLEANING, os.kill, (os.getpid(), signal.SIGTERM))
                    timer.daemon = True
                    timer.start()

    def handle(self, number: int, _: Any) -> None:
        """Handles the first SIGTERM."""
        self.was_told = True
        signal.signal(number, signal.SIG_DFL)
        if self.process != os.getpid():
            # A job has forked this process, which has no worker to stop.
            signal.raise_signal(number)
        for stop in [*self.stops.values()]:
            stop()


termination = Termination()
