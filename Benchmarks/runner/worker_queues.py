"""The queues of script/bench workers. Each has new servers, and starts the programs in Benchmarks/workers."""

import json
import socket
import subprocess
from contextlib import ExitStack
from pathlib import Path
from typing import Any, NamedTuple

from cluster import Cluster
from failure import Failure
from processes import Process, Processes
from servers import Ports, clean_environment

PROGRAMS = Path("Benchmarks/workers")
# Debian's packages of RQ and Celery are for this interpreter. Starling's worker uses it, too.
PYTHON = "/usr/bin/python3"
# It has 256 bytes, in the form that Swift's player reads.
JOB = json.dumps({"name": "x" * 244})
BATCH = 500


class Release(NamedTuple):
    program: str
    root: Path  # has the folder Clients
    player: str | None  # the worker in Swift


class StarlingQueue:
    """Adds and counts plain tuples, which all releases understand."""

    def __init__(self, language: str, release: Release, processes: Processes, directory: Path, cleanup: ExitStack) -> None:
        self.language, self.release, self.processes, self.last = language, release, processes, ""
        cluster = Cluster(release.program, processes, directory, print)
        planned = cleanup.enter_context(cluster.planned)
        cleanup.callback(cluster.discard)
        cluster.start(flags=["--no-request-limits"])
        cluster.wait_ready()
        # The same server leads in each run, because a request to a follower takes longer.
        files = ("--client-file", planned.client_file, "--operator-file", planned.operator_file)
        cluster.wait(lambda: planned.program.run("cluster", "transfer", "a", *files).returncode == 0, "the first server leads")
        self.server = planned.servers["a"]
        variables = {"STARLING_CLIENT_FILE": str(planned.client_file), "PYTHONPATH": str(release.root / "Clients/python")}
        self.environment = planned.program.environment | variables

    def start_worker(self, log: Path) -> Process:
        command = {
            "python": [PYTHON, f"{PROGRAMS}/on_starling.py"],
            "javascript": ["node", f"{PROGRAMS}/on_starling.mjs", (self.release.root / "Clients/javascript/index.js").as_uri()],
            "swift": [str(self.release.player)],
        }[self.language]
        worker = self.processes.start(command, log, env=self.environment, stdin=subprocess.PIPE)
        if self.language == "swift":
            print(json.dumps({"id": 1, "do": "work", "queue": "bench"}), file=worker.stdin, flush=True)
        return worker

    def post(self, path: str, body: object) -> Any:
        response = self.server.request("POST", f"/v1/{path}", body)
        if response.status not in (200, 404):
            raise Failure(f"{path} was refused: {response.body!r}")
        return response.json()

    def add(self, count: int) -> None:
        for first in range(0, count, BATCH):
            steps = [{"write": {"space": "bench jobs", "tuple": ["job", JOB]}}] * min(BATCH, count - first)
            self.last = self.post("statements", {"alternatives": [{"steps": steps}]})["results"][-1]["id"]

    def has_results(self, count: int) -> bool:
        # Counting all the time would slow the leader, so wait for the last job first.
        if "tuple" not in self.post("spaces/bench%20results/read", {"template": [self.last, None], "timeout": 1}):
            return False
        return bool(self.post("spaces/bench%20results/count", {"template": [None, None]})["count"] == count)


class RedisQueue:
    """RQ or Celery, on one Redis that syncs each write before it answers."""

    def __init__(self, library: str, processes: Processes, directory: Path, cleanup: ExitStack) -> None:
        port = cleanup.enter_context(Ports()).first
        self.processes, self.command = processes, [PYTHON, f"{PROGRAMS}/on_{library}.py", str(port)]
        # Celery's variables would replace the address of this Redis.
        self.environment = {name: value for name, value in clean_environment(directory).items() if not name.startswith("CELERY_")}
        self.log = directory / "producer.log"
        self.counting = {"rq": b"ZCARD rq:finished:bench\r\n", "celery": b"DBSIZE\r\n"}[library]
        place = ["--bind", "127.0.0.1", "--port", str(port), "--dir", str(directory)]
        syncing = ["--appendonly", "yes", "--appendfsync", "always", "--save", ""]
        server = processes.start(["redis-server", *place, *syncing], directory / "redis.log")
        cleanup.callback(processes.stop, [server])
        self.connection = server.wait_until(lambda: socket.create_connection(("127.0.0.1", port), 60), "Redis listens")
        cleanup.enter_context(self.connection)
        self.replies = cleanup.enter_context(self.connection.makefile("rb"))

    def start_worker(self, log: Path) -> Process:
        return self.processes.start(self.command, log, env=self.environment)

    def add(self, count: int) -> None:
        producer = self.processes.start([*self.command, str(count), JOB], self.log, env=self.environment)
        if producer.wait():
            raise Failure(f"the jobs were not added: {producer.output()}")
        self.processes.stop([producer])

    def has_results(self, count: int) -> bool:
        self.connection.sendall(self.counting)
        return self.replies.readline() == b":%d\r\n" % count
