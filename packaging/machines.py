"""Simulated machines. Each has a root, a network card and systemd as its first process, and is invisible from outside."""

import json
import re
import subprocess
import sys
import time
from pathlib import Path

from clean_root import Layers, overlay_options, with_dependencies, with_systemd
from contents import install
from debian_package import FAILOVER
from isolation import SCRATCH, is_isolated, isolate, machine_namespaces, run

NETWORK = "10.0.0"
# Starling takes these addresses for public ones. They are reserved for documentation.
PUBLIC_NETWORK = "192.0.2"
# The file of `give_token`, and the options with which a command and curl send that token.
TOKEN = "/root/token"
WITH_TOKEN, BEARER = f"--token-file {TOKEN}", f'-H "Authorization: Bearer $(cat {TOKEN})"'

# Earlier releases need libxml2. The machines have no network, so `apt-get install` must find the failovers' packages in its cache.
CACHED = f"unbound bind9-dnsutils {FAILOVER.replace(',', '')}"
PREPARATION = f"apt-get install -y -q pebble libxml2; apt-get install -y -q --download-only {CACHED}"

BOOT = """
set -e
mount --make-rprivate /
mount -t overlay overlay -o "$1" "$2/root"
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


def start_machines(package: Path, network: str = NETWORK, **numbers: int) -> list["Machine"]:
    """Starts machines with the package in /root. Their names are given with the last numbers of their addresses.

    The program begins again in its own namespaces, where it reaches this function a second time. The machines end with it.
    """
    layers = with_dependencies(with_systemd("bookworm"), package, then=PREPARATION)
    if not is_isolated():
        isolate()
    own = SCRATCH / "package"
    install(package, own / "root/starling_check.deb")
    (own / "root").chmod(0o700)
    make_bridge(network)
    return [Machine(name, network, number, (own, *layers)) for name, number in numbers.items()]


def require(holds: bool, problem: str) -> None:
    if not holds:
        sys.exit(problem)


def make_bridge(network: str = NETWORK) -> None:
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "bridge", "type", "bridge")
    run("ip", "address", "add", f"{network}.254/24", "dev", "bridge")
    run("ip", "link", "set", "bridge", "up")


class Machine:
    def __init__(self, name: str, network: str, number: int, layers: Layers) -> None:
        self.name = name
        self.address = f"{network}.{number}"
        own = SCRATCH / name
        boot = ("bash", "-c", BOOT, "boot", overlay_options(layers, own), own)
        (own / "upper/etc").mkdir()
        (own / "upper/etc/hostname").write_text(f"{name}\n", encoding="ascii")
        self.process = subprocess.Popen([*machine_namespaces(SCRATCH, name), *boot], stdout=subprocess.DEVNULL)
        self.pid = self.first_process()
        # The machine's root, as this process sees it.
        self.root = Path(f"/proc/{self.pid}/root")
        run("ip", "link", "add", f"to-{name}", "type", "veth", "peer", "name", "eth0", "netns", str(self.pid))
        run("ip", "link", "set", f"to-{name}", "master", "bridge", "up")
        self.run(f"ip address add {self.address}/24 dev eth0 && ip link set eth0 up && ip route add default via {network}.254")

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

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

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


def give_token(operator: Machine, *others: Machine, options: str = "--user worker") -> None:
    """Creates a token at the first machine, and stores it on all. Without one, a server that others can reach refuses programs."""
    token = json.loads(operator.run(f"starling admin token create {options} --json"))["token"]
    for machine in (operator, *others):
        (machine.root / TOKEN.lstrip("/")).write_text(token, encoding="ascii")


def join_lines(said: str) -> list[str]:
    return re.findall(r"sudo (starling setup --join .*)", said)
