"""The site's name follows the living machines, in both ways of docs/administration/failover.md.

    sudo python3 packaging/check_failover.py .build/package/starling_*.deb [dns] [floating] [upgrade] [ipv6]

See machines.py and internet.py.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

from authority import NAME, common_serial, start_authority, wait_for_renewal
from earlier_releases import earlier_program
from engine import wait
from internet import Call, Internet, reconnect, records, silence, write
from machines import NETWORK, Machine, expect, give_token, join_lines, start_machines

# New connections must be normal this many seconds after a machine has fallen silent.
LIMIT = 15
FLOATING = f"{NETWORK}.100"
SITE = f"starling setup --yes --machines 3 --public-address https://{NAME} --acme --acme-server https://authority:14000/dir"
ZONE = f"/etc/starling/failover/zones/{NAME}"
WORKS = "Checked: the failover works."


def enter_records(internet: Internet, machine: Machine) -> None:
    """Enters the records that the check prints. Then it has to pass."""
    internet.enter(records(expect(machine, "starling failover check", "does not work yet", code=1)))
    machine.wait("starling failover check")


def enter_planned_records(internet: Internet, machine: Machine, setup: str) -> None:
    """With the records of an earlier part, `setup` would print only the changes."""
    internet.enter([])
    internet.enter(records(machine.run(f"{setup} --dry-run")))


def report(way: str, calls: list[Call]) -> None:
    failed = [call.began for call in calls if not call.is_normal]
    if not failed:
        sys.exit(f"{way}: no call noticed the silent machine, so nothing was measured")
    later = [call.seconds_to_connect for call in calls if call.began > max(failed)]
    if max(failed) > LIMIT or not later:
        sys.exit(f"{way}: calls are not normal after {LIMIT} s: {[call for call in calls if not call.is_normal]}")
    print(f"{way}: new connections of curl are normal after {max(failed):.1f} s; later ones took at most {max(later):.1f} s")


def open_site(machine: Machine) -> None:
    """The site serves visitors only once it has an admin."""
    machine.run("echo 'correct horse battery' | starling admin user create ada --role admin")


def check_silence(way: str, internet: Internet, silent: Machine, others: list[Machine]) -> None:
    open_site(silent)
    before = common_serial(internet.machine, [silent, *others])
    report(way, internet.visit_without(silent))
    wait_for_renewal(internet.machine, others, before)
    print(f"{way}: the certificate was renewed without {silent.name}")


def check_last_survivor(way: str, internet: Internet, silent: Machine, survivor: Machine) -> None:
    """Without a majority, no server can write. The survivor still serves readers."""
    calls = internet.visit_without(silent)
    survivor.run("! curl -skf https://localhost/health")
    # Resolvers need longer if two of three name servers are silent.
    if not all(call.status == "200" for call in calls[-8:]):
        sys.exit(f"{way}: visitors do not reach the last machine: {calls}")
    print(f"{way}: without a majority, visitors reach the last machine")


def reset(machines: list[Machine]) -> None:
    for machine in machines:
        machine.run("starling setup --reset --force --yes")
        machine.run("! test -e /etc/starling/failover && ! pgrep -f '^/usr/sbin/(gdnsd -c|keepalived .*starling)'")
        machine.run("! ls /etc/systemd/system/*.wants/ | grep starling")


# Health-checked DNS


def check_taken_port(machine: Machine) -> None:
    """The operator's own gdnsd is in the way at first. Afterwards, it runs beside Starling's."""
    machine.run("apt-get install -y gdnsd && systemctl restart gdnsd && mkdir -p /etc/gdnsd")
    expect(machine, f"{SITE} --dns-failover", f"port 53 of {machine.address} is in use", code=1)
    machine.run("! test -e /etc/starling/a.yaml")
    write(machine, "/etc/gdnsd/config", "options => { listen => 127.0.0.53 }\n")
    machine.run("systemctl restart gdnsd")


def set_up_dns(internet: Internet, a: Machine, b: Machine, c: Machine) -> None:
    internet.enter([])
    check_taken_port(b)
    # The operator learns the records only now, so the certificate comes later.
    said = expect(a, f"umask 077; {SITE} --dns-failover", "The certificate comes by itself")
    internet.enter(records(said))
    internet.machine.wait(f"curl -sf -m 5 --cacert /roots.pem https://{NAME}/livez")
    expect(a, "starling failover check", WORKS)
    to_b, to_c = join_lines(said)
    # A name of two labels is a registered domain, so its name servers need glue records.
    expect(b, to_b, f"  b.ns.{NAME}. A {b.address}")
    expect(c, to_c, "Server c runs")
    enter_records(internet, a)
    for machine in (a, b, c):
        internet.expect(f"@{machine.address} {NAME}", {a.address, b.address, c.address})
        machine.run(f"""echo '@ TXT "mine"' >> {ZONE}""")
    print("dns: three name servers, with a certificate")


def check_members(internet: Internet, a: Machine, b: Machine, c: Machine, d: Machine) -> None:
    """d replaces c, and then moves. The other machines follow by themselves."""
    a.wait("starling cluster remove c")
    d.run(join_lines(a.run("starling cluster invite d"))[0] + " --yes")
    for machine in (a, b, c, d):
        internet.expect(f"@{machine.address} {NAME} NS", {f"{name}.ns.{NAME}." for name in "abd"})
    expect(a, "starling failover check", f"remove this record: {NAME}. NS c.ns.{NAME}.", code=1)
    moved = f"{NETWORK}.5"
    a.run(f"starling cluster move d={moved}:7440")
    d.run(f"ip address add {moved}/24 dev eth0 && starling setup --yes --address {moved}")
    for address in (a.address, b.address, moved):
        internet.expect(f"@{address} {NAME}", {a.address, b.address, moved})
    enter_records(internet, a)
    print("dns: the name servers followed a replacement and a move")


def check_own_records(internet: Internet, machine: Machine) -> None:
    """The records have outlasted changes of the members. A mistake in them is named, and stops nothing."""
    internet.expect(f"@{machine.address} {NAME} TXT", {'"mine"'})
    machine.run(f"echo 'www A mistake' >> {ZONE}")
    expect(machine, "starling failover check", "gdnsd refuses the files", code=1)
    machine.wait('journalctl -u starling-dns-update | grep -q "gdnsd refuses"')
    internet.expect(f"@{machine.address} {NAME} TXT", {'"mine"'})
    machine.run(f"sed -i s/mistake/192.0.2.7/ {ZONE}")
    internet.expect(f"@{machine.address} www.{NAME}", {"192.0.2.7"})
    machine.run("apt-get remove -y starling && ! systemctl is-active starling-dns && dpkg -i /root/starling_*.deb")
    machine.run("systemctl is-active starling-dns && systemctl is-active starling-dns-update.timer")
    print("dns: the operator's records stayed")


def check_change_of_way(internet: Internet, machines: list[Machine]) -> None:
    for machine in machines:
        expect(machine, f"starling setup --yes --floating-address {FLOATING}", "will stop being a name server")
        machine.run("! systemctl is-active starling-dns starling-dns-update.timer")
    enter_records(internet, machines[0])
    for machine in machines:
        expect(machine, "starling setup --yes --no-failover", f"will give up the floating address {FLOATING}")
        machine.run(f"! ip address | grep -F {FLOATING}/")
    expect(machines[0], "starling setup --yes --dns-failover", "Do the same on the machines of b and d")
    internet.expect(f"@{machines[0].address} {NAME} TXT", {'"mine"'})
    print("an existing site changed the way, turned it off, and turned it on again")


def check_dns(internet: Internet, a: Machine, b: Machine, c: Machine, d: Machine) -> None:
    set_up_dns(internet, a, b, c)
    check_silence("dns", internet, a, [b, c])
    check_last_survivor("dns", internet, b, c)
    internet.expect(f"@{c.address} {NAME}", {c.address})
    reconnect(a)
    reconnect(b)
    check_members(internet, a, b, c, d)
    check_own_records(internet, a)
    check_change_of_way(internet, [a, b, d])
    reset([a, b, c, d])
    a.run(f"grep mine /etc/starling/a.before-*/failover/zones/{NAME} && ! systemctl is-enabled gdnsd")
    b.run("grep 127.0.0.53 /etc/gdnsd/config && systemctl is-active gdnsd && systemctl is-enabled gdnsd")


# A floating address


def holder(machines: list[Machine], address: str = FLOATING) -> Machine:
    """Waits until exactly one of the machines has the address."""
    for _ in range(120):
        holders = [machine for machine in machines if f" {address}/" in machine.run("ip address")]
        if len(holders) == 1:
            return holders[0]
        time.sleep(0.5)
    sys.exit(f"{[machine.name for machine in holders]} have the floating address")


def check_refusals(internet: Internet, machine: Machine) -> None:
    for address, reason in (
        ("192.0.2.10", "is in no network of this machine"),
        (machine.address, "is in use by server a"),
        (internet.machine.address, "is in use by another machine"),
    ):
        expect(machine, f"{SITE} --floating-address {address}", reason, code=2)
    machine.run("! test -e /etc/starling/a.yaml && ! test -e /etc/starling/failover")


def hears_all(machine: Machine) -> bool:
    return all(member["reachable"] for member in json.loads(machine.run("curl -skf https://localhost/v1/cluster"))["members"])


def check_floating(internet: Internet, a: Machine, b: Machine, c: Machine, _: Machine) -> None:
    machines = [a, b, c]
    check_refusals(internet, a)
    own = "vrrp_instance own {\n interface eth0\n virtual_router_id 51\n virtual_ipaddress {\n 10.0.0.51/32\n }\n}\n"
    b.run("apt-get install -y keepalived")
    write(b, "/etc/keepalived/keepalived.conf", own)
    b.run("systemctl restart keepalived")
    enter_planned_records(internet, a, f"{SITE} --floating-address {FLOATING}")
    for machine, line in zip((b, c), join_lines(expect(a, f"{SITE} --floating-address {FLOATING}", WORKS)), strict=True):
        expect(machine, line, WORKS)
    first = holder(machines)
    others = [machine for machine in machines if machine is not first]
    check_silence("floating", internet, first, others)
    second = holder(others)
    check_last_survivor("floating", internet, second, next(machine for machine in others if machine is not second))
    reconnect(first)
    reconnect(second)
    for machine in machines:
        # `/readyz` also succeeds at a server that is still cut off.
        machine.wait("curl -skf https://localhost/writez")
    # Writes need only the links to the leader. The link between the followers returns by itself, and a removal needs that, too.
    wait("each server hears the others", lambda: all(map(hears_all, machines)), 10)
    leaving = holder(machines)
    staying = [machine for machine in machines if machine is not leaving]
    staying[0].run(f"starling cluster remove {leaving.name}")
    holder(staying)
    leaving.wait(f"! ip address | grep -qF {FLOATING}/")
    print("floating: a removed server's machine gave the address up")
    reset(machines)
    b.run("systemctl is-active keepalived && ip address | grep -F 10.0.0.51/ && systemctl stop keepalived")


# Failovers that an earlier release has set up


def install_earlier_program(machine: Machine, program: Path) -> None:
    """Replaces the package's program by that of 0.2.0, and adds the libraries that it lacks there."""
    libraries = re.findall(r"=> (/\S+)", subprocess.check_output(["ldd", program], text=True))
    machine.run("rm /usr/bin/starling")
    shutil.copy(program, machine.root / "usr/bin/starling")
    for library in libraries:
        if machine.attempt(f"test -e {library}").returncode != 0:
            machine.run(f"mkdir -p {Path(library).parent}")
            shutil.copy(library, machine.root / os.path.realpath(Path(library).parent).lstrip("/") / Path(library).name)


def upgrade_from_earlier_release(internet: Internet, machines: list[Machine], program: Path, failover: str) -> None:
    """Sets the site up with the program of 0.2.0, and then installs the package over it."""
    for machine in machines:
        install_earlier_program(machine, program)
    first, *others = machines
    internet.enter(records(first.run(f"{SITE} {failover} --dry-run")))
    for machine, line in zip(others, join_lines(first.run(f"{SITE} {failover}")), strict=True):
        machine.run(line)
    # Without an account or a token, the upgrade would stop at the first server.
    give_token(first)
    for machine in machines:
        machine.run("grep -rq /readyz /etc/starling/failover && dpkg -i /root/starling_*.deb")
    for machine in machines:
        machine.wait("curl -skf https://localhost/writez")


def cut_off(machine: Machine) -> None:
    """Cuts the server off from the other servers. Visitors, health checks and VRRP still reach it."""
    machine.run("ip rule add ipproto 6 sport 7440 blackhole && ip rule add ipproto 6 dport 7440 blackhole")
    machine.wait("! curl -skf https://localhost/health && curl -skf https://localhost/readyz")


def check_upgrade(internet: Internet, a: Machine, b: Machine, c: Machine, _: Machine) -> None:
    if not (program := earlier_program("13764c83", "check_failover upgrade")):
        return
    machines = [a, b, c]
    heal = "ip rule del ipproto 6 sport 7440 blackhole && ip rule del ipproto 6 dport 7440 blackhole"
    upgrade_from_earlier_release(internet, machines, program, f"--floating-address {FLOATING}")
    cut_off(lonely := holder(machines))
    lonely.wait(f"! ip address | grep -qF {FLOATING}/")
    holder([machine for machine in machines if machine is not lonely])
    lonely.run(heal)
    reset(machines)
    print("upgrade: the floating address of 0.2.0 leaves a server that is cut off")
    upgrade_from_earlier_release(internet, machines, program, "--dns-failover")
    internet.expect(f"@{a.address} {NAME}", {a.address, b.address, c.address})
    cut_off(c)
    internet.expect(f"@{a.address} {NAME}", {a.address, b.address})
    c.run(heal)
    reset(machines)
    print("upgrade: the name servers of 0.2.0 drop a server that is cut off")


# IPv6


def check_ipv6(internet: Internet, a: Machine, b: Machine, c: Machine, _: Machine) -> None:
    addresses = {machine: f"2001:db8::{number}" for number, machine in enumerate((a, b, c, internet.machine), start=1)}
    for machine, address in addresses.items():
        machine.run(f"ip address add {address}/64 dev eth0 nodad")
    floating = "2001:db8::100"
    expect(a, f"{SITE} --floating-address {addresses[internet.machine]}", "is in use by another machine", code=2)
    setup = f"{SITE} --address {addresses[a]} --dns-failover"
    enter_planned_records(internet, a, setup)
    for machine, line in zip((b, c), join_lines(expect(a, setup, WORKS)), strict=True):
        expect(machine, f"{line} --address {machine.address}", "IPv4 for all servers or IPv6 for all", code=2)
        # The machine chooses its address in the network of the member that invites it.
        expect(machine, line, f"AAAA {addresses[machine]}")
    enter_records(internet, a)
    open_site(a)
    silence(c)
    internet.expect(f"{NAME} AAAA", {addresses[a], addresses[b]})
    reconnect(c)
    for machine in (a, b, c):
        machine.run(f"starling setup --yes --floating-address {floating}")
    enter_records(internet, a)
    report("ipv6, floating", internet.visit_without(silent := holder([a, b, c], floating)))
    reconnect(silent)
    reset([a, b, c])


def main() -> None:
    parts = {"dns": check_dns, "floating": check_floating, "upgrade": check_upgrade, "ipv6": check_ipv6}
    if len(sys.argv) < 2 or not set(sys.argv[2:]) <= set(parts):
        sys.exit(__doc__)
    world, *machines = start_machines(Path(sys.argv[1]), world=9, a=1, b=2, c=3, d=4)
    # The four certificates that servers order in a row must outlast the longest part.
    start_authority(world, machines, lifetime=300)
    internet = Internet(world, machines)
    for machine in machines:
        machine.run("dpkg -i /root/starling_*.deb")
    for part in sys.argv[2:] or parts:
        parts[part](internet, *machines)


main()
