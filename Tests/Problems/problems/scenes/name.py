"""The site's name: its DNS records, and the ports to which they lead."""

import re
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial

from servers import BROKEN, NAMES

from ..alarms import SETTLING, Alarms, require
from ..machine import SITE_NAME
from ..mocks import Forwarder
from ..readiness import staying_ready
from ..scene import scene
from ..site import Site
from .calm import restart_each
from .certificates import make_web_certificate

# A server at 127.0.0.1 does not check the name.
A, B, C = MACHINES = ("127.0.0.2", "127.0.0.3", "127.0.0.4")
ELSEWHERE = "127.0.0.9"
KINDS = ("dns-records", "port-closed")
WRONG_ADDRESS = f"{SITE_NAME} leads to a wrong address"
PROMISE = "can fail, and everything keeps working"
# The seconds within which each server has checked the name again. No time lapse shortens them.
ROUND = 20


def plan_site(site: Site, *addresses: str) -> None:
    """Servers judge the records only if they have a certificate, and listen at the port of the public address."""
    site.scheme, site.host = "https", SITE_NAME
    site.plan("named", NAMES, MACHINES)
    for name in site.servers:
        make_web_certificate(site, name, 90)
    set_records(site, *addresses)


def set_records(site: Site, *addresses: str) -> None:
    for machine in site.machines.values():
        machine.resolve_name(addresses)


def set_firewall(site: Site, server: str, is_open: bool) -> None:
    """The server still reaches itself."""
    for name in site.servers.keys() - {server}:
        site.machines[name].set_web_port(site.servers[server], is_open)


def record(sign: str, address: str) -> str:
    return f"{sign} {SITE_NAME}. A {address}"


def expect_promise(site: Site, alarms: Alarms) -> None:
    alarms.wait(lambda: PROMISE in site.admin.open("/cluster").text, f"/cluster says that a server {PROMISE}", SETTLING)


def expect_no_promise(site: Site) -> None:
    require("can fail" not in site.admin.open("/cluster").text, f"/cluster promises too much: {site.admin.page.text}")


def expect_advice(site: Site, alarms: Alarms, title: str, *changes: str) -> None:
    """Each server lists this problem with exactly these changes of records, and none promises that the site would survive."""

    def is_listed(server: str) -> bool:
        found = [(each["title"], (each.get("command") or "").splitlines()) for each in site.problems(server) if each["kind"] in KINDS]
        return found == [(title, list(changes))]

    # A record counts as missing only when no server finds it, and the time lapse may bring the news before the last one has looked.
    for name in site.servers:
        alarms.wait(partial(is_listed, name), f"{name} lists {title!r} with exactly {changes}", ROUND)
    expect_no_promise(site)
    printed = site.command("cluster", "status").stdout
    for change in changes:
        site.admin.expect(change)
        require(change in printed, f"`cluster status` does not print {change!r}: {printed}")


@contextmanager
def never_blaming_name(site: Site) -> Iterator[None]:
    """Fails if any server lists a problem of the name during the block, even for too short a time to tell of it."""
    is_over = threading.Event()
    blames: list[str] = []

    def watch() -> None:
        while not blames and not is_over.wait(0.5):
            for server in site.running:
                try:
                    response = server.request("GET", "/v1/cluster", headers=site.admin.authorization)
                except BROKEN:
                    continue
                problems = response.json()["site_problems"] if response.status == 200 else []
                blames.extend(f"{server.name}: {each['title']}" for each in problems if each["kind"] in KINDS)

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    require(not blames, f"the name is right, but servers listed {blames}")


@scene("dns-records", "port-closed", lapse=40, part="quick")
def missing_record_and_closed_port(site: Site, alarms: Alarms) -> None:
    plan_site(site, A, B, C)
    site.open()
    with alarms.fault("dns-records", "c"):
        set_records(site, A, B)
    expect_advice(site, alarms, f"{SITE_NAME} does not lead to c", record("+", C))
    with alarms.repair():
        set_records(site, A, B, C)
    with alarms.fault("port-closed", "c"):
        set_firewall(site, "c", is_open=False)
    expect_advice(site, alarms, f"Port {site.servers['c'].web_port} of server c is closed")
    with alarms.repair():
        set_firewall(site, "c", is_open=True)
    expect_promise(site, alarms)


def play_wrong_records(site: Site, alarms: Alarms, addresses: Sequence[str], title: str, *changes: str) -> None:
    plan_site(site, A, B, C)
    site.open()
    with staying_ready(site), alarms.fault("dns-records"):
        set_records(site, *addresses)
    expect_advice(site, alarms, title, *changes)
    with alarms.repair():
        set_records(site, A, B, C)
    expect_promise(site, alarms)


@scene("dns-records")
def one_address(site: Site, alarms: Alarms) -> None:
    """The site would die with its first machine."""
    play_wrong_records(site, alarms, [A], f"{SITE_NAME} does not lead to b and c", record("+", B), record("+", C))


@scene("dns-records")
def stale_record(site: Site, alarms: Alarms) -> None:
    """A former machine has kept its record."""
    play_wrong_records(site, alarms, [A, B, C, ELSEWHERE], WRONG_ADDRESS, record("-", ELSEWHERE))


@scene("dns-records")
def mistyped_record(site: Site, alarms: Alarms) -> None:
    play_wrong_records(site, alarms, [A, B, ELSEWHERE], WRONG_ADDRESS, record("-", ELSEWHERE), record("+", C))


@scene("port-closed")
def closed_port_of_leader(site: Site, alarms: Alarms) -> None:
    """The admin uses this very server, which reaches its own port. Only the others can know better."""
    plan_site(site, A, B, C)
    site.open()
    site.make_leader("a")
    with staying_ready(site), alarms.fault("port-closed", "a"):
        set_firewall(site, "a", is_open=False)
    expect_advice(site, alarms, f"Port {site.servers['a'].web_port} of server a is closed")
    require(A in alarms.listed("port-closed")[0]["remedy"], "the remedy does not name the address")
    with alarms.repair():
        set_firewall(site, "a", is_open=True)
    expect_promise(site, alarms)


@scene("server-down")
def dead_machine_with_record(site: Site, alarms: Alarms) -> None:
    """The closed port and the record belong to the death, and are no problems of their own."""
    plan_site(site, A, B, C)
    site.open()
    with never_blaming_name(site):
        with alarms.fault("server-down", "c"):
            site.cluster.kill("c")
        remedy = alarms.listed("server-down")[0]["remedy"]
        require(re.findall(r"\S+ A [\d.]*\d", remedy) == [f"{SITE_NAME}. A {C}"], f"the remedy must name only the record of c: {remedy}")
        with alarms.repair():
            site.start("c")
    expect_promise(site, alarms)


def stay_calm_through_restarts(site: Site, alarms: Alarms) -> None:
    with never_blaming_name(site):
        restart_each(site, site.program)
        time.sleep(ROUND)
    alarms.expect_none_listed()


@scene(lapse=10)
def restarts_with_records(site: Site, alarms: Alarms) -> None:
    plan_site(site, A, B, C)
    site.open()
    stay_calm_through_restarts(site, alarms)
    expect_promise(site, alarms)


@scene(lapse=10)
def load_balancer(site: Site, alarms: Alarms) -> None:
    """No setting tells the servers of it. They find the site at its address."""
    plan_site(site, ELSEWHERE)
    forwarder = site.enter_context(Forwarder(ELSEWHERE, site.servers["a"].web_port, MACHINES))
    site.open()
    time.sleep(ROUND)
    require(forwarder.connections, "no server has tried the name's address")
    stay_calm_through_restarts(site, alarms)


@scene()
def router_to_one_machine(site: Site, alarms: Alarms) -> None:
    """The servers cannot tell it from a load balancer. So they raise no alarm, and promise nothing either."""
    plan_site(site, ELSEWHERE)
    site.enter_context(Forwarder(ELSEWHERE, site.servers["a"].web_port, [A]))
    site.open()
    time.sleep(ROUND)
    with never_blaming_name(site):
        time.sleep(ROUND)
    alarms.expect_none_listed()
    expect_no_promise(site)


@scene()
def silent_router(site: Site, alarms: Alarms) -> None:
    """Many routers do not let the machines behind them reach the public address."""
    plan_site(site, ELSEWHERE)
    site.open("--forwarded")
    with never_blaming_name(site):
        time.sleep(ROUND + site.pace.delay)
    alarms.expect_none_listed()
    expect_promise(site, alarms)
