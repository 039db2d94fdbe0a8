"""Lets the heartbeat processes and a thread of this process learn of a SIGTERM at once.

Python runs a signal's handler only when the main thread runs Python code. But it writes the signal's number to its wake-up descriptor
immediately, even during a long call in C.
"""

import asyncio
import os
import select
import signal
import threading
from collections.abc import Callable


class SignalPipe:
    """The one pipe of this process, which is opened when it is needed."""

    def __init__(self) -> None:
        self.opened: tuple[int, int] | None = None
        self.lock = threading.Lock()
        self.is_connected = False

    def ends(self) -> tuple[int, int]:
        """Returns the descriptors for reading and for writing."""
        with self.lock:
            if self.opened is None:
                self.opened = os.pipe()
                for end in self.opened:
                    os.set_blocking(end, False)
            return self.opened

    def connect(self) -> None:
        """Sends signals to the pipe, unless the program has a wake-up descriptor of its own. Call this in the main thread."""
        if os.name != "posix" or self.is_connected:
            return
        other = signal.set_wakeup_fd(self.ends()[1], warn_on_full_buffer=False)
        self.is_connected = other == -1
        if not self.is_connected:
            signal.set_wakeup_fd(other)

    def disconnect(self) -> None:
        """Keeps a descriptor that the program has set meanwhile."""
        if self.is_connected and (other := signal.set_wakeup_fd(-1)) != self.ends()[1]:
            signal.set_wakeup_fd(other)
        self.is_connected = False

    def forget(self) -> None:
        """The signals of a forked child do not concern its parent's workers."""
        self.lock = threading.Lock()
        self.disconnect()
        for end in self.opened or ():
            os.close(end)
        self.opened = None


def has_sigterm(reading: int, writing: int) -> bool:
    """Reads the pipe, and passes a SIGTERM on to its other readers."""
    try:
        # Bytes beyond the numbers of signals are text, which faulthandler writes at a SIGTERM.
        if not any(byte == signal.SIGTERM or byte >= signal.NSIG for byte in os.read(reading, 4096)):
            return False
        os.write(writing, bytes([signal.SIGTERM]))
    except BlockingIOError:
        return False
    return True


def wait_for_sigterm(reading: int, writing: int) -> bool:
    """Returns False if the pipe is closed first, or in a forked child, which inherits gevent's threads."""
    process, pipe = os.getpid(), select.poll()
    pipe.register(reading, select.POLLIN)
    while pipe.poll() == [(reading, select.POLLIN)] and process == os.getpid():
        if has_sigterm(reading, writing):
            return True
    return False


def on_sigterm(reading: int, writing: int, callback: Callable[[], object]) -> None:
    """Calls back once, in a process that has inherited the pipe."""
    loop = asyncio.get_running_loop()

    def read() -> None:
        if has_sigterm(reading, writing):
            loop.remove_reader(reading)
            callback()

    loop.add_reader(reading, read)


signal_pipe = SignalPipe()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=signal_pipe.forget)
