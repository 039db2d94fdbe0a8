"""The program behind script/test and script/verify. docs/checks.md describes it."""

import sys

import command
import full_plan
import short_plan
import slow_plan
from command import Plan

TEST = """Without a name, the short run: the engine's tests, seeds of the simulator, a site on three real servers, who may read a post, and
the last release's data. It shares the demo's build, and installs no browser.

`all` adds the other checks for every commit: formatting, linting, all unit tests, each feature once with real processes, and
compatibility with each earlier release. No job needs root once its packages are installed.

  script/test all                      what CI runs
  script/test all --continue           after the short run, only the rest
  script/test unit                     only the unit tests and simulations
  script/test commands/Tuple clients   one job and one group
  SEEDS=5000 script/test unit/seeds    more simulated seeds"""
VERIFY = """The slow checks that script/test does not run: the tests marked .thorough, thousands of seeds, a search for each planted fault,
chaos, sanitizers, the demo, the packages in clean systems, and upgrades from earlier releases. It first says what it must leave out.

  sudo --preserve-env=PATH,STARLING_RELEASES script/verify   with the checks that need root
  STARLING_RELEASES=FOLDER script/verify upgrade             one group, with the programs of earlier releases
  script/verify --continue                                   goes on after an interruption
  SEEDS=5000 script/verify simulations                       one group, with more seeds"""

name = sys.argv.pop(1)
test, short = Plan(full_plan.jobs, ["script/bootstrap", "test"]), Plan(short_plan.jobs, ["script/bootstrap", "short"])
verify = Plan(slow_plan.jobs, ["script/bootstrap", "verify"])
try:
    sys.exit(command.main(f"script/{name}", *{"test": (TEST, test, short), "verify": (VERIFY, verify, verify)}[name]))
except KeyboardInterrupt:
    sys.exit(130)
