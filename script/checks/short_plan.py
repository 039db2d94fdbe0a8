"""The jobs of a plain script/test. They need only what `script/bootstrap short` installs. docs/checks.md says why they were chosen."""

import os
import subprocess

import builds
import swift_tests
from builds import BUILT, PROGRAM
from job import Job, Kind

# Oldest first. The command fails if a release of the manual has no recordings.
RELEASES = subprocess.check_output(["Tests/Compatibility/run", "--list-releases"], text=True).split()
LAST_RELEASE = RELEASES[-1]
# script/verify goes on with the seeds after these.
SEEDS = 50
STARLING = ("build/starling",)


def compatibility_job(part: str, needs: tuple[str, ...]) -> Job:
    return Job(f"compatibility/{part}", f"Tests/Compatibility/run {PROGRAM} --modules {BUILT}/Modules --part {part}", needs=needs)


def jobs() -> list[Job]:
    return [
        *builds.short_jobs(),
        *(job for job in swift_tests.quick_jobs() if "build/engine-tests" in job.needs),
        Job("unit/seeds", f"{PROGRAM} simulate --seeds {os.environ.get('SEEDS', SEEDS)}", Kind.COMPUTING, STARLING),
        Job("site", f"Tests/Site/run {PROGRAM}", needs=STARLING),
        Job("audience/stories", f"Tests/Audience/run {PROGRAM} --part stories", needs=STARLING),
        Job("compatibility/logs", f"Tests/Compatibility/compare {PROGRAM}", needs=STARLING),
        compatibility_job(f"data-{LAST_RELEASE}", STARLING),
    ]
