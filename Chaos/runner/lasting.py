"""Checks that the cluster works while a fault lasts."""

import json
import random
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Literal
from urllib.parse import urlsplit

from machines import Servers
from recovery import SteadyLoad

# Every write that begins this many seconds after the leader's link became slow must succeed.
HANDOVER_SECONDS = 10.0
# A server that has handed over takes no link test for this long. With three servers, a slow downlink needs a test of both followers.
DECLINING_SECONDS = 60.0
# A leader sends 128 KiB before it knows the speed of its link. On a very slow link, these hold up all writes for some seconds.
SETTLING_SECONDS = 10.0
PASSWORD = "four candles under a piano"
PICTURES = 12


class LastingFaults:
    """Causes one fault after another, and prints a line for each."""

    def __init__(self, servers: Servers, say: Callable[[str], None]) -> None:
        self.servers, self.network, self.say = servers, servers.network, say
        self.problems: list[str] = []

    def run(self) -> list[str]:
        """Returns the problems."""
        self.slow_leader("uplink")
        handed_over = time.monotonic()
        self.slow_disks(800)
        self.slow_disks(2_000)
        time.sleep(max(0.0, handed_over + DECLINING_SECONDS - time.monotonic()))
        self.slow_leader("downlink")
        self.servers.begin_anew_as_listed()
        key = self.open_site()
        # A member's key would be refused in the space of these writes.
        light, heavy = (self.operate("admin", "token", "create", "--user", name).strip() for name in ("ada", "eve"))
        self.servers.token = light
        # These writes are as small as the others, so only their account tells them apart.
        self.flood(light, heavy, megabits=1, size=3_000, settling=SETTLING_SECONDS)
        # The last requests of this flood may still arrive after it. They hold megabytes, so no very slow link may follow.
        self.flood(light, heavy, megabits=10, size=30_000)
        self.new_volumes(key)
        return self.problems

    def slow_leader(self, direction: Literal["uplink", "downlink"]) -> None:
        leader = self.servers.leader() or self.servers.names[0]
        with SteadyLoad(self.servers, 4_000, [name for name in self.servers.names if name != leader]) as load:
            time.sleep(3)
            self.network.slow_down(leader, 0.3, only=direction)
            began = time.monotonic()
            time.sleep(HANDOVER_SECONDS + 10)
            last = max([0.0, *(write.begun - began for write in load.writes() if write.status != 201)])
            title = f"the leader's {direction} has 300 kbit/s (last failure after {last:.1f} s)"
            self.judge(title, load, began + HANDOVER_SECONDS, began + HANDOVER_SECONDS + 5)
        self.heal()

    def slow_disks(self, milliseconds: int) -> None:
        with SteadyLoad(self.servers, 500, rate=1) as load:
            for name in self.servers.names:
                self.servers.set_sync_delay(name, milliseconds)
            began = time.monotonic()
            time.sleep(15 + 4 * milliseconds / 1_000)
            self.judge(f"every sync takes {milliseconds} ms", load, began, began + 15)
        self.heal()

    def operate(self, *words: str, given: str = "") -> str:
        servers = self.servers
        files: list[str | Path] = ["--client-file", servers.client_file, "--operator-file", servers.operator_file]
        command = self.network.words("clients", [servers.program, *words, *files])
        return subprocess.run(command, input=given, text=True, capture_output=True, check=True).stdout

    def open_site(self) -> str:
        """Creates the admin of a site with public posts, and returns her key."""
        self.operate("admin", "user", "create", "ada", "--role", "admin", given=PASSWORD + "\n")
        self.operate("admin", "access", "open")
        login = ["--json", json.dumps({"name": "ada", "password": PASSWORD})]
        return str(json.loads(self.servers.get(self.servers.names[0], "/api/starling/keys", *login) or "{}")["token"])

    def flood(self, light: str, heavy: str, megabits: float, size: int, settling: float = 0) -> None:
        """One account writes more than the leader's uplink carries, while another writes little at all servers."""
        for name in self.servers.names:
            self.network.slow_down(name, megabits)
        with SteadyLoad(self.servers, 200, rate=3, token=light) as load:
            load.flood(self.servers.leader() or self.servers.names[0], 60, size, heavy)
            began = time.monotonic() + settling
            time.sleep(settling + 19)
            self.judge(f"small writes beside another account's flood, on {megabits} Mbit/s", load, began, began + 15)
        if '"status": 201' not in self.servers.path("flood.jsonl").read_text(encoding="ascii"):
            self.problems.append("no write of the flood succeeded, so it shows nothing")
        self.heal()

    def judge(self, title: str, load: SteadyLoad, begin: float, end: float) -> None:
        statuses = [write.status for write in load.writes() if begin <= write.begun < end]
        self.say(f"{title}: {statuses.count(201)} of {len(statuses)} writes succeed")
        # Writes without any answer are not in the list.
        if statuses.count(201) < max(len(statuses), 0.8 * load.rate * (end - begin)):
            self.problems.append(f"{title}: writes fail")
        if not any(self.servers.is_ready(name) for name in self.servers.names):
            self.problems.append(f"{title}: no server is ready for readers")

    def heal(self) -> None:
        for name in self.servers.names:
            self.network.speed_up(name)
            self.servers.set_sync_delay(name, 0)
        self.servers.wait_ready(lag=0)

    def new_volumes(self, token: str) -> None:
        """Gives each server in turn an empty volume, as soon as all are ready."""
        paths = self.upload_pictures(token)
        for name in self.servers.names:
            self.network.slow_down(name, 8)
        for name in self.servers.names:
            self.servers.stop(name)
            shutil.rmtree(self.servers.data(name))
            self.servers.start(name)
            deadline = time.monotonic() + 120
            while not all(map(self.servers.is_ready, self.servers.names)):
                if time.monotonic() > deadline:
                    raise RuntimeError(f"the servers are not ready two minutes after {name} lost its volume")
                time.sleep(0.1)
        self.heal()
        lost = sum(self.servers.get(self.servers.names[0], path, "-o", "/dev/null") is None for path in paths)
        self.say(f"all servers lose their volumes in turn: {lost} of {len(paths)} pictures are lost")
        if lost:
            self.problems.append("servers were ready without their picture files")

    def upload_pictures(self, token: str) -> list[str]:
        """Returns their paths."""
        servers, first = self.servers, self.servers.names[0]
        header = ["-H", f"Authorization: Bearer {token}"]
        paths = []
        for number in range(PICTURES):
            picture = servers.path("noise.png")
            noise = random.Random(number).randbytes(400 * 400 * 3)
            encode = ["ffmpeg", "-v", "error", "-f", "rawvideo", "-pixel_format", "rgb24", "-video_size", "400x400", "-i", "-", "-y"]
            subprocess.run([*encode, picture], input=noise, check=True)
            media = json.loads(servers.get(first, "/api/v2/media", *header, "-F", f"file=@{picture}") or "{}")
            post = json.loads(servers.get(first, "/api/v1/statuses", *header, "-d", f"status={number}&media_ids[]={media['id']}") or "{}")
            paths.append(urlsplit(post["media_attachments"][0]["url"]).path)
        return paths
