"""What the benchmarks of the microblog share: an admin, her requests, and posts to begin with."""

import argparse
import json
import subprocess
import urllib.request
from typing import Any

from cluster import Cluster
from failure import Failure
from processes import Processes
from servers.browser import Browser

SCRIPT = "Benchmarks/wrk/requests.lua"
# The leader, or nginx; and everything else: clients and the other servers, which elsewhere are other machines.
DOOR, REST = {0}, {1}
PASSWORD = "a horse on the battery"
MESSAGE = "Good morning, everybody, and a good day"


def ask(url: str, fields: dict[str, Any] | None = None, token: str | None = None) -> Any:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    data = json.dumps(fields).encode() if fields is not None else None
    with urllib.request.urlopen(urllib.request.Request(url, data, headers), timeout=60) as reply:
        return json.load(reply)


def sign_in(port: int, name: str) -> str:
    """The cookies of a new session."""
    browser = Browser(f"http://127.0.0.1:{port}")
    browser.sign_in(name, PASSWORD)
    return browser.cookie_header


def account(options: argparse.Namespace, cluster: Cluster, url: str) -> str:
    """Makes alice, the admin of an open site, whose requests are not counted; her token."""
    done = subprocess.run(
        [
            options.starling,
            "admin",
            "user",
            "create",
            "alice",
            "--role",
            "admin",
            "--servers",
            ",".join(cluster.client_addresses()),
            "--client-file",
            f"{cluster.directory}/client.json",
            "--operator-file",
            f"{cluster.directory}/operator.json",
        ],
        input=PASSWORD,
        text=True,
        capture_output=True,
        timeout=60,
    )
    if done.returncode != 0:
        raise Failure(done.stderr)
    cluster.planned.operate("admin", "access", "open")
    return str(ask(f"{url}/api/starling/keys", {"name": "alice", "password": PASSWORD})["token"])


def load(options: argparse.Namespace, processes: Processes, cluster: Cluster, count: int) -> None:
    """Posts of 500 users."""
    processes.run(
        [
            options.starling,
            "bench",
            "post",
            "--sessions",
            "500",
            "--connections",
            "32",
            "--requests",
            str(count),
            "--size",
            "64",
            "--servers",
            ",".join(cluster.client_addresses()),
            "--client-file",
            f"{cluster.directory}/client.json",
            "--json",
        ],
        900,
    )
