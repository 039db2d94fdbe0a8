"""The contents of every form of a release: the program, libraries, completions, manual pages and the manual."""

import json
import re
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import documents
import libvips
import manual

# The files of the C library, which every system has in its own version.
C_LIBRARY = ("ld-linux", "libc.so", "libm.so", "libdl.so", "libpthread.so", "librt.so", "libresolv.so", "libutil.so", "libanl.so")
# The program loads it at run time. Another system's libcurl may need a newer OpenSSL than the one that comes along.
CURL = "libcurl.so.4"
# Boost.Beast has only headers, so it is part of the program.
BEAST = Path("/usr/include/boost/beast/version.hpp")
# Debian's copyright files refer to this folder for the text of common licences.
COMMON_LICENCES = Path("/usr/share/common-licenses")


def output(*words: str | Path) -> str:
    return subprocess.run(words, check=True, text=True, capture_output=True).stdout


def install(source: str | Path, target: Path, mode: int = 0o644) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)
    target.chmod(mode)


@dataclass(frozen=True)
class Program:
    path: Path
    version: str
    # The git commit, in hexadecimal; None if it is not known.
    commit: str | None

    @classmethod
    def at(cls, path: Path) -> "Program":
        said = json.loads(output(path.absolute(), "version", "--json"))
        return cls(path.absolute(), said["version"], said.get("commit"))


def libraries(file: Path) -> dict[str, Path]:
    """Returns all libraries that a program or library needs, except the C library."""
    found = {}
    for line in output("ldd", file).splitlines():
        name, arrow, rest = line.strip().partition(" => ")
        if arrow and not name.startswith(C_LIBRARY):
            found[name] = Path(rest.split(" (")[0])
    return found


def system_library(name: str) -> Path:
    """Returns the file that the loader takes for a library of this name."""
    found = re.search(rf"^\s*{re.escape(name)} .* => (.+)$", output("/sbin/ldconfig", "-p"), flags=re.MULTILINE)
    if not found:
        raise SystemExit(f"{name} is missing. Run script/bootstrap package.")
    return Path(found[1])


def owner(file: Path) -> str:
    """The Debian package that has installed a file; empty if there is none."""
    # /lib is a link to /usr/lib, and dpkg knows each file under only one of the two.
    path = str(file.resolve()).removeprefix("/usr")
    said = subprocess.run(["dpkg", "-S", path, f"/usr{path}"], capture_output=True, text=True, check=False).stdout
    return said.partition(":")[0]


def install_licence(file: Path, folder: Path) -> None:
    """Installs the licence of a file from Swift or from a Debian package. It must be distributed with the file."""
    package = owner(file)
    licence = Path("/usr/share/doc", package, "copyright")
    if package and licence.is_file():
        install(licence, folder / package)
    elif "/swift/" in str(file):
        install(file.parents[3] / "share/swift/LICENSE.txt", folder / "swift")
    else:
        raise SystemExit(f"the licence of {file} cannot be found. Build with Debian's packages, and keep /usr/share/doc/*/copyright.")


def fill(tree: Path, program: Program, pictures: Path, carries: Callable[[str, Path], bool]) -> None:
    """Lays the files under `tree`, as they lie under /usr.

    `pictures` is its libvips, and `carries` says which other libraries come along. They go beside the program, where it looks for them.
    """
    beside = tree / "lib/starling"
    install(program.path, beside / "starling", 0o755)
    subprocess.run(["strip", "--strip-unneeded", beside / "starling"], check=True)
    papers = tree / "share/doc/starling"
    documents.write(papers)
    install_licence(BEAST, papers / "licences")
    for text in COMMON_LICENCES.iterdir():
        install(text, papers / "licences" / COMMON_LICENCES.name / text.name)
    curl = system_library(CURL)
    needed = libraries(program.path) | {CURL: curl} | libraries(curl) | libraries(pictures)
    install(pictures, beside / libvips.NAME)
    install(pictures.with_name("copyright"), papers / "licences/libvips")
    for name, path in needed.items():
        if not carries(name, path):
            continue
        install(path, beside / name)
        install_licence(path, papers / "licences")
    (tree / "bin").mkdir(parents=True)
    (tree / "bin/starling").symlink_to("../lib/starling/starling")
    for shell, place in (
        ("bash", "bash-completion/completions/starling"),
        ("zsh", "zsh/vendor-completions/_starling"),
        ("fish", "fish/vendor_completions.d/starling.fish"),
    ):
        target = tree / "share" / place
        target.parent.mkdir(parents=True)
        target.write_text(output(program.path, "completions", shell), encoding="utf-8")
    manual.write(program.path, program.version, tree / "share/man/man1")
    for source in (Path("packaging/prometheus/starling-alerts.yml"), Path("packaging/grafana/starling.json")):
        install(source, tree / "share/starling" / source.name)
