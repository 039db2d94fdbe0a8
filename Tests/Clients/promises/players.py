"""The libraries that there are, and their players."""

import shutil
import subprocess
import sys
import uuid
from pathlib import Path
from typing import NamedTuple

from servers import NODE_OPTIONS

from .player import SOON, Player

HERE = Path(__file__).resolve().parents[1]
CLIENTS = HERE.parents[1] / "Clients"


class Kind(NamedTuple):
    """A library, and how to start its player. - is_native: it needs the servers' public keys."""

    command: tuple
    is_native: bool = False


class Library:
    """A library under test. Two of its players serve all tests, which kill only others."""

    def __init__(self, name, kind, cluster):
        self.name, self.kind, self.cluster = name, kind, cluster
        self.one, self.other = self.start(), self.start()

    def start(self, **environment):
        """A player that connects as the library does when it is given nothing."""
        known = {"STARLING_CLIENT_FILE": str(self.cluster.client_file), "STARLING_REQUEST_TIMEOUT": str(SOON)}
        return Player(self.kind.command, self.cluster.environment | known | environment, self.cluster.folder / f"{uuid.uuid4()}.log")

    def wait(self):
        """Until its players work."""
        for player in (self.one, self.other):
            player.ask("count", space="anything", template=[None])

    def end(self):
        self.one.end()
        self.other.end()


def kinds(program):
    """By name. - program: of the server; Swift's player is built beside it."""
    python, player = sys.executable, str(HERE / "python/player.py")
    # Without `site`, a player starts faster, and shows that the package needs no other one.
    return {
        "python": Kind((python, "-S", player, "plain")),
        "python-asyncio": Kind((python, "-S", player, "asyncio")),
        "python-zeromq": Kind((with_pyzmq(), player, "zeromq"), is_native=True),
        "javascript": Kind((shutil.which("node") or "node", *NODE_OPTIONS, str(CLIENTS / "javascript/player.mjs"))),
        "swift": Kind((str(Path(program).absolute().parent / "client-player"),), is_native=True),
    }


def with_pyzmq():
    """A Python that has it."""
    for path in dict.fromkeys((sys.executable, "/usr/bin/python3")):
        if not subprocess.run([path, "-c", "import zmq"], capture_output=True).returncode:
            return path
    sys.exit("pyzmq is missing: script/bootstrap test installs it")
