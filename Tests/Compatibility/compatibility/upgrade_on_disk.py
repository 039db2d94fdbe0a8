"""A rolling upgrade as the manual describes it, with old posts in the tuple files, while an app posts and reads at each server."""

import itertools
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from servers import Failed, wait_until

from . import old_posts, replacement
from .cluster import Cluster
from .comparison import Difference, differences
from .upgrade import PASSWORD, make_account

OLD_POSTS = 500
STATUSES = "/api/v1/statuses"


class Apps:
    """A request may fail only at the server that is being replaced."""

    def __init__(self, cluster):
        self.cluster, self.headers = cluster, {}
        key = self.must("a", "POST", "/api/starling/keys", {"name": "ada", "password": PASSWORD})
        self.headers["Authorization"] = f"Bearer {key['token']}"
        self.acknowledged = {}  # texts by id
        self.failures = []
        self.rounds = Counter()  # by server
        self.away = None
        self.is_over = threading.Event()

    def must(self, server, method, path, body=None):
        status, answer, _ = self.cluster.ask(method, path, body, self.headers, server)
        if status >= 300:
            raise Failed(f"{method} {path}: {status} {answer}")
        return answer

    def post(self, server, text):
        post = self.must(server, "POST", STATUSES, {"status": text})
        self.acknowledged[post["id"]] = post["content"]

    def use(self, server, old):
        """Posts, and reads and likes an old post, until it is over."""
        for number, post in enumerate(itertools.cycle(old)):
            was_away = self.away == server
            # The pause keeps refused connections from taking a core.
            if self.is_over.wait(0.1 if was_away else 0):
                return
            try:
                self.post(server, f"new {server} {number}")
                shown = self.must(server, "POST", f"{STATUSES}/{post}/favourite")["content"]
                self.failures += differences(self.acknowledged[post], shown, f"the old post {post} at {server}")
                self.rounds[server] += 1
            except (Failed, OSError) as error:
                if not was_away and self.away != server:
                    self.failures.append(Difference(f"a request to {server}", "done", str(error)))

    def wait_for_rounds(self):
        before = self.rounds.copy()
        wait_until(lambda: self.failures or all(self.rounds[name] >= before[name] + 30 for name in self.cluster.names), "apps go on")

    def check_timeline(self, server):
        shown, path = [], "/api/v1/timelines/public?limit=40&consistency=linearizable"
        while page := self.must(server, "GET", f"{path}&max_id={shown[-1][0]}" if shown else path):
            shown += [(post["id"], post["content"]) for post in page]
        lost = self.acknowledged.items() - shown
        yield from differences(0, len(lost), f"acknowledged posts that {server} lacks")
        yield from differences(0, len(shown) - len({text for _, text in shown}), f"posts that {server} has twice")


def fill(cluster, apps):
    """Leaves the servers running with their usual memory, and all posts on disk."""
    for number in range(OLD_POSTS):
        apps.post("a", f"old {number}")
    cluster.kill()
    cluster.run(*old_posts.SMALL)
    old_posts.push_out(cluster, lambda body: apps.must("a", "POST", "/v1/spaces/blog/tuples", body))
    cluster.kill()
    cluster.run()


def replace(cluster, apps, name, program):
    replacement.prepare(cluster, name, program)
    apps.away = name
    replacement.restart(cluster, name, program)
    apps.away = None


def check(program, old, folder):
    """Yields what was refused, lost or doubled. Releases before 0.3.0 have no posts on disk."""
    if replacement.release(old) < (0, 3, 0):
        return
    with Cluster(folder, old) as cluster, ThreadPoolExecutor() as pool:
        cluster.run()
        make_account(cluster, old)
        apps = Apps(cluster)
        fill(cluster, apps)
        # A second link shows later whether a server still has this very file, or got a new one from its peers.
        links = {name: cluster.folder / f"{name}-tuples" for name in cluster.names}
        for name, link in links.items():
            link.hardlink_to(next((cluster.folder / name).glob("tuples-*.sqlite")))
        on_disk = list(apps.acknowledged)
        loads = [pool.submit(apps.use, name, on_disk) for name in cluster.names]
        try:
            apps.wait_for_rounds()
            for name in cluster.names:
                replace(cluster, apps, name, program)
                apps.wait_for_rounds()
        finally:
            apps.is_over.set()
        for load in loads:
            load.result()
        yield from apps.failures
        for name, link in links.items():
            yield from apps.check_timeline(name)
            yield from differences(2, link.stat().st_nlink, f"links to the tuple file of {name}")
        yield from old_posts.check_use(cluster, cluster.names)
        yield from differences([], cluster.damage(), "what servers found damaged")
        print(f"{OLD_POSTS} posts were on disk, and {len(apps.acknowledged) - OLD_POSTS} more were acknowledged during the upgrade")
