"""An upgraded server's microblog pauses while a member is older than the previous release. Everything else goes on."""

from collections.abc import Iterator

from servers import Program, wait_until

from .cluster import Cluster
from .comparison import Difference, differences
from .replacement import release

PREVIOUS_RELEASE = (0, 6, 0)
REASON = "This site is being upgraded. It is back as soon as all its servers run the new version."
CONDITION = "upgrading"
MICROBLOG = ("/about", "/search?q=post", "/api/v1/timelines/public")


def is_needed(old: Program) -> bool:
    return release(old) < PREVIOUS_RELEASE


def is_refusal(status: int, body: object) -> bool:
    return status == 503 and REASON in str(body)


def check_server(cluster: Cluster, name: str) -> Iterator[Difference]:
    """Yields a difference unless the server refuses with the reason, is ready, and reports the pause."""
    for path in MICROBLOG:
        status, body, _ = cluster.ask("GET", path, server=name)
        if not is_refusal(status, body):
            yield Difference(f"{path} at the paused server {name}", f"503 {REASON}", f"{status} {body}")
    for path in ("/readyz", "/metrics"):
        yield from differences(200, cluster.ask("GET", path, server=name)[0], f"{path} at the paused server {name}")
    wait_until(lambda: cluster.ask("GET", "/writez", server=name)[0] == 200, f"the paused server {name} takes writes")
    wait_until(lambda: is_reported(cluster, name), f"server {name} reports the pause")


def is_reported(cluster: Cluster, name: str) -> bool:
    return CONDITION in str(cluster.ask("GET", "/health", server=name)[1])


def wait_for_end(cluster: Cluster) -> None:
    """The site must come back by itself once all servers are upgraded."""
    for name in cluster.names:
        wait_until(lambda name=name: not is_refusal(*cluster.ask("GET", "/about", server=name)[:2]), f"the site is back at {name}")
        wait_until(lambda name=name: not is_reported(cluster, name), f"server {name} no longer reports the pause")
