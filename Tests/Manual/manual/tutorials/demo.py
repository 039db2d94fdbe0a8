"""A demo whose terminal the test types in."""

import contextlib
import json
import shutil
import subprocess
import tempfile
import time
import urllib.request

from ..trial import STARTING, STOPPING, Trial, tail


def wait(what, condition):
    """Returns the condition's first true value."""
    deadline = time.monotonic() + STARTING
    while not (value := condition()):
        assert time.monotonic() < deadline, f"[timed out] waiting for {what}"
        time.sleep(0.1)
    return value


class Demo(contextlib.ExitStack):
    """Has its own home directory and ports, because the page's demo has no input."""

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.trial = Trial(shutil.which("starling"), stack.enter_context(tempfile.TemporaryDirectory(prefix="tutorial-")))
            self.push(stack.pop_all())
        self.process, self.log = self.start("starling", "demo", "--no-load", "--port-base", str(self.trial.port))
        try:
            wait("the demo", lambda: self.process.poll() is not None or "Type here" in self.log.read_text())
            assert self.process.poll() is None, f"the demo did not start: {tail(self.log)}"
        except BaseException:
            self.close()
            raise
        return self

    def start(self, *command, **environment):
        """Returns the process and its log. It stays in this process group, so that it ends with the page."""
        with tempfile.NamedTemporaryFile(dir=self.trial.folder, delete=False) as log:
            process = subprocess.Popen(
                command, env=self.trial.environment | environment, cwd=self.trial.folder, stdin=subprocess.PIPE, stdout=log, stderr=log
            )
        self.callback(process.wait, 4 * STOPPING)
        self.callback(process.terminate)
        return process, self.trial.folder / log.name

    def run(self, *command):
        """Returns the command's output."""
        return subprocess.check_output(command, env=self.trial.environment, text=True).strip()

    def type(self, line):
        """Types a command, and waits for the demo's response."""
        size = self.log.stat().st_size
        self.process.stdin.write(f"{line}\n".encode())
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
