"""Links that are cut or long."""

import time

from servers import wait_until

from ..actions import write
from ..alarms import Alarms, require
from ..machine import CUT
from ..readiness import staying_ready
from ..scene import scene
from ..site import Site

# The seconds after which a leader moves to a better place. No time lapse shortens them.
PLACEMENT = 30


def expect_leader_stays(site: Site, leaders: str) -> None:
    wait_until(lambda: site.leader() in list(leaders), f"one of {list(leaders)} leads", PLACEMENT + site.pace.slack, pause=1)
    term = site.metrics()["starling_raft_term"]
    time.sleep(1.5 * PLACEMENT)
    require(site.metrics()["starling_raft_term"] == term, f"the leader has moved again, to {site.leader()}")


@scene("link-missing")
def one_way_link(site: Site, alarms: Alarms) -> None:
    """The leader hears both followers, so everything works until it stops."""
    site.open()
    site.make_leader("a")
    with staying_ready(site), alarms.fault("link-missing", "b", "c"):
        site.machines["b"].set_link(site.servers["c"], CUT)
    with alarms.repair():
        site.machines["b"].set_link(site.servers["c"], 0)


@scene("link-missing")
def leader_without_link(site: Site, alarms: Alarms) -> None:
    """Only a hears both others, so it must lead."""
    site.open()
    site.make_leader("b")

    def set_links(milliseconds: int) -> None:
        site.machines["b"].set_link(site.servers["c"], milliseconds)
        site.machines["c"].set_link(site.servers["b"], milliseconds)

    with alarms.fault("link-missing", "b", "c"):
        set_links(CUT)
    expect_leader_stays(site, "a")
    require(all(write(site, at=name) for name in site.servers), "a server takes no write, although a leads")
    with alarms.repair():
        set_links(0)


@scene()
def far_leader(site: Site, alarms: Alarms) -> None:
    """The site heals this by itself, and tells nobody."""
    site.open()
    site.make_leader("c")
    with staying_ready(site):
        for name in "ab":
            site.machines["c"].set_link(site.servers[name], 40)
        expect_leader_stays(site, "ab")
