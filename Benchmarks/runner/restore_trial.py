"""The nightly backup and its trial restore at a large site, for script/bench restore."""

import contextlib
import re
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from failure import Failure
from large_site import LargeSite
from restore_site import FIRST, back_up

REST, BACKUP, TRIAL = "at rest", "during the backup", "during the trial"
WAIT, SECONDS, TRIAL_MEMORY, SERVER_MEMORY = "ms for a request, p99", "s", "MiB of the trial", "MiB of the server"
RESTING_SECONDS = 15
METRIC = "starling_last_trial_restore_timestamp_seconds"


def mebibytes(status: str, field: str) -> float:
    found = re.search(rf"^{field}:\s+(\d+) kB", status, re.MULTILINE)
    return int(found[1]) / 1024 if found else 0


def trial_memory(server: int) -> float:
    """The peak of the trial's process so far; 0 if there is none."""
    for status in Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):
            if f"\nPPid:\t{server}\n" in (text := status.read_text()) and b"\0trial\0" in status.with_name("cmdline").read_bytes():
                return mebibytes(text, "VmHWM")
    return 0


def use(site: LargeSite) -> list[float]:
    """A member posts, and reads her timeline. Returns the milliseconds of both."""
    waits = []
    for path, fields in (("/api/v1/statuses", {"status": f"It is {time.time()}"}), ("/api/v1/timelines/home", None)):
        began = time.monotonic()
        site.api(path, fields)
        waits.append(1000 * (time.monotonic() - began))
    time.sleep(0.02)
    return waits


def measure(site: LargeSite, backups: Path) -> dict[str, dict[str, float]]:
    site.wait_for_rest()
    waits: dict[str, list[float]] = {REST: [], BACKUP: [], TRIAL: []}
    seconds, trial, server = dict.fromkeys(waits, 0.0), 0.0, 0.0
    end, tried = time.monotonic() + RESTING_SECONDS, site.cluster.metrics(FIRST)[METRIC]
    while time.monotonic() < end:
        waits[REST] += use(site)
    with ThreadPoolExecutor(1) as pool:
        night = pool.submit(back_up, site.cluster, backups)
        while not night.done():
            began, memory = time.monotonic(), trial_memory(site.pid)
            phase = TRIAL if memory else BACKUP
            waits[phase] += use(site)
            seconds[phase] += time.monotonic() - began
            trial, server = max(trial, memory), max(server, mebibytes(site.status(), "RssAnon"))
        night.result()
    if site.cluster.metrics(FIRST)[METRIC] <= tried:
        raise Failure("the trial restore has failed: see the server's log")
    found = {phase: {WAIT: statistics.quantiles(each, n=100, method="inclusive")[98]} for phase, each in waits.items() if len(each) > 1}
    for phase in found.keys() - {REST}:
        found[phase][SECONDS] = seconds[phase]
    found.setdefault(TRIAL, {}).update({TRIAL_MEMORY: trial, SERVER_MEMORY: server})
    return found
