"""The processes a benchmark starts. It ends all of them by their ids, also after Ctrl-C, and the kernel ends them
should the benchmark itself be killed."""

import ctypes
import os
import resource
import signal
import socket
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from failure import Failure

PR_SET_PDEATHSIG = 1
libc = ctypes.CDLL(None, use_errno=True)
Say = Callable[[str], None]  # to the person at the terminal


def die_with_parent() -> None:
    libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


class Process(subprocess.Popen[str]):
    log: Path  # with what it says
    lines: list[tuple[float, str]]  # the same with the seconds of `time.monotonic()`, if `start_stamped` has started it

    def close_input(self) -> None:
        """Has it read to the end."""
        if self.stdin:
            self.stdin.close()


class Processes:
    def __init__(self) -> None:
        self.running: list[Process] = []

    def start(self, command: Sequence[str], log: Path) -> Process:
        """Starts a server whose output goes to the file `log`."""
        with log.open("ab") as output:
            process = Process(
                command,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                preexec_fn=die_with_parent,
            )
        process.log = log
        self.running.append(process)
        return process

    def start_stamped(self, command: Sequence[str], log: Path) -> Process:
        """Like `start`; `lines` of the process collects what it says."""
        process = Process(
            command,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            start_new_session=True,
            preexec_fn=die_with_parent,
        )
        process.log, process.lines = log, []

        output = process.stdout
        assert output is not None, "a pipe was asked for"

        def listen() -> None:
            with log.open("a", encoding="utf-8") as file, output:
                for line in output:
                    process.lines.append((time.monotonic(), line.rstrip()))
                    file.write(line)
                    file.flush()

        threading.Thread(target=listen, daemon=True).start()
        self.running.append(process)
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
        process = Process(
            command,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
            preexec_fn=die_with_parent,
            cwd=directory,
            env={**os.environ, **(environment or {})},
        )
        self.running.append(process)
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
        return sum(usage.ru_utime + usage.ru_stime for usage in ended) + sum(map(running_seconds, self.running))

    def stop(self, processes: Iterable[Process] | None = None) -> None:
        """Ends the given processes, or all, politely at first."""
        ending = list(self.running if processes is None else processes)
        for process in ending:
            if process.poll() is None:
                process.terminate()
        deadline = time.monotonic() + 5
        for process in ending:
            try:
                process.wait(max(0, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
            self.running.remove(process)


def pin(process: Process, cores: set[int]) -> None:
    """All threads of a process, and those that they make, run on these cores alone."""
    for thread in Path(f"/proc/{process.pid}/task").iterdir():
        os.sched_setaffinity(int(thread.name), cores)


def communicate(process: Process, timeout: float, tick: Callable[[], None] | None) -> tuple[str, str]:
    deadline = time.monotonic() + timeout
    while True:
        try:
            return process.communicate(timeout=timeout if tick is None else 1)
        except subprocess.TimeoutExpired:
            if tick is None or time.monotonic() > deadline:
                raise
            tick()


def running_seconds(process: Process) -> float:
    """Processor time of a server that has not been waited for."""
    fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def wait_until(holds: Callable[[], bool], processes: Sequence[Process], what: str, seconds: float = 30) -> None:
    """Asks until `holds()`; fails when time is up or one of the servers has ended."""
    deadline = time.monotonic() + seconds
    while not holds():
        for process in processes:
            if process.poll() is not None:
                raise Failure(f"{what}: a server exited {process.returncode}; it said: {tail(process.log)}")
        if time.monotonic() > deadline:
            raise Failure(f"{what}: not so after {seconds} seconds; a server said: {tail(processes[0].log)}")
        time.sleep(0.1)


def tail(path: Path, characters: int = 1500) -> str:
    return path.read_bytes()[-characters:].decode(errors="replace").strip() or "nothing"


def http(url: str, body: bytes | None = None, timeout: float = 2, authority: str | None = None) -> bytes | None:
    """The body of a 200 answer, or None. An https server shows a certificate that the file `authority` vouches for."""
    try:
        trust = ssl.create_default_context(cafile=authority) if authority else None
        with urllib.request.urlopen(url, data=body, timeout=timeout, context=trust) as answer:
            return answer.read() if answer.status == 200 else None
    except (urllib.error.URLError, OSError):
        return None


def free_ports(offsets: Sequence[int], first: int = 21000, last: int = 29000, step: int = 100) -> int:
    """A base such that base + offset is free on loopback for every offset. They lie below the ports that the kernel
    gives to outgoing connections, so no connection takes one before the server does."""
    for base in range(first + os.getpid() % 50 * step, last, step):
        if all(is_free(base + offset) for offset in offsets):
            return base
    raise Failure("no free ports on 127.0.0.1")


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True
