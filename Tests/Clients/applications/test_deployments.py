"""No way to end a Python worker costs its job an attempt. The programs are in deployed.py."""

import json
import signal
import sys
import time

from servers import wait_until

from .application import ROOT, SOON, Application
from .test_applications import PYTHON

sys.path.insert(0, str(ROOT / "Clients/python"))
import starling

# What becomes of the running job, and the program's exit status.
WAYS = {
    "default": ("done", 0),
    "processes": ("done", 0),
    "handler_stops": ("done", 0),
    "handler_closes": ("done", 0),
    "handler_closes_and_exits": ("done", 0),
    "handler_closes_and_raises": ("returned", 0),
    "close_interrupted": ("returned", 0),
    "block": ("done", 0),
    "block_with_ctrl_c": ("returned", 0),
    "async_block": ("done", 0),
    "async_block_cancelled": ("returned", 0),
    "second_thread": ("done", -signal.SIGTERM),
    "only_threads": ("done", 0),
    "pool_of_clients": ("done", 0),
    "async_thread": ("done", 0),
    "daemon_thread": ("returned", 0),
    "django_queues": ("done", 0),
    "grace_exceeded": ("returned", 0),
    "killed": ("returned", -signal.SIGKILL),
    "killed_in_c": ("returned", -signal.SIGKILL),
}
TASK = json.dumps({"task": "__main__.job", "args": [None], "kwargs": {}, "priority": 0, "run_after": None})


class DeploymentTests(Application):
    def setUp(self):
        self.client = self.enterContext(starling.connect(client_file=self.cluster.client_file))

    def begin(self, way):
        """Returns the worker's process and the id of its running job."""
        queue = self.client.queue(way)
        id, worker = queue.add(TASK, attempts=1), self.start(PYTHON, "-m", "deployed", way)
        wait_until(lambda: queue.state(id).status == "running", "the job runs")
        # An idle worker is listed after a second. By then all threads of the program have begun.
        for name in (way, "idle") if way in ("second_thread", "pool_of_clients", "django_queues") else (way,):
            control = self.client.space(f"{name} control")
            self.assertTrue(way == "killed_in_c" or control.read("worker", starling.regex(f" {worker.pid}$"), timeout=SOON))
        return worker, id

    def wait_for_stop(self, way, worker):
        running, stopping = self.client.space(f"{way} running"), starling.regex("stopping")
        wait_until(lambda: worker.poll() is not None or running.count(int, stopping, str, str), "the worker reports its stop")

    def test_no_way_to_stop_costs_an_attempt(self):
        for way, (outcome, status) in WAYS.items():
            with self.subTest(way):
                queue, (worker, id) = self.client.queue(way), self.begin(way)
                if way == "killed_in_c":
                    wait_until((self.folder / f"{way}.begun").exists, "the job computes")
                worker.terminate()
                self.wait_for_stop(way, worker)
                later = queue.add(TASK, attempts=1)
                if status == -signal.SIGKILL:
                    worker.kill()
                elif outcome == "done":
                    time.sleep(0.5 if way == "second_thread" else 0)
                    (self.folder / f"{way}.go").touch()
                self.assertEqual((worker.communicate(timeout=SOON)[0].count("Traceback"), worker.returncode), (0, status))
                self.assertEqual((queue.state(later).status, queue.delete(later)), ("waiting", True))
                if outcome == "returned":
                    queue.finish(queue.take(SOON))
                self.assertEqual((queue.state(id).status, queue.state(id).attempts, queue.state(id).error), ("done", 1, None))

    def test_a_second_sigterm_ends_a_program_whose_workers_are_threads(self):
        worker, _ = self.begin("twice")
        worker.terminate()
        self.wait_for_stop("twice", worker)
        self.assertIsNone(worker.poll())
        worker.terminate()
        self.assertEqual(worker.wait(SOON), -signal.SIGTERM)

    def test_sigterm_ends_a_program_without_workers_at_once(self):
        program = self.start(PYTHON, "-m", "deployed", "no_worker")
        wait_until((self.folder / "no_worker.begun").exists, "the workers have returned")
        program.terminate()
        self.assertEqual(program.wait(SOON), -signal.SIGTERM)
