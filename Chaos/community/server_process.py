"""A real server on the loopback interface, which is restarted as systemd would."""

import re
import signal
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import servers
from disk import Disk
from model import Violation
from servers import BROKEN, Response
from watch import Watch

# With little memory and a short log, half a MiB causes a snapshot and a move, and leaves a paused follower behind.
SETTINGS = ["--memory-mebibytes", "4", "--segment-mebibytes", "1", "--no-request-limits", "--password-rounds", "10"]
SHORT_LOG = ["--trailing-entries", "10"]
# The statuses in RestartPreventExitStatus of the package's service, and crashes.
FORBIDDEN_ENDS = (2, 6, -signal.SIGABRT, -signal.SIGSEGV, -signal.SIGBUS, -signal.SIGILL, -signal.SIGTRAP)
FAILED_STARTS = 4


@dataclass(frozen=True)
class Build:
    """The program under test, and the library that intercepts its file operations."""

    program: Path
    library: Path


class Server:
    def __init__(self, plain: servers.Server, library: Path, watch: Watch) -> None:
        self.plain, self.data, self.name, self.watch = plain, plain.data, plain.name, watch
        self.disk = Disk(self.data, library)
        # A scene may change these before the next start.
        self.settings = [*SETTINGS, *SHORT_LOG]
        # None while the server is meant to be down.
        self.process: servers.Process | None = None
        self.lock = threading.RLock()
        self.is_paused = False
        # A server may end by itself once it has met a fault. It must start again once the fault is over.
        self.may_end: Callable[[], bool] = lambda: False
        self.is_faulty = False
        self.is_damaged = False
        self.ends = 0
        self.failed_starts = 0
        self.after_end: Callable[[], None] = lambda: None

    def start(self) -> None:
        with self.lock:
            if not self.process and not self.watch.is_over.is_set():
                # A wrong clock is a preloaded library, too.
                libraries = f"{self.disk.environment['LD_PRELOAD']} {self.plain.program.environment.get('LD_PRELOAD', '')}"
                more = self.disk.environment | {"LD_PRELOAD": libraries}
                self.process = self.plain.start(*self.settings, "--log-format", "text", more=more)

    def kill(self) -> None:
        with self.lock:
            self.plain.kill()
            self.process = None

    def restart_cleanly(self, meanwhile: Callable[[Callable[[], bool]], None] = lambda _: None) -> None:
        """Sends SIGTERM, and calls `meanwhile` with a function that tells whether the process has ended."""
        with self.lock:
            if not (process := self.process):
                return
            process.terminate()
            meanwhile(lambda: process.poll() is not None)
            self.watch.until(f"{self.name} stops after SIGTERM", lambda: process.poll() is not None)
            # Early in its start, a server has no signal handler yet.
            if process.returncode not in (0, -signal.SIGTERM) and not self.is_damaged:
                raise Violation(f"{self.name} ended with status {process.returncode} after SIGTERM: {self.last_words()}")
            self.start_again()

    def set_paused(self, is_paused: bool) -> None:
        with self.lock:
            self.is_paused = is_paused
            if self.process:
                self.process.send_signal(signal.SIGSTOP if is_paused else signal.SIGCONT)

    def supervise(self) -> None:
        with self.lock:
            if not self.process or (status := self.process.poll()) is None:
                return
            if status in FORBIDDEN_ENDS or not (self.may_end() or self.is_damaged):
                raise Violation(f"{self.name} ended with status {status}: {self.last_words()}")
            self.ends += 1
            self.failed_starts += not self.is_faulty
            if self.failed_starts > FAILED_STARTS:
                raise Violation(f"{self.name} does not start again, although the fault is over: {self.last_words()}")
            self.start_again()

    def start_again(self) -> None:
        self.process = None
        self.after_end()
        self.start()

    def is_taking_snapshot(self) -> bool:
        return any(self.data.glob("snapshot-*.tmp"))

    def log(self) -> str:
        return self.plain.output()

    def last_words(self) -> str:
        """After a crash, the reason comes before the runtime's report."""
        return re.split(r"^(?:swift-runtime:|\*\*\* )", self.log(), flags=re.MULTILINE)[0].strip().rpartition("\n")[2]

    def ask(self, method: str, path: str, token: str | None = None, body: object = None, headers: dict[str, str] | None = None) -> Response:
        """Sends a body as JSON, unless it is bytes. The status is 0 if the server did not respond."""
        headers = (headers or {}) | ({"Authorization": f"Bearer {token}"} if token else {})
        try:
            return self.plain.request(method, path, body, headers, timeout=30)
        except BROKEN:
            return Response(0)

    def is_ready(self) -> bool:
        return not self.is_paused and self.plain.is_ready()

    def metric(self, name: str) -> float:
        found = re.search(rf"^starling_{name} (\S+)$", self.ask("GET", "/metrics").body.decode(), re.MULTILINE)
        return float(found[1]) if found else 0
