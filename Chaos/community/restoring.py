"""The two ways to restore a site, and the trial restore, as the manual describes them."""

import json
import re
import shlex
import subprocess
from collections.abc import Callable
from pathlib import Path

from admin import Admin
from cluster import Cluster
from community import Community
from model import FOLLOWER, Violation
from server_process import Server

OWN_ACCOUNT = "/api/v1/accounts/verify_credentials"


def try_restore(cluster: Cluster, source: Path, *options: str) -> subprocess.CompletedProcess[str]:
    (server,) = cluster.plain.servers.values()
    places = ["--data", str(server.data), "--plan", str(server.plan)]
    return cluster.plain.program.run("operator", "snapshot", "restore", source, *places, *options)


def restore_by_command(cluster: Cluster, source: Path, *options: str) -> str:
    """Fills the data directory of a cluster's only server, which must not run. Returns all that the command printed."""
    result = try_restore(cluster, source, *options)
    if result.returncode:
        raise Violation(f"the restore of {source} ended with status {result.returncode}: {result.stderr.strip()}")
    return result.stdout + result.stderr


def restore_by_offer(cluster: Cluster, source: Path, is_wanted: Callable[[Path], bool]) -> str:
    """The restore must stop, and offer two histories. Runs the command that it prints for the wanted backup, and returns its output."""
    result = try_restore(cluster, source)
    commands = [shlex.split(line) for line in re.findall(r"^  starling (operator snapshot restore .*)$", result.stderr, re.MULTILINE)]
    wanted = [command for command in commands if is_wanted(Path(command[3]))]
    if (result.returncode, len(commands), len(wanted), result.stderr.count("Last post on")) != (2, 2, 1, 2):
        raise Violation(f"two histories have posts, but the restore ended with status {result.returncode}: {result.stdout}{result.stderr}")
    if (result := cluster.plain.program.run(*wanted[0])).returncode:
        raise Violation(f"the offered command ended with status {result.returncode}: {result.stderr.strip()}")
    return result.stdout + result.stderr


def inspected_backup(cluster: Cluster, source: Path) -> Path:
    """The backup with which a restore would begin."""
    result = cluster.plain.program.run("operator", "snapshot", "inspect", source, "--json", "--scratch", cluster.folder)
    if result.returncode:
        raise Violation(f"the inspection of {source} ended with status {result.returncode}: {result.stdout}{result.stderr}")
    return source / str(json.loads(result.stdout)["backup"])


def inspect(cluster: Cluster, source: Path) -> list[str]:
    """Returns the problems that a trial restore finds."""
    result = cluster.plain.program.run("operator", "snapshot", "inspect", source, "--json", "--scratch", cluster.folder)
    problems: list[str] = json.loads(result.stdout)["problems"] if result.stdout else []
    if result.returncode != (1 if problems else 0):
        raise Violation(f"the inspection of {source} ended with status {result.returncode}: {result.stdout}{result.stderr}")
    return problems


def restore_on_page(server: Server) -> None:
    """Opens the link in an empty server's log, and accepts the offer that the page has chosen."""
    link = re.compile(r"/setup/restore\?secret=\S+")
    server.watch.until(f"{server.name} logs the link to the restore", lambda: link.search(server.log()))
    browser = Admin(Community()).browser(server)
    server.watch.until(f"{server.name} offers the restore", lambda: " checked" in browser.get(link.findall(server.log())[-1]).text)
    browser.require(browser.submit("/setup/restore"), 303)
    server.watch.until(f"{server.name} restores the site", lambda: "the server starts again with it" in server.log())


def awaits_admin(server: Server, community: Community) -> bool:
    """Waits for the end of a restore, and returns whether the site has stayed closed."""

    def is_open() -> bool:
        return server.ask("GET", OWN_ACCOUNT, community.token(FOLLOWER)).status == 200

    server.watch.until("the restored site opens, or asks its admin", lambda: is_open() or Admin(community).is_asked_to_open(server))
    return not is_open()


def check_closed(server: Server, community: Community) -> None:
    """Members and visitors must get 503, so that apps keep their tokens."""
    post = f"/api/v1/statuses/{community.ids[community.keepsakes[0]]}"
    for method, path, member in (("GET", post, None), ("GET", post, FOLLOWER), ("POST", "/api/v1/statuses", FOLLOWER)):
        body = {"status": "too early"} if method == "POST" else None
        if (status := server.ask(method, path, community.token(member) if member else None, body).status) != 503:
            raise Violation(f"the closed site responds with {status} to {member or 'a visitor'}'s {method} {path}")
