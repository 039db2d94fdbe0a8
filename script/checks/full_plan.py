"""The jobs of `script/test all`."""

from dataclasses import replace
from pathlib import Path

import builds
import short_plan
import swift_tests
from builds import BUILT, PROGRAM
from job import Job, Kind, parts_of

PROGRAMS = ("build/programs",)
# script/verify goes on with the seeds after these.
FRAMING_SEEDS = 300
# script/verify has these examples, because `clients/guarantees/outage` and the programmer's tutorial show the same in less time.
SLOW_APPLICATIONS = ("bot", "invoices")
# These sites share the routes. script/verify asks all routes at each, and has the other ways to make a site.
PRIVACY_WAYS = ("setup", "container", "recorded")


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


def application_job(name: str, program: str, needs: tuple[str, ...]) -> Job:
    job = python_tests(f"clients/{name}", "Tests/Clients/applications", files=f"test_{name}.py")
    job = replace(job, command=f"STARLING_PROGRAM=$PWD/{program} {job.command}", needs=needs)
    if name in ("curl", "invoices"):
        return replace(job, kind=Kind.WAITING)
    if name in ("bot", "subscriber"):
        return job
    return replace(job, is_timed=True, covers=(*job.covers, "Examples/node-shop/*.test.js"))


def client_jobs() -> list[Job]:
    jobs = [replace(python_tests("clients/python", "Tests/Clients/python/tests"), kind=Kind.WAITING, is_timed=True)]
    for part in parts_of("Tests/Clients/run"):
        # Python's other two players share most of their code with the first, so only `outage` has them. script/verify has the rest.
        players = "" if part == "outage" else " python javascript swift"
        command = f"Tests/Clients/run {PROGRAM} --part {part}{players}"
        # Dozens of clients start at once. While servers die, their locks must be renewed within seconds.
        jobs.append(Job(f"clients/guarantees/{part}", command, Kind.LOAD, PROGRAMS, is_timed=part != "jobs", has_tests=True))
    folder = "Clients/javascript/tests"
    for part in parts_of(f"{folder}/run"):
        job = Job(f"clients/javascript/{part}", f"{folder}/run {PROGRAM} --part {part}", needs=PROGRAMS, has_tests=True)
        jobs.append(replace(job, is_timed=part not in ("types", "cron", "values", "browser"), covers=(f"{folder}/{part}.test.js",)))
    names = sorted(file.stem.removeprefix("test_") for file in Path("Tests/Clients/applications").glob("test_*.py"))
    return jobs + [application_job(name, PROGRAM, PROGRAMS) for name in names if name not in SLOW_APPLICATIONS]


def server_jobs() -> list[Job]:
    commands = {
        "framing": f"Tests/Framing/run {PROGRAM} --seeds {FRAMING_SEEDS}",
        "access/quick": f"Tests/Access/run {PROGRAM} --quick",
        "audience/drafts": f"Tests/Audience/run {PROGRAM} --part drafts",
        "club/month": f"Tests/Club/run {PROGRAM}",
        "club/term": f"Tests/Club/run {PROGRAM} --part term",
        "timeline": f"Tests/Timeline/run {PROGRAM}",
        "sign-in/provider": f"Tests/SignIn/run {PROGRAM} --part provider",
        "sign-in/mail": f"Tests/SignIn/run {PROGRAM} --part mail",
        "community": f"script/chaos --community --quick --jobs 1 --program {PROGRAM}",
    }
    jobs = [Job(name, command, needs=PROGRAMS) for name, command in commands.items()]
    jobs.append(Job("audience/series", f"Tests/Audience/run {PROGRAM} --part series", needs=PROGRAMS, kind=Kind.WAITING))
    ways = " ".join(f"--way {way}" for way in PRIVACY_WAYS)
    jobs.append(Job("privacy/quick", f"Tests/Privacy/run {PROGRAM} --quick {ways}", needs=PROGRAMS))
    jobs.append(Job("problems/quick", f"Tests/Problems/run {PROGRAM} --part quick --jobs 4", needs=PROGRAMS, is_timed=True))
    return jobs + [short_plan.compatibility_job(part, PROGRAMS) for part in parts_of("Tests/Compatibility/run")]


def jobs() -> list[Job]:
    short, swift = {job.name: job for job in short_plan.jobs()}, swift_tests.quick_jobs()
    others = [
        *builds.full_jobs(),
        *source_jobs(),
        *swift,
        *client_jobs(),
        *server_jobs(),
        *manual_jobs(PROGRAM, PROGRAMS, for_admins=False),
        Job("census", "python3 script/checks/census.py", needs=("build/tests", *(job.name for job in swift))),
    ]
    return [*short.values(), *(job for job in others if job.name not in short)]
