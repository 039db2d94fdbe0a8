"""The world around the servers of machines.py: the zone above the site's name, a resolver, and a visitor."""

import re
import sys
import time
from dataclasses import dataclass

from authority import NAME
from isolation import run
from machines import Machine

PARENT_ZONE = "$TTL 1\n@ SOA registry hostmaster 1 7200 1800 259200 1\n@ NS registry\nregistry A {registry}\n"
RESOLVER = """server:
  interface: {address}
  access-control: {address}/24 allow
  module-config: iterator
  local-zone: . refuse
  local-zone: {zone}. transparent
stub-zone:
  name: {zone}.
  stub-addr: {registry}
"""

# A call is normal if it gets the page, and has found the name and connected within this time, in seconds.
NORMAL = 2.0
# For how long the visitor calls after a machine has fallen silent, in seconds.
WATCH = 25
# Each call is a new process, four times a second. A call that hangs does not delay the others.
CALLS = """
end=$((SECONDS + {watch}))
while ((SECONDS < end)); do
    curl -s -m 12 --cacert /roots.pem -o /dev/null -w "$EPOCHREALTIME %{{http_code}} %{{time_connect}}\\n" https://{name}/about &
    sleep 0.25
done
wait
"""


@dataclass(frozen=True)
class Call:
    # Seconds after the machine fell silent.
    began: float
    status: str
    seconds_to_connect: float

    @property
    def is_normal(self) -> bool:
        return self.status == "200" and self.seconds_to_connect < NORMAL


class Internet:
    """One machine plays all parts."""

    def __init__(self, machine: Machine, servers: list[Machine], zone: str = "example") -> None:
        """`zone` is the zone above the site's name."""
        self.machine = machine
        self.zone = zone
        self.registry = machine.address.rpartition(".")[0] + ".8"
        machine.run(f"ip address add {self.registry}/24 dev eth0 && mkdir -p /etc/gdnsd/zones /etc/unbound")
        write(machine, "/etc/gdnsd/config", f"options => {{ listen => {self.registry} }}\n")
        self.write_zone([])
        # Debian's configuration needs the root's keys. Without them, unbound fails until systemd refuses to start it.
        write(machine, "/etc/unbound/unbound.conf", RESOLVER.format(address=machine.address, registry=self.registry, zone=zone))
        machine.run("apt-get install -y -o Dpkg::Options::=--force-confold gdnsd unbound bind9-dnsutils")
        machine.run("systemctl start gdnsd unbound")
        for each in (machine, *servers):
            write(each, "/etc/resolv.conf", f"nameserver {machine.address}\n")
        # Behind a router, a dead machine causes no errors. Here a failed ARP request would end connections early.
        for server in servers:
            machine.run(f"{permanent_neighbor(server)} dev eth0")

    def write_zone(self, records: list[str]) -> None:
        text = PARENT_ZONE.format(registry=self.registry) + "$TTL 3600\n" + "".join(f"{each}\n" for each in records)
        write(self.machine, f"/etc/gdnsd/zones/{self.zone}", text)

    def enter(self, records: list[str]) -> None:
        """Replaces the site's records in the zone above it, and skips the time that resolvers would need to notice."""
        self.write_zone(records)
        self.machine.run("gdnsdctl reload-zones")
        self.restart_resolver()

    def restart_resolver(self) -> None:
        # Emptying the cache is not enough: queries in flight would put the old records back.
        self.machine.run("systemctl reset-failed unbound && systemctl restart unbound")

    def ask(self, question: str) -> set[str]:
        return set(self.machine.attempt(f"dig +short +time=2 +tries=1 {question}").stdout.splitlines())

    def expect(self, question: str, answer: set[str]) -> None:
        """Waits for this answer, for up to a minute."""
        deadline = time.monotonic() + 60
        while (found := self.ask(question)) != answer:
            if time.monotonic() > deadline:
                sys.exit(f"the answer to `dig {question}` is {found}, and not {answer}")
            time.sleep(0.5)

    def visit_without(self, server: Machine) -> list[Call]:
        """Silences a machine, and calls the site meanwhile."""
        self.machine.wait(f"curl -sf -m 5 --cacert /roots.pem -o /dev/null https://{NAME}/about")
        silence(server)
        silent = time.time()
        lines = self.machine.run(CALLS.format(watch=WATCH, name=NAME)).splitlines()
        calls = [Call(float(began) - silent, status, float(seconds)) for began, status, seconds in map(str.split, lines)]
        # The lines come in the order in which the calls ended.
        return sorted(calls, key=lambda call: call.began)


def records(said: str) -> list[str]:
    """The DNS records that a command asks for."""
    return re.findall(r"^  (\S+\. (?:NS|A|AAAA) \S+)$", said, re.MULTILINE)


def changes(said: str) -> list[str]:
    """The DNS records that a command asks to remove or to add, each with its sign."""
    return re.findall(r"^  ([-+] \S+\. (?:NS|A|AAAA) \S+)$", said, re.MULTILINE)


def permanent_neighbor(machine: Machine) -> str:
    """The command that saves others from asking for the machine's hardware address. It still needs their device."""
    return f"ip neighbor replace {machine.address} lladdr {machine.run('cat /sys/class/net/eth0/address').strip()} nud permanent"


def write(machine: Machine, path: str, text: str) -> None:
    (machine.root / path.lstrip("/")).write_text(text, encoding="utf-8")


def silence(machine: Machine) -> None:
    """Drops all packets to and from the machine. Its link stays up, so it notices nothing."""
    run("ip", "link", "set", f"to-{machine.name}", "nomaster")


def reconnect(machine: Machine) -> None:
    run("ip", "link", "set", f"to-{machine.name}", "master", "bridge")
