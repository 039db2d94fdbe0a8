"""A job is one command of script/test or script/verify, with what the pool must know to place it."""

import enum
import subprocess
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from requirements import Requirement

# Logs, results and the pool's own files. All paths begin at the checkout, which is the working directory.
FOLDER = Path(".build/checks")


class Kind(enum.Enum):
    # Compiles or installs. It is not isolated, because it may download.
    BUILD = "build"
    # Uses no real clock, so it gives the same result however slowly it runs. It gets only idle processor time.
    COMPUTING = "computing"
    # Uses real processes, sockets or timeouts.
    REAL = "real"
    # Like REAL, but mostly asleep, so that it takes no slot from those.
    WAITING = "waiting"
    # Like REAL, but its clients keep several cores busy.
    LOAD = "load"
    # Misses its time limits without two cores of its own. It starts when only computing jobs are left.
    EXCLUSIVE = "exclusive"

    @property
    def has_low_priority(self) -> bool:
        return self in (Kind.BUILD, Kind.COMPUTING)


@dataclass(frozen=True)
class Job:
    name: str
    # A line for bash.
    command: str
    kind: Kind = Kind.REAL
    # The jobs that must have passed.
    needs: tuple[str, ...] = ()
    # The job is left out if the machine lacks one of these.
    requires: tuple[Requirement, ...] = ()
    # It asserts a duration, so it starts after all builds, and has priority.
    is_timed: bool = False
    # The jobs that must have ended, if they run at all.
    follows: tuple[str, ...] = ()
    # Builds and computing jobs have no timeout, because other jobs can delay them at will.
    timeout_seconds: int = 1800
    # Without a slot, it starts however many jobs of its kind are running.
    takes_slot: bool = True
    # It installs packages, so it needs the machine's network.
    downloads: bool = False
    # It runs a test framework, and fails if that finds no test.
    has_tests: bool = False
    # Patterns of the test files that it runs, besides those that the command names.
    covers: tuple[str, ...] = ()


@cache
def file_of(name: str, suffix: str) -> Path:
    return FOLDER / "jobs" / f"{name}.{suffix}"


def parts_of(command: str) -> list[str]:
    """Asks a check for its parts, which together are the whole check."""
    parts = subprocess.check_output([*command.split(), "--list-parts"], text=True).split()
    if not parts:
        raise SystemExit(f"{command} --list-parts prints nothing")
    return parts
