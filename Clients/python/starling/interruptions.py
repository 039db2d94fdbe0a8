"""Tells a signal that ends the program from a job that calls `sys.exit`. Both raise in the job's function, but only one is its fault."""

import contextlib
import inspect
import signal
import threading
import traceback
from collections.abc import Iterator
from types import FrameType


class FunctionExited(RuntimeError):
    """A job's function has raised an exception that would end the program, such as SystemExit. That exception is its cause."""

    def __init__(self, error: BaseException) -> None:
        super().__init__(f"the function ended with {error!r}")
        self.__cause__ = self.error = error


def is_interruption(error: BaseException) -> bool:
    """Whether the exception ends the program because of a signal. The function may have caught the handler's exception, and exited."""
    link: BaseException | None = None if isinstance(error, Exception) else error
    while link is not None:
        if not isinstance(link, Exception) and any(is_handler(frame) for frame, _ in traceback.walk_tb(link.__traceback__)):
            return True
        link = link.__context__
    return False


def is_handler(frame: FrameType) -> bool:
    """Whether this is the call of a signal handler, which gets the interrupted frame as an argument."""
    names, rest, _, values = inspect.getargvalues(frame)
    others = values.get(rest or "")
    return any(isinstance(value, FrameType) for value in (*map(values.get, names), *(others if isinstance(others, tuple) else ())))


@contextlib.contextmanager
def noticing_ctrl_c() -> Iterator[None]:
    """Replaces Python's handler of Ctrl-C, which leaves no frame in the traceback, by one that does."""

    def handle(_number: int, _frame: FrameType | None) -> None:
        raise KeyboardInterrupt

    if threading.current_thread() is not threading.main_thread() or signal.getsignal(signal.SIGINT) is not signal.default_int_handler:
        yield
        return
    signal.signal(signal.SIGINT, handle)
    try:
        yield
    finally:
        if signal.getsignal(signal.SIGINT) is handle:
            signal.signal(signal.SIGINT, signal.default_int_handler)
