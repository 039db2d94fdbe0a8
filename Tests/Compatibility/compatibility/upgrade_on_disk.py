"""A rolling upgrade as the manual describes it, with old posts in the tuple files, while an app posts and reads at each server."""

import itertools
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from servers import Failed, wait_until

from . import old_posts, pause, replacement
from .cluster import Cluster
from .comparison import Difference, differences
from .upgrade import PASSWORD, make_account

OLD_POSTS = 500
STATUSES = "/api/v1/statuses"


class Paused(Failed):
    """The server has refused a request because of the upgrade."""


class Apps:
    """A request may fail only at the server that is being replaced. Servers in `paused` may refuse the microblog, but no tuples."""

    def __init__(self, cluster):
        self.cluster, self.headers = cluster, {}
        key = self.must("a", "POST", "/api/starling/keys", {"name": "ada", "password": PASSWORD})
        self.headers["Authorization"] = f"Bearer {key['token']}"
        self.acknowledged = {}  # texts by id
        self.failures = []
        self.rounds = Counter()  # by server
        self.away = None
        self.paused = set()
        self.refused = set()  # texts
        self.is_over = threading.Event()

    def must(self, server, method, path, body=None):
        status, answer, _ = self.cluster.ask(method, path, body, self.headers, server)
        if status >= 300:
            raise (Paused if pause.is_refusal(status, answer) else Failed)(f"{method} {path}: {status} {answer}")
        return answer

    def post(self, server, text):
        try:
            post = self.must(server, "POST", STATUSES, {"status": text})
        except Paused:
            self.refused.add(text)
            raise
        self.acknowledged[post["id"]] = post["content"]

    def use(self, server, old):
        """Posts, and reads and likes an old post, until it is over."""
        for number, post in enumerate(itertools.cycle(old)):
            was_away, was_paused = self.away == server, server in self.paused
            # The wait keeps refusals from taking a core.
            if self.is_over.wait(0.1 if was_away or was_paused else 0):
                return
            try:
                self.must(server, "POST", "/v1/spaces/jobs/tuples", {"tuple": [server, number]})
                self.post(server, f"new {server} {number}")
                shown = self.must(server, "POST", f"{STATUSES}/{post}/favourite")["content"]
                self.failures += differences(self.acknowledged[post], shown, f"the old post {post} at {server}")
                self.rounds[server] += 1
            except (Failed, OSError) as error:
                if isinstance(error, Paused) and (was_paused or server in self.paused):
                    self.rounds[server] += 1
                elif isinstance(error, Paused) or (not was_away and self.away != server):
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
        stored = {f"<p>{text}</p>" for text in self.refused} & {text for _, text in shown}
        yield from differences(0, len(stored), f"refused posts that {server} has")


def fill(cluster, apps):
    """Leaves the servers running with their usual memory, and all posts on disk."""
    for number in range(OLD_POSTS):
        apps.post("a", f"old {number}")
    cluster.kill()
    cluster.run(*old_posts.SMALL)
    old_posts.push_out(cluster, lambda body: apps.must("a", "POST", "/v1/spaces/blog/tuples", body))
    cluster.kill()
    cluster.run()


def replace_servers(cluster, apps, program, old):
    for name, next_program in replacement.steps(cluster.names, program, old):
        replacement.prepare(cluster, name, program)
        apps.away = name
        if next_program is program and pause.is_needed(old):
            apps.paused.add(name)
        replacement.restart(cluster, name, next_program)
        if next_program is old:
            apps.paused.discard(name)
        apps.away = None
        if apps.paused == set(cluster.names):
            pause.wait_for_end(cluster)
            apps.paused.clear()
        apps.wait_for_rounds()
        for paused in apps.paused:
            yield from pause.check_server(cluster, paused)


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
            yield from replace_servers(cluster, apps, program, old)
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
        added = len(apps.acknowledged) - OLD_POSTS
        print(f"{OLD_POSTS} posts were on disk. The upgrade acknowledged {added} more, and paused servers refused {len(apps.refused)}")
