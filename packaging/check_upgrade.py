"""Upgrades simulated machines from the package of 0.3.0, whose clean stop just after a snapshot deletes the tuple file.

    sudo python3 packaging/check_upgrade.py .build/package/starling_*.deb [SCENE ...]

A slow removal of old snapshots holds each server in the dangerous moment. The first scene shows that a plain stop loses the file then.
"""

import json
import re
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from contents import install
from earlier_releases import earlier_program, make_earlier_package
from isolation import SCRATCH
from machines import BEARER, Machine, expect, give_token, join_lines, require, start_machines
from visitor import ADMIN, PASSWORD, Visitor

COMMIT = "8c4b1786"
UPGRADE = "dpkg -i /root/starling_check.deb"
# The removal ends three seconds after the server has closed its client port, which it does when it frees its state.
SLOW_REMOVAL = r"""
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
static int listens(void) {
    char line[256];
    int found = 0;
    FILE *sockets = fopen("/proc/self/net/tcp", "r");
    while (fgets(line, sizeof line, sockets)) found |= strstr(line, ":1D24 00000000:0000 0A") != NULL;
    fclose(sockets);
    return found;
}
int unlink(const char *path) {
    if (strstr(path, "/a/snapshot-") && access(path, F_OK) == 0 && rename("/srv/removal/slow", "/srv/removal/held") == 0) {
        while (listens()) usleep(50000);
        sleep(3);
    }
    return syscall(SYS_unlinkat, AT_FDCWD, path, 0);
}
"""
# With little memory, a few MiB of posts make a tuple file.
SMALL = {"memory-mebibytes": 22, "segment-mebibytes": 1, "trailing-entries": 10}


def make_slow_removal() -> None:
    subprocess.run(["clang", "-shared", "-fPIC", "-o", SCRATCH / "slow.so", "-xc", "-"], input=SLOW_REMOVAL, text=True, check=True)


def install_old(machine: Machine) -> None:
    """Removes the former scene's servers, and installs 0.3.0."""
    machine.run("systemctl kill -s KILL 'starling*'; dpkg --purge starling")
    machine.run("rm -rf /etc/starling /var/lib/starling /var/backups/starling /srv/* /root/.config")
    for name in ("old.deb", "slow.so"):
        install(SCRATCH / name, machine.root / "opt" / name)
    variables = " ".join(f"STARLING_{key.upper().replace('-', '_')}={value}" for key, value in SMALL.items())
    for unit in ("starling@", "starling-up"):
        folder = machine.root / f"etc/systemd/system/{unit}.service.d"
        folder.mkdir(exist_ok=True)
        (folder / "check.conf").write_text(f"[Service]\nEnvironment=LD_PRELOAD=/opt/slow.so {variables}\n", encoding="ascii")
    machine.run("dpkg -i /opt/old.deb && install -d -o starling /srv/removal")


@dataclass
class Site:
    """Server a, with an old post."""

    machine: Machine

    def ask(self, path: str, body: object) -> str:
        (self.machine.root / "tmp/body").write_text(json.dumps(body), encoding="ascii")
        return self.machine.run(f"curl -sS --fail-with-body {BEARER} --json @/tmp/body localhost:7480/v1/spaces/{path}")

    def write_until(self, condition: str, space: str, **more: float) -> None:
        for _ in range(100):
            if self.machine.attempt(condition).returncode == 0:
                return
            self.ask(f"{space}/tuples", {"tuple": [0, 0, "." * (1 << 19)], **more})
            time.sleep(0.5)
        sys.exit(f"`{condition}` does not come true")

    def endanger(self) -> None:
        """Moves a post to the tuple file, and holds the server between a snapshot and its search for unused files."""
        self.machine.wait("curl -sf localhost:7480/writez")
        # The first step of the upgrade for a cluster without accounts.
        give_token(self.machine, options="--user ada")
        self.ask("blog/tuples", {"tuple": ["ada", "chat", "an old post"]})
        self.write_until("curl -s localhost:7480/metrics | grep -Eq '^starling_file_tuples ([6-9]|[0-9]{2})'", "blog")
        self.machine.run("touch /srv/removal/slow")
        self.write_until("test -e /srv/removal/held", "jobs", lease=0.1)
        # The link shows later whether the server has this very file, and not a new one from its peers.
        self.machine.run("ln /var/lib/starling/a/tuples-*.sqlite /srv/tuples")

    def has_file(self) -> bool:
        return self.machine.run("stat -c %h /srv/tuples").strip() == "2"

    def version(self) -> str:
        members = json.loads(self.machine.run(f"curl -sf {BEARER} localhost:7480/v1/cluster"))["members"]
        return str(members[0]["version"])

    def require_upgraded(self) -> None:
        require(self.has_file(), "the tuple file is gone")
        self.machine.wait("curl -sf localhost:7480/readyz")
        require(self.version() != "0.3.0", "the server still runs 0.3.0")
        require("an old post" in self.ask("blog/read", {"template": ["ada", None, None]}), "the old post is gone")


def endangered_site(first: Machine, *others: Machine) -> Site:
    for machine in (first, *others):
        install_old(machine)
    for machine, line in zip(others, join_lines(first.run(f"starling setup --yes --machines {1 + len(others)}")), strict=True):
        machine.run(line)
    site = Site(first)
    site.endanger()
    return site


def plain_stop(a: Machine, *_: Machine) -> None:
    """A plain stop of 0.3.0 loses the tuple file."""
    site = endangered_site(a)
    a.run("systemctl stop starling@a")
    require(not site.has_file(), "0.3.0 kept its file, so the other scenes show nothing")


def package(a: Machine, *_: Machine) -> None:
    """The package keeps it, and stops later releases cleanly."""
    site = endangered_site(a)
    expect(a, UPGRADE, "killing server a")
    site.require_upgraded()
    require("killing" not in expect(a, UPGRADE, "Restarting server a"), "the new release was killed, too")


def setup(a: Machine, *_: Machine) -> None:
    """Setup keeps it when it restarts or resets a server, without the package's help."""
    unpack = "dpkg --unpack /root/starling_check.deb"
    site = endangered_site(a)
    a.run(f"{unpack} && starling setup --yes --proxy 127.0.0.1 --public-address https://starling.example")
    site.require_upgraded()
    site = endangered_site(a)
    a.run(f"{unpack} && starling setup --reset --yes")
    require(site.has_file(), "the data that was moved aside lacks the tuple file")


def supervised(a: Machine, *_: Machine) -> None:
    """The servers of starling-up keep it."""
    install_old(a)
    a.run("starling cluster plan --servers a=127.0.0.1:7440,b=127.0.0.1:7441,c=127.0.0.1:7442 --out /etc/starling/plan")
    settings = {"defaults": SMALL, "servers": [{"name": name, "plan": f"plan/{name}.plan.json"} for name in "abc"]}
    (a.root / "etc/starling/cluster.yaml").write_text(json.dumps(settings), encoding="ascii")
    a.run("chown -R starling /etc/starling && systemctl start starling-up")
    site = Site(a)
    site.endanger()
    require(expect(a, UPGRADE, "Restarting").count("killing server") == 3, "not all servers were killed")
    site.require_upgraded()
    a.run("systemctl reload starling-up")


def read_only(a: Machine, *_: Machine) -> None:
    """A read-only data directory keeps it, as the manual advises for Kubernetes."""
    site = endangered_site(a)
    # systemd would restore the directory's mode before a start.
    serve = "starling serve --name a --data /var/lib/starling/a --config /etc/starling/a.yaml"
    a.run(f"chmod a-w /var/lib/starling/a && systemctl stop starling@a && {UPGRADE}")
    a.attempt(f"timeout 10 runuser -u starling -- {serve}")
    a.run("chmod u+w /var/lib/starling/a && systemctl start starling@a")
    site.require_upgraded()


def cluster(a: Machine, b: Machine, c: Machine) -> None:
    """Neither the package nor setup stops a server while another is cut off, and a later stop by hand keeps the file."""
    site = endangered_site(a, b, c)
    rules = "ip rule {0} ipproto 6 sport 7440 blackhole && ip rule {0} ipproto 6 dport 7440 blackhole"
    c.run(rules.format("add"))
    c.wait("! curl -sf localhost:7480/health")
    expect(a, UPGRADE, "a may not stop now")
    expect(a, "starling setup --yes --proxy 127.0.0.1 --public-address https://starling.example", "settings were not changed", 1)
    require(site.version() == "0.3.0", "the server was restarted")
    c.run(rules.format("del"))
    a.run("starling cluster may-stop --wait 120 && systemctl restart starling@a")
    site.require_upgraded()
    b.run("starling cluster transfer b")
    for machine in (b, c):
        expect(machine, UPGRADE, "killing server")
    b.run("journalctl -u starling@b | grep 'hands leadership to'")
    a.wait("curl -sf localhost:7480/stopz")


def backups(a: Machine, *_: Machine) -> None:
    """The package moves the backups out of the data directory. They outlast a reset and a purge, and restore the site."""
    install_old(a)
    a.run(f"starling setup --yes && echo '{PASSWORD}' | starling admin user create {ADMIN} --role admin")
    admin = Visitor(f"{a.address}:7480")
    admin.sign_in()
    admin.post("kept")
    name = admin.back_up()
    a.run(f"test -s /var/lib/starling/a/backups/{name}")
    expect(a, UPGRADE, "The backups have moved")
    a.run("grep -x 'backups: /var/backups/starling' /etc/starling/a.yaml && test $(stat -c %U:%a /var/backups/starling) = starling:700")
    a.wait("curl -sf localhost:7480/writez")
    require(f"/var/backups/starling/{name}" in admin.page("/admin/backups"), "the site has lost its last backup")
    a.run("! journalctl -u starling@a | grep 'is gone'")
    name = admin.back_up()
    expect(a, "starling setup --reset --yes", "The backups stay in /var/backups/starling")
    a.run(f"rm -r /var/lib/starling/a.before-* && dpkg --purge starling && {UPGRADE}")
    said = expect(a, "starling setup --yes", "There are backups in /var/backups/starling")
    expect(a, """curl -s --json '{"tuple": ["ada", "chat", "forged"]}' localhost:7480/v1/spaces/blog/tuples""", "awaits-restore")
    admin.restore(re.findall(r"/setup/restore\?secret=(\S+)", said)[0], name)
    admin.require_posts("kept")
    expect(a, "starling setup --yes && starling admin user list", ADMIN)


def main() -> None:
    scenes: list[Callable[..., None]] = [plain_stop, package, setup, supervised, read_only, cluster, backups]
    require(len(sys.argv) > 1 and set(sys.argv[2:]) <= {scene.__name__ for scene in scenes}, __doc__)
    if not (program := earlier_program(COMMIT, "check_upgrade")):
        return
    new = Path(sys.argv[1])
    machines = start_machines(new, a=1, b=2, c=3)
    make_earlier_package(new, program, COMMIT)
    make_slow_removal()
    for scene in scenes:
        if scene.__name__ in sys.argv[2:] or not sys.argv[2:]:
            scene(*machines)
            print(scene.__doc__, flush=True)


if __name__ == "__main__":
    main()
