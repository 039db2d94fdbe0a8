"""Three servers on this machine, which die when they are told to."""

import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import servers
from servers import BROKEN, NAMES, Program, wait_until

# Seconds between the first wish for deaths and the first death: others may have the same wish.
GATHERING = 2
# More delayed jobs than the 100,000 takes with a reservation that a cluster allows.
BACKLOG = 101_000


class Cluster(servers.Cluster):
    """Runs within a `with` block. Its files are in a folder that is empty before."""

    def __init__(self, program, folder):
        super().__init__(Program(program, folder), folder)
        self.environment = self.program.environment
        self.lock = threading.Lock()
        self.deaths = ThreadPoolExecutor(1)
        self.wish = None
        self.filling, self.has_backlog = threading.Lock(), False

    def __enter__(self):
        with contextlib.ExitStack() as failure:
            failure.push(self)
            self.revive()
            failure.pop_all()
        return self

    def __exit__(self, *_):
        # It would start them again.
        self.deaths.shutdown(cancel_futures=True)
        super().__exit__()

    def revive(self, *names):
        self.start(*names)
        self.wait(*names)

    def command(self, *arguments):
        """Runs a command as an operator, and returns what it says."""
        return self.operate(*arguments).strip()

    def ask_any(self, path, body=None, key=None):
        """Returns the JSON of the first server that succeeds. Other tests kill servers meanwhile."""

        def ask_each():
            for server in self.servers.values():
                with contextlib.suppress(*BROKEN):
                    response = server.request("GET" if body is None else "POST", path, body, {"Idempotency-Key": key} if key else {}, 10)
                    if response.status < 300:
                        return response
            return None

        return wait_until(ask_each, f"a server answers {path}").json()

    def leader(self):
        return wait_until(lambda: self.ask_any("/v1/cluster")["leader"], "a server leads")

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
            self.kill(name)
            # Long enough for the others to choose a leader, and for clients to need it.
            time.sleep(1)
            self.revive(name)
