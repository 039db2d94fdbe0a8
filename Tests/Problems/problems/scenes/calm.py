"""Ordinary events. They must cause no alarm, and no running server may lose its readiness."""

import itertools
import time

from servers import Program, wait_until

from ..actions import last_backup, last_trial, post_picture
from ..alarms import Alarms, require
from ..readiness import staying_ready
from ..scene import scene
from ..site import Site
from .backups import DAY


def use(site: Site, seconds: float) -> None:
    """The members post, like and read, at one server after another."""
    end = time.monotonic() + seconds
    for member, server in zip(itertools.cycle(site.members), itertools.cycle(site.running)):
        member.server = server
        post = member.api("POST", "/api/v1/statuses", status=f"It is {time.monotonic()} o'clock")
        member.api("POST", f"/api/v1/statuses/{post['id']}/favourite")
        member.api("GET", "/api/v1/timelines/home")
        member.open("/home")
        time.sleep(0.2)
        if time.monotonic() > end:
            return


def use_until_backup(site: Site, after: float) -> None:
    def is_made() -> bool:
        use(site, 2)
        return last_trial(site) >= last_backup(site) > after

    wait_until(is_made, "the nightly backup is made, and passes its trial")


@scene(part="quick")
def busy_day_and_night(site: Site, alarms: Alarms) -> None:
    site.open("--backups", site.folder / "backups", "--snapshot-entries", "200")
    site.admit("max", "user")
    site.admit("mia", "user")
    with staying_ready(site):
        post_picture(site)
        use_until_backup(site, after=0)
        first = last_backup(site)
        site.move_clocks(DAY)
        end = time.monotonic() + 1.2 * site.pace.delay
        use_until_backup(site, after=first)
        use(site, end - time.monotonic())
    alarms.expect_none_listed()


@scene(lapse=10, part="alone")
def overload(site: Site, alarms: Alarms) -> None:
    site.open()
    token = site.folder / "token"
    token.write_text(site.admin.token)
    end = time.monotonic() + 1.2 * site.pace.delay
    with staying_ready(site):
        while time.monotonic() < end:
            site.command("bench", "queue", "--sessions", "2000", "--size", "65536", "--requests", "5000", "--token-file", str(token))
    refused = sum(site.metrics(name)["starling_proposals_refused_total"] for name in site.servers)
    require(refused, "the servers have refused nothing, so this was no overload")
    alarms.expect_none_listed()


def restart_each(site: Site, program: Program) -> None:
    """Each machine takes a sixth of the delay to boot. All three together would look like a flapping fault, if they were one server."""
    for name in "cba":
        site.cluster.operate("cluster", "may-stop", name, "--wait", "120")
        with staying_ready(site, but=name):
            site.cluster.stop(name)
            time.sleep(site.pace.delay / 6)
            site.servers[name].program = program
            site.start(name)
            site.cluster.wait(name)
        with staying_ready(site):
            time.sleep(site.pace.delay / 3)


@scene(lapse=10)
def restarts(site: Site, alarms: Alarms) -> None:
    site.open()
    restart_each(site, site.program)
    alarms.expect_none_listed()
