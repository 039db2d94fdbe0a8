"""The scenes in which a site loses all its disks. Only one folder of backups is left, which all servers share in most scenes."""

import re
import shutil
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from admin import Admin
from cluster import Cluster
from community import ADMIN
from copied_log import Piece, await_copy, copies_of, flip_bit, lasting_files, pieces
from event import Event
from members import Members
from model import Violation
from points import Loss
from restoring import awaits_admin, check_closed, inspect, inspected_backup, restore_by_command, restore_by_offer, restore_on_page
from server_process import SETTINGS, SHORT_LOG, Build, Server
from servers import Program
from servers.clock import Clock
from writers import Writers

# A restore may lose the changes of so many seconds.
MOST_LOST = 15
# The limit if no server must take over the copy from another one.
MOST_LOST_WITHOUT_TAKEOVER = 5
# A restored site opens by itself only if the copy is less than an hour old.
STALE_SECONDS = 2 * 3600
# Longer than the seven nights for which a place keeps its backups.
OUTAGE_SECONDS = 10 * 86400
GAP_REPORT = "The copied log has a gap or is damaged"
# Nightly backups begin at 03:00 local time, and the last of three servers has its turn at 03:20.
HOUR_BEFORE_NIGHT, SECONDS_UNTIL_NIGHT, NOON = 1, 2 * 3600, 12


class Losses:
    def __init__(self, plan: Loss, writers: Writers, build: Build) -> None:
        self.plan, self.writers, self.build, self.dice = plan, writers, build, plan.dice("loss")
        self.community, self.model, self.watch = writers.community, writers.model, writers.cluster.watch
        self.admin, self.folder = Admin(self.community), writers.cluster.folder
        self.backups = self.folder / "backups"
        self.running = ExitStack()
        self.lost_seconds: list[float] = []
        self.restores = 0
        self.most_lost = MOST_LOST_WITHOUT_TAKEOVER if plan.scene == "own-folders" else MOST_LOST
        # The servers that do not use the folder that is left.
        self.other_folders: dict[Server, Path] = {}
        if plan.scene == "own-folders":
            survivor = self.dice.choice(self.cluster.others(self.first))
            self.other_folders = {server: self.folder / f"backups-{server.name}" for server in self.cluster.others(survivor)}

    @property
    def cluster(self) -> Cluster:
        """The site of the present history."""
        return self.writers.cluster

    @property
    def first(self) -> Server:
        """The server that copies the log as long as it runs."""
        return self.cluster.servers[0]

    def play(self) -> list[float]:
        """Returns the seconds of acknowledged changes that each restore has lost."""
        scenes: dict[str, Callable[[], None]] = {
            "new-leader": self.new_leader,
            "paused-copier": self.paused_copier,
            "behind": self.behind,
            "stale": self.stale,
            "gap": partial(self.spoil, lambda piece: piece.path.unlink()),
            "damage": partial(self.spoil, partial(flip_bit, dice=self.dice)),
            "second": self.second,
            "rolled-back": self.rolled_back,
            "wrong-restore": self.wrong_restore,
            "found-damage": self.found_damage,
            "own-folders": self.own_folders,
            "upgrade": self.upgrade,
        }
        with self.running, self.watch.recording():
            self.set_local_hour(HOUR_BEFORE_NIGHT if self.plan.scene == "found-damage" else NOON)
            self.start(self.cluster)
            self.cluster.await_ready()
            self.watch.until("a backup begins", partial(self.admin.begin_backup, self.first))
            self.watch.until("the backup ends", partial(self.admin.is_idle, self.first))
            # A restored site must go on copying its log, even if its admin makes all backups herself.
            if self.plan.scene != "second":
                self.watch.until("the admin plans nightly backups", partial(self.admin.plan_nightly_backups, self.first))
            self.members = Members(self.writers, Event(self.writers, self.dice))
            # Every restore must have this picture, and only the copied log has it.
            self.writers.insist(self.post_keepsake)
            scenes[self.plan.scene]()
        return self.lost_seconds

    def set_local_hour(self, hour: int) -> None:
        """Chooses a time zone, so that no scene depends on the time of day."""
        self.cluster.plain.program.environment["TZ"] = f"UTC+{(time.gmtime().tm_hour - hour) % 24}"

    def post_keepsake(self, server: Server) -> bool:
        if not self.writers.post(server, has_picture=True):
            return False
        self.community.keepsakes.append(self.community.posts[-1])
        return True

    # The scenes

    def new_leader(self) -> None:
        """The first server leads and copies, until it dies."""
        if self.cluster.leader() is not self.first:
            self.cluster.plain.operate("cluster", "transfer", self.first.name)
        self.members.change_for(3)
        self.first.kill()
        self.restore(self.change_and_lose())

    def paused_copier(self) -> None:
        self.members.change_for(3)
        self.first.set_paused(True)
        self.restore(self.change_and_lose())

    def behind(self) -> None:
        """The copy fails until the server has dropped entries that it lacks. Only a new backup can close that gap."""
        log, aside = self.backups / "copied-log", self.folder / "aside"
        await_copy(self.first, self.backups)
        self.first.set_paused(True)
        log.rename(aside)
        log.touch()
        self.first.set_paused(False)
        self.members.change_each_kind()
        index = self.first.metric("log_last_index")
        self.watch.until("the log is shortened", partial(self.admin.push_beyond, self.first, "log_first_index", index))
        self.watch.until("the admin is warned", partial(self.admin.is_warned_of_copy, self.first))
        self.first.set_paused(True)
        log.unlink()
        aside.rename(log)
        self.first.set_paused(False)
        self.watch.until("there is an extra backup", lambda: any(self.backups.glob("*-extra.snapshot")))
        self.watch.until("the warning ends", lambda: not self.admin.is_warned_of_copy(self.first))
        self.restore(self.change_and_lose())

    def stale(self) -> None:
        """Only an earlier copy of the folder is left, and it is restored two hours later."""
        self.members.change_for(3)
        due, kept = time.time(), self.folder / "kept"
        await_copy(self.first, self.backups)
        shutil.copytree(self.backups, kept, ignore=shutil.ignore_patterns("*.tmp"))
        self.members.change_each_kind()
        self.lose_disks()
        shutil.rmtree(self.backups)
        kept.rename(self.backups)
        cluster = self.new_cluster()
        Clock(cluster.plain.program).move(STALE_SECONDS)
        self.check_report(restore_by_command(cluster, self.backups), has_gap=False)
        self.start(cluster)
        self.check(due, opening=lambda: self.watch.until("the admin opens the site", partial(self.admin.open_site, self.first)))

    def spoil(self, harm: Callable[[Piece], None]) -> None:
        """A piece in the middle of the copied log is harmed. Each piece before it must be replayed, and none after it."""
        before, harmed = self.middle_pieces()
        self.lose_disks()
        for piece in copies_of(harmed, self.backups):
            harm(piece)
        cluster = self.new_cluster()
        self.check_report(restore_by_command(cluster, self.backups), has_gap=True)
        self.start(cluster)
        self.check(before.time, opening=lambda: cluster.plain.operate("admin", "reopen"))

    def middle_pieces(self) -> list[Piece]:
        """Makes changes, and returns two consecutive pieces of their copy. A change of each kind follows these."""
        await_copy(self.first, self.backups)
        known = len(pieces(self.backups))
        self.members.change_until(lambda: len(pieces(self.backups)) >= known + 4)
        self.members.change_each_kind()
        await_copy(self.first, self.backups)
        return pieces(self.backups)[known + self.dice.randrange(2) :][:2]

    def found_damage(self) -> None:
        """`snapshot inspect` and the night's trial must find a bad bit in the copied log. That night's backup makes it harmless."""
        clock = Clock(self.cluster.plain.program)
        self.first.restart_cleanly()
        self.cluster.await_ready()
        _, harmed = self.middle_pieces()
        if problems := inspect(self.cluster, self.backups):
            raise Violation(f"the copy is sound, but its inspection finds {problems}")
        for piece in (damaged := copies_of(harmed, self.backups)):
            flip_bit(piece, self.dice)
        if harmed.path.name not in str(problems := inspect(self.cluster, self.backups)):
            raise Violation(f"{harmed.path.name} is damaged, but the inspection finds {problems}")
        clock.move(SECONDS_UNTIL_NIGHT)
        self.watch.until("the night's trial fails", partial(self.admin.is_told, self.first, "The trial restore has failed"))
        if not any(self.admin.is_told(self.first, piece.path.name) for piece in damaged):
            raise Violation(f"the night's trial has failed, but the page does not name {harmed.path.name}")
        due, cluster = self.change_and_lose(), self.new_cluster()
        Clock(cluster.plain.program).move(SECONDS_UNTIL_NIGHT)
        self.restore(due, cluster)

    def rolled_back(self) -> None:
        """A hoster puts the server back to an image, and members go on there. The restore must ask, and can have their history."""
        server, image = self.first, self.folder / "image"
        self.members.change_for(3)
        server.kill()
        shutil.copytree(server.data, image)
        due = time.time()
        server.start()
        self.members.change_each_kind()
        self.members.change_for(3)
        await_copy(server, self.backups)
        self.lose_disks()
        abandoned = lasting_files(self.backups)
        image.rename(server.data)
        self.community.floors.clear()
        server.start()
        self.check(due)
        self.watch.until("the admin is told of the rollback", partial(self.admin.is_told, server, "put back to an earlier state"))
        self.watch.until("the new history has a backup", lambda: set(self.backups.glob("*.snapshot")) - abandoned.keys())
        due = self.change_and_lose()
        self.check_unchanged(abandoned)
        cluster = self.new_cluster()
        self.check_report(restore_by_offer(cluster, self.backups, lambda backup: backup not in abandoned), has_gap=False)
        self.start(cluster)
        self.check(due)

    def wrong_restore(self) -> None:
        """After ten days without a server, the admin goes back too far, and opens the site. A second restore must have every change."""
        self.members.change_for(3)
        too_early = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
        self.watch.sleep(1)
        self.members.change_each_kind()
        self.writers.insist(partial(self.writers.post, author=ADMIN, visibility="public"))
        last_post = f"/api/v1/statuses/{self.community.ids[self.community.posts[-1]]}"
        await_copy(self.first, self.backups)
        self.lose_disks()
        due, good = time.time(), set(self.backups.glob("*.snapshot"))

        wrong = self.new_cluster()
        Clock(wrong.plain.program).move(OUTAGE_SECONDS)
        restore_by_command(wrong, self.backups, "--until", too_early)
        self.start(wrong)
        server, token = self.first, self.community.token(ADMIN)
        self.watch.until("the admin opens the site", partial(self.admin.open_site, server))
        self.watch.until("the wrong site lacks the last post", lambda: server.ask("GET", last_post, token).status == 404)
        self.watch.until("the wrong site has a backup of its own", lambda: set(self.backups.glob("*.snapshot")) - good)
        self.watch.until("its rotation ends", partial(self.admin.is_idle, server))
        if deleted := sorted(backup.name for backup in good if not backup.exists()):
            raise Violation(f"opening the wrong site has deleted the backups {deleted}")
        if (backup := inspected_backup(wrong, self.backups)) not in good:
            raise Violation(f"nobody has written at the wrong site, but a restore would take its backup {backup.name}")
        self.watch.until("somebody posts there", lambda: server.ask("POST", "/api/v1/statuses", token, {"status": "Empty?"}).status == 200)
        await_copy(server, self.backups)
        self.lose_disks()

        right = self.new_cluster()
        Clock(right.plain.program).move(OUTAGE_SECONDS)
        self.check_report(restore_by_offer(right, self.backups, good.__contains__), has_gap=False)
        self.start(right)
        self.check(due, opening=lambda: right.plain.operate("admin", "reopen"))

    def own_folders(self) -> None:
        """Each server has a folder of its own. The admin has made a backup only at the first one, whose folder is lost."""
        for server in self.cluster.servers:
            self.watch.until(f"{server.name} tries a backup of its own", partial(self.has_passed_trial, server))
        # A server that follows others in turn first waits for them to copy.
        self.members.change_for(MOST_LOST)
        due = self.change_and_lose()
        for folder in self.other_folders.values():
            if problems := inspect(self.cluster, folder):
                self.watch.report(f"the inspection of {folder.name} finds {problems}")
            shutil.rmtree(folder)
        self.restore(due)

    def has_passed_trial(self, server: Server) -> bool:
        return bool(re.search(r"the trial restore of .* has succeeded", server.log()))

    def second(self) -> None:
        """The restored site is lost, too. Then the admin prefers the first history after all. All sites have the same plan file."""
        due = self.change_and_lose()
        files = lasting_files(self.backups)
        first_end = self.restore(due)
        due = self.change_and_lose()
        self.start(self.new_cluster())
        restore_on_page(self.first)
        self.check(due)
        self.lose_disks()
        self.check_unchanged(files)
        # With the later histories beside it, the restore would repeat their deletions, which is no prefix.
        for path in lasting_files(self.backups).keys() - files.keys():
            path.unlink()
        self.model.lose_after(first_end)
        cluster = self.new_cluster()
        self.check_report(restore_by_command(cluster, min(self.backups.glob("*.snapshot")), "--until", "latest"), has_gap=False)
        self.start(cluster)
        self.check(time.time())

    def upgrade(self) -> None:
        """Release 0.4.0 makes the only backup. The replay must pass the entry that raises the feature level.

        Until then, upgraded servers refuse the members' changes, but must copy those that the old servers accept.
        """
        level, backups = self.first.metric("server_feature_level"), set(self.backups.glob("*.snapshot"))
        self.members.change_each_kind()
        for server in self.cluster.servers:
            server.plain.program = Program(self.build.program, self.folder)
            server.restart_cleanly()
            self.cluster.await_ready()
            self.members.change_for(2)
        self.watch.until("the feature level rises", lambda: self.first.metric("server_feature_level") > level)
        due = self.change_and_lose()
        if later := set(self.backups.glob("*.snapshot")) - backups:
            raise Violation(f"the upgrade has interrupted the copy of the log, so that {min(later).name} was needed")
        self.restore(due)

    # The loss

    def change_and_lose(self) -> float:
        """Makes a change of each kind, and goes on until a restore must have these. Then all servers die amid further changes.

        Returns the time before which no acknowledged change may be lost.
        """
        self.members.change_each_kind()
        seconds, is_lost, times = self.most_lost + self.dice.uniform(0, 2), threading.Event(), []

        def lose() -> None:
            self.watch.sleep(seconds)
            times.append(time.time())
            self.lose_disks()
            is_lost.set()

        self.watch.spawn(lose)
        self.members.change_until(is_lost.is_set)
        return times[0] - self.most_lost

    def lose_disks(self) -> None:
        self.cluster.kill()
        for server in self.cluster.servers:
            shutil.rmtree(server.data)

    # The restore

    def new_cluster(self) -> Cluster:
        """One server that has no data yet. It keeps the plan of a single server."""
        self.restores += 1
        former, folder = self.cluster, self.folder / f"restore-{self.restores}"
        if len(former.servers) == 1:
            shutil.copytree(former.plain.plan, folder / "plan")
        return Cluster(self.build, folder, 1, former.host, self.watch, former.port)

    def start(self, cluster: Cluster) -> None:
        for server in cluster.servers:
            folder = self.other_folders.get(server, self.backups)
            server.settings = [*SETTINGS, *(SHORT_LOG if self.plan.scene == "behind" else []), "--backups", str(folder)]
        self.writers.cluster = self.running.enter_context(cluster)
        self.community.floors.clear()

    def restore(self, due: float, cluster: Cluster | None = None) -> int:
        cluster = cluster or self.new_cluster()
        self.check_report(restore_by_command(cluster, self.backups), has_gap=False)
        self.start(cluster)
        return self.check(due)

    def check_unchanged(self, files: dict[Path, bytes]) -> None:
        now = lasting_files(self.backups)
        if changed := [str(path) for path, content in files.items() if now.get(path) != content]:
            raise Violation(f"a later history has overwritten or deleted {changed}")

    def check_report(self, report: str, has_gap: bool) -> None:
        if "The restore knows the site until" not in report or (GAP_REPORT in report) != has_gap:
            self.watch.report(f"the copied log has {'a' if has_gap else 'no'} gap, but the restore says: {report}")

    def check(self, due: float, opening: Callable[[], object] | None = None) -> int:
        """The restored site must be a prefix of the history, with all changes that were acknowledged before `due`. Returns its position.

        With `opening`, the site must stay closed until that is called. Otherwise it must open by itself.
        """
        server, model = self.first, self.model
        if awaits_admin(server, self.community) != bool(opening):
            raise Violation("the restored site has opened by itself" if opening else "the restored site stays closed")
        if opening:
            check_closed(server, self.community)
            opening()
        position = model.check_prefix(model.latest(before=due), self.members.observe(server))
        lost = [when for change, when in model.acknowledged.items() if change.position > position]
        self.lost_seconds.append(max(lost) - min(lost) if lost else 0)
        model.lose_after(position)
        self.watch.until("the restored site takes a post", partial(self.writers.post, server))
        self.writers.readers.read_everything(server)
        self.watch.until("the guest has the event's notifications", partial(self.members.event.check_notifications, server))
        return position
