"""Packs the clients of the last commit for pip and npm. Swift programs depend on the release's tag instead."""

import json
import subprocess
import tempfile
from pathlib import Path


def wheel(version: str, folder: Path) -> Path:
    # setuptools would leave its files in the checkout.
    with tempfile.TemporaryDirectory() as scratch:
        sources = f"{scratch}/starling.tar"
        subprocess.run(["git", "archive", "-o", sources, "HEAD", "pyproject.toml", "LICENSE", "Clients/python"], check=True)
        subprocess.run(["/usr/bin/python3", "-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", folder, sources], check=True)
    return folder / f"starling-{version}-py3-none-any.whl"


def npm_package(version: str, folder: Path) -> Path:
    """Has the layout of `npm pack`, which would need hundreds of Debian's packages."""
    listed = json.loads(Path("package.json").read_text(encoding="utf-8"))["files"]
    files = ["package.json", "LICENSE", *(str(path) for pattern in listed for path in Path().glob(pattern))]
    package = folder / f"starling-{version}-npm.tgz"
    subprocess.run(["git", "archive", "--prefix=package/", "-o", package, "HEAD", *files], check=True)
    return package
