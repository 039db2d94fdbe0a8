"""Asks servers whether they are ready, as a load balancer does."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager

from servers import BROKEN

from .actions import check
from .alarms import require
from .site import Site


@contextmanager
def staying_ready(site: Site, but: str = "") -> Iterator[None]:
    """Fails if any answer during the block is not 200."""
    is_over = threading.Event()
    losses: list[str] = []

    def watch() -> None:
        while not losses and not is_over.wait(0.25):
            for server in site.servers.values():
                try:
                    if server.name != but and (reason := check(server, "/readyz")):
                        losses.append(f"{server.name}: {reason}")
                except BROKEN as error:
                    losses.append(f"{server.name}: {error!r}")

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    require(not losses, f"a running server was not ready: {losses}")
