"""Derives the Debian packages that the program and the libraries beside it need."""

import re
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory

from contents import CURL, output, owner, system_library

# The packages of the libraries that the program loads with dlopen, and that do not come along. No tool finds these in its file.
LOADED_LATER = {CURL: "libcurl4 (>= 7.80)"}


def linked(tree: Path, folder: Path) -> list[str]:
    """Asks dpkg-shlibdeps. It leaves out the libraries in `tree`, which it recognises as a package by its folder DEBIAN."""
    with TemporaryDirectory() as work:
        # It insists on a source package.
        Path(work, "debian").mkdir()
        Path(work, "debian/control").write_text("Source: starling\n\nPackage: starling\nArchitecture: any\n", encoding="ascii")
        command = ["dpkg-shlibdeps", "-O", "--warnings=0", f"-S{tree}", f"-l{folder}", *sorted(map(str, folder.iterdir()))]
        result = subprocess.run(command, cwd=work, check=False, text=True, capture_output=True)
    if result.returncode != 0:
        raise SystemExit(f"dpkg-shlibdeps fails:\n{result.stderr[-3000:]}")
    return result.stdout.strip().removeprefix("shlibs:Depends=").split(", ")


def loaded_later() -> set[str]:
    """The libraries that the C sources load with dlopen."""
    code = "".join(file.read_text(encoding="utf-8") for file in Path("Sources").rglob("*") if file.suffix in (".c", ".cpp", ".h"))
    return set(re.findall(r'dlopen\("(.+?)", (?!.*RTLD_NOLOAD)', code))


def of(tree: Path, folder: Path, loaded: set[str]) -> list[str]:
    """The entries of `Depends` for the files in a folder of the package, and for the libraries that they load later.

    Exits if a library is neither in the folder nor in one of these packages. dpkg-shlibdeps only warns about some such libraries.
    """
    entries = linked(tree.absolute(), folder.absolute())
    required = {choice.split()[0] for entry in entries for choice in entry.split("|")}
    carried = {file.name for file in folder.iterdir()}
    needed = set(re.findall(r"NEEDED +(\S+)", output("objdump", "-p", *folder.iterdir()))) - carried
    known = output("/sbin/ldconfig", "-p").split()
    lacking = {name for name in needed if name not in known or owner(system_library(name)) not in required}
    lacking |= loaded - carried - LOADED_LATER.keys()
    if lacking:
        raise SystemExit(
            f"the package would neither contain nor require {', '.join(sorted(lacking))}. "
            "See comes_along in packaging/debian_package.py, and LOADED_LATER in packaging/dependencies.py."
        )
    return [*entries, *(LOADED_LATER[name] for name in sorted(loaded - carried))]
