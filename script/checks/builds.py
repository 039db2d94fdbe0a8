"""The builds of script/test. They share the demo's folder and flags, so each compiles only what no earlier one has."""

import os
from pathlib import Path

from job import Job, Kind

# Not the link `release`, which each build replaces while other jobs use the programs.
BUILT = f".build/test/{os.uname().machine}-unknown-linux-gnu/release"
PROGRAM = f"{BUILT}/starling"
ALL_TESTS = f"{BUILT}/starlingPackageTests.xctest"
# SwiftPM gives both programs one name. This one is renamed, because it runs while the other is built.
ENGINE_TESTS = f"{BUILT}/engineTests.xctest"


def engine_modules() -> list[str]:
    """The tests of ObjectStorage are left out, because they need an object store from PyPI."""
    return sorted({folder.name.removesuffix("Tests") for folder in Path("Tests/Engine").glob("*Tests")} - {"ObjectStorage"})


def short_jobs() -> list[Job]:
    targets = ",".join(f"{module}Tests" for module in engine_modules())
    engine = f"STARLING_TESTS={targets} script/quick-build --build-tests && mv {ALL_TESTS} {ENGINE_TESTS}"
    return [
        Job("build/starling", "script/quick-build --product starling", Kind.BUILD),
        Job("build/engine-tests", engine, Kind.BUILD, follows=("build/starling",)),
    ]


def full_jobs() -> list[Job]:
    return [
        Job("build/programs", "script/quick-build", Kind.BUILD, follows=("build/starling", "build/engine-tests")),
        Job("build/tests", "script/quick-build --build-tests", Kind.BUILD, ("build/programs",)),
    ]
