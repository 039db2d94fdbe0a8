"""One outage of the whole cluster, which several tests share."""

import threading
import time

from servers import PATIENCE


class Outage:
    """Every test calls `gather`, and then `last`."""

    def __init__(self, cluster, tests):
        self.ready = threading.Barrier(tests, timeout=PATIENCE)
        self.begun = threading.Barrier(tests, cluster.kill, PATIENCE)
        self.over = threading.Barrier(tests, cluster.revive, PATIENCE)

    def gather(self):
        """Waits until all tests are prepared."""
        self.ready.wait()

    def last(self, seconds, meanwhile=lambda: None):
        """Returns when all servers have been dead for so long, and serve again."""
        self.begun.wait()
        meanwhile()
        time.sleep(seconds)
        self.over.wait()
