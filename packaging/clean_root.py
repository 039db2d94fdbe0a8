"""A minimal Debian root, for testing the files of a release. Needs root."""

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

FOLDER = Path(".build/package/clean")
SUITES = ("bookworm", "trixie")


def base(suite: str) -> Path:
    """Returns the base root of a Debian suite, and creates it on first use."""
    made = FOLDER / suite
    if not (made / "bin/sh").exists():
        print(f"making a clean root of Debian's {suite}: one or two minutes", flush=True)
        draft = FOLDER / f"{suite}.new"
        shutil.rmtree(draft, ignore_errors=True)
        draft.parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(["debootstrap", "--variant=minbase", suite, draft], check=True, stdout=subprocess.DEVNULL)
        # debootstrap may leave /proc mounted.
        subprocess.run(["umount", draft / "proc"], check=False, capture_output=True)
        draft.rename(made)
    return made


@dataclass
class CleanRoot:
    path: Path

    def run(self, *words: str, online: bool = False) -> subprocess.CompletedProcess[str]:
        """Runs a command in the root. Unless `online` is true, it has its own network without a route out."""
        network = [] if online else ["unshare", "--net", "sh", "-c", 'ip link set lo up; exec "$@"', "sh"]
        # The caller's environment variables must not reach the clean root.
        clean = ["env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"]
        return subprocess.run([*network, "chroot", self.path, *clean, *words], check=False, text=True, capture_output=True)

    def must(self, what: str, *words: str, online: bool = False) -> str:
        """Runs a command. If it fails, reports the step and the command's output."""
        result = self.run(*words, online=online)
        if result.returncode != 0:
            raise SystemExit(f"{self.path.name}: {what} does not work:\n{result.stdout[-4000:]}{result.stderr[-4000:]}")
        return result.stdout

    def text(self, file: str) -> str:
        path = self.path / file
        return path.read_text(encoding="utf-8") if path.exists() else ""


@contextmanager
def clean_root(suite: str) -> Iterator[CleanRoot]:
    """Yields a copy of the base root, and deletes it after the block."""
    path = FOLDER / f"{suite}.copy"
    shutil.rmtree(path, ignore_errors=True)
    subprocess.run(["cp", "-a", "--reflink=auto", base(suite), path], check=True)
    # The loader needs /proc to find the program's directory.
    subprocess.run(["mount", "-t", "proc", "proc", path / "proc"], check=True)
    try:
        yield CleanRoot(path)
    finally:
        subprocess.run(["umount", "-l", path / "proc"], check=True)
        shutil.rmtree(path)
