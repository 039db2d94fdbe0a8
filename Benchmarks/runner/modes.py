"""The modes of script/bench. Each has a short form, which `script/bench check` runs against real servers."""

import argparse
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

import burst
import costly
import delayed
import failover
import groups
import idle
import large
import live
import mix
import open_pages
import options
import paired
import peers
import pictures
import prices
import profiles
import publish
import readers
import restore
import storage
import storage_options
import taps
import timelines
import video
import waiting
import work_queue
import workers
from processes import Processes, Say


class Mode(NamedTuple):
    parse: Callable[[Sequence[str]], argparse.Namespace]
    run: Callable[[argparse.Namespace, Processes, Path, Say], int]
    # The arguments of one or more runs that reach each part of the mode with little load. `{programs}` is the folder of the built
    # programs, and `{out}` one for the report. No run may build anything, or fail for being slow.
    short_forms: Sequence[str]


PROGRAM = "--no-build --starling {programs}/starling"
REPORTED = PROGRAM + " --out {out}"
BEFORE, CLIENTS = "--before {programs}/starling", "--clients {programs}/chaos-clients"
# A server catches up by a snapshot only if it is over 10,000 entries behind.
SMALL_STATE = "--quick --tuples 2000 --trailing 200 --entries 12000"
DEFAULT = "writes"
MODES = {
    DEFAULT: Mode(options.parse, peers.run, [f"{REPORTED} --windows 4x2 --seconds 0.3 --repeats 1"]),
    "publish": Mode(publish.parse, publish.run, [f"{PROGRAM} --only idle --dry-run"]),
    "queue": Mode(work_queue.parse, peers.run, [f"{REPORTED} --windows 2x1 --seconds 0.3 --repeats 1"]),
    "workers": Mode(workers.parse, workers.run, [f"{REPORTED} --jobs 20 --repeats 1"]),
    "delayed": Mode(delayed.parse, delayed.run, [f"{PROGRAM} --jobs 1000 --repeats 5"]),
    "waiting": Mode(waiting.parse, waiting.run, [f"{REPORTED} {CLIENTS} --waiting 30 --window 4x2 --seconds 0.3 --repeats 1"]),
    "live": Mode(live.parse, live.run, [f"{REPORTED} {club} --members 60 --rounds 1 --seconds 5 --posts 500" for club in ("--club", "")]),
    "burst": Mode(burst.parse, burst.run, [f"{PROGRAM} --members 60 --seconds 1"]),
    "taps": Mode(taps.parse, taps.run, [f"{REPORTED} --repeats 1 --reading 0.1 --round-trip 10 --megabits 100 --slowdown 1"]),
    "open-pages": Mode(open_pages.parse, open_pages.run, [f"{PROGRAM} --repeats 1"]),
    "mix": Mode(mix.parse, mix.run, [f"{REPORTED} --posts 200 --follows 2 --remote 50", f"{PROGRAM} --elsewhere --posts 200"]),
    "large": Mode(large.parse, large.run, [f"{REPORTED} --posts 2000 --follows 2 --seconds 1 --restarts 1"]),
    "restore": Mode(
        restore.parse, restore.run, [f"{REPORTED} --losses 1 --pairs 1 --seconds 1 --posts 500 --later 20 --follows 2 --restores 1"]
    ),
    "costly": Mode(costly.parse, costly.run, [f"{PROGRAM} --seconds 0.5 --connections 1 --posts 1000"]),
    "prices": Mode(prices.parse, prices.run, ["--no-build --program {programs}/tuplespace-benchmark"]),
    "readers": Mode(readers.parse, readers.run, [f"{REPORTED} --connections 1 --seconds 1 --repeats 1 --posts 500 --only conversation"]),
    "timelines": Mode(timelines.parse, timelines.run, [f"{REPORTED} --nginx --connections 2 --seconds 1 --repeats 1 --posts 1000"]),
    "groups": Mode(groups.parse, groups.run, [f"{REPORTED} --members 20 --connections 2 --repeats 1"]),
    "idle": Mode(idle.parse, idle.run, [f"{REPORTED} {BEFORE} --rest 0.1 --seconds 1 --repeats 1"]),
    "profiles": Mode(profiles.parse, profiles.run, [f"{PROGRAM} --seconds 1 --posts 1000"]),
    "video": Mode(video.parse, video.run, [f"{PROGRAM} --mebibytes 9 --seconds 1"]),
    "pictures": Mode(pictures.parse, pictures.run, [f"{REPORTED} --gigabytes 0.01 --seconds 1"]),
    "storage": Mode(storage_options.parse, storage.run, [f"{REPORTED} {SMALL_STATE} --repeats 1 --seeds 1 --seconds 2"]),
    "failover": Mode(failover.parse, failover.run, [f"{REPORTED} {CLIENTS} --kills 1 --transfers 1 --restarts 1"]),
    "paired": Mode(paired.parse, paired.run, [BEFORE + " --after {programs}/starling --out {out} --windows 4x2 --seconds 0.3 --repeats 1"]),
}
