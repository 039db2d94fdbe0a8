"""Roots of Debian, for testing the files of a release. Needs root.

A root is a stack of layers. Each layer is made once and never changes, and a check writes to an overlay of its own.
Delete .build/package/clean to get Debian's latest packages.
"""

import hashlib
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import isolation
from contents import output
from isolation import UNSHARE, WITHOUT_NETWORK, locked, make_mounts_private, remove, run, scratch

FOLDER = isolation.FOLDER / "clean"
SUITES = ("bookworm", "trixie")
# The top layer comes first.
Layers = tuple[Path, ...]

# Recommended packages would take longer than everything else.
APT_SETTINGS = """
echo 'APT::Install-Recommends "false"; Acquire::Languages "none";' >/etc/apt/apt.conf.d/check
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/check
"""
UPDATE = "apt-get update -q --error-on=any"
TOOLS = "systemd systemd-sysv iproute2 procps sudo curl ca-certificates openssl python3"
DESKTOP = (
    "xvfb xdotool openbox scrot dbus-daemon gnome-keyring at-spi2-core python3-gi gir1.2-atspi-2.0 "
    "glib-networking ca-certificates librsvg2-common fonts-cantarell fonts-noto-color-emoji"
)
# These units would use the host's console, change its kernel's settings, or start work in the middle of a check.
MASKED = "getty.target console-getty.service systemd-sysctl.service systemd-binfmt.service apt-daily.timer apt-daily-upgrade.timer"


@dataclass
class CleanRoot:
    path: Path

    def command(self, *words: str, online: bool = False) -> list[str]:
        """A command that runs in the root. Unless `online` is true, it has its own network without a route out."""
        # The caller's environment variables must not reach the clean root.
        clean = ["env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"]
        # The first process of a namespace ignores most signals and has to reap orphans, so a shell takes that place.
        first = ["sh", "-c", '"$@"; exit', "sh"]
        return [*(() if online else WITHOUT_NETWORK), *UNSHARE, f"--root={self.path}", "--mount-proc", *clean, *first, *words]

    def must(self, what: str, *words: str, online: bool = False) -> str:
        """Runs a command. If it fails, reports the step and the command's output."""
        command = self.command(*words, online=online)
        result = subprocess.run(command, check=False, text=True, stdin=subprocess.DEVNULL, capture_output=True)
        if result.returncode != 0:
            raise SystemExit(f"{self.path.parent.name}: {what} does not work:\n{result.stdout[-4000:]}{result.stderr[-4000:]}")
        return result.stdout

    def install(self, package: Path) -> str:
        """Installs a package with apt, which downloads the dependencies that the root lacks."""
        shutil.copyfile(package, self.path / "tmp" / package.name)
        return self.must("installing", "apt-get", "install", "-y", f"/tmp/{package.name}", online=True)

    def text(self, file: str) -> str:
        path = self.path / file
        return path.read_text(encoding="utf-8") if path.exists() else ""


def overlay_options(layers: Layers, folder: Path) -> str:
    """Makes the folders for an overlay at `folder`/root, and returns the options of its mount."""
    for name in ("upper", "work", "root"):
        (folder / name).mkdir(parents=True)
        (folder / name).chmod(0o755)
    return f"lowerdir={':'.join(map(str, layers))},upperdir={folder}/upper,workdir={folder}/work"


@contextmanager
def mounted(layers: Layers, folder: Path) -> Iterator[CleanRoot]:
    make_mounts_private()
    run("mount", "-t", "overlay", "-o", overlay_options(layers, folder), "overlay", folder / "root")
    try:
        yield CleanRoot(folder / "root")
    finally:
        run("umount", "--lazy", folder / "root")


@contextmanager
def clean_root(name: str, layers: Layers) -> Iterator[CleanRoot]:
    """Yields a root whose changes are deleted after the block."""
    with scratch(name) as folder, mounted(layers, folder) as root:
        yield root


@contextmanager
def making(layer: Path) -> Iterator[Path]:
    """Yields a folder whose subfolder `upper` becomes the layer. An interrupted run leaves no layer."""
    print(f"making the layer {layer.name}", flush=True)
    began = time.monotonic()
    with scratch(layer.name) as folder:
        yield folder
        (folder / "upper").rename(layer)
    print(f"  in {time.monotonic() - began:.0f} s", flush=True)


def base(suite: str) -> Path:
    """The root that debootstrap makes."""
    layer = FOLDER / suite
    with locked(layer):
        if not layer.exists():
            with making(layer) as folder:
                run(*UNSHARE, "--mount-proc", "debootstrap", "--variant=minbase", suite, folder / "upper")
                remove(folder / "upper/var/cache/apt")
    return layer


def extended(layers: Layers, name: str, commands: str) -> Layers:
    """Adds a layer with the effects of shell commands, which may use the network."""
    digest = hashlib.sha256(f"{layers[0].name} {commands}".encode()).hexdigest()[:12]
    layer = FOLDER / f"{layers[-1].name}-{name}-{digest}"
    with locked(layer):
        if not layer.exists():
            with making(layer) as folder, mounted(layers, folder) as root:
                root.must("preparing the root", "sh", "-ec", commands, online=True)
    return (layer, *layers)


def minimal(suite: str) -> Layers:
    return extended((base(suite),), "apt", APT_SETTINGS + UPDATE)


def with_systemd(suite: str) -> Layers:
    return extended(minimal(suite), "systemd", f"{UPDATE}; apt-get install -y -q {TOOLS}; systemctl mask {MASKED}")


def with_ffmpeg(suite: str) -> Layers:
    return extended(with_systemd(suite), "ffmpeg", f"{UPDATE}; apt-get install -y -q ffmpeg")


def with_dependencies(layers: Layers, package: Path, then: str = "") -> Layers:
    """Adds the package's dependencies, and runs the commands `then`. All builds with the same dependencies share the layer."""
    depends = output("dpkg-deb", "--field", package, "Depends").strip()
    return extended(layers, "dependencies", f"{UPDATE}; apt-get satisfy -y -q '{depends}'; {then}")


def with_tuba() -> Layers:
    """Debian 12 does not have this app."""
    return extended(minimal("trixie"), "tuba", f"{UPDATE}; apt-get install -y -q tuba {DESKTOP}; apt-get clean; useradd -m member")
