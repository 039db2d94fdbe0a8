"""Checks operators' tasks after the installation: replace a dead machine, restore a backup, start over, install the package again.

    sudo python3 packaging/check_repair.py .build/package/starling_*.deb

The machines have no certificates. See machines.py.
"""

import re
import shutil
import sys
from pathlib import Path

from machines import WITH_TOKEN, Machine, expect, give_token, join_lines, start_machines
from visitor import ADMIN, PASSWORD, Visitor

READ = f"starling tuple read notes '[null]' {WITH_TOKEN}"


def set_up(a: Machine, b: Machine, c: Machine) -> None:
    said = expect(a, "starling setup --yes --machines 3", "Server a runs")
    for path in re.findall(r"^  (/\S+)", said, re.MULTILINE):
        a.run(f"test -e {path}")
    if "plan:" in said:
        sys.exit(f"it announces a setting that is not there afterwards:\n{said}")
    to_b, to_c = join_lines(said)
    expect(b, to_b, "Server b runs")
    expect(c, to_b, "another server b already, at 10.0.0.2", code=1)
    c.run("! test -e /etc/starling/b.yaml")
    expect(c, to_c, "Server c runs")
    expect(c, to_c, "Server c runs")
    expect(c, "starling setup --reset --yes", "c is a member of a cluster of 3", code=1)
    print("three servers joined, each by its own line")


def check_restart(c: Machine) -> None:
    """Until the others have connected, a server does not call them unreachable."""
    c.run("systemctl restart starling@c")
    for _ in range(10):
        status = c.attempt(f"starling cluster status --servers {c.address}:7460").stdout
        if "unreachable" in status:
            sys.exit(f"a server that has just started says:\n{status}")


def check_restore(b: Machine, spare: Machine) -> None:
    """A backup becomes the service of a new machine, which then is reset. On the way, a server that nobody can use is reset, too."""
    expect(spare, "starling setup --yes", "Server a runs")
    expect(spare, "starling setup --reset --yes", "starts over")
    give_token(b, spare)
    b.run(f"""starling tuple write notes '["kept"]' {WITH_TOKEN} && starling operator snapshot save --out /root/saved""")
    shutil.copyfile(b.root / "root/saved", spare.root / "root/saved")
    spare.run(f"starling cluster plan --servers a={spare.address}:7440 --out /root/new")
    restore = "starling operator snapshot restore /root/saved --data /var/lib/starling/a --plan /root/new/a.plan.json"
    expect(spare, restore, "sudo starling setup --name a")
    expect(spare, "starling setup --yes", "Server a runs")
    expect(spare, READ, "kept")
    expect(spare, "starling setup --reset --yes", "starts over")
    print("a restored backup became the service of another machine")


def check_backup_place(spare: Machine) -> None:
    """The backups move to another folder. The site comes back from there after a reset, and from a copy that belongs to root."""
    folder = "/mnt/backup/starling"
    admin = Visitor(f"{spare.address}:7480")

    def restore(flags: str, place: str, backup: str) -> None:
        said = expect(spare, f"starling setup --yes {flags}", f"There are backups in {place}.")
        admin.restore(re.findall(r"/setup/restore\?secret=(\S+)", said)[0], backup)
        admin.require_posts("before the move", "after the move")

    spare.run(f"starling setup --yes && echo '{PASSWORD}' | starling admin user create {ADMIN} --role admin")
    admin.sign_in()
    admin.post("before the move")
    admin.back_up()
    expect(spare, "starling setup --yes --backups /opt/backups", "may not write to /opt/backups", code=2)
    expect(spare, f"starling setup --yes --backups {folder}", "mount its disk", code=1)
    spare.run("mkdir /mnt/backup")
    expect(spare, f"starling setup --yes --backups {folder}", "The earlier backups stay in /var/backups/starling")
    spare.run(f"test $(stat -c %U:%a {folder}) = starling:700")
    admin.post("after the move")
    backup = admin.back_up()

    expect(spare, "starling setup --reset --yes", f"The backups stay in {folder}")
    spare.run("rm -r /var/lib/starling/a.before-* /etc/starling/a.before-* && mv /mnt/backup /mnt/away")
    expect(spare, "starling setup --yes", "that folder is missing", code=1)
    spare.run("mv /mnt/away /mnt/backup")
    restore("", folder, backup)

    spare.run(f"starling setup --reset --yes && cp -r {folder} /srv/copy && touch /mnt/backup/other")
    expect(spare, "starling setup --yes --backups /mnt/backup", "give --backups a folder of its own", code=1)
    restore("--backups /srv/copy", "/srv/copy", backup)
    spare.run('test -z "$(find /srv/copy ! -user starling)" && starling setup --reset --yes')
    print("the site came back from another folder after a reset, and from a copy that belonged to root")


def check_replacement(a: Machine, b: Machine, spare: Machine) -> None:
    """The first machine is lost, and with it the operator file."""
    a.kill()
    b.wait("starling cluster status | grep -q unreachable")
    (line,) = join_lines(expect(b, "starling cluster replace a", "sudo starling setup --join a@"))
    expect(spare, line, "Server a runs")
    b.wait(f"grep -qF {spare.address}: /etc/starling/client.json && ! grep -qF {a.address}: /etc/starling/client.json")
    expect(spare, READ, "kept")
    print("another machine took the place of the first one")


def check_reinstallation(c: Machine) -> None:
    c.run(
        "starling cluster plan --servers x=127.0.0.1:7540 --out /etc/starling/up && "
        "echo 'servers: [{name: x, data: /var/lib/starling/x, plan: up/x.plan.json}]' > /etc/starling/cluster.yaml && "
        "chgrp -R starling /etc/starling && chmod -R g+rX /etc/starling && systemctl start starling-up"
    )
    c.run("apt-get remove -y starling && ! pgrep -x starling")
    c.run("dpkg -i /root/starling_*.deb && systemctl is-active starling@c && systemctl is-active starling-up")
    c.wait("starling cluster status | grep -q follower")
    c.run("systemctl stop starling-up")
    print("removed and installed again, the package started its servers")


def check_reason(c: Machine) -> None:
    """A wrong setting, which is tried once, and unreadable data, after which systemd starts the server again and again."""
    identity = "/var/lib/starling/c/identity"
    for fault, repair, reason in (
        (
            "echo 'memory-mebibytes: much' >> /etc/starling/c.yaml",
            "sed -i '/memory-mebibytes: much/d' /etc/starling/c.yaml",
            "whole number",
        ),
        (f"chmod 0 {identity}", f"chmod 600 {identity}", identity),
    ):
        c.run(f"systemctl stop starling@c && {fault} && systemctl start --no-block starling@c")
        c.wait("systemctl --quiet is-failed starling@c || [ $(systemctl show starling@c -p NRestarts --value) -ge 2 ]")
        said = expect(c, "starling setup --yes", reason, code=1)
        if "systemd" in said.lower():
            sys.exit(f"it blames systemd:\n{said}")
        c.run(repair)
        expect(c, "starling setup --yes", "Server c runs")
    print("a server that does not start says why")


def main() -> None:
    a, b, c, spare = start_machines(Path(sys.argv[1]), a=1, b=2, c=3, spare=4)
    for machine in (a, b, c, spare):
        machine.run("dpkg -i /root/starling_*.deb")
    set_up(a, b, c)
    check_restart(c)
    check_restore(b, spare)
    check_backup_place(spare)
    check_replacement(a, b, spare)
    check_reinstallation(c)
    check_reason(c)


main()
