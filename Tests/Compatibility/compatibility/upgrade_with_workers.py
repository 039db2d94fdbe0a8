"""A rolling upgrade while the previous release's command adds jobs, and its workers do them. Today's workers join afterwards."""

import threading
from concurrent.futures import ThreadPoolExecutor

from servers import wait_until

from . import job_journal, pause, replacement
from .cluster import Cluster
from .comparison import differences
from .killed_workers import PROGRAMS, RELEASED, TODAY, Queue, Workers


def add_jobs(cluster, queue, old, is_over):
    while not is_over.is_set():
        for kind in ("good", "flaky", "bad"):
            text = f"{kind}-{len(queue.jobs)}"
            queue.jobs[old.must("queue", "add", "mixed", text, *cluster.connection()).strip()] = text


def check(program, old, folder):
    """Yields lost and repeated jobs. Nothing kills a worker, so only a retry may run a job again."""
    # Only the previous release's packages are recorded.
    if pause.is_needed(old):
        return
    with Cluster(folder, old) as cluster, Workers(cluster, cluster.folder) as workers, ThreadPoolExecutor() as pool:
        cluster.run()
        queue, is_over = Queue(cluster), threading.Event()
        living = [workers.start(RELEASED, language, concurrency=2) for language in PROGRAMS]
        adding = pool.submit(add_jobs, cluster, queue, old, is_over)

        def wait_for_runs():
            for worker in living:
                workers.wait_for_run(worker, len(workers.runs()), lambda: adding.done() and adding.result())

        try:
            for name in cluster.names:
                wait_for_runs()
                replacement.prepare(cluster, name, program)
                replacement.restart(cluster, name, program)
            living += [workers.start(TODAY, language) for language in PROGRAMS]
            wait_for_runs()
        finally:
            is_over.set()
        adding.result()
        wait_until(lambda: not queue.unfinished(), "all jobs have ended")
        for worker in living:
            worker.process.require_alive()
        yield from job_journal.judge(queue.outcomes(), workers.runs(), killed={})
        yield from differences([], cluster.damage(), "what servers found damaged")
        print(f"{len(queue.jobs)} jobs were added and done during the upgrade")
