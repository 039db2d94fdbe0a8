"""The package for Debian 12 and 13.

It depends on the libraries that have the same name in both. It contains the others, such as Swift's runtime and RE2, and a small libvips.
"""

import shutil
from functools import cache
from pathlib import Path

import dependencies
import libvips
from contents import Program, fill, install, output

# The dependencies that are not libraries.
DEPENDS = ("passwd", "ca-certificates", "tzdata")
# `starling setup` installs these for a failover.
FAILOVER = "gdnsd, keepalived, iputils-arping, curl"
# fortunes is for large demos.
SUGGESTS = f"{FAILOVER}, fortunes"
DESCRIPTION = """microblog and tuplespace that no single machine can take down
 Three to seven servers keep one Linda-style tuplespace in agreement through Raft.
 Any server takes any request; a majority alive is enough; an acknowledged write is
 never lost, doubled or reordered. With a web page, a command line, HTTP and ZeroMQ."""


def comes_along(name: str, path: Path) -> bool:
    # Ubuntu has this libjpeg under another name. Newer versions of RE2 need Abseil, whose name changes with each release.
    return "/swift/" in str(path) or name.startswith(("libre2.so", "libabsl_", "libjpeg.so"))


@cache
def build(program: Program, out: Path) -> Path:
    architecture = output("dpkg", "--print-architecture").strip()
    tree = out / f"starling_{program.version}_{architecture}"
    shutil.rmtree(tree, ignore_errors=True)
    fill(tree / "usr", program, libvips.build(*libvips.MORE_FEATURES), comes_along)
    for unit in Path("packaging/systemd").iterdir():
        install(unit, tree / "lib/systemd/system" / unit.name)
    beside = tree / "usr/lib/starling"
    for library in (*beside.glob("libre2.*"), *beside.glob("libabsl_*")):
        # The program's search path does not apply to the dependencies of its libraries.
        output("patchelf", "--set-rpath", "$ORIGIN", library)
    install(Path("packaging/move-backups"), tree / "usr/share/starling/move-backups", 0o755)
    (tree / "DEBIAN").mkdir()
    control(tree, program.version, architecture, ", ".join([*dependencies.of(tree, beside, dependencies.loaded_later()), *DEPENDS]))
    output("dpkg-deb", "--build", "--root-owner-group", "-Zzstd", "-z9", tree, f"{tree}.new")
    shutil.rmtree(tree)
    return Path(f"{tree}.new").rename(f"{tree}.deb")


def control(tree: Path, version: str, architecture: str, depends: str) -> None:
    size = sum(file.stat().st_size for file in tree.rglob("*") if file.is_file() and not file.is_symlink())
    (tree / "DEBIAN/control").write_text(
        f"Package: starling\nVersion: {version}\nArchitecture: {architecture}\nMaintainer: The Starling founders "
        f"<starling@localhost>\nInstalled-Size: {size // 1024}\nDepends: {depends}\nRecommends: ffmpeg\nSuggests: {SUGGESTS}\n"
        f"Section: net\nPriority: optional\nDescription: {DESCRIPTION}\n",
        encoding="utf-8",
    )
    for script in Path("packaging/debian").iterdir():
        install(script, tree / "DEBIAN" / script.name, 0o644 if script.name == "conffiles" else 0o755)
