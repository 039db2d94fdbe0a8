"""A small libvips, from Debian's source, that reads only the pictures which people post.

Debian's own also reads PDF, SVG, slides of microscopes and whatever ImageMagick knows, and needs 150 more packages for that.
"""

import os
import re
import shutil
import subprocess
from functools import cache
from pathlib import Path

from isolation import locked

FOLDER = Path(".build/package/libvips")
NAME = "libvips.so.42"
FEATURES = ("jpeg", "png", "webp", "lcms", "exif", "zlib")
# These have parts under the GPL, so only Debian's packages may bring them.
MORE_FEATURES = ("heif", "cgif", "imagequant")
LEFT_OUT = ("deprecated", "examples", "cplusplus", "introspection", "ppm", "analyze", "radiance")


def run(*words: str | Path, folder: Path = Path()) -> None:
    """Runs a command, and shows its output only if it fails."""
    result = subprocess.run(words, cwd=folder, check=False, text=True, capture_output=True)
    if result.returncode != 0:
        raise SystemExit(f"{words[0]} fails. Has script/bootstrap package run?\n{result.stdout[-3000:]}{result.stderr[-3000:]}")


def ask_for_sources(folder: Path) -> None:
    """Copies this machine's apt sources to `folder`, changed so that apt gets source code from them."""
    folder.mkdir(parents=True, exist_ok=True)
    for file in [*Path("/etc/apt").glob("sources.list"), *Path("/etc/apt/sources.list.d").glob("*")]:
        text = file.read_text(encoding="utf-8")
        # One-line entries, or paragraphs.
        entries = text.split("\n\n") if file.suffix == ".sources" else text.splitlines()
        changed = [re.sub(r"^(Types: )?deb(?!\S)", r"\1deb-src", entry, flags=re.M) for entry in entries if "/debian" in entry]
        (folder / file.name).write_text("\n\n".join(changed) + "\n", encoding="utf-8")


@cache
def source() -> Path:
    """The newest source of Debian 12, with Debian's fixes."""
    lists = (FOLDER / "lists").absolute()
    (lists / "partial").mkdir(parents=True, exist_ok=True)
    sources = FOLDER.absolute() / "sources.list.d"
    ask_for_sources(sources)
    places = {"Etc::SourceList": "/dev/null", "Etc::SourceParts": sources, "State::Lists": lists, "Cache": lists}
    apt = ["apt-get", "-q", *(f"-oDir::{name}={path}" for name, path in places.items())]
    run(*apt, "update")
    run(*apt, "source", "--download-only", "vips", folder=FOLDER)
    newest = max(FOLDER.glob("vips_*.dsc"), key=os.path.getmtime)
    unpacked = FOLDER / newest.stem
    if not unpacked.exists():
        shutil.rmtree(FOLDER / "unpacking", ignore_errors=True)
        run("dpkg-source", "--extract", newest.name, "unpacking", folder=FOLDER)
        (FOLDER / "unpacking").rename(unpacked)
    return unpacked


@cache
def build(*more: str) -> Path:
    """The library, made once for each version and choice of features."""
    with locked(FOLDER):
        folder = source()
    made = FOLDER / "+".join([f"made_{folder.name}", *more])
    with locked(made):
        if not (made / NAME).exists():
            make(folder, made, more)
    return made / NAME


def make(folder: Path, made: Path, more: tuple[str, ...]) -> None:
    print("building a small libvips: two minutes", flush=True)
    shutil.rmtree(made, ignore_errors=True)
    features = [f"-D{name}=enabled" for name in (*FEATURES, *more)]
    features += [f"-D{name}=false" for name in LEFT_OUT]
    options = ["--buildtype=release", "-Doptimization=2", "-Dauto_features=disabled", "-Dmodules=disabled"]
    work = made.with_name(f"{made.name}.work")
    shutil.rmtree(work, ignore_errors=True)
    run("meson", "setup", work, folder, *options, *features)
    run("meson", "compile", "-C", work, "vips:shared_library")
    made.mkdir()
    shutil.copyfile(folder / "debian/copyright", made / "copyright")
    library = shutil.copyfile(work / "libvips" / NAME, made / "new")
    run("strip", "--strip-unneeded", library)
    # The other libraries of the package are in the same folder.
    run("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN", library)
    shutil.rmtree(work)
    library.rename(made / NAME)
