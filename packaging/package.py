"""Makes what people install, and tries it in clean roots of Debian 12 and 13. See script/package."""

import argparse
import time
from collections.abc import Callable
from pathlib import Path

import archive
import check_archive
import check_package
import container
import debian_package
from contents import Program

FORMS: dict[str, tuple[Callable[[Program, Path], Path], Callable[[Path], None]]] = {
    "deb": (debian_package.build, check_package.check),
    "archive": (archive.build, check_archive.check),
    # The package, in a container.
    "container": (debian_package.build, container.check),
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="script/package", description=__doc__)
    parser.add_argument("form", nargs="*", default=["deb"], help="deb (if nothing is said), archive, container")
    parser.add_argument("--program", type=Path, help="a built program; without it a release build is made")
    parser.add_argument("--check", action="store_true", help="try it in clean roots; needs root")
    arguments = parser.parse_args()
    if unknown := set(arguments.form) - set(FORMS):
        parser.error(f"what is {' '.join(sorted(unknown))}? Forms are {', '.join(FORMS)}")
    program = Program.at(arguments.program or Path(".build/release/starling"))
    out = Path(".build/package")
    out.mkdir(parents=True, exist_ok=True)
    for form in arguments.form:
        build, check = FORMS[form]
        began = time.monotonic()
        made = build(program, out)
        # Scripts and the manual find the file by a pattern, so no other version may stay.
        for other in set(out.glob(f"starling*{made.suffix}")) - {made}:
            other.unlink()
        print(f"{made}: {made.stat().st_size >> 20} MiB, {time.monotonic() - began:.0f} s", flush=True)
        if arguments.check:
            check(made)


main()
