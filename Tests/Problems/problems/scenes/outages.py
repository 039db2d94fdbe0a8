"""Servers that die, pause or start slowly."""

import signal
import time
from dataclasses import replace

from disk import Effect
from servers import wait_until

from ..alarms import CHANNELS, WITHOUT_WRITES, Alarm, Alarms, require
from ..mocks import Monitor
from ..scene import scene
from ..site import Site

HOUR = 3600


@scene("server-down", part="quick")
def dead_leader(site: Site, alarms: Alarms) -> None:
    """Each admin is told, and no other member."""
    site.open()
    site.admit("bea", "admin")
    site.admit("max", "moderator")
    site.make_leader("c")
    with alarms.fault("server-down", "c"):
        site.cluster.kill("c")
    text = site.admin.mails()[-1].text
    for words in f"127.0.0.1:{site.servers['c'].peer_port}", "starling cluster replace c":
        require(words in text, f"the mail lacks {words!r}: {text}")
    with alarms.repair():
        site.start("c")


@scene("server-down", part="quick")
def reminder(site: Site, alarms: Alarms) -> None:
    site.open()
    with alarms.fault("server-down", "c"):
        site.cluster.kill("c")
    first = site.admin.api("GET", "/api/v1/notifications")[0]["id"]
    site.move_clocks(23 * HOUR)
    alarms.expect_no_more()
    site.move_clocks(24 * HOUR)
    # The new notification replaces the old one.
    alarms.expect([replace(alarms.news[-1], channels=("mail", "push", "log"))], time.monotonic(), 0)
    require(site.admin.api("GET", "/api/v1/notifications")[0]["id"] != first, "the reminder is no new notification")
    with alarms.repair():
        site.start("c")


@scene("server-down", lapse=10)
def flapping(site: Site, alarms: Alarms) -> None:
    """No pause lasts long enough to be told by itself, and no time between two pauses is long enough to count as solved."""
    site.open()
    site.make_leader("a")
    # After a pause of some seconds, c itself takes the others for silent for a moment. It must not tell anything then.
    process, hold = site.cluster.processes["c"], max(site.pace.delay / 10, 6)
    alarms.begin("server-down")
    while time.monotonic() < alarms.latest.began + site.pace.delay + 8 * hold:
        process.send_signal(signal.SIGSTOP)
        alarms.expect_listed("c")
        time.sleep(hold)
        problems = site.problems()
        require([each["kind"] for each in problems] == ["server-down"], f"while c is paused, the list is {problems}")
        title = problems[0]["title"]
        began = time.monotonic()
        process.send_signal(signal.SIGCONT)
        wait_until(lambda: not alarms.listed("server-down"), "c is back", pause=0.5)
        time.sleep(hold)
    require(site.admin.heard("mail"), "the admin has not heard of a server that keeps failing")
    alarms.latest.seconds = {"told": site.admin.mails()[-1].arrival - alarms.latest.began}
    alarms.expect_titles([title], CHANNELS, logs="ab")
    alarms.expect_solved(began)


@scene("no-leader", part="quick")
def majority_gone(site: Site, alarms: Alarms) -> None:
    """The survivor mails by itself. The heartbeats stop, and go on afterwards."""
    monitor, pace = site.enter_context(Monitor()), site.pace
    site.own_options = {name: ["--heartbeat-url", f"{monitor.url}/{name}"] for name in site.servers}
    site.open()

    def expect_heartbeats() -> None:
        since = time.monotonic()
        wait_until(lambda: set(monitor.paths_since(since)) == {"/a", "/b", "/c"}, "each server calls", pace.heartbeat + pace.slack)

    expect_heartbeats()
    wait_for_contacts(site)
    with alarms.fault("no-leader", channels=WITHOUT_WRITES):
        site.cluster.kill("b", "c")
    with alarms.repair():
        listed = alarms.latest.began + alarms.latest.seconds["listed"]
        require(not monitor.paths_since(listed + 1), "a calls the heartbeat address without a majority")
        site.start("b", "c")
    expect_heartbeats()


@scene("no-leader")
def second_death(site: Site, alarms: Alarms) -> None:
    """The lost majority hides the first problem for a while. That neither solves it, nor delays the news of its end."""
    site.open()
    wait_for_contacts(site)
    with alarms.fault("server-down", "c"):
        site.cluster.kill("c")
    alarms.all.append(Alarm("no-leader"))
    site.cluster.kill("b")
    alarms.expect_listed("b", "c")
    alarms.expect_told(channels=WITHOUT_WRITES)
    alarms.expect_no_more()
    began = time.monotonic()
    site.start("b")
    alarms.expect_solved(began)
    alarms.all.reverse()
    # The restart has made b forget what it has logged.
    alarms.expect([replace(news, channels=["log"], logs="b") for news in alarms.latest.news], began, site.pace.delay)
    with alarms.repair():
        site.start("c")


@scene("no-leader")
def restarted_survivor(site: Site, alarms: Alarms) -> None:
    """After a power cut, only one machine comes back. It cannot read the admins' addresses from the store."""
    site.open()
    wait_for_contacts(site)
    alarms.begin("no-leader")
    site.cluster.kill()
    site.start("a")
    site.cluster.processes["a"].wait_until(lambda: site.servers["a"].request("GET", "/livez"), "a listens")
    alarms.expect_titles(["Too few servers"], WITHOUT_WRITES, logs="a")
    began = time.monotonic()
    site.start("b", "c")
    site.cluster.wait()
    alarms.expect_solved(began)


def wait_for_contacts(site: Site) -> None:
    file = site.servers["a"].data / "admin-contacts"
    wait_until(lambda: file.exists() and b"ada@example.org" in file.read_bytes(), "a has saved the admin's address", 60)


@scene("server-starting", lapse=40)
def endless_start(site: Site, alarms: Alarms) -> None:
    site.open()
    site.make_leader("a")
    files = site.machines["c"].files
    with alarms.fault("server-starting", "c", logs="ab"):
        site.cluster.stop("c")
        for file in site.servers["c"].data.glob("index-*"):
            file.unlink()
        files.arm("sync index-*.tmp", 1, Effect.HOLD)
        site.start("c")
    with alarms.repair():
        files.release()
