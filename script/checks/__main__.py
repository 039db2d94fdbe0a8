"""The program behind script/test and script/verify. docs/checks.md describes it."""

import sys

import command
import quick_plan
import slow_plan

TEST = """The checks for every commit: formatting, linting, a build without warnings, unit tests, simulations, each feature once with real
processes, and compatibility with each earlier release. They need no root once their packages are installed.

  script/test unit                     only the unit tests and simulations
  script/test commands/Tuple clients   one job and one group
  SEEDS=5000 script/test unit/seeds    more simulated seeds"""
VERIFY = """The slow checks that script/test does not run: the tests marked .thorough, thousands of seeds, a search for each planted fault,
chaos, sanitizers, the demo, the packages in clean systems, and upgrades from earlier releases. It first says what it must leave out.

  sudo --preserve-env=PATH script/verify   with the checks that need root
  script/verify --continue                 goes on after an interruption
  SEEDS=5000 script/verify simulations     one group, with more seeds"""

name = sys.argv.pop(1)
description, plan = {"test": (TEST, quick_plan.jobs), "verify": (VERIFY, slow_plan.jobs)}[name]
try:
    sys.exit(command.main(f"script/{name}", description, plan, ["script/bootstrap", name]))
except KeyboardInterrupt:
    sys.exit(130)
