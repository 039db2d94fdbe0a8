"""An earlier release's bucket can be restored, also after a download, and an upgraded server goes on in it."""

import hashlib
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

from servers import Cluster, Failed, Program, wait_until
from servers.bucket import MockBucket
from servers.forms import MULTIPART, multipart
from servers.person import PASSWORD, Person
from servers.waiting import PATIENCE

from .comparison import Difference, differences
from .pictures import square
from .replacement import release
from .upgrade_on_disk import STATUSES

OPTIONS = ("--no-request-limits", "--password-rounds", "10", "--segment-mebibytes", "1")


class Site:
    def __init__(self, cluster: Cluster, bucket: MockBucket) -> None:
        self.cluster, self.bucket, self.server = cluster, bucket, cluster.servers["a"]
        self.ada = Person(self.server)
        (key_file := cluster.folder / "bucket.key").write_text("club:made-up")
        self.key_options = ["--object-store-key-file", str(key_file)]
        self.posts: dict[str, list[str]] = {}

    def start(self) -> None:
        self.cluster.start(options=[*OPTIONS, "--backup-store", self.bucket.url, *self.key_options])
        self.cluster.wait()

    def post(self, text: str) -> None:
        """Each post has another picture."""
        body = multipart({"file": square(48 + len(self.posts))})
        picture = self.server.request("POST", "/api/v1/media", body, self.ada.authorization | MULTIPART).json()
        self.ada.api("POST", STATUSES, status=text, media_ids=[picture["id"]])
        self.posts = wait_until(lambda: text in (posts := self.read()) and posts, "the post is listed")
        if not self.posts[text] or any(each.startswith("status") for each in self.posts[text]):
            raise Failed(f"the picture of '{text}' cannot be read: {self.posts[text]}")

    def read(self) -> dict[str, list[str]]:
        """The hashes of each post's picture and preview, by its text."""

        def hash_of(url: str) -> str:
            response = self.ada.server.request("GET", urlsplit(url)._replace(scheme="", netloc="").geturl(), headers=self.ada.authorization)
            return hashlib.sha256(response.body).hexdigest() if response.status == 200 else f"status {response.status}"

        return {
            post["message"]: [hash_of(picture[key]) for picture in post["media_attachments"] for key in ("url", "preview_url")]
            for post in self.ada.own_posts()
        }

    def back_up(self) -> None:
        """Waits until the server has made its own backup, if one is due, and then makes another."""

        def is_idle() -> bool:
            return "Refresh" not in self.ada.get("/admin/backups").headers

        wait_until(lambda: any(key.endswith(".index") for key in self.bucket.objects.copy()) and is_idle(), "the first backup ends")
        # A backup in the same second would replace the former one.
        time.sleep(1)
        self.ada.fill_in("/admin/backups", "/admin/backups/make")
        wait_until(is_idle, "the backup ends")

    def restore(self, program: Program, source: str | Path, label: str) -> Iterator[Difference]:
        """The source must pass its inspection, and become a site with all posts and pictures."""
        with Cluster(program, self.cluster.folder / label, ["a"]) as cluster:
            server, key = cluster.servers["a"], self.key_options if source == self.bucket.url else []
            program.must("operator", "snapshot", "inspect", source, *key, "--scratch", cluster.folder)
            program.must("operator", "snapshot", "restore", source, *key, "--data", server.data, "--plan", str(server.plan))
            cluster.start(options=OPTIONS)
            cluster.wait()
            self.ada.server = server
            account = "/api/v1/accounts/verify_credentials"
            wait_until(lambda: server.request("GET", account, headers=self.ada.authorization).status == 200, "the restored site opens")
            yield from differences(self.posts, self.read(), label)
            self.ada.server = self.server

    def replay(self, base: str, backup: str) -> None:
        """Runs the trial as the server does, because the server's log does not say with which backup it began."""
        (scratch := self.cluster.folder / "scratch").mkdir()
        arguments = [self.bucket.url, base, backup, *self.key_options, "--scratch", scratch]
        trial = self.server.program.start("operator", "snapshot", "trial", *arguments, log=self.cluster.folder / "trial.log")
        if trial.wait(PATIENCE):
            raise Failed(f"the trial from {base} to {backup} has failed: {trial.log.read_text()}")


def backups_in(folder: Path) -> list[str]:
    return sorted(file.stem for file in folder.glob("*.snapshot.index"))


def check(program: Program, old: Program, folder: Path) -> Iterator[Difference]:
    if release(old) < (0, 5, 0):
        return
    with MockBucket() as bucket, Cluster(old, folder / "site", ["a"]) as cluster:
        site = Site(cluster, bucket)
        site.start()
        cluster.operate("admin", "user", "create", "ada", "--role", "admin", given=PASSWORD + "\n")
        site.ada.enter("/login", "ada")
        site.post("before the backup")
        site.back_up()
        backups = backups_in(bucket.download(folder / "first"))
        site.post("after the backup")
        cluster.stop()
        downloaded = bucket.download(folder / "second")
        if not backups or backups_in(downloaded) != backups:
            raise Failed(f"only the copied log must have the second post, but the backups were {backups}, then {backups_in(downloaded)}")
        yield from site.restore(program, bucket.url, "from the bucket")
        yield from site.restore(program, downloaded, "from its download")

        site.server.program = program
        site.start()
        site.post("after the upgrade")
        site.back_up()
        site.post("after the new backup")
        cluster.stop()
        downloaded = bucket.download(folder / "third")
        newest = backups_in(downloaded)[-1]
        if f"the trial restore of {bucket.url}/{newest} has succeeded" not in site.server.output():
            raise Failed(f"no trial of {newest} has succeeded: {site.server.output()[-1000:]}")
        site.replay(backups[-1], newest)
        yield from site.restore(program, bucket.url, "from the upgraded bucket")
        yield from site.restore(program, downloaded, "from the download of the upgraded bucket")
