"""Posts that have moved from the servers' memory to their tuple files."""

import time
from collections.abc import Callable, Iterator

from servers import PATIENCE, Failed

from .cluster import Cluster
from .comparison import Difference, differences
from .filling import Filling

# Such a server keeps only a few MiB of posts in memory, and its log soon lacks the older ones.
SMALL = ["--memory-mebibytes", "22", "--trailing-entries", "10"]


def push_out(cluster: Cluster, write: Callable[[object], object]) -> None:
    """Writes large tuples to small servers, until the earlier posts are in the tuple files."""
    logs = [cluster.folder / f"{name}.log" for name in cluster.names]
    deadline = time.monotonic() + PATIENCE
    # The second move follows a snapshot that needs the file.
    while any(log.read_text().count("to the tuple file in") < 2 for log in logs):
        if time.monotonic() > deadline:
            raise Failed("the servers moved no posts to their tuple files")
        write({"tuple": [0, 0, "." * (1 << 19)]})
        time.sleep(1)


def move_to_disk(filling: Filling) -> None:
    """Pushes all posts into the tuple files. Then changes two, so that the log overrides rows of those files."""
    cluster = filling.cluster
    edited, deleted = (filling.post("ben", status=f"this is {fate} on disk")["id"] for fate in ("edited", "deleted"))
    cluster.stop()
    cluster.start(options=SMALL)
    cluster.wait()
    push_out(cluster, lambda body: filling.must("POST", "/v1/spaces/blog/tuples", body, "ada"))
    filling.form(f"/api/v1/statuses/{edited}", "ben", "PUT", status="this was edited on disk")
    filling.must("DELETE", f"/api/v1/statuses/{deleted}", who="ben")
    for fate, post in (("edited", edited), ("deleted", deleted)):
        filling.ask(f"the old post that is {fate}", "GET", f"/api/v1/statuses/{post}", **{"as": "ada"})


def require_files(cluster: Cluster) -> None:
    """Fails unless each server has a tuple file and an index file."""
    for name in cluster.names:
        for pattern in ("tuples-*.sqlite", "index-*.sqlite"):
            if not any((cluster.folder / name).rglob(pattern)):
                raise Failed(f"server {name} has no file {pattern}")


def servers_with_file(cluster: Cluster) -> list[str]:
    """The servers that have a tuple file."""
    return [name for name in cluster.names if any((cluster.folder / name).glob("tuples-*.sqlite"))]


def check_use(cluster: Cluster, servers: list[str]) -> Iterator[Difference]:
    """Yields a difference unless these servers read their own files. A repair by peers would hide that they cannot."""
    using = [name for name in servers if "\nstarling_file_tuples 0\n" not in cluster.ask("GET", "/metrics", server=name)[1]]
    yield from differences(servers, using, "servers that use their tuple files")
