"""Lets checks run at the same time: each has its own folder, namespaces and cgroups, and shared caches have locks."""

import ctypes
import fcntl
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import NoReturn

FOLDER = Path(".build/package").absolute()
# The folder of a check that calls `isolate`. The words after its first argument choose its parts.
SCRATCH = FOLDER / "scratch" / "-".join(Path(word).stem for word in (sys.argv[0], *sys.argv[2:]))
# The command after these words ends with its caller, even if that is killed, and so do all processes that it starts.
UNSHARE = ("setpriv", "--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child")
WITHOUT_NETWORK = ("unshare", "--net", "sh", "-c", 'ip link set lo up; exec "$@"', "sh")
CLONE_NEWNS = 0x20000


def run(*words: str | Path) -> None:
    """Runs a command, and shows its output only if it fails."""
    result = subprocess.run(words, check=False, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if result.returncode != 0:
        sys.exit(f"{words[0]} fails:\n{result.stdout[-3000:]}")


def remove(folder: Path) -> None:
    run("rm", "-rf", "--one-file-system", folder)


@contextmanager
def locked(path: Path) -> Iterator[None]:
    """Waits until no other process works on the path. The lock ends with its process."""
    path.parent.mkdir(parents=True, exist_ok=True)
    # Reading is enough, so a lock file that root has made does not keep other users out.
    descriptor = os.open(f"{path}.lock", os.O_RDONLY | os.O_CREAT, 0o644)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


@cache
def make_mounts_private() -> None:
    """Later mounts of this process are invisible to others, and end with it."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        sys.exit(f"this needs root and a mount namespace: {os.strerror(ctypes.get_errno())}")
    run("mount", "--make-rprivate", "/")


def cgroup(folder: Path) -> Path | None:
    """The cgroup that belongs to a scratch folder, below that of this process. None if cgroup2 is not mounted."""
    mounts = [line.split() for line in Path("/proc/self/mounts").read_text(encoding="utf-8").splitlines()]
    own = Path("/proc/self/cgroup").read_text(encoding="utf-8").rpartition("0::/")[2].strip()
    # The number tells checkouts apart.
    name = f"starling-{FOLDER.stat().st_ino}-{folder.name}"
    return next((Path(place, own, name) for _, place, kind, *_ in mounts if kind == "cgroup2"), None)


def machine_namespaces(folder: Path, name: str) -> list[str]:
    """The words before a command that boots systemd. Machines in one cgroup would stop each other's services of the same name."""
    group = (cgroup(folder) or sys.exit("machines with systemd need a mounted cgroup2")) / name
    group.mkdir(parents=True, exist_ok=True)
    return ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', str(group), *UNSHARE, "--net", "--ipc", "--uts", "--cgroup"]


def remove_cgroups(folder: Path) -> None:
    if group := cgroup(folder):
        for each, _, _ in os.walk(group, topdown=False):
            # After an interruption, processes may still be ending. The next run removes their cgroups.
            with suppress(OSError):
                Path(each).rmdir()


@contextmanager
def scratch(name: str) -> Iterator[Path]:
    """Yields an empty folder. After a failure, it stays for inspection until the next run."""
    folder = SCRATCH.with_name(name)
    with locked(folder):
        remove(folder)
        remove_cgroups(folder)
        folder.mkdir()
        try:
            yield folder
        finally:
            remove_cgroups(folder)
        remove(folder)


def is_isolated() -> bool:
    return os.environ.get("STARLING_ISOLATED") == "yes"


def isolate() -> NoReturn:
    """Runs this program again, with an empty `SCRATCH`, in its own namespaces without a route out."""
    command = [*UNSHARE, "--net", "--mount-proc", sys.executable, "-u", *sys.argv]
    with scratch(SCRATCH.name):
        if code := subprocess.call(command, env={**os.environ, "STARLING_ISOLATED": "yes"}):
            sys.exit(code)
    sys.exit()
