"""The programs of earlier releases, which are not in the repository."""

import subprocess
from pathlib import Path


def earlier_program(commit: str, check: str) -> Path | None:
    """Returns the program. If this machine lacks it, says that the check is skipped."""
    result = subprocess.run(["Tests/Compatibility/released-program", commit], check=False, text=True, capture_output=True)
    if result.returncode == 0:
        return Path(result.stdout.strip())
    if "is missing" not in result.stderr:
        raise SystemExit(result.stderr)
    print(f"SKIPPED {check}: the program of {commit} is missing; see Tests/Compatibility/released-program", flush=True)
    return None
