"""The processes a benchmark starts. It ends all of them by their ids, also after Ctrl-C, and the kernel ends them
should the benchmark itself be killed."""

import ctypes
import os
import resource
import signal
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import servers
from failure import Failure

PR_SET_PDEATHSIG = 1
libc = ctypes.CDLL(None, use_errno=True)
Say = Callable[[str], None]  # to the person at the terminal


def die_with_parent() -> None:
    libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


class Process(servers.Process):
    lines: list[tuple[float, str]]  # its output with the seconds of `time.monotonic()`, if `start_stamped` has started it


class Processes:
    def __init__(self) -> None:
        self.running: list[Process] = []

    def start(self, command: Sequence[str], log: Path, **how: Any) -> Process:
        """Starts a server whose output goes to the file `log`. `how` has options of `Popen`."""
        process = Process(command, log, start_new_session=True, preexec_fn=die_with_parent, **how)
        self.running.append(process)
        return process

    def start_stamped(self, command: Sequence[str], log: Path) -> Process:
        """Like `start`; `lines` of the process collects what it says."""
        process = self.start(command, log, stdout=subprocess.PIPE)
        process.lines = []
        output = process.stdout
        assert output is not None, "a pipe was asked for"

        def listen() -> None:
            with log.open("a", encoding="utf-8") as file, output:
                for line in output:
                    process.lines.append((time.monotonic(), line.rstrip()))
                    file.write(line)
                    file.flush()

        threading.Thread(target=listen, daemon=True).start()
        return process

    def build(self, product: str) -> None:
        """Builds a program in .build/release."""
        self.run(["script/support/release-build", product], 3600)

    def run(
        self,
        command: Sequence[str],
        timeout: float,
        environment: dict[str, str] | None = None,
        directory: str | None = None,
        tick: Callable[[], None] | None = None,
    ) -> str:
        """Runs a command to its end and returns its output; a failure carries what it said. `tick` is called each second."""
        variables = {**os.environ, **(environment or {})}
        process = self.start(command, Path(os.devnull), stdout=subprocess.PIPE, stderr=subprocess.PIPE, cwd=directory, env=variables)
        try:
            output, errors = communicate(process, timeout, tick)
        except subprocess.TimeoutExpired:
            raise Failure(f"{command[0]} was not done after {timeout:.0f} seconds") from None
        finally:
            self.stop([process])
        if process.returncode != 0:
            raise Failure(f"{' '.join(command)} exited {process.returncode}: {(errors or output).strip()[-2000:]}")
        return output

    def core_seconds(self) -> float:
        """The processor time of everything started here and of this process itself."""
        ended = [resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)]
        return sum(usage.ru_utime + usage.ru_stime for usage in ended) + sum(map(Process.processor_seconds, self.running))

    def stop(self, processes: Iterable[Process] | None = None) -> None:
        """Ends the given processes, or all, politely at first."""
        ending = list(self.running if processes is None else processes)
        servers.stop_all(ending, 5)
        for process in ending:
            self.running.remove(process)


def pin(process: Process, cores: set[int]) -> None:
    """All threads of a process, and those that they make, run on these cores alone."""
    for thread in Path(f"/proc/{process.pid}/task").iterdir():
        os.sched_setaffinity(int(thread.name), cores)


def exact_processor_seconds(process: Process) -> float:
    """Unlike `Process.processor_seconds`, this is not rounded to hundredths."""
    clock = ctypes.c_int()
    if libc.clock_getcpuclockid(process.pid, ctypes.byref(clock)):
        raise Failure(f"process {process.pid} has ended")
    return time.clock_gettime(clock.value)


def communicate(process: Process, timeout: float, tick: Callable[[], None] | None) -> tuple[str, str]:
    deadline = time.monotonic() + timeout
    while True:
        try:
            return process.communicate(timeout=timeout if tick is None else 1)
        except subprocess.TimeoutExpired:
            if tick is None or time.monotonic() > deadline:
                raise
            tick()


def wait_until(holds: Callable[[], bool], processes: Sequence[Process], what: str, seconds: float = 30) -> None:
    """Asks until `holds()`; fails when time is up or one of the servers has ended."""

    def look() -> bool:
        for process in processes:
            process.require_alive()
        return holds()

    processes[0].wait_until(look, what, seconds)


def http(url: str, body: bytes | None = None, timeout: float = 2, authority: str | None = None) -> bytes | None:
    """The body of a 200 answer, or None. An https server shows a certificate that the file `authority` vouches for."""
    try:
        trust = ssl.create_default_context(cafile=authority) if authority else None
        with urllib.request.urlopen(url, data=body, timeout=timeout, context=trust) as answer:
            return answer.read() if answer.status == 200 else None
    except (urllib.error.URLError, OSError):
        return None
