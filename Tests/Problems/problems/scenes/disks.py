"""Disks that hang, are slow or fill up, a full memory, and a log that nobody reads."""

import threading
import time
from contextlib import closing
from http.client import HTTPConnection

from disk import Effect
from servers import wait_until

from ..actions import BALLAST, check, take_ballast, write
from ..alarms import WITHOUT_WRITES, Alarms, require
from ..log_pipe import LogPipe
from ..machine import REAL_SPACE
from ..mocks import Monitor
from ..readiness import staying_ready
from ..scene import scene
from ..site import Site
from .outages import wait_for_contacts

# Tuples and posts then have 24 MiB each.
SMALL = ("--memory-mebibytes", "64", "--disk-mebibytes", "96")


@scene("server-sick", part="quick")
def hung_disk(site: Site, alarms: Alarms) -> None:
    """Nobody writes, so only the probe can find that the leader's disk hangs."""
    site.open()
    site.make_leader("c")
    site.cluster.operate("cluster", "may-stop", "b", "--wait", "60")
    with staying_ready(site, but="c"), alarms.fault("server-sick", "c", logs="ab"):
        site.machines["c"].files.arm("*", 1, Effect.HOLD)
    for path in ("/readyz", "/writez"):
        require("disk-responds" in check(site.servers["c"], path), f"c does not fail the check 'disk-responds' of {path}")
    require(site.command("cluster", "may-stop", "b").returncode == 1, "b may stop, although the disk of c hangs")
    require(site.leader() != "c" and write(site), "no other server has taken over from c")
    with alarms.repair():
        site.machines["c"].files.release()
    site.cluster.wait()
    site.cluster.operate("cluster", "may-stop", "b", "--wait", "60")


@scene("server-sick")
def only_disk_hangs(site: Site, alarms: Alarms) -> None:
    """A write that waits for the disk takes effect when the disk answers again. That must not repeat the mail."""
    site.plan("single", ["a"])
    site.open()
    wait_for_contacts(site)
    alarms.begin("server-sick")
    site.machines["a"].files.arm("*", 1, Effect.HOLD)
    alarms.expect_listed("a")
    alarms.expect_titles([problem["title"] for problem in site.problems()], WITHOUT_WRITES, logs="a")
    began = time.monotonic()
    site.machines["a"].files.release()
    alarms.expect_solved(began)


@scene("disk-slow")
def slow_disks(site: Site, alarms: Alarms) -> None:
    site.open()
    is_over = threading.Event()

    def keep_writing() -> None:
        while not is_over.wait(1):
            write(site)

    writer = threading.Thread(target=keep_writing)
    writer.start()
    try:
        with staying_ready(site), alarms.fault("disk-slow", "b", "c"):
            for name in "bc":
                site.machines[name].sync_milliseconds.set(300)
        with alarms.repair():
            for name in "bc":
                site.machines[name].sync_milliseconds.set(0)
    finally:
        is_over.set()
        writer.join()


@scene("disk-space", part="quick")
def nearly_full_disk(site: Site, alarms: Alarms) -> None:
    """A mere warning does not stop the heartbeat, and is not repeated on the next day."""
    monitor = site.enter_context(Monitor())
    site.open("--heartbeat-url", monitor.url)
    with staying_ready(site), alarms.fault("disk-space", "c"):
        site.machines["c"].leave_free(100)
    told = time.monotonic()
    site.move_clocks(25 * 3600)
    wait_until(lambda: monitor.paths_since(told + 1), "the heartbeat goes on", site.pace.heartbeat + site.pace.slack)
    with alarms.repair():
        site.machines["c"].leave_free(REAL_SPACE)


@scene("disk-space")
def full_disks(site: Site, alarms: Alarms) -> None:
    """All three servers run and can store nothing. Only one of them may mail."""
    site.open()
    wait_for_contacts(site)
    with alarms.fault("disk-space", "a", "b", "c", count=3, channels=WITHOUT_WRITES):
        for machine in site.machines.values():
            machine.leave_free(0)
        wait_until(lambda: not write(site, text=BALLAST), "the prepared log segments are used up", pause=0.01)
    with alarms.repair():
        for machine in site.machines.values():
            machine.leave_free(REAL_SPACE)


def fill(site: Site, space: str, metric: str) -> None:
    """Writes until 83 % of a limit are used."""
    figures = site.metrics()
    for _ in range(int(0.83 * figures[f"{metric}_limit_bytes"] - figures[f"{metric}_bytes"]) // len(BALLAST)):
        wait_until(lambda: write(site, space, BALLAST), f"{space} takes a tuple", 30)


@scene("memory")
def full_memory(site: Site, alarms: Alarms) -> None:
    site.open(*SMALL)
    with alarms.fault("memory"):
        fill(site, "ballast", "starling_memory")
    with alarms.repair():
        take_ballast(site, "ballast")


@scene("room-for-posts")
def no_room_for_posts(site: Site, alarms: Alarms) -> None:
    site.open(*SMALL)
    with alarms.fault("room-for-posts"):
        fill(site, "blog", "starling_post")
    with alarms.repair():
        take_ballast(site, "blog")


@scene("log-blocked")
def blocked_log(site: Site, alarms: Alarms) -> None:
    server = site.servers["c"]
    pipe = LogPipe(server.log)
    site.callback(pipe.close)
    site.own_options["c"] = ["--log-level", "debug"]
    site.start("c", stdout=pipe.inlet)
    site.open()

    def has_dropped_lines() -> bool:
        # Each request gets a line. One connection for all saves most of the time.
        with closing(HTTPConnection(server.host, server.web_port, timeout=30)) as connection:
            for _ in range(500):
                connection.request("GET", "/robots.txt", headers={"X-Request-Id": "x" * 64})
                response = connection.getresponse()
                require(response.read() and response.status == 200, "c does not serve while its log is blocked")
        return site.metrics("c")["starling_dropped_log_lines_total"] > 0

    require(not has_dropped_lines(), "c drops lines although its log is read")
    with staying_ready(site), alarms.fault("log-blocked", "c", logs="ab"):
        pipe.is_read.clear()
        wait_until(has_dropped_lines, "c drops lines", pause=0.01)
    require(write(site, at="c"), "c takes no write while its log is blocked")
    with alarms.repair():
        pipe.is_read.set()
    require("dropped" in server.output(), "the log of c does not say that lines were dropped")
