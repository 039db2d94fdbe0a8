"""A demo whose terminal the test types in."""

import contextlib
import json
import shutil
import subprocess
import urllib.request
import uuid

from servers import Process, wait_until

from ..trial import Trial


def wait(what, condition):
    """Returns the condition's first true value."""
    return wait_until(condition, f"this came: {what}")


class Demo(contextlib.ExitStack):
    """Has its own home directory and ports, because the input of the page's demo belongs to another process."""

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.trial = stack.enter_context(Trial(shutil.which("starling")))
            self.process = self.trial.start_demo()
            self.log = self.process.log
            self.push(stack.pop_all())
        return self

    def start(self, *command, **environment):
        """Returns the process and its log. It stays in this process group, so that it ends with the page."""
        log = self.trial.folder / f"{uuid.uuid4()}.log"
        process = Process(command, log, env=self.trial.program.environment | environment, cwd=self.trial.folder)
        self.callback(process.stop)
        return process, log

    def run(self, *command):
        """Returns the command's output."""
        return subprocess.check_output(command, env=self.trial.program.environment, text=True).strip()

    def type(self, line):
        """Types a command, and waits for the demo's response."""
        size = self.log.stat().st_size
        self.process.stdin.write(f"{line}\n")
        self.process.stdin.flush()
        wait(f"a response to {line!r}", lambda: self.log.stat().st_size > size)

    def url(self, server):
        """The address of the server's pages."""
        return f"http://127.0.0.1:{self.trial.port + 40 + 'abc'.index(server)}"

    def status(self, server):
        """The server's own row of the cluster's status."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"{self.url(server)}/v1/cluster", timeout=120) as response:
            return next(member for member in json.load(response)["members"] if member["name"] == server)

    def leader(self, servers):
        """Waits until one of the servers leads, and returns its name."""
        return wait("a leader", lambda: next((server for server in servers if self.status(server)["role"] == "leader"), None))
