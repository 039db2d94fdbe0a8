"""From nothing to a site with accounts on three machines, as docs/administration/install.md says it; then an upgrade under load.

    sudo python3 packaging/check_setup.py .build/package/starling_*.deb

Debian's pebble is the certificate authority. Everything happens in namespaces: see machines.py.
"""

import json
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from authority import NAME, common_serial, start_authority, wait_for_renewal
from machines import Machine, expect, start_machines

# Asks one server without a pause, until a file exists: over new connections, over one that stays open, and by writes.
LOAD = """
import http.client, json, os, ssl, sys, threading, time
address, token, last = sys.argv[1:]
headers = {"Host": "starling.example", "Content-Type": "application/json", "Authorization": f"Bearer {token}"}
context = ssl.create_default_context(cafile="/roots.pem")
context.check_hostname = False
answers, longest, failures = 0, 0.0, []
def ask(method, path, body, keeps):
    global answers, longest
    connection = None
    while not os.path.exists(last):
        began, way = time.monotonic(), "an open" if connection else "a new"
        try:
            if connection is None:
                connection = http.client.HTTPSConnection(address, 443, timeout=60, context=context)
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            response.read()
            if response.status not in (200, 201):
                failures.append(f"{method} {path}: {response.status}")
            if response.will_close or not keeps:
                connection.close()
                connection = None
        except Exception as error:
            failures.append(f"{method} {path} over {way} connection, after {time.monotonic() - began:.1f} s: {error!r}")
            connection = None
        answers, longest = answers + 1, max(longest, time.monotonic() - began)
        time.sleep(0.005)
write = json.dumps({"tuple": ["load", 1]})
threads = [threading.Thread(target=ask, args=words) for words in (
    ("GET", "/about", None, False), ("GET", "/about", None, True), ("POST", "/v1/spaces/load/tuples", write, False),
    ("POST", "/v1/spaces/load/tuples", write, True))]
for thread in threads: thread.start()
while answers < 100: time.sleep(0.01)
print("begun", flush=True)
for thread in threads: thread.join()
print(json.dumps({"answers": answers, "longest": longest, "failures": failures[:5], "failed": len(failures)}))
"""


class Stopwatch:
    def __init__(self) -> None:
        self.began = self.latest = time.monotonic()

    def note(self, step: str) -> None:
        """Prints the duration of the step that has just ended."""
        now = time.monotonic()
        print(f"  {now - self.latest:5.1f} s  {step}", flush=True)
        self.latest = now


def set_up(authority: Machine, machines: list[Machine]) -> None:
    """Runs the manual's commands word for word, except for the authority's address."""
    watch = Stopwatch()
    for machine in machines:
        machine.run("cd /root && apt install -y ./starling_*.deb")
    watch.note("the package on three machines, one after another")
    first = machines[0].run(
        f"starling setup --yes --machines {len(machines)} --public-address https://{NAME} --acme "
        "--acme-server https://authority:14000/dir 2>&1"
    )
    watch.note("the first server")
    lines = re.findall(r"sudo (starling setup --join .*)", first)
    if len(lines) != len(machines) - 1:
        sys.exit(f"it printed {len(lines)} lines for further machines:\n{first}")
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda machine, line: machine.run(f"{line} 2>&1"), machines[1:], lines))
    watch.note("the other two servers")
    # The name has all three addresses, so the servers order their certificate only now.
    for machine in machines:
        authority.wait(f"curl -sf --cacert /roots.pem --resolve {NAME}:443:{machine.address} https://{NAME}/livez")
    watch.note("the certificate")
    link = re.search(rf"https://{NAME}/setup\?secret=(\S+)", first)
    if not link:
        sys.exit(f"it printed no way to the first account:\n{first}")
    check_strangers(authority, machines)
    create_accounts(authority, machines, link[1])
    watch.note("an admin's account, and one by invitation")
    print(f"three machines from nothing to https://{NAME}/ with accounts in {watch.latest - watch.began:.0f} s", flush=True)


def check_strangers(stranger: Machine, machines: list[Machine]) -> None:
    """No server accepts a stranger's write before the site has an admin."""
    for machine in machines:
        curl = f"curl -s --cacert /roots.pem --resolve {NAME}:443:{machine.address}"
        expect(stranger, f"""{curl} --json '{{"tuple": [1]}}' https://{NAME}/v1/spaces/notes/tuples""", "awaits-admin")
        write = f"starling tuple write notes '[1]' --client-file /etc/starling/client.json --servers {machine.address}:7460"
        expect(machine, f"! runuser -u nobody -- env STARLING_REQUEST_TIMEOUT=2 {write}", "first account")


def create_accounts(authority: Machine, machines: list[Machine], secret: str) -> None:
    """Creates each account at a different server, with the pages' forms."""
    sign_up(authority, machines[0], "setup", "ada", f"secret={secret}")
    invitation = machines[1].run("starling admin invite").strip()
    sign_up(authority, machines[2], "signup", "bob", f"invitation={invitation}")
    users = machines[0].run("starling admin user list")
    if "ada" not in users or "bob" not in users:
        sys.exit(f"the accounts are not there:\n{users}")


def sign_up(browser: Machine, server: Machine, page: str, name: str, permission: str) -> None:
    said = browser.run(
        f"curl -s --cacert /roots.pem --resolve {NAME}:443:{server.address} -d name={name} -d 'password=correct horse battery' "
        f"--data-urlencode '{permission}' https://{NAME}/{page} -w '\n%{{http_code}}'"
    )
    if not said.endswith("\n303"):
        sys.exit(f"{server.name}: {name} gets no account:\n{said}")


def check_pages(authority: Machine, machines: list[Machine]) -> None:
    authority.run("curl -skf https://localhost:15000/roots/0 -o /roots.pem")
    for machine in machines:
        there = f"--resolve {NAME}:443:{machine.address} --resolve {NAME}:80:{machine.address}"
        authority.run(f"curl -sf --cacert /roots.pem {there} https://{NAME}/about -o /dev/null")
        led = authority.run(f"curl -s {there} http://{NAME}/about -o /dev/null -w '%{{redirect_url}}'")
        if led != f"https://{NAME}/about":
            sys.exit(f"{machine.name}: port 80 leads to {led!r}")
    members = json.loads(machines[0].run("starling cluster members --json"))["members"]
    if sum(member["voter"] for member in members) != len(machines):
        sys.exit(f"not all vote: {members}")


def check_renewal(authority: Machine, machines: list[Machine]) -> None:
    """The last server is off meanwhile, and gets the new certificate when it is back."""
    before = common_serial(authority, machines)
    machines[-1].run("systemctl stop starling@c")
    wait_for_renewal(authority, machines[:-1], before)
    machines[-1].run("systemctl start starling@c")
    common_serial(authority, machines)
    print("one server renewed the certificate, and all use it")


def check_repetition(machine: Machine, only: str) -> None:
    """Repeating setup works while the name resolves to another machine, and does not announce a certificate that it already has."""
    machine.run(f"sed '/ {NAME}$/d' /etc/hosts > /hosts && echo '{only} {NAME}' >> /hosts && cat /hosts > /etc/hosts")
    said = machine.run("starling setup --yes 2>&1")
    if "getting" in said or "Server b runs" not in said:
        sys.exit(f"a repeated setup says:\n{said}")


def check_upgrade(authority: Machine, machine: Machine) -> None:
    token = machine.run("starling admin token create --user ada --role admin").strip()
    (authority.root / "load.py").write_text(LOAD, encoding="utf-8")
    load = authority.start(f"python3 /load.py {machine.address} {token} /{machine.name}-is-upgraded")
    if load.stdout:
        # Its first line says that the requests have begun.
        load.stdout.readline()
    began = time.monotonic()
    upgrade = machine.run("dpkg -i /root/starling_*.deb 2>&1")
    lasted = time.monotonic() - began
    (authority.root / f"{machine.name}-is-upgraded").touch()
    said, _ = load.communicate()
    result = json.loads(said)
    print(
        f"an upgrade of {lasted:.1f} s under load: {result['answers']} requests, {result['failed']} failed, "
        f"the longest took {result['longest']:.1f} s"
    )
    if result["failed"]:
        sys.exit(f"requests failed during an upgrade: {result['failures']}")
    if lasted > 60:
        sys.exit(f"the upgrade of {machine.name} took more than 60 s:\n{upgrade}")


def check_removal(machine: Machine) -> None:
    machine.run("apt-get purge -y starling")
    machine.run("test -e /etc/starling/c.yaml && test -d /var/lib/starling/c && test -d /var/backups/starling && ! pgrep -x starling")
    machine.run("dpkg -i /root/starling_*.deb && starling setup --yes")
    # Setup may have asked another server. This one hears of the leader a moment after its start.
    machine.wait("starling cluster status")
    print("purged, it left settings and data; installed again, the server goes on")


def check_lost_data(machine: Machine) -> None:
    """Checks a start without data. The first server must not create a new, empty cluster under the old name."""
    machine.run("systemctl stop starling@a && rm -rf /var/lib/starling/a && systemctl start --no-block starling@a")
    machine.wait("[ $(systemctl show starling@a -p NRestarts --value) -ge 2 ]")
    machine.run("! curl -skf https://localhost/livez")
    print("the first server does not begin anew without its data")


def main() -> None:
    authority, *machines = start_machines(Path(sys.argv[1]), authority=9, a=1, b=2, c=3)
    # The authority contacts the first server, whichever server orders the certificate.
    authority.run(f"echo '10.0.0.1 {NAME}' >> /etc/hosts")
    start_authority(authority, machines)
    hosts = "".join(f"{each.address} {NAME}\n" for each in machines)
    for machine in machines:
        machine.run(f"printf '{hosts}' >> /etc/hosts")
    set_up(authority, machines)
    check_pages(authority, machines)
    check_renewal(authority, machines)
    for machine in (machines[1], machines[0]):
        check_upgrade(authority, machine)
    check_repetition(machines[1], machines[0].address)
    check_removal(machines[2])
    check_lost_data(machines[0])


main()
