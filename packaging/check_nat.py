"""Checks machines behind NAT, and machines that get other addresses.

    sudo python3 packaging/check_nat.py .build/package/starling_*.deb

Machines behind NAT reach each other only at their public addresses, and do not reach their own. See machines.py.
"""

import shutil
import sys
from pathlib import Path

from isolation import run
from machines import BEARER, NETWORK, WITH_TOKEN, Machine, expect, give_token, join_lines, start_machines

READ = f"starling tuple read notes '[null]' {WITH_TOKEN}"
WRITE = f"""starling tuple write notes '["kept"]' {WITH_TOKEN}"""


def readdress(machine: Machine, address: str) -> None:
    router = address.rpartition(".")[0] + ".254"
    machine.run(f"ip -4 address flush dev eth0 && ip address add {address}/24 dev eth0 && ip route replace default via {router}")
    machine.address = address


def forward(machine: Machine, public: str, action: str = "-A") -> None:
    link = f"to-{machine.name}"
    run("iptables", "-t", "nat", action, "PREROUTING", "!", "-i", link, "-d", public, "-j", "DNAT", "--to", machine.address)
    run("iptables", "-t", "nat", action, "POSTROUTING", "-s", machine.address, "-j", "SNAT", "--to", public)


def hide(machines: list[Machine]) -> None:
    """Gives machine N a private network, and the public address 203.0.113.N."""
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1", encoding="ascii")
    run("iptables", "-A", "FORWARD", "-m", "conntrack", "!", "--ctstate", "DNAT", "-j", "DROP")
    for number, machine in enumerate(machines, 1):
        run("ip", "link", "set", f"to-{machine.name}", "nomaster")
        run("ip", "address", "add", f"192.168.{number}.254/24", "dev", f"to-{machine.name}")
        readdress(machine, f"192.168.{number}.2")
        forward(machine, f"203.0.113.{number}")


def check_single(machine: Machine) -> None:
    machine.run(f"echo '127.0.1.1 {machine.name}' >> /etc/hosts")
    expect(machine, f"starling setup --yes --machines 3 --address {machine.name}", "means loopback", code=2)
    machine.run("starling setup --yes")
    give_token(machine)
    machine.run(WRITE)
    first = machine.address
    for address, is_rebooted in ((f"{NETWORK}.50", True), (first, True), ("10.0.9.51", False)):
        if is_rebooted:
            machine.run("systemctl stop starling@a")
        readdress(machine, address)
        machine.run("timeout 120 systemctl start starling@a")
        machine.wait(f"curl -s {BEARER} http://{address}:7480/v1/cluster | grep -q {address}:7460")
        expect(machine, READ, "kept")
    expect(machine, "starling setup --yes", f"http://{machine.address}:7480/")
    expect(machine, "cat /etc/starling/client.json", machine.address)
    readdress(machine, first)
    expect(machine, f"starling setup --yes --address {first}", "Server a runs")
    expect(machine, "starling cluster invite b", f"b@{first}:7460")
    machine.run("starling setup --reset --yes")
    print("a single server followed its machine to other addresses")


def set_up(a: Machine, b: Machine, c: Machine, spare: Machine) -> None:
    first = "starling setup --yes --machines 3 --address 203.0.113.1"
    expect(a, first, "--listen '*'", code=2)
    to_b, to_c = join_lines(expect(a, f"{first} --listen '*'", "Server a runs"))
    give_token(a, b, c, spare)
    a.run(WRITE)
    expect(b, to_b, "its setup was undone", code=5)
    b.run("! test -e /etc/starling/b.yaml && ! systemctl is-active starling@b")
    # Servers remember a request to join for ten seconds.
    a.wait("starling cluster members > /tmp/members && ! grep 192.168 /tmp/members")
    expect(b, f"{to_b} --address 203.0.113.2 --listen '*'", "b is a voter")
    expect(c, f"{to_c} --address 203.0.113.3 --listen {c.address}", "c is a voter")
    expect(c, "starling setup --yes", "up to date")
    expect(c, READ, "kept")
    print("three machines behind NAT formed a cluster; an attempt with a private address was undone")


def check_move(b: Machine, c: Machine) -> None:
    forward(c, "203.0.113.3", "-D")
    forward(c, "203.0.113.33")
    expect(c, "starling setup --yes --address 203.0.113.33", "Server c runs")
    c.wait("curl -sf http://127.0.0.1:7480/readyz")
    expect(b, "starling cluster members", "203.0.113.33:7440")
    print("a member got another public address")


def check_replacement(a: Machine, b: Machine, spare: Machine) -> None:
    a.kill()
    expect(b, "starling cluster remove a", "a is no longer a member")
    (line,) = join_lines(b.run("starling cluster invite a --address 203.0.113.4"))
    expect(spare, f"{line} --yes", "a is a voter")
    expect(spare, READ, "kept")
    print("another machine behind NAT replaced the first one")


def check_serve(b: Machine, spare: Machine) -> None:
    shutil.copyfile(b.root / "etc/starling/client.json", spare.root / "root/client.json")
    serve = "starling serve --name d --data /root/d --join 203.0.113.2:7460 --client-file /root/client.json --open"
    expect(spare, f"{serve} --peer 203.0.113.4:7441 --client '*:7461' --http '*:7481'", "--announce 203.0.113.4", code=1)
    spare.run(f"! test -e /root/d && systemd-run {serve} --announce 203.0.113.4:7441")
    expect(b, "starling cluster add d --yes --wait 90", "d is a voter")
    print("a server joined from behind NAT without setup")


def main() -> None:
    a, b, c, spare = machines = start_machines(Path(sys.argv[1]), a=1, b=2, c=3, spare=4)
    for machine in machines:
        machine.run("dpkg -i /root/starling_*.deb")
    check_single(spare)
    hide(machines)
    set_up(*machines)
    check_move(b, c)
    check_replacement(a, b, spare)
    check_serve(b, spare)


main()
