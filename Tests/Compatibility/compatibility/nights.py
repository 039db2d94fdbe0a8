"""A site with the backups of four nights, one by the button, and the log between them. A later program must keep and restore them all."""

import re
from datetime import UTC, datetime
from pathlib import Path
from urllib.parse import urlsplit

from servers import Failed
from servers.forms import MULTIPART, multipart
from servers.instances import Document

from .club import BACKUPS, Season, snapshots
from .cluster import Cluster
from .federating import until
from .groups import DAY, HOUR
from .peer import Peer
from .pictures import square

DAYS, DAY_OF_THE_BUTTON = 4, 2
OWN_ACCOUNT = "/api/v1/accounts/verify_credentials"


class Nights(Season):
    """Each day begins at noon, so that only `next_day` passes a night. Only ada has an account, and she is an admin."""

    def backups(self) -> list[str]:
        return snapshots(self.cluster.folder)

    def last_trial(self) -> float:
        """When a trial restore last succeeded, in seconds since 1970."""
        texts = (self.cluster.ask("GET", "/metrics", None, self.authorization("ada"), server=name)[1] for name in self.cluster.names)
        pattern = r"^starling_last_trial_restore_timestamp_seconds\S* (\S+)$"
        return max((float(time) for text in texts for time in re.findall(pattern, text, re.MULTILINE)), default=0)

    def is_idle(self, server: str) -> bool:
        """The page reloads itself while its server works on a backup."""
        headers = self.browser("ada").headers | {"Cookie": self.browser("ada").cookie_header}
        response = self.cluster.servers[server].request("GET", "/admin/backups", headers=headers)
        return response.status == 200 and "Refresh" not in response.headers

    def await_trial(self, since: int) -> None:
        """Also waits for the rotation, which follows the trial."""
        until("a new backup passes its trial", lambda: self.last_trial() >= since)
        until("the rotation ends", lambda: all(map(self.is_idle, self.cluster.names)))

    def next_day(self) -> None:
        now = self.peer.clock.now()
        self.pass_time(DAY - (now - DAY // 2) % DAY)
        self.await_trial(now + HOUR)

    def post_picture(self, text: str) -> None:
        """Each post has another picture."""
        picture = self.must("POST", "/api/v2/media", multipart({"file": square(48 + self.count)}), "ada", MULTIPART)
        self.post("ada", **{"status": text, "media_ids[]": picture["id"]})

    def press_button(self) -> str:
        """Returns the new backup's name."""
        before, now = self.backups(), self.peer.clock.now()
        self.browser("ada").fill_in("/admin/backups", "/admin/backups/make")
        self.await_trial(now)
        (name,) = set(self.backups()) - set(before)
        return name

    def day(self, number: int) -> dict[str, list[str]]:
        """Returns the arguments of this day's restores, by their labels."""
        self.post_picture(f"the noon of day {number}")
        moment = datetime.fromtimestamp(self.peer.clock.now() + HOUR // 2, UTC)
        restores = {f"the log until the afternoon of day {number}": ["", "--until", f"{moment:%Y-%m-%d %H:%M}"]}
        self.pass_time(HOUR)
        self.post_picture(f"the evening of day {number}")
        if number == DAY_OF_THE_BUTTON:
            restores["the backup by the button"] = [self.press_button()]
        self.await_copy()
        return restores

    def own_posts(self) -> Document:
        """Each of ada's posts, with the statuses of its pictures."""
        account, headers = self.must("GET", OWN_ACCOUNT, who="ada")["id"], self.authorization("ada")
        return {
            post["message"]: [self.cluster.ask("GET", urlsplit(each["url"]).path, None, headers)[0] for each in post["media_attachments"]]
            for post in self.must("GET", f"/api/v1/accounts/{account}/statuses", who="ada")
        }

    def restored(self, folder: Path, source: str, *options: str) -> list[str]:
        """Restores the site as a new cluster, and returns its posts. A list, unlike a dictionary, differs if it has a post too many."""
        with Cluster(folder, self.cluster.program, names=["a"]) as cluster:
            places = ["--data", cluster.servers["a"].data, "--plan", cluster.plan / "a.plan.json"]
            cluster.program.must("operator", "snapshot", "restore", self.cluster.folder / BACKUPS / source, *options, *places)
            cluster.start()
            cluster.wait()
            site = Nights(cluster, self.peer)
            site.keys = self.keys
            until("the restored site lets its admin in", lambda: cluster.ask("GET", OWN_ACCOUNT, None, self.authorization("ada"))[0] == 200)
            return [f"{text}, with pictures {statuses}" for text, statuses in site.own_posts().items()]


def fill(peer: Peer) -> tuple[Nights, Document]:
    """Returns the questions, and the notes that `resume` needs."""
    site = Nights(peer.cluster, peer)
    site.person("ada", "admin")
    site.await_trial(1)
    restores = {}
    for number in range(1, DAYS + 1):
        site.next_day()
        restores[f"the backup of night {number}"] = [site.backups()[-1]]
        restores |= site.day(number)
    site.get("the posts", "/api/v1/timelines/public")
    if len(site.backups()) != DAYS + 2:
        raise Failed(f"the site must have its first backup, one for each night and one by the button, but has {site.backups()}")
    return site, {"backups": site.backups(), "restores": restores}


def resume(peer: Peer, keys: dict[str, str], notes: Document) -> Document:
    """Lets another night pass, with its backup, trial and rotation. Then restores what the release has left."""
    site = Nights(peer.cluster, peer)
    site.keys = keys
    site.post_picture("after the start")
    site.await_copy()
    site.next_day()
    site.cluster.stop()
    restores = notes["restores"] | {"the whole folder": [""]}
    return {
        "deleted backups": sorted(set(notes["backups"]) - set(site.backups())),
        "restores": {label: site.restored(site.cluster.folder / label, *arguments) for label, arguments in restores.items()},
    }
