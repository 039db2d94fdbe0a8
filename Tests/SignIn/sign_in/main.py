"""Signs in at real servers without a password: by mail, and through an OpenID provider."""

import argparse
import shutil
import tempfile
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from subprocess import TimeoutExpired
from typing import get_args

from playwright.sync_api import Error as BrowserError

from servers import BROKEN, Failed, Program, finish, tail

from . import scenes  # noqa: F401
from .scene import SCENES, Part, Scene
from .site import Site


def play(options: argparse.Namespace, folder: Path, scene: Scene) -> bool:
    home, began, complaint = folder / scene.name, time.monotonic(), ""
    with Site(Program(options.program, home), scene.servers, options.screenshots) as site:
        try:
            scene.play(site)
        except (Failed, TimeoutExpired, BrowserError, AssertionError, *BROKEN) as error:
            frames = traceback.extract_tb(error.__traceback__)
            lines = [f"at {Path(frame.filename).name}:{frame.lineno}: {frame.line}" for frame in frames if "/scenes/" in frame.filename]
            lines += [f"{name} said: {tail(process.log)}" for name, process in site.cluster.processes.items()]
            complaint = "\n".join([f": {error}", *lines, f"repeat: Tests/SignIn/run {options.program} --scene {scene.name}"])
    print(f"{'FAILED' if complaint else 'passed'}: {scene.name} ({time.monotonic() - began:.0f} s){complaint}", flush=True)
    shutil.rmtree(home)
    return not complaint


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/SignIn/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--scene", action="append", choices=SCENES, metavar="NAME", help=f"repeat it for more: {', '.join(SCENES)}")
    parser.add_argument("--part", action="append", choices=get_args(Part), help="only the scenes of this part; repeat it for more")
    parser.add_argument("--jobs", type=int, default=6, help="the number of scenes at once")
    parser.add_argument("--screenshots", type=Path, metavar="FOLDER", help="save each screen of the part `browser` there")
    options = parser.parse_args()
    chosen = [SCENES[name] for name in options.scene or SCENES if not options.part or SCENES[name].part in options.part]
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(options.jobs) as pool:
        passed = sum(pool.map(partial(play, options, Path(folder)), chosen))
    finish(passed, len(chosen) - passed)


if __name__ == "__main__":
    main()
