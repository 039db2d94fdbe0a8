"""Three servers on this machine, which die when they are told to."""

import contextlib
import http.client
import json
import os
import random
import socket
import subprocess
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

NAMES = ("a", "b", "c")
STARTING = 180
# The errors of a request whose server dies.
BROKEN = (OSError, http.client.HTTPException)
# Seconds between the first wish for deaths and the first death: others may have the same wish.
GATHERING = 2
# More delayed jobs than the 100,000 takes with a reservation that a cluster allows.
BACKLOG = 101_000


class Cluster:
    """Its files are in a folder that is empty before."""

    def __init__(self, program, folder, base=None):
        self.program, self.folder = Path(program).resolve(), Path(folder)
        self.base = base or free_ports()
        self.processes = {}
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith(("STARLING_", "XDG_"))}
        # The tests must not use this user's saved settings.
        self.environment |= {"XDG_CONFIG_HOME": str(self.folder / "config"), "HOME": str(self.folder)}
        self.lock = threading.Lock()
        self.deaths = ThreadPoolExecutor(1)
        self.wish = None
        self.filling, self.has_backlog = threading.Lock(), False

    @property
    def client_file(self):
        return self.folder / "plan/client.json"

    def command(self, *arguments):
        """Runs a command as an operator, and returns what it says."""
        named = {
            "STARLING_REQUEST_TIMEOUT": str(STARTING),
            "STARLING_CLIENT_FILE": str(self.client_file),
            "STARLING_OPERATOR_FILE": str(self.folder / "plan/operator.json"),
        }
        done = subprocess.run([self.program, *arguments], env=self.environment | named, cwd=self.folder, capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(f"starling {' '.join(arguments)}: {done.stderr}")
        return done.stdout.strip()

    def __enter__(self):
        plan = ",".join(f"{name}=127.0.0.1:{self.base + number}" for number, name in enumerate(NAMES))
        done = subprocess.run(
            [self.program, "cluster", "plan", "--servers", plan, "--out", "plan"],
            env=self.environment,
            cwd=self.folder,
            capture_output=True,
            text=True,
        )
        if done.returncode:
            raise RuntimeError(done.stderr)
        try:
            for name in NAMES:
                self.start(name)
            for name in NAMES:
                self.wait_for(name)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        # It would start them again.
        self.deaths.shutdown(cancel_futures=True)
        for process in self.processes.values():
            process.kill()
            process.wait()

    def start(self, name):
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(
                [self.program, "serve", "--name", name, "--data", f"data-{name}", "--plan", f"plan/{name}.plan.json"],
                env=self.environment,
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def ask(self, name, path, body=None, key=None):
        """Returns a server's response over HTTP."""
        port = self.base + 40 + NAMES.index(name)
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json"} | ({"Idempotency-Key": key} if key else {})
        request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", data, headers)
        with urllib.request.urlopen(request, timeout=10) as answer:
            return answer.read()

    def ask_any(self, path, body=None, key=None):
        """The JSON that the first server answers that does."""
        deadline = time.monotonic() + STARTING
        while time.monotonic() < deadline:
            for name in NAMES:
                with contextlib.suppress(*BROKEN):
                    return json.loads(self.ask(name, path, body, key))
            time.sleep(0.05)
        raise RuntimeError(f"no server answers {path}")

    def wait_for(self, name):
        """Until the server is ready."""
        deadline = time.monotonic() + STARTING
        while time.monotonic() < deadline and self.processes[name].poll() is None:
            with contextlib.suppress(*BROKEN):
                self.ask(name, "/health")
                return
            time.sleep(0.05)
        raise RuntimeError(f"server {name} is not ready: {(self.folder / f'{name}.log').read_text(errors='replace')[-2000:]}")

    def leader(self):
        deadline = time.monotonic() + STARTING
        while not (leader := self.ask_any("/v1/cluster")["leader"]):
            if time.monotonic() > deadline:
                raise RuntimeError("nobody leads")
            time.sleep(0.05)
        return leader

    def tuples(self, space, fields):
        """All tuples with so many fields, in their order."""
        found, after = [], {}
        while True:
            page = self.ask_any(f"/v1/spaces/{space}/read-all", {"template": [None] * fields, "limit": 1000} | after)
            found += [each["tuple"] for each in page["tuples"]]
            if "next" not in page:
                return found
            after = {"after": page["next"]}

    def backlog(self):
        """Returns the name of a queue with `BACKLOG` delayed jobs. Only the first caller fills it, to save time."""
        steps = [{"write": {"space": "backlog jobs", "tuple": ["job", "reminder"], "delay": 86_400}}] * 1000
        with self.filling:
            if not self.has_backlog:
                for first in range(0, BACKLOG, len(steps)):
                    self.ask_any("/v1/statements", {"alternatives": [{"steps": steps}]}, key=f"backlog-{first}")
                self.has_backlog = True
        return "backlog"

    def each_dies(self):
        """Kills each server by SIGKILL, the leader first, and restarts it. Concurrent callers share one round.

        Returns a future.
        """
        with self.lock:
            if self.wish is None:
                self.wish = self.deaths.submit(self.kill_each)
            return self.wish

    def kill_each(self):
        time.sleep(GATHERING)
        with self.lock:
            self.wish = None
        leader = self.leader()
        for name in [leader, *(name for name in NAMES if name != leader)]:
            self.processes[name].kill()
            self.processes[name].wait()
            # Long enough for the others to choose a leader, and for clients to need it.
            time.sleep(1)
            self.start(name)
            self.wait_for(name)


def free_ports():
    """The first of a hundred ports, of which a cluster's are free."""
    for base in random.sample(range(20_000, 32_000, 100), 100):
        if all(is_free(base + offset + number) for offset in (0, 20, 40) for number in range(len(NAMES))):
            return base
    raise RuntimeError("no ports are free")


def is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return probe.connect_ex(("127.0.0.1", port)) != 0
