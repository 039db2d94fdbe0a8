"""Backups that fail, are damaged or are missing, a rollback, and a restore."""

import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from disk import Effect
from servers import wait_until
from servers.bucket import MockBucket

from ..actions import accept_risk, back_up, begin_backup, last_trial, post_picture, write
from ..alarms import Alarms, require
from ..machine import REAL_SPACE
from ..scene import scene
from ..site import Site

DAY = 86_400


def open_with_folder(site: Site) -> Path:
    """Returns the folder that all servers share, once its first backup has passed its trial."""
    site.open("--backups", backups := site.folder / "backups")
    wait_until(lambda: last_trial(site), "the first trial restore succeeds", pause=1)
    return backups


def open_with_bucket(site: Site) -> MockBucket:
    bucket, key = site.enter_context(MockBucket()), site.folder / "bucket.key"
    key.write_text("club:made-up")
    site.open("--backup-store", bucket.url, "--object-store-key-file", key)
    wait_until(lambda: last_trial(site), "the first trial restore succeeds", pause=1)
    return bucket


def keep_two_nights(site: Site) -> None:
    site.admin.fill_in("/admin/backups", "/admin/backups/plan", kept="2")


def write_and_copy(site: Site, backups: Path) -> list[Path]:
    """Returns the pieces of the copied log that have the new entry. Their names have the last and the first index."""
    require(write(site), "a write was refused")
    # A server publishes its metrics twice a second.
    time.sleep(1)
    index = site.metrics()["starling_log_last_index"]

    def pieces() -> list[Path]:
        named = [(file, file.name.split("-")) for file in backups.glob("copied-log/*.log")]
        return [file for file, parts in named if int(parts[4]) <= index <= int(parts[3])]

    wait_until(pieces, "the write is copied")
    return pieces()


def flip_bit(file: Path) -> None:
    content = bytearray(file.read_bytes())
    content[len(content) // 2] ^= 1
    file.write_bytes(content)


@contextmanager
def failed_trial(site: Site, alarms: Alarms, reason: str) -> Iterator[None]:
    """The block causes a trial that must fail. The page must give the reason, and a new backup must repair the fault."""
    tried = last_trial(site)
    with alarms.fault("backup-trial"):
        yield
    site.admin.open("/admin/backups")
    site.admin.expect(reason)
    require(last_trial(site) == tried, "the metric counts a trial that has failed")
    with alarms.repair():
        back_up(site)
    require(last_trial(site) > tried, "the metric lacks the trial that has succeeded")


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


@scene("backup-failed", lapse=10)
def backup_on_full_disk(site: Site, alarms: Alarms) -> None:
    """The backup leaves the last room to the site. The disk is nearly full only for seconds, so nobody is told of that."""
    site.open()
    machine = site.machines["a"]
    with alarms.fault("backup-failed"):
        machine.leave_free(100)
        begin_backup(site)
        wait_until(lambda: alarms.listed("backup-failed"), "the backup is refused")
        require(write(site), "a write was refused")
        machine.leave_free(REAL_SPACE)
    site.admin.open("/admin/backups")
    site.admin.expect("its disk has less than")
    with alarms.repair():
        back_up(site)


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


@scene("backup-trial")
def damaged_backup(site: Site, alarms: Alarms) -> None:
    """Any of the servers may make the night's backup."""
    (yesterdays,) = open_with_folder(site).glob("*.snapshot")
    with failed_trial(site, alarms, f"the backup {yesterdays.name} cannot be used"):
        flip_bit(yesterdays)
        site.move_clocks(DAY)


@scene("backup-trial")
def damaged_log(site: Site, alarms: Alarms) -> None:
    """One server finds the damage, and another one repeats the trial in the same folder."""
    backups = open_with_folder(site)
    pieces = write_and_copy(site, backups)
    write_and_copy(site, backups)
    with failed_trial(site, alarms, "the log does not lead from"):
        for piece in pieces:
            flip_bit(piece)
        site.admin.server = site.servers["b"]
        back_up(site)
        site.admin.server = site.servers["a"]


@scene("backup-trial")
def damaged_picture(site: Site, alarms: Alarms) -> None:
    site.open()
    post_picture(site)
    back_up(site)
    picture = min(site.servers["a"].data.glob("backups/pictures/??/*"))
    content = picture.read_bytes()
    with failed_trial(site, alarms, "of which 1 could be saved again"):
        flip_bit(picture)
        back_up(site)
    require(picture.read_bytes() == content, "the picture is still damaged")


@scene("backup-kept")
def outage(site: Site, alarms: Alarms) -> None:
    """Five days count as one night. The second good night replaces the first backup."""
    (first,) = open_with_folder(site).glob("*.snapshot")
    keep_two_nights(site)
    with alarms.fault("backup-kept"):
        site.move_clocks(5 * DAY)
    site.admin.open("/admin/backups")
    site.admin.expect(f"{first.name} is")
    require(first.exists(), "the backup from before the outage is gone")
    with alarms.repair():
        site.move_clocks(6 * DAY)
    require(not first.exists(), "two good nights have not replaced the first backup")


@scene("backup-kept")
def refused_deletions(site: Site, alarms: Alarms) -> None:
    bucket = open_with_bucket(site)
    keep_two_nights(site)
    with alarms.fault("backup-kept"):
        bucket.refuses_deletions = True
        # A night may begin among these.
        for _ in range(4):
            back_up(site)
    site.admin.open("/admin/backups")
    site.admin.expect("a file cannot be deleted")
    with alarms.repair():
        bucket.refuses_deletions = False
        back_up(site)


@scene("backup-refused")
def opened_bucket(site: Site, alarms: Alarms) -> None:
    """Each server looks at the bucket once a minute, and for the page."""
    bucket = open_with_bucket(site)

    def look() -> None:
        for server in reversed(site.servers.values()):
            site.admin.server = server
            site.admin.open("/admin/backups")

    def is_copied() -> bool:
        return any(b"for members only" in content for content, _ in bucket.objects.copy().values())

    with alarms.fault("backup-refused"):
        bucket.is_public = True
        look()
    site.admin.open("/admin/backups")
    site.admin.expect("strangers can read this bucket")
    require(write(site, text="for members only"), "a write was refused")
    with alarms.repair():
        require(not is_copied(), "the log is copied to a public bucket")
        bucket.is_public = False
        look()
    wait_until(is_copied, "the copy of the log catches up")


@scene("backup-same-disk")
def same_disk(site: Site, alarms: Alarms) -> None:
    site.plan("single", ["a"])
    site.open()
    with alarms.fault("backup-same-disk"):
        back_up(site)
    with alarms.repair():
        accept_risk(site, "Accept this risk")
    back_up(site)
    alarms.expect_none_listed()


@scene("rolled-back")
def rollback(site: Site, alarms: Alarms) -> None:
    """A hoster puts all machines back to their images. The backups are elsewhere."""

    def start() -> None:
        site.start(*site.servers)
        site.cluster.wait()

    backups, images = open_with_folder(site), site.folder / "images"
    site.cluster.stop()
    for name, server in site.servers.items():
        shutil.copytree(server.data, images / name)
    start()
    write_and_copy(site, backups)
    with alarms.fault("rolled-back"):
        site.cluster.kill()
        for name, server in site.servers.items():
            shutil.rmtree(server.data)
            (images / name).rename(server.data)
        start()
    with alarms.repair():
        accept_risk(site, "Go on from this state")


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
