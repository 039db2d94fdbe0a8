"""The files of the checkout, committed or not."""

import hashlib
import subprocess
from pathlib import Path


def source_files() -> list[Path]:
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True)
    return [path for path in map(Path, sorted(listed.split("\0"))) if path.is_file()]


def digest() -> str:
    """Changes with any file's name, mode or content."""
    total = hashlib.sha256()
    for path in source_files():
        content = path.read_bytes()
        total.update(f"{path}\0{path.stat().st_mode}\0{len(content)}\0".encode() + content)
    return total.hexdigest()
