"""A built `starling`, of this release or an earlier one."""

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .process import Process
from .waiting import PATIENCE, Failed

# Otherwise each process of Node.js spends a fifth of a second on optimising its HTTP parser, which is WebAssembly.
NODE_OPTIONS = ("--liftoff-only",)


def clean_environment(home: Path) -> dict[str, str]:
    """This process's variables, without the user's settings and proxies."""
    # The last two slow down each start of Python and Node.js.
    dropped = ("STARLING_", "XDG_", "PYTHONDONTWRITEBYTECODE", "NODE_EXTRA_CA_CERTS")
    kept = {name: value for name, value in os.environ.items() if not name.startswith(dropped) and not name.lower().endswith("_proxy")}
    return kept | {"HOME": str(home), "TZ": "UTC", "LC_ALL": "C.UTF-8", "TERM": "dumb"}


class Program:
    """Runs in `home`, which is also its home directory."""

    def __init__(self, path: str | Path, home: str | Path, has_video: bool = False) -> None:
        self.path, self.home, self.has_video = Path(path).resolve(), Path(home).absolute(), has_video
        self.home.mkdir(parents=True, exist_ok=True)
        self.environment = clean_environment(self.home)

    @property
    def server_environment(self) -> dict[str, str]:
        """A server searches PATH only for ffmpeg. If it finds it, it converts a trial clip at each start, which takes half a second."""
        return self.environment | ({} if self.has_video else {"PATH": "/nonexistent"})

    def run(self, *arguments: str | Path, given: str = "", more: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
        """Runs a command to its end. `given` is its input, and `more` has further variables."""
        environment = {**self.environment, **(more or {})}
        return subprocess.run(
            [self.path, *arguments], env=environment, cwd=self.home, input=given, capture_output=True, text=True, timeout=2 * PATIENCE
        )

    def must(self, *arguments: str | Path, given: str = "", more: Mapping[str, str] | None = None) -> str:
        """Runs a command that must succeed, and returns its output."""
        result = self.run(*arguments, given=given, more=more)
        if result.returncode:
            raise Failed(f"`starling {' '.join(map(str, arguments))}` ended with {result.returncode}: {result.stderr.strip()}")
        return result.stdout

    def start(self, *arguments: str | Path, log: Path, more: Mapping[str, str] | None = None, **how: Any) -> Process:
        """Starts a command that goes on, such as `up` or `adaptor`. `how` has options of `Popen`."""
        environment = {**self.server_environment, **(more or {})}
        return Process([self.path, *arguments], log, env=environment, cwd=self.home, stdin=subprocess.PIPE, **how)
