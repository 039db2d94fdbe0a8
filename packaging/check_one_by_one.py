"""Upgrades three simulated machines one by one, from the package of a release that is older than the previous one.

    sudo python3 packaging/check_one_by_one.py .build/package/starling_*.deb COMMIT

The upgraded servers' microblog pauses until the last server is upgraded. The package must restart each server all the same.
"""

import json
import sys
import time
from http import HTTPStatus
from pathlib import Path

from contents import Program, install
from earlier_releases import earlier_program, make_earlier_package
from engine import wait
from isolation import SCRATCH
from machines import WITH_TOKEN, Machine, expect, give_token, join_lines, require, start_machines
from visitor import ADMIN, PASSWORD, Visitor

OLD, NEW = "/opt/old.deb", "/root/starling_check.deb"
REASON = "This site is being upgraded. It is back as soon as all its servers run the new version."


class Site:
    def __init__(self, machines: list[Machine]) -> None:
        self.machines = machines
        self.visitors = {machine: Visitor(f"{machine.address}:7480") for machine in machines}
        self.posts: list[str] = []
        self.tuples = 0

    def set_up(self) -> None:
        first, *others = self.machines
        for machine in self.machines:
            install(SCRATCH / "old.deb", machine.root / OLD.lstrip("/"))
            machine.run(f"dpkg -i {OLD}")
        for machine, line in zip(others, join_lines(first.run("starling setup --yes --machines 3")), strict=True):
            machine.run(line)
        first.run(f"echo '{PASSWORD}' | starling admin user create {ADMIN} --role admin")
        give_token(*self.machines, options=f"--user {ADMIN} --role admin")

    def replace(self, machine: Machine, package: str) -> None:
        """Follows the manual. The package must restart the server without any help."""
        show = f"systemctl show starling@{machine.name} --property MainPID"
        before, began = machine.run(show), time.monotonic()
        said = machine.run(f"dpkg -i {package} 2>&1")
        require(machine.run(show) != before, f"{package} has not restarted server {machine.name}:\n{said}")
        require("not all servers run" not in said, f"{package} reports a failure at {machine.name}:\n{said}")
        machine.wait("curl -sf localhost:7480/readyz")
        print(f"  {machine.name} is ready {time.monotonic() - began:.0f} s after `dpkg -i {package}` began", flush=True)

    def check(self, *paused: Machine) -> None:
        """Tuples work at all servers. Those that do not pause take a post, and show all posts."""
        for machine, visitor in self.visitors.items():
            machine.wait("curl -sf localhost:7480/readyz")
            machine.run(f"starling tuple write jobs '[{self.tuples}]' --servers {machine.address}:7460 {WITH_TOKEN}")
            self.tuples += 1
            if machine in paused:
                self.check_pause(machine)
            else:
                self.posts.append(f"post {len(self.posts)}")
                visitor.post(self.posts[-1])
                visitor.require_posts(*self.posts)

    def check_pause(self, machine: Machine) -> None:
        machine.wait("curl -sf localhost:7480/writez")
        for path in ("/about", "/api/v1/timelines/public"):
            status, text = self.visitors[machine].request(path)
            require(status == HTTPStatus.SERVICE_UNAVAILABLE and REASON in text, f"{path} at {machine.name} answers {status}: {text}")
        said = machine.attempt("starling admin user list")
        require(said.returncode != 0 and REASON in said.stderr, f"an admin command at {machine.name} says: {said.stdout}{said.stderr}")

    def wait_for_end(self) -> None:
        visitors = self.visitors.values()
        wait("the site is back", lambda: all(visitor.request("/about")[0] == HTTPStatus.OK for visitor in visitors), 60)

    def require_tuples(self) -> None:
        stored = json.loads(self.machines[0].run(f"starling tuple read-all jobs '[null]' --json {WITH_TOKEN}"))["tuples"]
        require([each["tuple"][0] for each in stored] == list(range(self.tuples)), f"of {self.tuples} tuples, the cluster has {stored}")


def main() -> None:
    require(len(sys.argv) == 3, __doc__)
    package, commit = Path(sys.argv[1]), sys.argv[2]
    if not (program := earlier_program(commit, f"check_one_by_one {commit}")):
        return
    a, b, c = start_machines(package, a=1, b=2, c=3)
    make_earlier_package(package, program, commit)
    site = Site([a, b, c])
    site.set_up()
    site.check()
    # Server b goes back at the last chance.
    for machine, next_package, paused in ((a, NEW, [a]), (b, NEW, [a, b]), (b, OLD, [a]), (b, NEW, [a, b])):
        site.replace(machine, next_package)
        site.check(*paused)
    site.replace(c, NEW)
    site.wait_for_end()
    site.check()
    site.require_tuples()
    expect(a, "starling admin user list", ADMIN)
    print(f"The site of {Program.at(program).version} is back, with all {len(site.posts)} posts and {site.tuples} tuples.")


if __name__ == "__main__":
    main()
