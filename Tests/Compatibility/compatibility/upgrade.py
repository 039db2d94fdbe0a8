"""A rolling upgrade: the servers of an earlier program are replaced one by one, while the commands of both go on."""

import itertools
import json
import threading
from pathlib import Path

from servers import PATIENCE

from . import pause, replacement
from .cluster import Cluster
from .comparison import Difference, differences

# The commands that both programs run after each step. The cluster has posts by then.
READING = (
    ["timeline", "--json"],
    ["topic", "upgrades", "--json"],
    ["tuple", "read-all", "jobs", "[null]", "--json"],
    ["tuple", "spaces", "--json"],
    ["cluster", "status", "--json"],
    ["cluster", "members"],
)
# Unless it pauses, a server must answer these as soon as it is ready, although an upgrade may rebuild its index and its search file.
PAGES = ("/search?q=post", "/about")
# All releases have these.
OLD_PAGES = ("/", "/api/v1/timelines/public")
PASSWORD = "a horse on the battery"


class Clients:
    """Commands of both programs, in turn. Each has to succeed, whatever happens to the servers."""

    def __init__(self, cluster, programs, flags=()):
        self.cluster, self.programs, self.flags = cluster, programs, flags
        self.refused, self.written = [], []
        self.is_over = threading.Event()

    def run(self, which, *command):
        """Returns a command's output. If it fails, records that, and returns None."""
        result = self.programs[which].run(*command, *self.cluster.connection(), *self.flags)
        if result.returncode == 0:
            return result.stdout
        end = f"exit code {result.returncode}: {result.stderr.strip()}"
        self.refused.append(Difference(f"`starling {' '.join(command)}` of the {which} program", "done", end))
        return None

    def write(self):
        """Writes a tuple and a post after the other until it is over."""
        for number, which in enumerate(itertools.cycle(self.programs)):
            if self.is_over.is_set():
                return
            if self.run(which, "tuple", "write", "jobs", json.dumps([number])) is not None:
                self.written.append(number)
            self.run(which, "post", "--user", "ada", "--topic", "upgrades", f"post {number}")

    def read(self, *which):
        """Asks for everything by these programs' commands, or by all."""
        for name, command in itertools.product(which or self.programs, READING):
            self.run(name, *command)


def check(program, old, folder):
    """Yields what was refused, lost or done twice, without accounts and with them: then there are policies, which new servers renew."""
    for kind in ("open", "accounts"):
        part = Path(folder) / kind
        part.mkdir(parents=True, exist_ok=True)
        with Cluster(part, old) as cluster:
            cluster.run()
            flags = make_account(cluster, old) if kind == "accounts" else []
            clients = Clients(cluster, {"old": old, "new": program}, flags)
            for difference in replace_servers(cluster, clients, program):
                yield difference._replace(where=f"{kind}: {difference.where}")


def make_account(cluster, old):
    """The flags of an admin's commands."""
    operator = cluster.connection(operator=True)
    old.must("admin", "user", "create", "ada", "--role", "admin", *operator, given=f"{PASSWORD}\n")
    made = json.loads(old.must("admin", "token", "create", "--user", "ada", "--role", "admin", "--json", *operator))
    token = cluster.folder / "token"
    token.write_text(made["token"])
    return ["--token-file", token]


def check_site(cluster, program, old):
    """Yields a difference unless each server serves the site or pauses, as the mix of programs demands."""
    upgraded = [name for name in cluster.names if cluster.servers[name].program is program]
    paused = []
    if pause.is_needed(old):
        if upgraded == cluster.names:
            pause.wait_for_end(cluster)
        else:
            paused = upgraded
        result = program.run("admin", "user", "list", *cluster.connection(operator=True))
        is_refused = result.returncode != 0 and pause.REASON in result.stderr
        if not (is_refused if paused else result.returncode == 0):
            end = f"exit code {result.returncode}: {result.stderr.strip()}"
            yield Difference(f"an admin command with {upgraded} upgraded", pause.REASON if paused else "done", end)
    for name in cluster.names:
        if name in paused:
            yield from pause.check_server(cluster, name)
        else:
            for path in PAGES if name in upgraded else OLD_PAGES:
                yield from differences(200, cluster.ask("GET", path, server=name)[0], f"{path} at {name} with {upgraded} upgraded")


def replace_servers(cluster, clients, program):
    """Replaces all servers while clients go on."""
    writing = threading.Thread(target=clients.write)
    writing.start()
    try:
        # The leader last.
        for name, next_program in replacement.steps(cluster.names[::-1], program, clients.programs["old"]):
            program.must("cluster", "may-stop", name, "--wait", str(PATIENCE), *cluster.connection())
            cluster.stop(name)
            cluster.servers[name].program = next_program
            cluster.start(name)
            cluster.wait(name)
            yield from check_site(cluster, program, clients.programs["old"])
            clients.read()
    finally:
        clients.is_over.set()
        writing.join()
    clients.read("old")
    for which in clients.programs:
        # Each page has the oldest first.
        there = json.loads(clients.run(which, "tuple", "read-all", "jobs", "[null]", "--limit", "1000", "--json") or "{}")
        numbers = [stored["tuple"][0] for stored in there.get("tuples", [])]
        yield from differences(clients.written, numbers, f"tuples that the {which} program finds")
    taken = [clients.run("old", "tuple", "take", "jobs", json.dumps([number])) for number in clients.written[:3]]
    yield from differences([f"[{number}]\n" for number in clients.written[:3]], taken, "tuples that the old program takes")
    yield from clients.refused
    yield from differences([], cluster.damage(), "what servers found damaged")
    # One that finds itself different from the others stops.
    yield from differences([], [name for name in cluster.names if cluster.processes[name].poll() is not None], "servers that ended")
