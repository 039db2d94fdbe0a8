"""The backups and restores of script/bench restore."""

import json
import time
from pathlib import Path
from typing import NamedTuple

from cluster import Cluster
from failure import Failure
from microblog import PASSWORD
from processes import http as get
from servers.browser import Browser

FIRST = "a"
PAGE, REOPEN = "/admin/backups", "/admin/backups/reopen"
# The limit of a backup, a restore, or a first start.
PATIENCE = 3600


class Restored(NamedTuple):
    """The seconds count from the start of the command."""

    command_seconds: float
    serving_seconds: float
    public_posts: int


def url_of(cluster: Cluster) -> str:
    return f"http://127.0.0.1:{cluster.http_port(FIRST)}"


def public_posts(cluster: Cluster) -> int | None:
    """None while the site does not serve."""
    if not get(f"{url_of(cluster)}/api/v1/timelines/public", timeout=60):
        return None
    found = get(f"{url_of(cluster)}/api/v1/instance", timeout=60)
    return int(json.loads(found)["stats"]["status_count"]) if found else None


def back_up(cluster: Cluster, backups: Path) -> dict[str, str]:
    """Makes a backup on the admin's page. Returns her cookies, which the backup knows."""
    browser = Browser(url_of(cluster))
    browser.sign_in("alice", PASSWORD)

    def is_idle() -> bool:
        return browser.open(PAGE).has_form(f"{PAGE}/make")

    # The server may have begun its nightly backup.
    cluster.wait(is_idle, "no backup is being made", PATIENCE, pause=0.2)
    browser.submit(f"{PAGE}/make")
    cluster.wait(is_idle, "the backup ends", PATIENCE, pause=0.2)
    if not any(backups.glob("*.snapshot")):
        raise Failure(f"the backup has failed: {browser.page.text}")
    return browser.cookies


def await_copy(cluster: Cluster, backups: Path) -> None:
    """Waits until the copied log has the last entry that the first server has now."""
    # A server publishes its metrics twice a second.
    time.sleep(1)
    index = cluster.metrics(FIRST)["starling_log_last_index"]

    def is_copied() -> bool:
        return any(int(piece.name.split("-")[3]) >= index for piece in backups.glob("copied-log/*.log"))

    cluster.wait(is_copied, "the log is copied", 120, pause=0.2)


def restore(former: Cluster, backups: Path, place: Path, cookies: dict[str, str] | None = None) -> Restored:
    """Restores a folder to a new server, and discards that. With an admin's cookies, it opens a site that stays closed."""
    cluster = Cluster(former.program, former.processes, place, former.say, names=[FIRST])
    admin = Browser(url_of(cluster))
    admin.cookies = dict(cookies or {})

    def serves() -> bool:
        if not cluster.planned.servers[FIRST].is_ready():
            return False
        if cookies and admin.get(PAGE).status == 200 and admin.page.has_form(REOPEN):
            admin.submit(REOPEN)
        return public_posts(cluster) is not None

    began = time.monotonic()
    places = ["--data", str(cluster.data(FIRST)), "--plan", f"{place}/{FIRST}.plan.json"]
    cluster.processes.run([cluster.program, "operator", "snapshot", "restore", str(backups), *places], PATIENCE)
    command_seconds = cluster.start([FIRST]) - began
    cluster.wait(serves, "the restored site serves", PATIENCE, pause=0.1)
    restored = Restored(command_seconds, time.monotonic() - began, public_posts(cluster) or 0)
    cluster.kill([FIRST])
    cluster.discard()
    return restored
