"""Installs the package in clean roots of Debian 12 and 13, runs servers there as people do, and removes it again.

sudo python3 packaging/check_package.py .build/package/starling_*.deb [bookworm] [trixie]
"""

import os
import re
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

import check_first_steps
from clean_root import SUITES, UPDATE, CleanRoot, clean_root, minimal, with_dependencies, with_ffmpeg
from contents import install
from isolation import machine_namespaces

STORY = """
set -e
cd /tmp
starling cluster plan --servers a=127.0.0.1:7440 --out plan >/dev/null
export STARLING_CLIENT_FILE=/tmp/plan/client.json
chown -R starling plan
setpriv --reuid=starling --regid=starling --clear-groups starling serve --name a --data /var/lib/starling/story \\
    --plan plan/a.plan.json >a.log 2>&1 &
server=$!
trap 'cat a.log; kill $server 2>/dev/null || true' EXIT
starling tuple write blog '["alice", "packages", "from a clean root"]' --request-timeout 20
starling timeline | grep 'from a clean root'
starling picture --formats | grep 'sandbox seccomp'
trap - EXIT
kill $server
wait $server
"""

# Boots a separate root with systemd as its first process. It is invisible from outside, and ends with its process.
BOOT = """
set -e
mount --make-rprivate /
mount -t proc proc "$1/proc"
mount -t sysfs sysfs "$1/sys"
mount -t cgroup2 cgroup2 "$1/sys/fs/cgroup"
mount -t tmpfs tmpfs "$1/run"
mount -t tmpfs tmpfs "$1/tmp"
mount --rbind /dev "$1/dev"
mkdir -p "$1/.old"
cd "$1"
pivot_root . .old
umount -l /.old
ip link set lo up
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin container=starling /lib/systemd/systemd --system --unit=starling-check.service \\
    --log-target=null --show-status=no
"""
CHECK_UNIT = """[Unit]
DefaultDependencies=no
[Service]
Type=oneshot
ExecStart=/bin/sh /under-systemd.sh
StandardOutput=append:/check.out
StandardError=append:/check.out
ExecStopPost=/bin/systemctl poweroff --force
"""


def run_under_systemd(root: CleanRoot) -> None:
    install("packaging/under-systemd.sh", root.path / "under-systemd.sh", 0o755)
    (root.path / "etc/systemd/system/starling-check.service").write_text(CHECK_UNIT, encoding="utf-8")
    boot = ["bash", "-c", BOOT, "boot", str(root.path.absolute())]
    try:
        subprocess.run([*machine_namespaces(root.path.parent, "machine"), *boot], timeout=600, check=False, capture_output=True)
    except subprocess.TimeoutExpired:
        print("systemd did not end within ten minutes")
    said = root.text("check.out")
    if not said.endswith("well\n"):
        raise SystemExit(f"the units do not work under systemd:\n{said}")
    print(said.removesuffix("well\n"), end="", flush=True)


def check_documents(root: CleanRoot) -> None:
    # A minimal system leaves out what is under /usr/share/man and most of /usr/share/doc, unless dpkg is told otherwise.
    pages = root.must("listing the package", "dpkg", "-L", "starling").splitlines()
    for wanted in ("man/man1/starling-cluster-plan.1.gz", "doc/starling/README.md", "doc/starling/Examples/python/example.py"):
        if f"/usr/share/{wanted}" not in pages:
            raise SystemExit(f"{wanted} is missing")


def use(package: Path, root: CleanRoot) -> None:
    """The root is minimal, so a dependency that the package does not declare is missing there."""
    root.must("apt-get update", *UPDATE.split(), online=True)
    said = root.install(package)
    print("installed:", root.must("starling version", "starling", "version").strip(), flush=True)
    print(*re.findall(r"\d+ newly installed|[\d.,]+ .B of additional disk space", said), sep=", ", flush=True)
    check_documents(root)
    root.must("a server", "sh", "-c", STORY)
    print("a server ran there as the user starling, took a post, showed it, and ended in order", flush=True)
    check_first_steps.check(root)
    root.must("removing", "dpkg", "--purge", "starling")
    places = ("usr/bin/starling", "usr/lib/starling", "lib/systemd/system/starling@.service")
    left = [place for place in places if os.path.lexists(root.path / place)]
    if left or not (root.path / "var/lib/starling/story").is_dir():
        raise SystemExit(f"removing it left {left}, or took what the server stored")
    print("removed; what the server stored is still there", flush=True)


def check(package: Path, suites: Sequence[str] = SUITES) -> None:
    for suite in suites:
        print(f"== {suite}", flush=True)
        with clean_root(f"package-{suite}", minimal(suite)) as root:
            use(package, root)
        with clean_root(f"units-{suite}", with_dependencies(with_ffmpeg(suite), package)) as root:
            root.install(package)
            run_under_systemd(root)


if __name__ == "__main__":
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(SUITES):
        sys.exit(__doc__)
    check(Path(sys.argv[1]), sys.argv[2:] or SUITES)
