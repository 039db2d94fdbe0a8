"""The package for Debian 12 and 13.

It depends on the libraries that have the same name in both. It contains the others, such as Swift's runtime and RE2, and a small libvips.
"""

import shutil
import subprocess
from functools import cache
from pathlib import Path

import libvips
from contents import Program, fill, install, output

LIBRARIES = "libgcc-s1, libstdc++6, libzmq5, libsodium23, libedit2, libqrencode4, libmd4c0, libsqlite3-0, zlib1g, libxml2, libyaml-0-2"
# The program loads libcurl at run time, so `ldd` does not show it.
NETWORK = "libssl3, libuv1, libcurl4"
# For libvips.
FORMATS = "libpng16-16, libwebp7, libwebpdemux2, libwebpmux3, libheif1, libcgif0"
PICTURES = f"{FORMATS}, libglib2.0-0, libexpat1, libexif12, liblcms2-2, libimagequant0"
DEPENDS = f"libc6 (>= 2.36), {LIBRARIES}, {NETWORK}, {PICTURES}, passwd, ca-certificates"
# `starling setup` installs these for a failover.
FAILOVER = "gdnsd, bind9-dnsutils, keepalived, iputils-arping, curl"
# fortunes is for large demos.
SUGGESTS = f"{FAILOVER}, fortunes"
DESCRIPTION = """microblog and tuplespace that no single machine can take down
 Three to seven servers keep one Linda-style tuplespace in agreement through Raft.
 Any server takes any request; a majority alive is enough; an acknowledged write is
 never lost, doubled or reordered. With a web page, a command line, HTTP and ZeroMQ."""


def comes_along(name: str, path: Path) -> bool:
    # Ubuntu has this libjpeg under another name.
    return "/swift/" in str(path) or name.startswith(("libre2.so", "libjpeg.so"))


@cache
def build(program: Program, out: Path, *, has_pictures: bool = True) -> Path:
    """A package without pictures is for checks that need none. It saves the time to build libvips."""
    architecture = output("dpkg", "--print-architecture").strip()
    tree = out / f"starling_{program.version}_{architecture}"
    shutil.rmtree(tree, ignore_errors=True)
    fill(tree / "usr", program, libvips.build(*libvips.MORE_FEATURES) if has_pictures else None, comes_along)
    for unit in Path("packaging/systemd").iterdir():
        install(unit, tree / "lib/systemd/system" / unit.name)
    control(tree, program.version, architecture)
    subprocess.run(["dpkg-deb", "--build", "--root-owner-group", "-Zxz", "-z1", tree], check=True, stdout=subprocess.DEVNULL)
    shutil.rmtree(tree)
    return Path(f"{tree}.deb")


def control(tree: Path, version: str, architecture: str) -> None:
    (tree / "DEBIAN").mkdir()
    size = sum(file.stat().st_size for file in tree.rglob("*") if file.is_file() and not file.is_symlink())
    (tree / "DEBIAN/control").write_text(
        f"Package: starling\nVersion: {version}\nArchitecture: {architecture}\nMaintainer: The Starling founders "
        f"<starling@localhost>\nInstalled-Size: {size // 1024}\nDepends: {DEPENDS}\nRecommends: ffmpeg\nSuggests: {SUGGESTS}\n"
        f"Section: net\nPriority: optional\nDescription: {DESCRIPTION}\n",
        encoding="utf-8",
    )
    for script in Path("packaging/debian").iterdir():
        install(script, tree / "DEBIAN" / script.name, 0o644 if script.name == "conffiles" else 0o755)
