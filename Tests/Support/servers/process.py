"""Processes that write to a log file."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

from .waiting import PATIENCE, Failed, Result, wait_until

# Seconds between SIGTERM and SIGKILL.
STOPPING = 60


class Process(subprocess.Popen[str]):
    """Appends its output to `log`, and is killed at the end of a `with` block. It takes the options of `Popen`."""

    def __init__(self, command: Sequence[str | Path], log: Path, **options: Any) -> None:
        self.log = log
        with log.open("ab") as file:
            usual: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": subprocess.STDOUT, "errors": "replace"}
            super().__init__(command, **(usual | options))

    def __exit__(self, *_: object) -> None:
        kill_all([self])

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def close_input(self) -> None:
        if self.stdin:
            with contextlib.suppress(BrokenPipeError):
                self.stdin.close()

    def require_alive(self) -> None:
        if self.poll() is not None:
            raise Failed(f"{self.log.stem} has ended with status {self.returncode}; it said: {tail(self.log)}")

    def wait_until(self, condition: Callable[[], Result | None], what: str, seconds: float = PATIENCE) -> Result:
        """Fails as soon as the process ends. The condition may raise OSError while the process does not listen yet."""

        def look() -> Result | None:
            self.require_alive()
            with contextlib.suppress(OSError):
                return condition()
            return None

        try:
            return wait_until(look, what, seconds)
        except Failed as problem:
            self.require_alive()
            raise Failed(f"{problem}; {self.log.stem} said: {tail(self.log)}") from None

    def processor_seconds(self) -> float:
        fields = Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def stop(self, seconds: float = STOPPING) -> int:
        """Returns the exit status, which is -SIGKILL if SIGTERM has not ended the process in time."""
        stop_all([self], seconds)
        return self.wait()

    def stop_group(self, seconds: float = STOPPING) -> None:
        """Also stops the children of a process that was started with `start_new_session`."""
        deadline = time.monotonic() + seconds
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGTERM)
            while time.monotonic() < deadline:
                self.poll()
                os.killpg(self.pid, 0)
                time.sleep(0.05)
            os.killpg(self.pid, signal.SIGKILL)
        kill_all([self])


def kill_all(processes: Iterable[Process]) -> None:
    """Sends SIGKILL to all at once, and waits for them."""
    ending = list(processes)
    for process in ending:
        process.kill()
    for process in ending:
        process.wait()
        process.close_input()


def stop_all(processes: Iterable[Process], seconds: float = STOPPING) -> None:
    """Sends SIGTERM to all at once, and kills those that do not end in time."""
    ending, deadline = list(processes), time.monotonic() + seconds
    for process in ending:
        process.terminate()
    for process in ending:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(max(0, deadline - time.monotonic()))
    kill_all(ending)


def tail(log: Path) -> str:
    return log.read_bytes()[-2_000:].decode(errors="replace").strip() or "nothing"
