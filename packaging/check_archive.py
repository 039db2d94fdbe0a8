"""Unpacks the archive in clean roots, where nothing is installed, and runs it there as an unprivileged user.

sudo python3 packaging/check_archive.py .build/package/starling-*.tar.xz
"""

import subprocess
import sys
from pathlib import Path

import check_first_steps
from clean_root import SUITES, base, clean_root


def check(archive: Path) -> None:
    for suite in SUITES:
        with clean_root(f"archive-{suite}", (base(suite),)) as root:
            folder = root.path / "srv/any folder"
            folder.mkdir(parents=True)
            subprocess.run(["tar", "-C", folder, "-xf", archive], check=True)
            program = next(folder.glob("starling-*/bin"))
            inside = f"/{program.relative_to(root.path)}"
            print(f"{suite}:", root.must("the archive", f"{inside}/starling", "version").strip(), flush=True)
            formats = root.must("pictures", f"{inside}/starling", "picture", "--formats")
            if "libvips yes" not in formats:
                raise SystemExit(f"{suite}: its libvips does not work:\n{formats}")
            check_first_steps.check(root, inside)


if __name__ == "__main__":
    check(Path(sys.argv[1]))
