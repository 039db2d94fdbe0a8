"""Backups that fail or are missing, and a restore."""

from disk import Effect

from ..actions import back_up, begin_backup, write
from ..alarms import Alarms
from ..scene import scene
from ..site import Site

DAY = 86_400


@scene("backup-failed", part="quick")
def failed_backup(site: Site, alarms: Alarms) -> None:
    site.open()
    files = site.machines["a"].files
    with alarms.fault("backup-failed"):
        files.arm("write backups/*", 1, Effect.FAIL)
        begin_backup(site)
    with alarms.repair():
        files.release()
        back_up(site)


@scene("backup-failed")
def failed_copy_of_log(site: Site, alarms: Alarms) -> None:
    site.open()
    back_up(site)
    files = site.machines["a"].files
    with alarms.fault("backup-failed"):
        files.arm("write backups/copied-log/*", 1, Effect.FAIL)
        write(site)
    with alarms.repair():
        files.release()


@scene("backup-old")
def no_backup(site: Site, alarms: Alarms) -> None:
    """A new site needs none in its first week."""
    site.open()
    site.move_clocks(7 * DAY)
    alarms.expect_no_more()
    with alarms.fault("backup-old"):
        site.move_clocks(9 * DAY)
    with alarms.repair():
        back_up(site)


@scene("site-closed")
def restore(site: Site, alarms: Alarms) -> None:
    """Without a copied log, the site stays closed. It sends no push then, and apps can read the news only once it is open."""
    site.open()
    backup, copy = site.folder / "saved/site.snapshot", site.folder / "site.snapshot"
    backup.parent.mkdir()
    site.cluster.operate("operator", "snapshot", "save", "--out", backup)
    with alarms.fault("site-closed", channels=("mail", "page", "log")):
        site.cluster.kill()
        site.plan("restored", ["a"])
        server = site.servers["a"]
        site.program.must("operator", "snapshot", "restore", backup.rename(copy), "--data", server.data, "--plan", str(server.plan))
        site.start("a")
        site.cluster.wait()
    with alarms.repair():
        site.cluster.operate("admin", "reopen")
        alarms.news[-1].channels = ("mail", "page", "app", "log")
