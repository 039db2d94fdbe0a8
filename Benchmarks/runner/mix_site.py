"""What a real site has beside its local posts, for script/bench mix: follows, remote posts, picture files and a limit on memory."""

import argparse
import random
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import mix_content
from failure import Failure
from options import positive


@dataclass(frozen=True)
class Site:
    follows: int = 0  # by each person
    remote: int = 0  # posts from other servers
    picture_files: bool = False
    mebibytes: int | None = None

    def flags(self) -> list[str]:
        """The options of each server."""
        return ["--no-request-limits", *(["--memory-mebibytes", str(self.mebibytes)] if self.mebibytes else [])]

    def check_memory(self, name: str, status: str) -> None:
        """Fails if a server has ever used more than the limit. `status` is the text of its /proc/PID/status."""
        peak = int(dict(line.split(":", 1) for line in status.splitlines())["VmHWM"].split()[0]) / 1024
        if self.mebibytes and peak > self.mebibytes:
            raise Failure(f"server {name} has used {peak:,.0f} MiB, and the limit is {self.mebibytes:,}")


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--follows", type=positive(int), default=0, help="how many others each person follows (none)")
    add("--remote", type=positive(int), default=0, help="posts from other servers, beside the local ones (none)")
    add("--picture-files", action="store_true", help="each picture has two small files of its own at each server")
    add("--memory-limit", type=positive(int), metavar="MIB", help="tells each server this limit, and fails if one exceeds it")


def site_of(options: argparse.Namespace) -> Site:
    return Site(options.follows, options.remote, options.picture_files, options.memory_limit)


def follows(person: int, count: int, people: int, prefix: str = "") -> list[dict[str, Any]]:
    """The steps by which one person follows others."""
    others = random.Random(person).sample([other for other in range(people) if other != person], count)
    return [{"write": {"space": f"{prefix}relations", "tuple": ["follow", f"user{person}", f"user{other}"]}} for other in others]


def write_picture_files(data: Path, posts: Iterator[int]) -> None:
    """Puts the files for the pictures of these posts into the data directory of a server that does not run."""
    for post in posts:
        for content in mix_content.picture_contents(post):
            name = mix_content.digest(content)
            folder = data / "blobs" / name[:2]
            folder.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(content)
