"""Follows docs/administration/three-machines.md with its defaults, from nothing to three machines, and through the loss of one and of all.

    sudo python3 packaging/check_three_machines.py .build/package/starling_*.deb page|upgrade|renewal

`upgrade` begins with a site of 0.5.0 that has one address record. `renewal` has three plain records, one of them dead.
See machines.py, internet.py and visits.py. Pebble answers under Let's Encrypt's name.
"""

import html
import json
import re
import shutil
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from authority import LIFETIME, orders, start_authority
from contents import install
from earlier_releases import earlier_program, make_earlier_package
from engine import wait
from internet import Internet, changes, reconnect, records, silence, write
from isolation import SCRATCH, run
from machines import PUBLIC_NETWORK, Machine, expect, join_lines, require, start_machines
from terminal import Dialogue, at_terminal
from visitor import ADMIN, PASSWORD, Visitor
from visits import Clients, print_head, print_requests, use_internet

PAGE = Path("docs/administration/three-machines.md")
ZONE, NAME = "example.org", "social.example.org"
MOST_WORDS, MOST_COMMANDS = 1000, 6
# The name, the certificate, the failover, and the confirmation.
MOST_QUESTIONS = 4
# All requests must be answered that begin this many seconds after a machine has fallen silent.
LIMIT = 20
PROMISE = "One of them can fail"
RELEASE = "d852b4b5"
# The machines have no mail server, so each site with an account lists this problem.
UNREACHABLE = "admin-unreachable"
BACKUPS = "/mnt/backup/starling"
LAST_POST = "the last post before the loss"


class Manual:
    """The page's code blocks, in their order."""

    def __init__(self) -> None:
        self.text = PAGE.read_text(encoding="utf-8")
        self.first, self.further, (self.replace,) = self.blocks("sh")
        self.records, self.healthy, self.changes = self.blocks("text")
        restoring = PAGE.with_name("backup.md").read_text(encoding="utf-8")
        self.restore = re.findall(rf"`(sudo starling setup --backups {BACKUPS})`", restoring)[0]

    def blocks(self, language: str) -> list[list[str]]:
        found = re.findall(rf"```{language}\b.*?\n(.*?)\n *```", self.text, re.DOTALL)
        return [[line.strip() for line in block.splitlines()] for block in found]

    def check_size(self) -> None:
        words, commands = len(self.text.split()), len(self.first) + 2 * len(self.further)
        require(words <= MOST_WORDS and commands <= MOST_COMMANDS, f"{PAGE} has {words} words, and needs {commands} commands")
        print(f"the page has {words} words, and three machines need {commands} commands")


@dataclass
class Site:
    internet: Internet
    # The machine of each server, by the server's name.
    members: dict[str, Machine] = field(default_factory=dict)
    # The records at the DNS provider.
    entered: list[str] = field(default_factory=list)
    admin: Visitor = field(default_factory=lambda: Visitor(NAME, "https"))

    def enter(self, new: list[str]) -> None:
        self.entered += [record for record in new if record not in self.entered]
        self.internet.enter(self.entered)

    def change(self, lines: list[str]) -> None:
        """Removes the records with -, which must exist, and adds those with +."""
        for line in lines:
            if line.startswith("-"):
                require(line[2:] in self.entered, f"{line[2:]} is to be removed, but the DNS has {self.entered}")
                self.entered.remove(line[2:])
        self.enter([line[2:] for line in lines if line.startswith("+")])

    def problems(self, at: str = "a") -> list[dict[str, Any]]:
        said = self.members[at].attempt("starling cluster status --json")
        require(said.stdout.startswith("{"), f"`cluster status` at {at} says: {said.stdout}{said.stderr}")
        return [each for each in json.loads(said.stdout).get("site_problems", []) if each["kind"] != UNREACHABLE]

    def wait(self, state: str, condition: Callable[[], object], seconds: float = 90, at: str = "a") -> None:
        """Like `engine.wait`, but shows the site's own view after a failure."""
        try:
            wait(state, condition, seconds)
        except SystemExit:
            print(self.members[at].attempt("starling cluster status 2>&1; journalctl -n 40 -o cat -u 'starling*'").stdout)
            raise

    def wait_for_problem(self, kind: str, *lines: str, at: str = "a") -> None:
        """The problem's command must have exactly these lines, if there are any. Admins must see it on both pages, and no promise."""

        def found() -> list[dict[str, Any]]:
            listed = [each for each in self.problems(at) if each["kind"] == kind]
            return [each for each in listed if not lines or sorted(each.get("command", "").splitlines()) == sorted(lines)]

        self.wait(f"{at} lists the problem {kind} {lines}", found, at=at)
        title = found()[0]["title"]
        expect(self.members[at], "starling cluster status --check", title, code=1)
        self.wait(f"/admin shows {title!r}", lambda: title in self.text("/admin"), at=at)
        self.wait(f"/cluster shows {title!r} {lines}", lambda: all(each in self.text("/cluster") for each in (title, *lines)), at=at)
        require(PROMISE not in self.admin.browser.page.text, f"/cluster promises too much: {self.admin.browser.page.text}")

    def text(self, path: str) -> str:
        return self.admin.browser.page.text if self.admin.request(path)[0] == 200 else ""

    def wait_until_healthy(self, manual: Manual) -> None:
        self.wait("no server lists a problem", lambda: not any(map(self.problems, self.members)))
        self.wait(f"/cluster says {manual.healthy}", lambda: all(line in self.text("/cluster") for line in manual.healthy))
        self.expect_announced(*self.members.values())

    def expect_announced(self, *machines: Machine) -> None:
        self.internet.expect(NAME, {machine.address for machine in machines})

    def check_client_files(self) -> None:
        wanted = {machine.address for machine in self.members.values()}
        self.wait(f"each client.json lists {wanted}", lambda: all(known_addresses(each) == wanted for each in self.members.values()), 30)

    def wait_for_certificate(self) -> None:
        visit = f"curl -s -m 5 --cacert /roots.pem -o /dev/null https://{NAME}/livez"
        self.wait("the site has a certificate", lambda: self.internet.machine.attempt(visit).returncode == 0, 60)

    def require_orders(self, count: int) -> None:
        ordered, issued = orders(self.internet.machine)
        require(ordered == issued == count, f"the authority has seen {ordered} orders and issued {issued} certificates, and not {count}")


def known_addresses(machine: Machine) -> set[str]:
    return set(re.findall(r"([\d.]+):7460", machine.run("cat /etc/starling/client.json")))


def firewall(machine: Machine, rule: str) -> None:
    run("nsenter", f"--target={machine.pid}", "--net", "iptables", *rule.split())


def start_world(package: Path, lifetime: int, **numbers: int) -> tuple[Site, list[Machine]]:
    """The machines' firewalls open only the ports that the page names."""
    world, *machines = start_machines(package, PUBLIC_NETWORK, world=99, **numbers)
    start_authority(world, machines, lifetime)
    internet = Internet(world, machines, ZONE)
    use_internet(internet, machines)
    for machine in machines:
        # Debian's installer does this, and sudo complains without it.
        machine.run(f"echo '127.0.1.1 {machine.name}' >> /etc/hosts")
        for rule in (
            "-m conntrack --ctstate ESTABLISHED,RELATED",
            "-p tcp -m multiport --dports 53,80,443",
            "-p udp --dport 53",
            f"-p tcp -m multiport --dports 7440,7460 -s {','.join(each.address for each in machines)}",
        ):
            firewall(machine, f"-A INPUT {rule} -j ACCEPT")
        firewall(machine, "-A INPUT -i eth0 -j DROP")
    return Site(internet), machines


# The page


def type_in(machine: Machine, command: str, **answers: str) -> Dialogue:
    """Shows the dialogue, so that the check's log can be read as an operator would."""
    dialogue = at_terminal(machine, command, answers)
    print(f"{machine.name}$ {command}\n{dialogue.text}", flush=True)
    require("\\u00" not in dialogue.text, "the output has an escaped control character")
    return dialogue


def set_up_first(manual: Manual, site: Site, machine: Machine) -> list[str]:
    """Steps 1 and 2. Returns the lines for the other machines."""
    installation, setup = manual.first
    at_terminal(machine, installation)
    dialogue = type_in(machine, setup, name=NAME)
    site.members["a"] = machine
    require(len(dialogue.questions) <= MOST_QUESTIONS, f"setup asks {dialogue.questions}")
    require(records(dialogue.text) == manual.records, f"setup asks for {records(dialogue.text)}, and the page for {manual.records}")
    # A restart used to waste an order.
    machine.run("systemctl restart starling@a")
    site.wait("the missing records are listed", lambda: any(each["kind"] == "dns-records" for each in site.problems()))
    site.require_orders(0)
    began = time.monotonic()
    site.enter(records(dialogue.text))
    site.wait_for_certificate()
    print(f"setup asked {len(dialogue.questions)} questions; the certificate came {time.monotonic() - began:.0f} s after the records")
    site.require_orders(1)
    (link,) = re.findall(rf"https://{NAME}(/setup\?secret=\S+)", dialogue.text)
    site.admin.submit(link, "/setup", name=ADMIN, password=PASSWORD)
    site.wait("one server's only problem is its backups' disk", lambda: [each["kind"] for each in site.problems()] == ["backup-same-disk"])
    require(dialogue.text.split()[-1] == f"https://{NAME}/admin/mail", "setup does not end with the link that turns mail on")
    site.admin.page("/admin/mail")
    site.wait("/cluster says that nobody would be told", lambda: "No admin can be reached" in site.text("/cluster"))
    said = site.text("/cluster")
    require("Add a machine" in said and PROMISE not in said, f"with one server, /cluster says: {said}")
    return join_lines(dialogue.text)


def join(manual: Manual, site: Site, machine: Machine, line: str) -> str:
    """Step 3. Returns the output of `setup`."""
    installation, example = manual.further
    shape = re.sub(r"\w+@\S+", "INVITATION", f"sudo {line}")
    require(shape == re.sub(r"\w+@\S+", "INVITATION", example), f"the page shows `{example}`, but the line is `{line}`")
    at_terminal(machine, installation)
    dialogue = type_in(machine, f"sudo {line}")
    require(not dialogue.questions, f"joining asks {dialogue.questions}")
    require(f"- {NAME}. NS" not in dialogue.text, "the new machine asks to remove a name server")
    site.members[re.findall(r"(\w+)@", line)[0]] = machine
    return dialogue.text


def add(manual: Manual, site: Site, machine: Machine, line: str) -> None:
    wanted = records(join(manual, site, machine, line))
    require(len(wanted) == 2, f"{machine.name} asks for {wanted}, and not for two more records")
    site.wait_for_problem("dns-records", *(f"+ {record}" for record in wanted))
    site.enter(wanted)


def check_silences(manual: Manual, site: Site) -> None:
    clients = Clients(f"https://{NAME}/about", site.internet.machine.run("cat /roots.pem"))
    lost = []
    print_head()
    for name, machine in site.members.items():
        # A resolver avoids a silent name server for up to 15 minutes. Each round begins without that memory.
        site.internet.restart_resolver()
        visits = clients.visit_without(machine)
        for client, requests in visits.items():
            print_requests(name, client, requests)
            require(any(each.began >= LIMIT for each in requests), f"{client} made no request after {LIMIT} s")
            lost += [f"{client} without {name}: {each}" for each in requests if each.began >= LIMIT and not each.is_answered]
        require(not all(each.is_normal for each in visits["curl"]), f"curl did not notice the silence of {name}, so nothing was measured")
        site.expect_announced(*(each for each in site.members.values() if each is not machine))
        reconnect(machine)
        site.wait_until_healthy(manual)
    require(not lost, "\n".join(["these requests were not answered:", *lost]))


def check_closed_port(manual: Manual, site: Site) -> None:
    """Like a provider's firewall, the rule lets the machine reach its own port."""
    a, b, c = site.members.values()
    rule = "INPUT -i eth0 -p tcp --dport 443 -j DROP"
    firewall(c, f"-I {rule}")
    began = time.monotonic()
    for machine in (a, b, c):
        site.internet.expect(f"@{machine.address} {NAME}", {a.address, b.address})
    print(f"no name server announces c {time.monotonic() - began:.0f} s after its port 443 was closed")
    site.expect_announced(a, b)
    site.wait_for_problem("port-closed")
    listed = [(each["kind"], each["servers"]) for each in site.problems("c")]
    require(listed == [("port-closed", ["c"])], f"with its port closed, c lists {listed}")
    expect(a, "starling failover check", "does not work yet", code=1)
    firewall(c, f"-D {rule}")
    site.wait_until_healthy(manual)


def kill_b(site: Site) -> None:
    silence(site.members["b"])
    site.members["b"].kill()
    site.expect_announced(site.members["a"], site.members["c"])
    site.wait("/cluster offers to replace b", lambda: "Replace b" in site.text("/cluster"))


def replace_b(manual: Manual, site: Site, machine: Machine, advice: str) -> None:
    """Pastes the advice's line on the new machine, and changes the record that came with it."""
    (line,), (record,) = join_lines(advice), re.findall(r"\S+\. A NEW-ADDRESS", advice)
    (former,) = [each for each in site.entered if each.endswith(f" A {site.members['b'].address}")]
    record = record.replace("NEW-ADDRESS", machine.address)
    require(record.split()[0] == former.split()[0], f"{record} does not replace {former}")
    wanted = [f"- {former}", f"+ {record}"]
    require(changes(join(manual, site, machine, line)) == wanted, f"the new machine does not ask for exactly {wanted}")
    site.wait_for_problem("dns-records", *wanted)
    site.change(wanted)
    site.wait_until_healthy(manual)
    site.check_client_files()
    site.internet.machine.run(f"curl -sf --cacert /roots.pem --resolve {NAME}:443:{machine.address} https://{NAME}/about")


def press(site: Site, label: str) -> str:
    """Presses a button of the page Servers, and gives the password if the site asks for it. Returns the line and the records."""
    browser = site.admin.browser
    browser.open("/cluster")
    browser.press(label)
    require("--join" not in browser.page.text, f"{label} shows a line without asking")
    form = browser.page.form(browser.path.partition("?")[0])
    browser.follow(browser.submit(form))
    if browser.path == "/confirm":
        form = browser.page.form(form.action)
        form.fill(password=PASSWORD)
        browser.follow(browser.submit(form))
    return html.unescape(
        re.sub("<[^>]*>", "", "\n".join(re.findall(r"<(?:pre|textarea).*?</(?:pre|textarea)>", browser.page.html, re.DOTALL)))
    )


def check_previews(site: Site, machine: Machine, wanted: list[str], survivor: Machine | None) -> None:
    """The old NS records are recognized with each choice of a failover, and without one."""
    preview = f"starling setup --dry-run --public-address {NAME} --acme"
    said = expect(machine, preview, "will run gdnsd")
    require(sorted(changes(said)) == sorted(wanted), f"a new machine does not ask for exactly {wanted}:\n{said}")
    require(
        re.findall(r"still answers for the name at ([\d.]+)", said) == ([survivor.address] if survivor else []),
        f"a new machine is wrong about the old ones:\n{said}",
    )
    said = expect(machine, f"{preview} --no-failover", "They hide its address records, so they must go.")
    wanted = [*(f"- {record}" for record in site.entered), f"+ {address_record(machine)}"]
    require(sorted(changes(said)) == sorted(wanted), f"without a failover, a new machine does not ask for exactly {wanted}:\n{said}")


def lose_all(manual: Manual, site: Site, machine: Machine) -> list[str]:
    """Only a copy of the backups remains, on the new machine. Returns the changes of records that this machine must ask for."""
    site.admin.post(LAST_POST)
    site.wait("the last post is shown", lambda: LAST_POST in site.text("/"))
    # A restore may lose a few seconds.
    time.sleep(10)
    first, *others = site.members.values()
    shutil.copytree(first.root / "var/backups/starling", machine.root / BACKUPS.lstrip("/"))
    kept = manual.records[0]
    wanted = [*(f"- {record}" for record in site.entered if record != kept), f"+ social-a.{ZONE}. A {machine.address}"]
    site.members.clear()
    at_terminal(machine, manual.first[0])
    for lost, survivor in ((others, first), ([first], None)):
        for each in lost:
            silence(each)
            each.kill()
        check_previews(site, machine, wanted, survivor)
    return wanted


def come_back(manual: Manual, site: Site, machine: Machine, second: Machine) -> None:
    """Follows backup.md, after the loss of all machines."""
    wanted = lose_all(manual, site, machine)
    require(set(manual.changes) & set(wanted) >= {manual.changes[0], manual.changes[-1]}, f"the page shows other changes than {wanted}")
    before = orders(site.internet.machine)[0]
    dialogue = type_in(machine, manual.restore, name=NAME)
    site.members["a"] = machine
    require(sorted(changes(dialogue.text)) == sorted(wanted) and not records(dialogue.text), f"setup does not ask for exactly {wanted}")
    site.wait("the changes are listed", lambda: "\n".join(changes(dialogue.text)) in [each.get("command") for each in site.problems()])
    said = dialogue.text + machine.run("starling cluster status; journalctl -o cat -u starling@a")
    require("port 80" not in said.lower(), f"port 80 gets the blame:\n{said}")
    site.require_orders(before)
    began = time.monotonic()
    site.change(changes(dialogue.text))
    site.wait_for_certificate()
    print(f"the new machine had its certificate {time.monotonic() - began:.0f} s after the records")
    (link,) = re.findall(rf"https://{NAME}(/setup/restore\?secret=\S+)", dialogue.text)
    form = site.admin.browser.form(link, "/setup/restore")
    require(form.fields["backup"].startswith("latest/"), f"the page does not offer the latest state: {site.admin.browser.page.text}")
    site.admin.browser.submit(form)
    site.wait("the last post is back", lambda: LAST_POST in site.text("/"))
    site.wait("the admin is still signed in", lambda: "Add a machine" in site.text("/cluster"))
    add(manual, site, second, join_lines(dialogue.text)[0])
    site.wait("the restored site has no problem", lambda: not site.problems())
    site.expect_announced(machine, second)
    site.require_orders(before + 1)
    print("after the loss of all machines, the site is back under its name, with its last post")


def follow_page(package: Path) -> None:
    numbers = {"a": 1, "b": 2, "c": 3, "second": 12, "third": 22, "fourth": 4, "new": 31, "newer": 32}
    site, (a, b, c, second, third, fourth, new, newer) = start_world(package, 90 * 86400, **numbers)
    manual = Manual()
    manual.check_size()
    for machine, line in zip((b, c), set_up_first(manual, site, a), strict=True):
        add(manual, site, machine, line)
    site.wait_until_healthy(manual)
    site.check_client_files()
    expect(b, "starling failover check", "Checked: the failover works.")
    check_silences(manual, site)
    check_closed_port(manual, site)
    refusal = c.attempt(manual.replace)
    require(refusal.returncode != 0 and "--force" in refusal.stderr, f"replacing a healthy server is not refused: {refusal}")
    kill_b(site)
    replace_b(manual, site, second, type_in(c, manual.replace).text)
    print("`cluster replace` replaced b")
    kill_b(site)
    replace_b(manual, site, third, press(site, "Replace b"))
    print("the page replaced b")
    add(manual, site, fourth, *join_lines(press(site, "Add a machine")))
    site.wait("four servers have no problem", lambda: not site.problems())
    site.expect_announced(*site.members.values())
    site.check_client_files()
    print("the page added a machine")
    come_back(manual, site, new, newer)


# Plain address records


def address_record(machine: Machine) -> str:
    return f"{NAME}. A {machine.address}"


def set_up_without_failover(site: Site, machines: list[Machine], package: str) -> str:
    """Only the first machine has its record. Returns the output of all setups."""
    first, *others = machines
    site.enter([address_record(first)])
    for machine in machines:
        machine.run(f"dpkg -i {package}")
        site.members[machine.name] = machine
    said = first.run(f"starling setup --yes --machines 3 --public-address https://{NAME} --acme 2>&1")
    for machine, line in zip(others, join_lines(said), strict=True):
        said += machine.run(f"{line} --yes 2>&1")
    first.run(f"echo '{PASSWORD}' | starling admin user create {ADMIN} --role admin")
    site.admin.sign_in()
    return said


def check_upgrade(package: Path) -> None:
    if not (program := earlier_program(RELEASE, "check_three_machines upgrade")):
        return
    site, machines = start_world(package, 90 * 86400, a=1, b=2, c=3)
    make_earlier_package(package, program, RELEASE)
    for machine in machines:
        install(SCRATCH / "old.deb", machine.root / "opt/old.deb")
    set_up_without_failover(site, machines, "/opt/old.deb")
    site.wait("0.5.0 makes its false promise", lambda: PROMISE in site.text("/cluster"))
    for machine in machines:
        said = machine.run("dpkg -i /root/starling_*.deb 2>&1")
        require("not all servers run" not in said, f"the upgrade of {machine.name} says:\n{said}")
    missing = [address_record(machine) for machine in machines[1:]]
    site.wait_for_problem("dns-records", *(f"+ {record}" for record in missing))
    print(machines[0].attempt("starling cluster status").stdout)
    site.check_client_files()
    site.enter(missing)
    site.wait_until_healthy(Manual())
    site.require_orders(1)
    print("after its upgrade, a site of 0.5.0 with one address named the two missing records, and was healthy with them")


def check_renewal(package: Path) -> None:
    """An authority tries only one of the name's addresses. Here it always picks the dead one, for as long as that has its record."""
    site, machines = start_world(package, LIFETIME, a=1, b=2, c=3)
    (dead, b, _), authority = machines, site.internet.machine
    wanted = set(records(set_up_without_failover(site, machines, "/root/starling_*.deb")))
    require(wanted == set(map(address_record, machines)), f"the setups ask for {wanted}")
    dead.run("! test -e /usr/sbin/gdnsd")
    site.enter(sorted(wanted))
    site.wait_until_healthy(Manual())
    site.require_orders(1)
    write(authority, "/etc/hosts", f"{dead.address} {NAME}\n")
    silence(dead)
    dead.kill()

    def listed() -> str:
        return json.dumps(site.problems("b"))

    site.wait("a problem asks to remove the dead record", lambda: address_record(dead) in listed(), 30, "b")
    require("certificate" in listed(), f"no problem warns of the renewal: {listed()}")
    site.wait("an order fails", lambda: "INVALID" in authority.run("journalctl -u pebble -o cat --no-pager"), LIFETIME, "b")
    site.wait("the certificate has a problem", lambda: any("certificate" in each["kind"] for each in site.problems("b")), at="b")
    print(b.attempt("starling cluster status").stdout)
    write(authority, "/etc/hosts", "")
    site.entered.remove(address_record(dead))
    site.enter([])
    site.wait("the certificate is renewed", lambda: orders(authority)[1] > 1, 60, "b")
    require(orders(authority) == (3, 2), f"the numbers of orders and certificates are {orders(authority)}")
    print("the problems said why the renewal would fail, and it succeeded once the dead record was removed")


def main() -> None:
    parts = {"page": follow_page, "upgrade": check_upgrade, "renewal": check_renewal}
    if len(sys.argv) != 3 or sys.argv[2] not in parts:
        sys.exit(__doc__)
    parts[sys.argv[2]](Path(sys.argv[1]))


if __name__ == "__main__":
    main()
