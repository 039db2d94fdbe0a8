"""What some jobs need, and script/bootstrap cannot install."""

import os
import shutil
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Requirement:
    is_met: bool
    # Completes "Left out, because they need".
    text: str


ROOT = Requirement(os.geteuid() == 0, "root: run sudo --preserve-env=PATH script/verify")


def released_program(commit: str) -> Requirement:
    """Looks where Tests/Compatibility/released-program does."""
    packed = Path(os.environ.get("STARLING_RELEASES") or "../shared/compat", f"{commit}-starling.xz")
    is_there = os.access(packed, os.R_OK) or Path(".build-released", commit, "starling").exists()
    return Requirement(is_there, "the programs of earlier releases: see Tests/Compatibility/README.md")


def conda_program(name: str) -> Requirement:
    is_there = any(shutil.which(each) for each in (name, f".build/{name}/bin/{name}", "micromamba"))
    return Requirement(is_there, f"a recent {name}: put it on the PATH, or install micromamba, which fetches it")
