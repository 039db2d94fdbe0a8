"""The programs and packages of earlier releases, which are not in the repository."""

import shutil
import subprocess
from pathlib import Path

from contents import Program, install, libraries, output
from debian_package import comes_along
from isolation import SCRATCH, run


def earlier_program(commit: str, check: str) -> Path | None:
    """Returns the program. If this machine lacks it, says that the check is skipped."""
    result = subprocess.run(["Tests/Compatibility/released-program", commit], check=False, text=True, capture_output=True)
    if result.returncode == 0:
        return Path(result.stdout.strip())
    if "is missing" not in result.stderr:
        raise SystemExit(result.stderr)
    print(f"SKIPPED {check}: the program of {commit} is missing; see Tests/Compatibility/released-program", flush=True)
    return None


def make_earlier_package(package: Path, program: Path, commit: str) -> None:
    """Makes `SCRATCH`/old.deb: the new package with the program, the libraries, the maintainer scripts and the units of a release."""
    tree = SCRATCH / "tree"
    run("dpkg-deb", "--raw-extract", package, tree)
    install(program, tree / "usr/lib/starling/starling", 0o755)
    for name, path in libraries(program).items():
        if comes_along(name, path):
            install(path, tree / "usr/lib/starling" / name)
    git = ("git", "-c", f"safe.directory={Path.cwd()}")
    for source, target in (("debian", "DEBIAN"), ("systemd", "lib/systemd/system")):
        for name in output(*git, "ls-tree", "--name-only", f"{commit}:packaging/{source}").split():
            (tree / target / name).write_text(output(*git, "show", f"{commit}:packaging/{source}/{name}"), encoding="utf-8")
    run("sed", "-i", f"s/^Version: .*/Version: {Program.at(program).version}/", tree / "DEBIAN/control")
    run("dpkg-deb", "--build", "-Znone", tree, SCRATCH / "old.deb")
    shutil.rmtree(tree)
