"""Workers with the latest release's packages and with today's share one queue, while they and the servers are killed.

The programs `files/killed_worker.*` take these arguments: their name, the file in which they note each run, their concurrency, their
session timeout, and the seconds that a job takes.
"""

import contextlib
import itertools
import sys
from typing import NamedTuple

from servers import BROKEN, Failed, Process, kill_all, wait_until

from . import job_journal, packages, recorded, releases
from .cluster import Cluster
from .comparison import Difference

RELEASED, TODAY = "released", "today"
PROGRAMS = {"python": (sys.executable, "killed_worker.py"), "javascript": ("node", "killed_worker.mjs")}
# The released workers leave jobs to today's, and inherit jobs from them.
RELAY = (RELEASED, TODAY, RELEASED)


class Worker(NamedTuple):
    name: str
    concurrency: int
    process: Process


class Workers(contextlib.ExitStack):
    """Starts workers, which live until the end of a `with` block at most."""

    def __init__(self, cluster, folder):
        super().__init__()
        self.folder, self.journal, self.numbers, self.killed = folder, folder / "journal", itertools.count(1), {}
        self.journal.touch()
        self.variables = cluster.program.environment | {"STARLING_CLIENT_FILE": str(cluster.client_file)}
        self.roots = {RELEASED: packages.unpack(releases.latest(), folder / "packages"), TODAY: packages.ROOT}
        for release, root in self.roots.items():
            packages.install(folder / release, root)
            for _, file in PROGRAMS.values():
                recorded.copy(file, folder / release)

    def start(self, release, language, concurrency=1, session_timeout=30, seconds=0.05):
        name, (interpreter, file) = f"{release}-{language}-{next(self.numbers)}", PROGRAMS[language]
        command = [interpreter, self.folder / release / file, name, self.journal, *map(str, (concurrency, session_timeout, seconds))]
        process = Process(command, self.folder / f"{name}.log", env=packages.environment(self.roots[release], self.variables))
        return Worker(name, concurrency, self.enter_context(process))

    def runs(self):
        return job_journal.parse(self.journal.read_text())

    def wait_for_run(self, worker, since=0, meanwhile=lambda: None):
        def has_begun():
            meanwhile()
            return any(run.worker == worker.name for run in self.runs()[since:])

        worker.process.wait_until(has_begun, f"{worker.name} begins a job")

    def kill(self, worker):
        worker.process.require_alive()
        kill_all([worker.process])
        self.killed[worker.name] = worker.concurrency


class Queue:
    """Adds jobs and reads their outcomes, without any of the packages."""

    def __init__(self, cluster):
        self.cluster, self.jobs = cluster, {}

    def post(self, path, body, headers=None):
        def ask():
            with contextlib.suppress(*BROKEN):
                response = self.cluster.servers["a"].request("POST", f"/v1/{path}", body, headers)
                # The servers may be electing a leader.
                return response.status not in (503, 504) and response
            return None

        response = wait_until(ask, f"the cluster answers {path}")
        if response.status != 200:
            raise Failed(f"{path} was refused: {response.body}")
        return response.json()

    def add(self, kind, **options):
        text = f"{kind}-{len(self.jobs)}"
        id = self.post("queues/mixed/add", {"job": text, **options}, {"Idempotency-Key": text})["id"]
        self.jobs[id] = text
        return id

    def unfinished(self, states=("waiting", "delayed", "running")):
        counts = self.post("queues/mixed/counts", {})
        return sum(counts[state] for state in states)

    def feed(self):
        if self.unfinished(["waiting"]) < 20:
            for kind in ("good", "good", "flaky", "bad"):
                self.add(kind)
                self.add(kind, priority="high", unique=str(len(self.jobs)))

    def tuples(self, space, *template):
        after = {}
        while after is not None:
            page = self.post(f"spaces/mixed%20{space}/read-all", {"template": template, "limit": 1000} | after)
            yield from (each["tuple"] for each in page["tuples"])
            after = {"after": page["next"]} if "next" in page else None

    def outcomes(self):
        found = {text: [] for text in self.jobs.values()}
        failures = [(id, job_journal.FAILED) for id, _, _ in self.tuples("failed", None, None, None)]
        for id, outcome in [*self.tuples("results", None, None), *failures]:
            found.setdefault(self.jobs.get(id, id), []).append(outcome)
        return found


def relay(queue, workers):
    """Passes the same jobs from release to release, by killing each worker in its function. Returns their ids."""
    ids = [queue.add("good"), queue.add("good", unique="relay")]
    for release in RELAY:
        holders = [workers.start(release, language, session_timeout=10, seconds=3600) for language in PROGRAMS]
        for worker in holders:
            workers.wait_for_run(worker)
        for worker in holders:
            workers.kill(worker)
    return ids


def storm(queue, workers, cluster):
    """Kills and replaces each kind of worker three times, and each server once, while all work. Then lets them drain the queue."""
    living = {kind: workers.start(*kind) for kind in itertools.product(workers.roots, PROGRAMS)}
    for server, concurrency in zip(cluster.names, (3, 2, 1), strict=True):
        for kind, worker in living.items():
            workers.wait_for_run(worker, len(workers.runs()), queue.feed)
            workers.kill(worker)
            living[kind] = workers.start(*kind, concurrency)
        queue.feed()
        cluster.kill(server)
        cluster.start(server)
        cluster.wait(server)
    for worker in living.values():
        workers.wait_for_run(worker, meanwhile=queue.feed)
    wait_until(lambda: not queue.unfinished(), "all jobs have ended")
    for worker in living.values():
        worker.process.require_alive()


def check(program, folder):
    """Yields lost and repeated jobs, uncounted deaths, and tuples that outlive their jobs."""
    with Cluster(folder, program) as cluster, Workers(cluster, folder) as workers:
        cluster.run()
        queue = Queue(cluster)
        relayed = relay(queue, workers)
        # On a busy machine, the relay's short sessions may expire without a kill, so its runs are not judged.
        first = len(workers.runs())
        storm(queue, workers, cluster)
        print(f"{len(queue.jobs)} jobs, {len(workers.runs())} runs, {len(workers.killed)} killed workers", flush=True)
        yield from job_journal.judge(queue.outcomes(), workers.runs()[first:], workers.killed)
        for id in relayed:
            if (attempts := queue.post("queues/mixed/state", {"id": id})["attempts"]) <= len(RELAY):
                yield Difference(f"the attempts of {queue.jobs[id]}", f"more than {len(RELAY)}", attempts)
        if left := [*queue.tuples("running", None, None, None, None), *queue.tuples("control", "unique", None, None)]:
            yield Difference("the running tuples and keys of an empty queue", [], left)
