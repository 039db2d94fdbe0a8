"""Checks the JSON output and the exit codes of real commands. They run in their recorded order, because some depend on others."""

import json
import shlex
import signal
import time

from servers import Failed, free_ports

from . import recorded
from .cluster import ANSWERING, Cluster
from .comparison import differences
from .shapes import misfits, shape

# Stands for: a command that goes on until it is told to end.
ENDLESS = "..."


def table():
    """Returns the commands to record for a release, written as in a shell.

    - {to}, {operator}: flags that name the cluster, and its operator's key
    - {nowhere}: flags that name a server that is not there
    - {id}, {digest}: of the last JSON that had one
    - {port}: the first of some that are free
    - {folder}: the directory of the cluster, as `starling demo` has it
    - `text | command`: the text is its standard input
    - `command ... other`: the first goes on until it has printed a line, while the other is done again and again
    """
    return [line.strip() for line in (recorded.HERE / "commands.txt").read_text().splitlines() if line.strip() and line[0] != "#"]


class Shell:
    """Runs lines of the table in one folder, against one cluster."""

    def __init__(self, cluster):
        self.cluster, self.program = cluster, cluster.program
        nowhere = ["--servers", "127.0.0.1:1", "--no-curve", "--request-timeout", "0.5"]
        self.known = {
            "to": shlex.join(map(str, cluster.connection())),
            "operator": shlex.join(map(str, cluster.connection(operator=True))),
            "nowhere": shlex.join(nowhere),
            "web": f"--web http://{cluster.http[cluster.names[0]]}",
            "folder": str(cluster.folder),
            "port": str(free_ports()),
        }
        recorded.copy("cluster.yaml", cluster.folder)

    def run(self, line):
        """How a line ends, and the shape of the JSON that it prints; None if it prints none."""
        given, _, command = line.rpartition(" | ")
        command, is_endless, other = command.partition(f" {ENDLESS}")
        arguments = self.arguments(command)
        if is_endless:
            code, printed = self.until_a_line(arguments, self.arguments(other))
        else:
            result = self.program.run(*arguments, given=given.replace("\\n", "\n"))
            code, printed = result.returncode, values(result.stdout)
        for value in printed or []:
            if isinstance(value, dict):
                self.known.update({key: value[key] for key in ("id", "digest") if key in value})
        return {"exit": code, "json": None if printed is None else shape(printed)}

    def arguments(self, command):
        """The words of a command, with what is known by now in their places."""
        for name, text in self.known.items():
            command = command.replace("{" + name + "}", text)
        return shlex.split(command)

    def until_a_line(self, arguments, other):
        """Does the other command until this one has printed a line, and then ends it as Ctrl-C does."""
        log = self.cluster.folder / "endless.txt"
        log.write_text("")
        process = self.program.start(*arguments, log=log)
        deadline = time.monotonic() + ANSWERING
        while "\n" not in log.read_text() and process.poll() is None:
            if time.monotonic() > deadline:
                process.kill()
                raise Failed(f"`starling {shlex.join(arguments)}` printed nothing in {ANSWERING} s")
            time.sleep(0.3)
            if other:
                self.program.run(*other)
        process.send_signal(signal.SIGINT)
        try:
            code = process.wait(ANSWERING)
        finally:
            # Nothing that does not end outlives the check.
            process.kill()
        return code, values(log.read_text().splitlines()[0])


def values(output):
    """All JSON values of an output, one a line or a single one; None if it is for people."""
    for parts in ([output], output.splitlines()):
        try:
            return [json.loads(part) for part in parts if part.strip()] or None
        except ValueError:
            continue
    return None


def results(program, folder, lines):
    """Runs all lines against a new cluster."""
    with Cluster(folder, program) as cluster:
        cluster.run()
        shell = Shell(cluster)
        for line in lines:
            yield line, shell.run(line)


def record(release, program, folder):
    """Notes how each line of the table ends."""
    known = [{"command": line, **result} for line, result in results(program, folder, table())]
    recorded.write(f"{release}/commands.json", known)


def check(release, program, folder):
    """Yields what ends otherwise, or prints something else."""
    known = recorded.read(f"{release}/commands.json")
    for was, (line, now) in zip(known, results(program, folder, [entry["command"] for entry in known]), strict=True):
        yield from differences(was["exit"], now["exit"], f"exit code of `{line}`")
        if was["json"] is not None:
            yield from misfits(was["json"], now["json"], f"output of `{line}`")
