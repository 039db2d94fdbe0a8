"""Simulated machines. Each has a root, a network card and systemd as its first process, and is invisible from outside."""

import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import NoReturn

import clean_root

# The namespaces for the caller of `isolate`: all machines end with that process, and their bridge is private.
ISOLATION = ("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
NAMESPACES = ("unshare", "--mount", "--pid", "--net", "--ipc", "--uts", "--cgroup", "--fork", "--kill-child")
NETWORK = "10.0.0"

BASE = Path(".build/package/machines")
SCRATCH = Path(".build/package/running-machines")
TOOLS = "systemd systemd-sysv iproute2 procps sudo curl ca-certificates openssl pebble python3"

BOOT = """
set -e
mount --make-rprivate /
mount -t overlay overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" "$2/root"
cd "$2/root"
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs tmp
mount --rbind /dev dev
mkdir -p .old
pivot_root . .old
umount -l /.old
ip link set lo up
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin container=starling /lib/systemd/systemd --system --log-target=null --show-status=no
"""


def start_machines(package: Path, *downloads: str, **numbers: int) -> list["Machine"]:
    """Starts machines with the package in /root. Their names are given with the last numbers of their addresses.

    The machines have no network, but `apt-get install` finds the `downloads` in its cache.
    """
    if os.environ.get("STARLING_ISOLATED") != "yes":
        make_base(package)
        if downloads:
            install(f"apt-get update -q && apt-get install -y -q --download-only {' '.join(downloads)}")
        isolate()
    remove_machines()
    make_bridge()
    return [Machine(name, number) for name, number in numbers.items()]


def remove_machines() -> None:
    subprocess.run(["rm", "-rf", "--one-file-system", SCRATCH], check=False)


def make_base(package: Path) -> None:
    """Debian with what the package needs, so that the machines install it without a network."""
    if not (BASE / "usr/bin/pebble").exists():
        print("making a root with Debian 12 and tools: a minute", flush=True)
        shutil.rmtree(BASE, ignore_errors=True)
        run("cp", "-a", "--reflink=auto", clean_root.base("bookworm"), BASE)
        install(f"apt-get update -q && apt-get install -y -q --no-install-recommends {TOOLS}")
    # Recommended packages would need a network, and take longer than everything else.
    (BASE / "etc/apt/apt.conf.d/check").write_text('APT::Install-Recommends "false";\n', encoding="ascii")
    shutil.copyfile(package, BASE / "root/starling_check.deb")
    install("apt-get install -y -q --no-install-recommends /root/starling_check.deb && dpkg --purge starling && userdel starling")
    shutil.rmtree(BASE / "etc/starling", ignore_errors=True)
    shutil.rmtree(BASE / "var/lib/starling", ignore_errors=True)


def install(command: str) -> None:
    run("chroot", BASE, "env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", command)


def isolate() -> NoReturn:
    """Restarts this program in its own namespaces."""
    environment = {**os.environ, "STARLING_ISOLATED": "yes"}
    os.execvpe(ISOLATION[0], [*ISOLATION, sys.executable, *sys.argv], environment)


def run(*words: str | Path) -> None:
    """Runs a command, and shows its output only if it fails."""
    result = subprocess.run(words, check=False, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if result.returncode != 0:
        sys.exit(f"{words[0]} fails:\n{result.stdout[-3000:]}")


def require(holds: bool, problem: str) -> None:
    if not holds:
        sys.exit(problem)


def make_bridge() -> None:
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "bridge", "type", "bridge")
    run("ip", "address", "add", f"{NETWORK}.254/24", "dev", "bridge")
    run("ip", "link", "set", "bridge", "up")


class Machine:
    """A simulated machine. The first has the address 10.0.0.1."""

    def __init__(self, name: str, number: int) -> None:
        self.name = name
        self.address = f"{NETWORK}.{number}"
        own = SCRATCH / name
        for folder in ("upper/etc", "work", "root"):
            (own / folder).mkdir(parents=True)
        (own / "upper/etc/hostname").write_text(f"{name}\n", encoding="ascii")
        boot = ("bash", "-c", BOOT, "boot", BASE.absolute(), own.absolute())
        self.process = subprocess.Popen([*NAMESPACES, *boot], stdout=subprocess.DEVNULL)
        self.pid = self.first_process()
        # The machine's root, as this process sees it.
        self.root = Path(f"/proc/{self.pid}/root")
        run("ip", "link", "add", f"to-{name}", "type", "veth", "peer", "name", "eth0", "netns", str(self.pid))
        run("ip", "link", "set", f"to-{name}", "master", "bridge", "up")
        self.run(f"ip address add {self.address}/24 dev eth0 && ip link set eth0 up && ip route add default via {NETWORK}.254")

    def first_process(self) -> int:
        """Waits until systemd answers, and returns its process id in this namespace."""
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        for _ in range(1200):
            found = children.read_text(encoding="ascii").split()
            if found and Path(f"/proc/{found[0]}/comm").read_text(encoding="ascii") == "systemd\n":
                self.pid = int(found[0])
                if self.attempt("systemctl list-jobs").returncode == 0:
                    return self.pid
            time.sleep(0.1)
        sys.exit(f"{self.name} does not start")

    def inside(self, command: str, variables: dict[str, str]) -> list[str]:
        entrance = ["nsenter", f"--target={self.pid}", "--all", "--root", "--wd", "env", "-i"]
        settings = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive", **variables}
        return [*entrance, *(f"{name}={value}" for name, value in settings.items()), "bash", "-c", command]

    def start(self, command: str) -> subprocess.Popen[str]:
        return subprocess.Popen(self.inside(command, {}), text=True, stdout=subprocess.PIPE)

    def attempt(self, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.inside(command, variables), check=False, text=True, capture_output=True)

    def wait(self, condition: str) -> None:
        """Ends the program if the condition does not come true within two minutes."""
        if self.attempt(f"timeout 120 sh -c 'until {condition}; do sleep 0.2; done'").returncode != 0:
            log = self.attempt("journalctl -n 30 --no-pager -o cat; systemctl status --no-pager 'starling*'").stdout
            sys.exit(f"{self.name}: `{condition}` does not come true:\n{log}")

    def run(self, command: str, **variables: str) -> str:
        """Returns the command's output. Exits if the command fails."""
        result = self.attempt(command, **variables)
        if result.returncode != 0:
            sys.exit(f"{self.name}: `{command}` ended with {result.returncode}:\n{result.stdout}{result.stderr}")
        return result.stdout


def expect(machine: Machine, command: str, part: str, code: int = 0) -> str:
    """Runs a command, and returns its output and errors, which must contain `part`."""
    result = machine.attempt(f"{command} 2>&1")
    if result.returncode != code or part not in result.stdout:
        sys.exit(f"{machine.name}: `{command}` ended with {result.returncode}, and not with {code} and {part!r}:\n{result.stdout}")
    return result.stdout


def join_lines(said: str) -> list[str]:
    return re.findall(r"sudo (starling setup --join .*)", said)
