"""A real server on the loopback interface, which is restarted as systemd would."""

import http.client
import json
import os
import re
import signal
import subprocess
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from disk import Disk
from model import Violation
from watch import Watch

# With little memory and a short log, half a MiB causes a snapshot and a move, and leaves a paused follower behind.
SETTINGS = ["--memory-mebibytes", "4", "--segment-mebibytes", "1", "--trailing-entries", "10", "--no-request-limits"]
# The statuses in RestartPreventExitStatus of the package's service, and crashes.
FORBIDDEN_ENDS = (2, 6, -signal.SIGABRT, -signal.SIGSEGV, -signal.SIGBUS, -signal.SIGILL, -signal.SIGTRAP)
FAILED_STARTS = 4


@dataclass(frozen=True)
class Program:
    path: Path
    library: Path

    @staticmethod
    def environment(home: Path) -> dict[str, str]:
        return {name: value for name, value in os.environ.items() if not name.startswith(("STARLING_", "XDG_"))} | {"HOME": str(home)}

    def run(self, folder: Path, *words: str | Path, text: str = "") -> None:
        done = subprocess.run(
            [self.path, *words], input=text, capture_output=True, text=True, cwd=folder, env=self.environment(folder), timeout=300
        )
        if done.returncode != 0:
            raise Violation(f"`starling {' '.join(map(str, words))}` failed: {done.stderr.strip()}")


@dataclass(frozen=True)
class Response:
    # 0 if the server did not respond.
    status: int = 0
    body: bytes = b""
    headers: http.client.HTTPMessage = field(default_factory=http.client.HTTPMessage)

    def json(self) -> Any:
        return json.loads(self.body)


class Server:
    def __init__(self, program: Program, data: Path, host: str, port: int, watch: Watch) -> None:
        self.program, self.data, self.name, self.host, self.port, self.watch = program, data, data.name, host, port, watch
        self.disk = Disk(data, program.library)
        self.process: subprocess.Popen[bytes] | None = None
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
        folder = self.data.parent
        words = [str(self.program.path), "serve", "--name", self.name, "--data", str(self.data), "--plan", f"plan/{self.name}.plan.json"]
        with self.lock, self.data.with_suffix(".log").open("ab") as log:
            if self.process or self.watch.is_over.is_set():
                return
            environment = self.program.environment(folder) | self.disk.environment
            self.process = subprocess.Popen(
                [*words, *SETTINGS, "--log-format", "text"], cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def kill(self) -> None:
        with self.lock:
            if self.process:
                self.process.kill()
                self.process.wait()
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
        return self.data.with_suffix(".log").read_text(errors="replace")

    def last_words(self) -> str:
        """After a crash, the reason comes before the runtime's report."""
        return re.split(r"^(?:swift-runtime:|\*\*\* )", self.log(), flags=re.MULTILINE)[0].strip().rpartition("\n")[2]

    def ask(self, method: str, path: str, token: str | None = None, body: object = None, headers: dict[str, str] | None = None) -> Response:
        """Sends a body as JSON, unless it is bytes."""
        headers = (headers or {}) | ({"Authorization": f"Bearer {token}"} if token else {})
        if body is not None and not isinstance(body, bytes):
            body, headers["Content-Type"] = json.dumps(body).encode(), "application/json"
        connection = http.client.HTTPConnection(self.host, self.port, timeout=30)
        try:
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return Response(response.status, response.read(), response.headers)
        except (OSError, http.client.HTTPException):
            return Response()
        finally:
            connection.close()

    def is_ready(self) -> bool:
        return not self.is_paused and self.ask("GET", "/readyz").status == 200

    def metric(self, name: str) -> float:
        found = re.search(rf"^starling_{name} (\S+)$", self.ask("GET", "/metrics").body.decode(), re.MULTILINE)
        return float(found[1]) if found else 0
