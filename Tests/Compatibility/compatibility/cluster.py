"""Real programs and real servers on this machine, each with a home of its own."""

import http.client
import itertools
import json
import os
import random
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

# Seconds. Generous: disks and processors may be busy with other things, and whoever is well needs none of this.
STARTING, STOPPING, ANSWERING = 180, 60, 60


class Program:
    """A starling program that sees nothing of what this user has set."""

    def __init__(self, path, home):
        self.path, self.home = Path(path).resolve(), Path(home)
        self.home.mkdir(parents=True, exist_ok=True)
        kept = {key: value for key, value in os.environ.items() if not key.startswith(("STARLING_", "XDG_"))}
        self.environment = {**kept, "HOME": str(self.home), "TZ": "UTC", "LC_ALL": "C.UTF-8", "TERM": "dumb"}

    def run(self, *arguments, given="", more=None):
        """Runs a command to its end.

        - given: its standard input.
        - more: variables of the environment.
        """
        return subprocess.run(
            [self.path, *arguments],
            env={**self.environment, **(more or {})},
            input=given,
            capture_output=True,
            text=True,
            timeout=STARTING,
            cwd=self.home,
        )

    def must(self, *arguments, **named):
        """Runs a command that must succeed, and returns its output."""
        result = self.run(*arguments, **named)
        if result.returncode:
            raise Failed(f"`starling {' '.join(map(str, arguments))}` ended with {result.returncode}: {result.stderr.strip()}")
        return result.stdout

    def start(self, *arguments, log):
        """A process whose standard input ends when this one does, however that comes about."""
        with Path(log).open("a", encoding="utf-8") as file:
            return subprocess.Popen([self.path, *arguments], env=self.environment, stdin=subprocess.PIPE, stdout=file, stderr=file)


class Failed(Exception):
    """Something that had to succeed did not. The sentence says what."""


class Cluster:
    """Servers of one plan, by name. The folder has `plan/` and a data directory for each, as `starling demo` has it."""

    def __init__(self, folder, program, port=None):
        """Takes the plan that is in the folder, or makes one.

        - port: of a new plan, the first server's for its peers; clients are 20 above it, HTTP 40. None: any that are free.
        """
        self.folder, self.processes = Path(folder), {}
        self.plan, self.program = self.folder / "plan", program
        if not self.plan.exists():
            port = port or free_ports()
            servers = ",".join(f"{name}=127.0.0.1:{port + number}" for number, name in enumerate("abc"))
            program.must("cluster", "plan", "--servers", servers, "--out", self.plan)
        servers = json.loads((self.plan / "client.json").read_text())["servers"]
        self.http = {server["name"]: server["http"] for server in servers}
        self.clients = ",".join(server["client"] for server in servers)
        self.names = list(self.http)
        self.has_fault = False

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def connection(self, operator=False):
        """The flags with which a command finds this cluster."""
        flags = ["--servers", self.clients, "--client-file", self.plan / "client.json", "--request-timeout", str(ANSWERING)]
        return [*flags, "--operator-file", self.plan / "operator.json"] if operator else flags

    def start(self, *names, program=None, options=()):
        """Starts these servers, or all, and does not wait for them. Their logs are in small files, which spares the disk.

        - options: further settings.
        """
        for name in names or self.names:
            host, port = self.http[name].split(":")
            if not is_free(int(port)):
                raise Failed(f"port {port} of {host} is in use: does another check of the same data run?")
            self.processes[name] = (program or self.program).start(
                *["serve", "--data", self.folder / name, "--name", name, "--plan", f"{self.plan}/{name}.plan.json"],
                *["--no-request-limits", "--ends-with-input", "--segment-mebibytes", "1", *options],
                log=self.folder / f"{name}.log",
            )

    def wait(self, *names):
        """Until these servers, or all, are ready."""
        deadline = time.monotonic() + STARTING
        for name in names or self.names:
            while not self.is_ready(name):
                ended = self.processes[name].poll() is not None
                if ended or time.monotonic() > deadline:
                    problem = f"server {name} ended" if ended else f"[timed out] server {name} was not ready after {STARTING} s"
                    raise Failed(f"{problem}; it said: {self.said(name)}")
                time.sleep(0.05)

    def run(self):
        """Starts all servers, waits for them and hands leadership to the first: a leader says more of itself than others do."""
        self.start()
        self.wait()
        transfer = ["cluster", "transfer", self.names[0], *self.connection(operator=True)]
        deadline = time.monotonic() + ANSWERING
        # A busy server may take longer than an election: then nothing happens.
        while self.program.run(*transfer).returncode and time.monotonic() < deadline:
            note_retry("a transfer of leadership failed")
            time.sleep(0.2)
        self.program.must(*transfer)

    def damage(self):
        """Files that servers could not read and set aside. They get what was in them from others: nobody else would notice."""
        found = {name: [file.name for file in (self.folder / name).iterdir() if file.suffix == ".damaged"] for name in self.names}
        return [f"{name}/{file}" for name, files in found.items() for file in sorted(files)]

    def said(self, name):
        """The end of what a server said."""
        return (self.folder / f"{name}.log").read_text(errors="replace")[-600:].strip()

    def is_ready(self, name):
        """Whether the server has caught up and knows a leader."""
        try:
            return self.ask("GET", "/readyz", server=name)[0] == 200
        except (OSError, Failed):
            return False

    def kill(self):
        """Ends all servers at once by kill -9, as a power cut would."""
        for process in self.processes.values():
            process.send_signal(signal.SIGKILL)
        for process in self.processes.values():
            process.wait()
        self.processes = {}
        self.has_fault = True

    def stop(self, *names):
        """Ends these servers, or all, in order."""
        self.has_fault = True
        ending = [self.processes.pop(name) for name in names or list(self.processes)]
        for process in ending:
            process.terminate()
        for process in ending:
            try:
                process.wait(STOPPING)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def ask(self, method, path, body=None, headers=None, server=None, timeout=ANSWERING):
        """Sends one request, and returns the response's status, body and headers. The body of an open stream is empty.

        Once a server was stopped, a request may meet an election. Then nothing was done, and the request is repeated.

        - body: raw bytes, or a value to send as JSON.
        """
        headers = dict(headers or {})
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
            headers.setdefault("Content-Type", "application/json")
        deadline = time.monotonic() + timeout
        while True:
            status, found, fields = request(self.http[server or self.names[0]], method, path, body, headers, timeout)
            is_leaderless = status == 503 and isinstance(found, dict) and found.get("code") == "no-leader"
            if not (is_leaderless and self.has_fault) or time.monotonic() > deadline:
                return status, found, fields
            note_retry(f"{method} {path} found no leader")


def note_retry(reason: str) -> None:
    """script/test and script/verify end with the lines of this file."""
    print(f"[retried] {reason}", file=sys.stderr)
    if path := os.environ.get("STARLING_RETRY_LOG"):
        with Path(path).open("a", encoding="utf-8") as log:
            log.write(f"Tests/Compatibility: {reason}\n")


def request(address, method, path, body, headers, timeout):
    """One request to a server, once."""
    connection = http.client.HTTPConnection(address, timeout=timeout)
    try:
        connection.request(method, path, body, headers)
        answer = connection.getresponse()
        is_stream = (answer.headers.get_content_type()) == "text/event-stream"
        return answer.status, parsed(b"" if is_stream else answer.read()), answer.headers
    except (http.client.HTTPException, TimeoutError) as error:
        raise Failed(f"{method} {path} was not answered within {timeout} s, or not by HTTP: {error!r}") from error
    finally:
        connection.close()


def is_free(port):
    """Whether nobody listens there."""
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


# Below those that the system hands out, a hundred for each cluster. Those that are made side by side get others.
PORTS = itertools.cycle(random.sample(range(25_000, 31_000, 100), 60))


def free_ports():
    """The first of a hundred ports, of which those that a cluster needs are free."""
    return next(first for first in PORTS if all(is_free(first + kind + number) for kind in (0, 20, 40) for number in range(3)))


def parsed(body):
    """JSON's value, or the text, or of other bytes how they begin and how many there are."""
    try:
        return json.loads(body)
    except ValueError:
        pass
    try:
        return body.decode()
    except UnicodeDecodeError:
        return {"bytes": len(body), "first": body[:64].hex()}
