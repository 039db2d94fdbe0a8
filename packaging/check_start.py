"""Whether the package's services start after ordinary changes of their settings and of the machine.

    sudo python3 packaging/check_start.py .build/package/starling_*.deb

Everything happens in namespaces: see machines.py.
"""

import re
import sys
from collections.abc import Callable
from pathlib import Path

from machines import WITH_TOKEN, Machine, expect, give_token, start_machines

MANUAL = Path("docs/administration/install.md")
NOTE = f"""notes '["kept"]' {WITH_TOKEN}"""


def set_up(machine: Machine) -> None:
    machine.run("timeout 120 starling setup --yes 2>&1")
    give_token(machine)
    machine.run(f"starling tuple write {NOTE}")


def check_changed_address(machine: Machine) -> None:
    set_up(machine)
    settings = "/etc/starling/a.yaml"
    for address, host in (("127.0.0.1:7480", "127.0.0.1"), ("*:7480", machine.address), ("*:7481", machine.address)):
        machine.run(f"sed -i 's/^http:.*/http: \"{address}\"/' {settings} && starling config validate {settings}")
        machine.run("timeout 120 systemctl restart starling@a")
        machine.run(f"curl -sf http://{host}:{address.split(':')[1]}/livez")
        kept = machine.run("systemctl show starling@a -p NFileDescriptorStore --value").strip()
        if kept != "1":
            sys.exit(f"systemd keeps {kept} sockets for http: {address}")
    log = machine.run("journalctl -u starling@a -o cat --no-pager")
    if links := re.findall(r"https?://(?:\[::\]|0\.0\.0\.0|\*)\S*", log):
        sys.exit(f"the log has links that nobody can open: {links}")
    if "thread priority" in log:
        sys.exit(f"the log has a message of Swift's runtime that means nothing:\n{log}")
    print("a changed address takes effect with a restart")


def check_slow_stop(machine: Machine) -> None:
    set_up(machine)
    folder = "/etc/systemd/system/starling@a.service.d"
    machine.run(f"mkdir -p {folder} && printf '[Service]\\nExecStop=/bin/sleep 2\\n' > {folder}/slow.conf && systemctl daemon-reload")
    if "server a runs" in (said := expect(machine, "starling operator restart", "server a is stopping")):
        sys.exit(f"a restart says that the stopping server runs:\n{said}")
    print("a restart says that it waits for the stop")


def check_without_version6(machine: Machine) -> None:
    machine.run('echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6 && test -z "$(ip -6 address)"')
    set_up(machine)
    machine.run(f"curl -sf http://{machine.address}:7480/livez")
    print("without IPv6 the server is set up, and listens at all addresses")


def check_missing_disk(machine: Machine) -> None:
    """The disk is a folder that is mounted: once by hand, and once as /etc/fstab says."""
    set_up(machine)
    data = "/var/lib/starling/a"
    machine.run(f"systemctl stop starling@a && cp -a {data} /disk && rm -rf {data}/* && systemctl start --no-block starling@a")
    machine.wait("[ $(systemctl show starling@a -p NRestarts --value) -ge 2 ]")
    machine.run(f"journalctl -u starling@a -o cat --no-pager | grep 'data directory {data} is empty'")
    machine.run(f'test -z "$(ls {data})" && mount --bind /disk {data}')
    machine.wait("systemctl --quiet is-active starling@a")
    machine.run(f"starling tuple read {NOTE}")

    machine.run(f"systemctl stop starling@a && umount {data}")
    machine.run(f"echo '/nowhere {data} none bind,nofail 0 0' >> /etc/fstab && systemctl daemon-reload")
    if machine.attempt("systemctl start starling@a").returncode == 0:
        sys.exit("a server starts without its disk")
    machine.run(f"mount --bind /disk {data}")
    machine.wait("systemctl --quiet is-active starling@a")
    machine.run(f"starling tuple read {NOTE}")
    print("without its disk a server says what is missing, and starts once the disk is mounted")


def check_up(machine: Machine) -> None:
    """The manual's own example."""
    page = MANUAL.read_text(encoding="utf-8")
    plan = re.search(r"starling cluster plan --servers x=.* --out three", page)
    settings = re.search(r"cat > cluster.yaml <<'END'\n(.*?)^END$", page, re.DOTALL | re.MULTILINE)
    if not plan or not settings:
        sys.exit(f"{MANUAL} has no example for several servers")
    (machine.root / "etc/starling/cluster.yaml").write_text(settings[1], encoding="utf-8")
    machine.run(f"cd /etc/starling && {plan[0]}")
    unreadable = machine.attempt("starling config validate /etc/starling/cluster.yaml")
    if unreadable.returncode != 2 or "cannot read /etc/starling/three/x.plan.json" not in unreadable.stderr:
        sys.exit(f"`config validate` does not say that the service cannot read the plans:\n{unreadable}")
    machine.run("chgrp -R starling /etc/starling && chmod -R g+rX /etc/starling")
    machine.run("starling config validate /etc/starling/cluster.yaml && timeout 120 systemctl start starling-up")
    machine.run("test -d /var/lib/starling/z && test -s /var/log/starling/z.log")
    print("the manual's example for several servers runs as a service")


def main() -> None:
    checks: list[Callable[[Machine], None]] = [check_changed_address, check_slow_stop, check_without_version6, check_missing_disk, check_up]
    for check, machine in zip(checks, start_machines(Path(sys.argv[1]), m1=1, m2=2, m3=3, m4=4, m5=5), strict=True):
        machine.run("dpkg -i /root/starling_check.deb")
        check(machine)


main()
