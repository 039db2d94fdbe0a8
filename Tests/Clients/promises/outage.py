"""One outage of the whole cluster, which several tests share."""

import threading
import time

from .cluster import NAMES, STARTING


class Outage:
    """Every test calls `gather`, and then `last`."""

    def __init__(self, cluster, tests):
        self.cluster = cluster
        self.ready = threading.Barrier(tests, timeout=STARTING)
        self.begun = threading.Barrier(tests, self.kill, STARTING)
        self.over = threading.Barrier(tests, self.start, STARTING)

    def gather(self):
        """Waits until all tests are prepared."""
        self.ready.wait()

    def last(self, seconds, meanwhile=lambda: None):
        """Returns when all servers have been dead for so long, and serve again."""
        self.begun.wait()
        meanwhile()
        time.sleep(seconds)
        self.over.wait()

    def kill(self):
        for process in self.cluster.processes.values():
            process.kill()
            process.wait()

    def start(self):
        for name in NAMES:
            self.cluster.start(name)
        for name in NAMES:
            self.cluster.wait_for(name)
