"""Upgrades three simulated machines from the package of 0.6.0, whose cluster has no accounts and obeys everybody who reaches it.

    sudo python3 packaging/check_choice.py .build/package/starling_*.deb [token] [setting]

The upgrade must stop at its first server, until the operator has chosen one of the two ways.
"""

import json
import sys
from collections.abc import Callable
from pathlib import Path

from contents import install
from earlier_releases import earlier_program, make_earlier_package
from isolation import SCRATCH
from machines import BEARER, WITH_TOKEN, Machine, expect, give_token, join_lines, require, start_machines

COMMIT = "4c33021f"
UPGRADE = "dpkg -i /root/starling_check.deb"
READY = "curl -sf localhost:7480/readyz"
WAYS = ("starling admin token create", "anyone-can-write")


class Site:
    """A new cluster of 0.6.0. Its programs run on a machine of their own."""

    def __init__(self, programs: Machine, *servers: Machine) -> None:
        self.programs, self.servers = programs, servers
        self.jobs = 0
        first, *others = servers
        for machine in (programs, *servers):
            machine.run("systemctl stop 'starling*'; dpkg --purge starling")
            machine.run("rm -rf /etc/starling /var/lib/starling /var/backups/starling /root/.config")
            install(SCRATCH / "old.deb", machine.root / "opt/old.deb")
            machine.run("dpkg -i /opt/old.deb")
        for machine, line in zip(others, join_lines(first.run("starling setup --yes --machines 3")), strict=True):
            machine.run(line)
        install(first.root / "etc/starling/client.json", programs.root / "etc/starling/client.json")

    def native_write(self, server: Machine, options: str = "") -> str:
        return f"starling tuple write jobs '[{self.jobs}]' --servers {server.address}:7460 {options}"

    def http_write(self, server: Machine, options: str = "") -> str:
        return f"""curl -sS --fail-with-body {options} --json '{{"tuple": [{self.jobs}]}}' {server.address}:7480/v1/spaces/jobs/tuples"""

    def write(self, *servers: Machine, has_token: bool = False) -> None:
        """Adds a job at both ports of each server."""
        for server in servers:
            for command, options in ((self.native_write, WITH_TOKEN), (self.http_write, BEARER)):
                self.programs.run(command(server, options if has_token else ""))
                self.jobs += 1

    def require_refusal(self, server: Machine) -> None:
        # Curl exits with 22 if the status is an error.
        expect(self.programs, self.http_write(server), "awaits-admin", code=22)
        # A native client would learn the other servers, and turn to them.
        routes = [f"unreachable {each.address}" for each in self.servers if each is not server]
        self.programs.run(" && ".join(f"ip route add {route}" for route in routes))
        expect(self.programs, f"! {self.native_write(server, '--request-timeout 5')}", "first account")
        self.programs.run(" && ".join(f"ip route del {route}" for route in routes))

    def require_jobs(self, options: str = "") -> None:
        stored = json.loads(self.programs.run(f"starling tuple read-all jobs '[null]' --json {options}"))["tuples"]
        require([each["tuple"][0] for each in stored] == list(range(self.jobs)), f"of {self.jobs} jobs, the cluster has {stored}")


def upgrade_first(site: Site) -> None:
    a, b, c = site.servers
    site.write(a, b, c)
    expect(a, UPGRADE, "Restarting server a")
    a.wait("curl -s localhost:7480/readyz | grep -q strangers")
    reason = expect(a, "curl -sS --fail-with-body localhost:7480/readyz", "strangers", code=22)
    require(all(way in reason for way in WAYS), f"the server does not name both ways: {reason}")
    site.require_refusal(a)
    b.wait("starling cluster may-stop b | grep -q strangers")
    verdict = expect(b, "starling cluster may-stop b", "b may not stop now", code=1)
    require(all(way in verdict for way in WAYS), f"the next machine does not learn both ways: {verdict}")
    site.write(b, c)
    # A native client that the upgraded server refuses goes on at the others.
    site.programs.run(site.native_write(a))
    site.jobs += 1
    require(a.attempt(READY).returncode != 0, "server a became ready without a choice")


def upgrade_others(site: Site) -> None:
    for machine in site.servers[1:]:
        said = expect(machine, UPGRADE, f"Restarting server {machine.name}")
        require("not all servers run" not in said, f"the upgrade of {machine.name} says:\n{said}")
        machine.wait(READY)


def token(site: Site) -> None:
    """A token made the first server ready. After the upgrade, all servers obeyed it, and no stranger."""
    a, b, c = site.servers
    give_token(a, site.programs)
    a.wait(READY)
    site.require_refusal(a)
    site.write(a, b, c, has_token=True)
    upgrade_others(site)
    for server in site.servers:
        site.require_refusal(server)
    site.write(a, b, c, has_token=True)
    site.require_jobs(WITH_TOKEN)


def setting(site: Site) -> None:
    """The setting made the first server ready. After the upgrade, all servers obeyed everybody."""
    a, b, c = site.servers
    a.run("echo 'anyone-can-write: yes' >> /etc/starling/a.yaml && starling operator restart")
    a.wait(READY)
    site.write(a, b, c)
    # The running servers of 0.6.0 do not read their files again.
    for machine in (b, c):
        machine.run(f"echo 'anyone-can-write: yes' >> /etc/starling/{machine.name}.yaml")
    upgrade_others(site)
    site.write(a, b, c)
    site.require_jobs()


def main() -> None:
    ways: dict[str, Callable[[Site], None]] = {"token": token, "setting": setting}
    require(len(sys.argv) > 1 and set(sys.argv[2:]) <= set(ways), __doc__)
    if not (program := earlier_program(COMMIT, "check_choice")):
        return
    package = Path(sys.argv[1])
    machines = start_machines(package, programs=9, a=1, b=2, c=3)
    make_earlier_package(package, program, COMMIT)
    for name in sys.argv[2:] or ways:
        site = Site(*machines)
        upgrade_first(site)
        print("The first upgraded server was not ready, named both ways, and kept the next from stopping.", flush=True)
        ways[name](site)
        print(ways[name].__doc__, flush=True)


if __name__ == "__main__":
    main()
