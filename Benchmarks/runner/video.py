"""script/bench video: what the largest video costs in memory and time, and how a conversion affects posting."""

import argparse
import json
import statistics
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import Cluster
from failure import Failure
from microblog import account, ask
from options import positive
from pictures import private, wait_for_copies
from processes import Processes, Say

DESCRIPTION = """Uploads nearly 99 MiB of H.264 to one of three servers, and downloads it from another. Then posts 50 times a second before,
during and after the conversion of 20 seconds of 1080p HEVC with HDR. Needs ffmpeg and curl."""
NOISE = "-f lavfi -i testsrc2=1280x720:d=1,noise=alls=40:allf=t -f lavfi -i sine=d=1 -preset ultrafast -b:v 40M"
HDR = (
    "-f lavfi -i testsrc2=1920x1080:d=1:r=30 -f lavfi -i sine=d=1 -pix_fmt yuv420p10le -c:v libx265 -preset ultrafast"
    " -color_trc arib-std-b67 -color_primaries bt2020 -colorspace bt2020nc"
)
MIB = 1 << 20
# Servers store a video in pieces of this size.
PIECE_BYTES = 4 * MIB


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench video", description=DESCRIPTION)
    add = parser.add_argument
    add("--mebibytes", type=positive(int), default=98, help="of the large video (98)")
    add("--seconds", type=positive(int), default=20, help="of the video that is converted (20)")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep the servers' data and logs")
    return parser.parse_args(arguments)


def repeated(processes: Processes, second: str, end: str, file: Path) -> Path:
    """Encodes one second, and repeats it until the option `end` stops ffmpeg."""
    part = str(file.with_suffix(".mkv"))
    processes.run(["ffmpeg", "-nostdin", *second.split(), "-c:a", "aac", part], 600)
    processes.run(["ffmpeg", "-nostdin", "-stream_loop", "-1", "-i", part, "-c", "copy", *end.split(), str(file)], 600)
    return file


def upload(processes: Processes, url: str, token: str, file: Path) -> dict[str, str]:
    command = ["curl", "-sS", "--fail-with-body", "-H", f"Authorization: Bearer {token}", "-F", f"file=@{file}", f"{url}/api/v2/media"]
    attachment: dict[str, str] = json.loads(processes.run(command, 600))
    return attachment


def posts(url: str, token: str, count: int) -> list[float]:
    """The milliseconds of each post."""
    times = []
    for _ in range(count):
        began = time.monotonic()
        ask(f"{url}/api/v1/statuses", {"status": "a post beside a video"}, token)
        times.append(1000 * (time.monotonic() - began))
        time.sleep(0.02)
    return times


def largest(processes: Processes, cluster: Cluster, token: str, file: Path, say: Say) -> None:
    first, second, _ = (f"http://127.0.0.1:{cluster.http_port(name)}" for name in cluster.servers)

    def round_trip() -> float:
        began = time.monotonic()
        address = upload(processes, first, token, file)["url"]
        seconds = time.monotonic() - began
        if not address:
            raise Failure("a playable video was not ready after its upload")
        wait_for_copies(cluster, file.stat().st_size // PIECE_BYTES + 1)
        processes.run(["curl", "-fsS", "-o", "/dev/null", address.replace(first, second)], 600)
        return seconds

    before, growth = private(cluster), 0
    with ThreadPoolExecutor(1) as pool:
        trip = pool.submit(round_trip)
        while not trip.done():
            growth = max(growth, *(size - before[name] for name, size in private(cluster).items()))
            time.sleep(0.02)
    say(f"{file.stat().st_size / MIB:.1f} MiB were ready {trip.result():.1f} s after the upload began")
    say(f"the private memory of a server rose by at most {growth / MIB:.0f} MiB")


def conversion(processes: Processes, cluster: Cluster, token: str, file: Path, say: Say) -> None:
    leader = cluster.leader()
    url, term = f"http://127.0.0.1:{cluster.http_port(leader)}", cluster.metrics(leader)["starling_raft_term"]
    times = {"before": posts(url, token, 300), "during": []}
    began, attachment = time.monotonic(), upload(processes, url, token, file)
    while not ask(f"{url}/api/v1/media/{attachment['id']}", token=token)["url"]:
        times["during"] += posts(url, token, 25)
    say(f"the conversion took {time.monotonic() - began:.0f} s")
    times["after"] = posts(url, token, 300)
    for part, values in times.items():
        if not values:
            continue
        say(f"a post {part} it: median {statistics.median(values):.2f} ms, p99 {statistics.quantiles(values, n=100)[98]:.1f} ms")
    say(f"elections: {cluster.metrics(leader)['starling_raft_term'] - term:.0f}")


def run(options: argparse.Namespace, processes: Processes, work: Path, say: Say) -> int:
    if options.build:
        processes.build("starling")
    say("making two videos")
    large = repeated(processes, NOISE, f"-fs {options.mebibytes * MIB}", work / "large.mp4")
    phone = repeated(processes, HDR, f"-t {options.seconds}", work / "phone.mov")
    cluster = Cluster(options.starling, processes, work / "cluster", say)
    cluster.start(flags=["--no-request-limits"])
    cluster.wait_ready()
    token = account(options, cluster, f"http://127.0.0.1:{cluster.http_port(cluster.leader())}")
    largest(processes, cluster, token, large, say)
    conversion(processes, cluster, token, phone, say)
    return 0
