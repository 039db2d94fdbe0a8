"""Installs the release's packages of the clients outside the checkout, and loads them.

python3 packaging/check_clients.py
"""

import shutil
import subprocess
import tempfile
from pathlib import Path

import client_packages
import release_number


def check(wheel: Path, npm_package: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["/usr/bin/python3", "-m", "pip", "install", "--quiet", "--no-index", "--target", folder, wheel], check=True)
        if missing := [file for file in Path("Clients/python").rglob("*.py") if not Path(folder, *file.parts[2:]).exists()]:
            raise SystemExit(f"{wheel.name} lacks {missing[0]}: add its folder to `packages` in pyproject.toml")
        subprocess.run(["/usr/bin/python3", "-c", "import starling, starling.testing"], cwd=folder, check=True)
        shutil.unpack_archive(npm_package, f"{folder}/node_modules")
        Path(folder, "node_modules/package").rename(f"{folder}/node_modules/starling")
        loading = "import { connect } from 'starling'; import 'starling/testing'"
        subprocess.run(["node", "--input-type=module", "--eval", loading], cwd=folder, check=True)
    print("2 checks passed")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as made:
        version = release_number.current()
        check(client_packages.wheel(version, Path(made)), client_packages.npm_package(version, Path(made)))
