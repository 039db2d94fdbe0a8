"""What some jobs need, and script/bootstrap cannot install."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Requirement:
    is_met: bool
    # Completes "Left out, because they need".
    text: str


ROOT = Requirement(os.geteuid() == 0, "root: run sudo --preserve-env=PATH,STARLING_RELEASES script/verify")
OWN_NETWORK = Requirement(
    subprocess.run([Path(__file__).with_name("isolated"), "true"], capture_output=True, check=False).returncode == 0,
    "a network namespace: allow user namespaces, or run as root",
)


def released_program(commit: str) -> Requirement:
    """Looks where Tests/Compatibility/released-program does."""
    folder = os.environ.get("STARLING_RELEASES", "")
    is_packed = bool(folder) and os.access(Path(folder, f"{commit}-starling.xz"), os.R_OK)
    text = "the programs of earlier releases: set STARLING_RELEASES to their folder (see Tests/Compatibility/README.md)"
    return Requirement(is_packed or Path(".build-released", commit, "starling").exists(), text)


def conda_program(name: str) -> Requirement:
    is_there = any(shutil.which(each) for each in (name, f".build/{name}/bin/{name}", "micromamba"))
    return Requirement(is_there, f"a recent {name}: put it on the PATH, or install micromamba, which fetches it")
