"""Stops the workers of all threads at the first SIGTERM, unless the program handles that signal itself."""

import contextlib
import ctypes
import faulthandler
import os
import signal
import threading
from collections.abc import Callable, Iterator

from .signal_pipe import signal_pipe, wait_for_sigterm

# Seconds that a program has to clean up after its last worker has returned.
CLEANING = 10.0


class Termination:
    """Delays this program's reaction to SIGTERM while it has workers. A second SIGTERM ends the program at once."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        # The handler may interrupt a thread that holds this lock.
        self.lock = threading.RLock()
        self.listeners: set[object] = set()
        self.stops: set[Callable[[], object]] = set()
        self.is_catching = self.was_told = False
        # The value of `signal.getsignal` while the program has no handler of its own.
        self.handler: object = signal.SIG_DFL
        self.watcher: threading.Thread | None = None

    @contextlib.contextmanager
    def listening(self) -> Iterator[None]:
        """Catches SIGTERM during the block. Exits if the signal has come, and all workers have returned."""
        block = object()
        try:
            with self.lock:
                if self.was_told and not self.stops:
                    raise SystemExit(128 + signal.SIGTERM)
                self.listeners.add(block)
                if not self.was_told:
                    self.catch()
            yield
        finally:
            with self.lock:
                self.listeners.discard(block)
                if not self.listeners:
                    self.release()

    @contextlib.contextmanager
    def stopping(self, stop: Callable[[], object]) -> Iterator[None]:
        """Inside the block, SIGTERM calls `stop`. The time to clean up begins when the last such block has ended."""
        with self.lock:
            if not self.was_told:
                self.stops.add(stop)
        try:
            yield
        finally:
            with self.lock:
                if stop in self.stops:
                    self.stops.remove(stop)
                    self.end_if_idle()

    def catch(self) -> None:
        if signal.getsignal(signal.SIGTERM) not in (signal.SIG_DFL, self.handle):
            return
        if is_main_thread():
            signal.signal(signal.SIGTERM, self.handle)
            signal_pipe.connect()
        elif os.name == "posix" and not system_handler(signal.SIGTERM) and (not self.watcher or self.watcher.is_alive()):
            # Only the main thread can install a Python handler, and it may never call this package. Any thread can install
            # faulthandler's, which writes a stack to the pipe. An earlier registration would make `register` do nothing.
            faulthandler.unregister(signal.SIGTERM)
            faulthandler.register(signal.SIGTERM, signal_pipe.ends()[1], all_threads=False)
        else:
            return
        self.is_catching, self.handler = True, signal.getsignal(signal.SIGTERM)
        if os.name == "posix" and not self.watcher:
            self.watcher = threading.Thread(target=self.watch, name="starling signals", daemon=True)
            self.watcher.start()

    def release(self) -> None:
        """Lets SIGTERM end the program again. Keeps a handler that the program has installed meanwhile."""
        if is_main_thread():
            signal_pipe.disconnect()
            if signal.getsignal(signal.SIGTERM) == self.handle:
                signal.signal(signal.SIGTERM, signal.SIG_DFL)
                self.is_catching = False
        if self.is_catching and signal.getsignal(signal.SIGTERM) in (signal.SIG_DFL, self.handle):
            restore_default(signal.SIGTERM)
        self.is_catching = False

    def watch(self) -> None:
        """Notices the signal even while the main thread runs no Python code."""
        if wait_for_sigterm(*signal_pipe.ends()) and signal.getsignal(signal.SIGTERM) == self.handler:
            self.handle()

    def handle(self, *_: object) -> None:
        """Both the main thread and the watcher may call this for the same signal."""
        with self.lock:
            self.release()
            if self.was_told:
                return
            self.was_told = True
            if not self.listeners:
                os.kill(os.getpid(), signal.SIGTERM)
            for stop in [*self.stops]:
                stop()
            self.end_if_idle()

    def end_if_idle(self) -> None:
        if self.was_told and not self.stops:
            timer = threading.Timer(CLEANING, os.kill, (os.getpid(), signal.SIGTERM))
            timer.daemon = True
            # Python may refuse new threads while it exits.
            with contextlib.suppress(RuntimeError):
                timer.start()

    def before_fork(self) -> None:
        """Blocks SIGTERM. Otherwise a signal for the new child could reach this process through the pipe that they share."""
        forking.is_blocking = self.is_catching and signal.SIGTERM not in signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})

    def after_fork(self) -> None:
        if getattr(forking, "is_blocking", False):
            signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGTERM})

    def forget(self) -> None:
        """A forked child has no worker to stop."""
        self.release()
        self.reset()
        self.after_fork()


def is_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


def system_handler(number: int) -> int | None:
    """Returns the address of the signal's handler in C, or None for the default action."""
    address: int | None = ctypes.PYFUNCTYPE(ctypes.c_void_p, ctypes.c_int)(("PyOS_getsig", ctypes.pythonapi))(number)
    return address


def restore_default(number: int) -> None:
    """Unlike `signal.signal`, this works in any thread."""
    ctypes.PYFUNCTYPE(ctypes.c_void_p, ctypes.c_int, ctypes.c_void_p)(("PyOS_setsig", ctypes.pythonapi))(number, None)


termination, forking = Termination(), threading.local()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=termination.before_fork, after_in_parent=termination.after_fork, after_in_child=termination.forget)
