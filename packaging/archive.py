"""Builds an archive for other Linux distributions. It runs from any folder, and contains every library except the C library."""

import re
import shutil
import subprocess
from pathlib import Path

import libvips
from contents import Program, fill, output

README = """Starling {version} for Linux on {machine}, with the C library glibc {glibc} or newer.

  bin/starling demo       runs a whole cluster on this machine
  bin/starling --help     lists the commands
  man -l share/man/man1/starling.1.gz
  share/doc/starling      the manual; begin with README.md

It runs from any folder. To install it, copy bin, lib and share to /usr/local.
To reach other hosts with TLS, it needs your system's package ca-certificates.
For the time zones of events and schedules, it needs tzdata.
"""


def oldest_glibc(folder: Path) -> str:
    """Returns the oldest version of the C library that all programs and libraries in the folder accept."""
    needed = {
        tuple(int(part) for part in version.split("."))
        for file in folder.iterdir()
        for version in re.findall(r"\bGLIBC_([\d.]+)", output("objdump", "-p", file))
    }
    return ".".join(str(part) for part in max(needed))


def build(program: Program, out: Path) -> Path:
    machine = output("uname", "-m").strip()
    name = f"starling-{program.version}-linux-{machine}"
    tree = out / name
    shutil.rmtree(tree, ignore_errors=True)
    fill(tree, program, libvips.build(), lambda _name, _path: True)
    # Debian's libraries have no search path for their own dependencies. An RPATH, unlike a RUNPATH, also applies to those.
    subprocess.run(["patchelf", "--force-rpath", "--set-rpath", "$ORIGIN", tree / "lib/starling/starling"], check=True)
    glibc = oldest_glibc(tree / "lib/starling")
    (tree / "README.txt").write_text(README.format(version=program.version, machine=machine, glibc=glibc), encoding="utf-8")
    archive = out / f"{name}.tar.xz"
    order = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner"]
    subprocess.run(["tar", "-C", out, *order, "-I", "xz -T0 -1", "-cf", archive, name], check=True)
    shutil.rmtree(tree)
    return archive
