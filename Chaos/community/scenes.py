"""The situations in which a server reaches a point. Members write and read during all of them."""

from collections.abc import Callable
from functools import partial

from admin import BALLAST_IN_FLIGHT, CALLS_IN_EVENT_RING, Admin
from community import label
from fault import Fault
from model import Post, Violation
from server_process import Server
from writers import Writers

# A server without a leader may begin to serve only after it has waited for one.
LONE_SECONDS = 7


def flip_bit(server: Server, post: Post, back: bool = False) -> None:
    """Flips one bit of a post's text in a stopped server's tuple file, and in any stale copies of its row."""
    sound = label(post).encode()
    damaged = bytes([sound[0] ^ 1]) + sound[1:]
    old, new = (damaged, sound) if back else (sound, damaged)
    files = [file for file in server.data.glob("tuples-*.sqlite") if old in file.read_bytes()]
    if not files:
        raise Violation(f"no tuple file of {server.name} has {post}")
    for file in files:
        file.write_bytes(file.read_bytes().replace(old, new))


class Scenes:
    def __init__(self, writers: Writers, fault: Fault) -> None:
        self.writers, self.readers, self.cluster, self.community = writers, writers.readers, writers.cluster, writers.community
        self.fault, self.victim, self.watch = fault, fault.server, fault.watch
        self.admin = Admin(self.community)

    def play(self, name: str) -> None:
        scenes: dict[str, Callable[[], None]] = {
            "posting": self.posting,
            "first-move": self.snapshot,
            "snapshot": self.snapshot,
            "backup": self.backup,
            "copy": self.copy,
            "start": self.start,
            "lone-start": self.lone_start,
            "catch-up": self.catch_up,
            "rebuild": partial(self.catch_up, loses_events=True),
            "bad-page": self.bad_pages if len(self.cluster.servers) > 1 else self.bad_page_without_peers,
            "repair": self.repair,
        }
        scenes[name]()
        self.read_during_fault()

    def read_during_fault(self) -> None:
        self.fault.provoke()
        while not self.fault.is_over:
            self.readers.read_recent(self.victim)

    def withdraw(self) -> None:
        """Makes changes that the victim has shown, and so must never take back."""
        self.writers.withdraw()
        author = self.community.keepsakes[0].author
        self.watch.until(f"{self.victim.name} lists posts", partial(self.readers.read_profile, self.victim, None, author))

    def posting(self) -> None:
        def step() -> None:
            for post in list(self.community.pictures):
                self.readers.read_picture(self.victim, post)
            self.writers.post(self.victim, has_picture=True)
            self.watch.sleep(0.3)

        self.withdraw()
        self.fault.arm()
        self.fault.provoke(step)

    def snapshot(self) -> None:
        self.withdraw()
        self.fault.arm()
        self.fault.provoke(lambda: self.victim.is_taking_snapshot() or self.admin.age_posts(self.victim))

    def backup(self) -> None:
        def step() -> None:
            self.writers.insist(partial(self.writers.post, has_picture=True))
            self.watch.until("a backup begins", lambda: self.admin.begin_backup(self.victim) or self.victim.disk.has_fired())
            self.watch.until("the backup ends", lambda: self.victim.disk.has_fired() or self.admin.is_idle(self.victim))

        step()
        self.withdraw()
        self.fault.arm()
        self.fault.provoke(step)
        self.read_during_fault()
        # A backup that goes on may still delete files. One whose snapshot has failed waits for minutes.
        self.watch.holds_within(3, partial(self.admin.is_idle, self.victim))

    def copy(self) -> None:
        def step() -> None:
            self.writers.post(self.victim, has_picture=True)
            self.watch.sleep(0.5)

        self.watch.until("a backup begins", partial(self.admin.begin_backup, self.victim))
        self.watch.until("the backup ends", partial(self.admin.is_idle, self.victim))
        self.withdraw()
        self.fault.arm()
        self.fault.provoke(step)

    def start(self) -> None:
        def step() -> None:
            if self.victim.is_ready() and not self.watch.holds_within(1, self.victim.disk.has_fired):
                self.victim.kill()
                self.victim.start()

        self.withdraw()
        self.victim.kill()
        self.fault.arm()
        self.victim.start()
        self.fault.provoke(step)

    def lone_start(self) -> None:
        with self.writers.turn:
            self.withdraw()
            self.cluster.kill()
        self.fault.arm()
        self.victim.start()
        self.read_during_fault()
        self.watch.until(f"{self.victim.name} responds without its peers", lambda: self.victim.ask("GET", "/livez").status == 200)
        self.watch.holds_within(LONE_SECONDS, partial(self.readers.read_recent, self.victim))
        self.cluster.start()

    def catch_up(self, loses_events: bool = False) -> None:
        """Pauses a server until it needs a snapshot. If it also loses events, it needs a new index."""
        with self.writers.turn:
            self.victim.set_paused(True)
            # The entries in flight still reach a paused server, so the changes must come after them.
            peer = self.cluster.leader()
            for _ in range(BALLAST_IN_FLIGHT):
                self.watch.until("the log grows", partial(self.admin.lengthen_log, peer))
            self.writers.withdraw()
            for _ in range(CALLS_IN_EVENT_RING if loses_events else 0):
                self.writers.insist(self.admin.cause_events)
            self.shorten_logs()
            self.fault.arm()
            self.victim.set_paused(False)

    def shorten_logs(self) -> None:
        """Makes the victim's peers drop all entries that they have now."""
        index = self.cluster.leader().metric("log_last_index")
        for server in self.cluster.others(self.victim):
            self.watch.until(f"{server.name} shortens its log", partial(self.admin.push_beyond, server, "log_first_index", index))

    def bad_pages(self) -> None:
        """Damages different posts at two of three servers. Only their logs have the last changes, so the third cannot lead at first."""
        second, sound = self.cluster.others(self.victim)
        sound.kill()
        self.damage_and_await_repair({self.victim: self.community.keepsakes[0], second: self.community.keepsakes[-1]})

    def repair(self) -> None:
        self.damage_and_await_repair({self.victim: self.community.keepsakes[0]})

    def damage_and_await_repair(self, posts: dict[Server, Post]) -> None:
        self.withdraw()
        for server, post in posts.items():
            self.damage(server, post)
        self.fault.arm()
        self.cluster.start()
        self.fault.provoke(lambda: [self.read(server, post) for server, post in posts.items()])
        for server, post in posts.items():
            self.watch.until(f"{server.name} is repaired, and serves {post}", partial(self.read, server, post))

    def bad_page_without_peers(self) -> None:
        server, post = self.victim, self.community.keepsakes[0]

        def names_remedy() -> bool:
            self.read(server, post)
            return "starling operator salvage" in server.log()

        def has_repaired_itself() -> bool:
            """An earlier full snapshot that still fits the log has all posts."""
            return "takes its place" in server.log() and self.read(server, post)

        self.withdraw()
        self.damage(server, post)
        self.fault.arm()
        server.start()
        self.read_during_fault()
        server.is_faulty, ends = True, server.ends
        self.watch.until(f"{server.name} refuses to start", lambda: names_remedy() or has_repaired_itself() or server.ends > ends + 3)
        if has_repaired_itself():
            server.is_faulty = False
            return
        if not names_remedy():
            self.watch.report(f"{server.name} does not name `starling operator salvage`: {server.last_words()}")
        server.kill()
        flip_bit(server, post, back=True)
        server.is_faulty, server.failed_starts = False, 0
        server.start()

    def damage(self, server: Server, post: Post) -> None:
        server.kill()
        server.is_damaged = True
        flip_bit(server, post)

    def read(self, server: Server, post: Post) -> bool:
        return self.readers.read_post(server, f"{post.author}'s laptop", post)
