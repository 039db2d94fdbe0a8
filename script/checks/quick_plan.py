"""The jobs of script/test."""

import os
from dataclasses import replace
from pathlib import Path

import swift_tests
from job import Job, Kind, parts_of
from swift_tests import BUILT

PROGRAM = f"{BUILT}/starling"
PROGRAMS = ("build/programs",)
# script/verify goes on with the seeds after these.
SEEDS = 100
FRAMING_SEEDS = 1000
# Both use the same flags, so the second compiles only the tests. Package.swift makes warnings errors.
BUILDS = [
    Job("build/programs", "script/quick-build .build/test -Xswiftc -enable-testing", Kind.BUILD),
    Job("build/tests", "script/quick-build .build/test --build-tests -Xswiftc -enable-testing", Kind.BUILD, PROGRAMS),
]


def python_tests(name: str, folder: str, top: str = "", files: str = "test*.py") -> Job:
    command = f"python3 -m unittest discover -v -s {folder} -t {top or Path(folder).parent} -p '{files}'"
    return Job(name, command, has_tests=True, covers=(f"{folder}/{files}",))


def manual_jobs(program: str, needs: tuple[str, ...], *, for_admins: bool) -> list[Job]:
    return [
        Job(f"manual/{part.removeprefix('docs/').removesuffix('.md')}", f"Tests/Manual/run {program} --part {part}", needs=needs)
        for part in parts_of("Tests/Manual/run")
        if part.startswith("docs/administration/") == for_admins
    ]


def source_jobs() -> list[Job]:
    return [
        Job("sources/format", "script/format --check", Kind.COMPUTING),
        Job("sources/lint", "script/lint", Kind.COMPUTING),
        Job("sources/docs", f"script/docs --check {BUILT}", Kind.COMPUTING, PROGRAMS),
        python_tests("tools/checks", "script/checks/tests"),
        python_tests("tools/scripts", "script/support/tests"),
        python_tests("tools/servers", "Tests/Support/servers/tests", top="Tests/Support"),
        python_tests("tools/compatibility", "Tests/Compatibility/tests"),
        python_tests("tools/benchmarks", "Benchmarks/runner/tests"),
        python_tests("tools/community", "Chaos/community/tests"),
    ]


def client_jobs() -> list[Job]:
    jobs = [replace(python_tests("clients/python", "Tests/Clients/python/tests"), kind=Kind.WAITING, is_timed=True)]
    for part in parts_of("Tests/Clients/run"):
        command = f"Tests/Clients/run {PROGRAM} --part {part}"
        # Dozens of clients start at once. While servers die, their locks must be renewed within seconds.
        jobs.append(Job(f"clients/guarantees/{part}", command, Kind.LOAD, PROGRAMS, is_timed=part != "jobs", has_tests=True))
    folder = "Clients/javascript/tests"
    for part in parts_of(f"{folder}/run"):
        job = Job(f"clients/javascript/{part}", f"{folder}/run {PROGRAM} --part {part}", needs=PROGRAMS, has_tests=True)
        jobs.append(replace(job, is_timed=part not in ("types", "cron", "values", "browser"), covers=(f"{folder}/{part}.test.js",)))
    for file in sorted(Path("Tests/Clients/applications").glob("test_*.py")):
        job = python_tests(f"clients/{file.stem.removeprefix('test_')}", str(file.parent), files=file.name)
        job = replace(job, command=f"STARLING_PROGRAM=$PWD/{PROGRAM} {job.command}", needs=PROGRAMS)
        if file.stem in ("test_curl", "test_invoices"):
            jobs.append(replace(job, kind=Kind.WAITING))
        else:
            jobs.append(replace(job, is_timed=True, covers=(*job.covers, "Examples/node-shop/*.test.js")))
    return jobs


def server_jobs() -> list[Job]:
    compatibility = f"Tests/Compatibility/run {PROGRAM} --modules {BUILT}/Modules"
    commands = {f"compatibility/{part}": f"{compatibility} --part {part}" for part in parts_of("Tests/Compatibility/run")}
    commands["compatibility/logs"] = f"Tests/Compatibility/compare {PROGRAM}"
    commands["framing"] = f"Tests/Framing/run {PROGRAM} --seeds {FRAMING_SEEDS}"
    commands["audience"] = f"Tests/Audience/run {PROGRAM}"
    commands["timeline"] = f"Tests/Timeline/run {PROGRAM}"
    commands["community"] = f"script/chaos --community --quick --jobs 1 --program {PROGRAM}"
    return [Job(name, command, needs=PROGRAMS) for name, command in commands.items()]


def jobs() -> list[Job]:
    swift = swift_tests.quick_jobs()
    return [
        *BUILDS,
        *source_jobs(),
        *swift,
        Job("unit/seeds", f"{PROGRAM} simulate --seeds {os.environ.get('SEEDS', SEEDS)}", Kind.COMPUTING, PROGRAMS),
        *client_jobs(),
        *server_jobs(),
        *manual_jobs(PROGRAM, PROGRAMS, for_admins=False),
        Job("census", "python3 script/checks/census.py", needs=tuple(job.name for job in swift)),
    ]
