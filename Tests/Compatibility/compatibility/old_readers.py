"""An upgrade changes neither the readers of any kind of post, nor anybody's Home."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from itertools import product

from servers import Cluster, Failed, Program, wait_until
from servers.browser import Refused
from servers.person import PASSWORD, Person

from .comparison import Difference, differences
from .replacement import release
from .upgrade_on_disk import STATUSES

# Insiders are in the groups and in the private topic. The friend is both an insider and a follower.
NAMES = ("author", "follower", "insider", "friend", "named", "stranger")
INSIDERS = ("insider", "friend", "named")
TOPIC, GROUPS = "#staff", ("!choir", "!garden", "!everybody")
VISIBILITIES = ("public", "unlisted", "private", "direct")
# Releases since 0.5.0 refuse these posts.
FOLLOWERS_IN_OPEN_GROUPS = ("private in !garden", "private in !everybody")
OPTIONS = ("--no-request-limits", "--password-rounds", "10")


class Site:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.has_groups = cluster, release(cluster.program) >= (0, 4, 0)
        self.people = {name: Person(cluster.servers["a"]) for name in (*NAMES, "visitor")}
        self.author = self.people["author"]
        # Ids by description. Each scheduled post has a twin among the posts, which the old program has published.
        self.posts: dict[str, str] = {}
        self.scheduled: dict[str, str] = {}

    def add_people(self) -> None:
        self.cluster.operate("admin", "user", "create", "author", "--role", "admin", given=PASSWORD + "\n")
        self.cluster.operate("admin", "sign-up", "open")
        for name in NAMES:
            self.people[name].enter("/login" if name == "author" else "/signup", name)
        for name in ("follower", "friend"):
            self.people[name].api("POST", f"/api/v1/accounts/{self.author.id}/follow")
        names = " ".join(["author", *INSIDERS])
        self.author.fill_in("/admin/topics", "/admin/topics", topic=TOPIC[1:], reading="some", readers=names, posting="some", posters=names)

    def add_groups(self) -> None:
        self.cluster.operate("admin", "group", "creators", "members")
        for title in ("Choir", "Garden"):
            group = self.author.api("POST", "/api/starling/groups", title=title, open=title == "Garden")
            self.author.api("POST", f"/api/starling/groups/{group['id']}/members", names=INSIDERS)

    def add_posts(self) -> None:
        places = ("anywhere", "members", TOPIC, *GROUPS * self.has_groups)
        refused = FOLLOWERS_IN_OPEN_GROUPS if release(self.cluster.program) >= (0, 5, 0) else ()
        for days, (place, visibility) in enumerate(product(places, VISIBILITIES), 2):
            name = f"{visibility} in {place}"
            if name in refused:
                continue
            post = {"status": f"@named {name}", "visibility": visibility, "local_only": place == "members"}
            self.posts[name] = self.author.api("POST", STATUSES, **post)["id"]
            time = (datetime.now(UTC) + timedelta(days)).isoformat(timespec="seconds")
            self.scheduled[name] = self.author.api("POST", STATUSES, **post, scheduled_at=time)["id"]
            self.posts[f"a reply to {name}"] = self.author.api("POST", STATUSES, status="more", in_reply_to_id=self.posts[name])["id"]

    def readers(self, post: str) -> str:
        return " ".join(name for name, person in self.people.items() if person.get(f"{STATUSES}/{post}").status == 200)

    def homes(self) -> dict[str, str]:
        """For each post, the people who have it on Home."""
        shown: dict[str, list[str]] = {name: [] for name in NAMES}
        path = "/api/v1/timelines/home?limit=40"
        for name, ids in shown.items():
            while page := self.people[name].api("GET", f"{path}&max_id={ids[-1]}" if ids else path):
                ids.extend(post["id"] for post in page)
        # Since 0.4.0, the posts of a private topic are on its readers' Home.
        posts = {name: post for name, post in self.posts.items() if self.has_groups or TOPIC not in name}
        return {name: " ".join(person for person in NAMES if post in shown[person]) for name, post in posts.items()}

    def look(self) -> dict[str, dict[str, str]]:
        return {"readers": {name: self.readers(post) for name, post in self.posts.items()}, "Home": self.homes()}

    def delivers_to_all(self) -> bool:
        """Whether the new rules apply, which needs the new feature level."""
        post = self.author.api("POST", STATUSES, status="new", local_only=True)["id"]
        return post in self.people["stranger"].get("/api/v1/timelines/home").text

    def publish(self, name: str) -> str:
        self.author.fill_in("/scheduled", f"/scheduled/{self.scheduled[name]}/publish")
        post = self.author.own_posts(limit=1)[0]
        if name not in post["message"]:
            raise Failed(f"the scheduled post '{name}' was not published")
        return post["id"]

    def source(self, post: str) -> str:
        return self.author.api("GET", f"{STATUSES}/{post}/source")["text"]

    def added_readers_of_copy(self, post: str) -> list[str]:
        """An app's copy may be refused, because some old audiences no longer exist."""
        old = self.author.api("GET", f"{STATUSES}/{post}")
        with suppress(Refused):
            kept = {name: old[name] for name in ("visibility", "in_reply_to_id")}
            copy = self.author.api("POST", STATUSES, status=self.source(post), **kept)["id"]
            return sorted({*self.readers(copy).split()} - {*self.readers(post).split()})
        return []


def check(program: Program, old: Program, folder: str) -> Iterator[Difference]:
    if release(old) < (0, 3, 0):
        return
    with Cluster(old, folder, ["a"]) as cluster:
        cluster.start(options=OPTIONS)
        cluster.wait()
        site = Site(cluster)
        site.add_people()
        if site.has_groups:
            site.add_groups()
        site.add_posts()
        before = site.look()
        cluster.stop()
        cluster.servers["a"].program = program
        cluster.start(options=OPTIONS)
        cluster.wait()
        wait_until(site.delivers_to_all, "a new post for members is on the Home of all")
        yield from differences(before, site.look(), "after the upgrade")
        for name in site.scheduled:
            yield from differences(before["readers"][name], site.readers(site.publish(name)), f"readers of the scheduled post {name}")
        for name, post in site.posts.items():
            yield from differences("", " ".join(site.added_readers_of_copy(post)), f"added readers of a copy of {name}")
            site.author.api("PUT", f"{STATUSES}/{post}", status=site.source(post) + " and more")
        yield from differences(before, site.look(), "after an edit")
        print(f"compared the readers of {len(site.posts)} old and {len(site.scheduled)} scheduled posts")
