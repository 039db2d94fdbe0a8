"""The jobs of script/verify. Only the builds of the tests are also jobs of script/test."""

import os
from dataclasses import replace

import builds
import full_plan
import short_plan
import swift_tests
from job import Job, Kind, parts_of
from requirements import OWN_NETWORK, ROOT, Requirement, conda_program, released_program

PROGRAM = ".build/release/starling"
RELEASE = ("build/release",)
DEB = ".build/package/starling_*.deb"
UNPACK = "Tests/Compatibility/released-program"


def thorough_jobs() -> list[Job]:
    # Those with real clocks do much work within their time limits.
    jobs = {job.name: replace(job, is_timed=job.kind == Kind.REAL) for job in swift_tests.thorough_jobs()}
    year = jobs.pop("thorough/Command/Year.year")
    exclusive = [jobs.pop(f"thorough/Command/{name}") for name in ("Browser.wholeJourney", "RecordFlood.thorough")]
    first = "aa2d04d7"
    return [
        *jobs.values(),
        replace(year, command=f"{UNPACK} {first} && {year.command}", requires=(released_program(first),)),
        *(replace(job, kind=Kind.EXCLUSIVE) for job in exclusive),
    ]


def computing_jobs() -> list[Job]:
    seeds = int(os.environ.get("SEEDS", "2000"))
    commands = {
        "simulations/seeds": f"{PROGRAM} simulate --start {short_plan.SEEDS + 1} --seeds {seeds}",
        "simulations/small": f"{PROGRAM} simulate --start 1000000 --seeds {max(1, seeds // 8)} --small",
        "simulations/workers": f"{PROGRAM} simulate --certain workers --seeds {max(1, seeds // 4)}",
        "simulations/mutations": f"{PROGRAM} simulate --mutations --seeds 40 --check",
        "no-copies": f"script/support/no-copies {PROGRAM}",
    }
    return [Job(name, command, Kind.COMPUTING, RELEASE) for name, command in commands.items()]


def jobs_with_own_builds() -> list[Job]:
    jobs = [
        Job("build/application", "Tests/Compatibility/build-application", Kind.BUILD),
        # The demo shares the tests' build, so it must compile nothing.
        Job("build/demo", 'said=$(script/demo --help) && ! grep Compiling <<<"$said"', Kind.BUILD, ("build/tests",)),
        Job("demo", "script/demo --check", needs=("build/demo",)),
        Job("build/fuzzers", "script/fuzz --self-test --build", Kind.BUILD),
        Job("fuzzers", "script/fuzz --self-test", needs=("build/fuzzers",)),
    ]
    for name in ("address", "thread"):
        build = Job(f"build/{name}-sanitizer", f"script/sanitize {name} --build", Kind.BUILD)
        jobs += [build, Job(f"sanitizers/{name}", f"script/sanitize {name}", needs=(build.name,))]
    return jobs


def server_jobs() -> list[Job]:
    community = "script/chaos --community --all"
    commands = {f"community/{part}": f"{community} --part {part} --jobs 1 --program {PROGRAM}" for part in parts_of(community)}
    commands["framing/seeds"] = f"Tests/Framing/run {PROGRAM} --start {full_plan.FRAMING_SEEDS} --seeds 30000"
    commands |= {f"access/{victim}": f"Tests/Access/run {PROGRAM} --victim {victim}" for victim in parts_of("Tests/Access/run")}
    commands["audience/seeds"] = f"Tests/Audience/run {PROGRAM} --start 2 --seeds 5"
    commands["club/seeds"] = f"Tests/Club/run {PROGRAM} --start 2 --seeds 5"
    commands["club/provider"] = f"Tests/Club/run {PROGRAM} --part provider"
    commands["timeline/seeds"] = f"Tests/Timeline/run {PROGRAM} --start 2 --seeds 5"
    commands["sign-in/browser"] = f"Tests/SignIn/run {PROGRAM} --part browser"
    jobs = [Job(name, command, needs=RELEASE) for name, command in commands.items()]
    jobs += [full_plan.application_job(name, PROGRAM, RELEASE) for name in full_plan.SLOW_APPLICATIONS]
    for part in ("jobs", "deaths"):
        command = f"Tests/Clients/run {PROGRAM} --part {part} python-asyncio python-zeromq"
        jobs.append(Job(f"clients/guarantees/python-{part}", command, Kind.LOAD, RELEASE, is_timed=part != "jobs", has_tests=True))
    # The last release that copied no log.
    former = "54ea7d5a"
    command = f'old=$({UNPACK} {former}) && script/chaos --community --loss upgrade --program {PROGRAM} --old-program "$old"'
    jobs.append(Job("community/upgrade", command, needs=RELEASE, requires=(released_program(former),)))
    jobs.append(Job("club/cancellation", f"Tests/Club/run {PROGRAM} --part cancellation", needs=RELEASE, is_timed=True))
    jobs.append(Job("killed-workers", f"Tests/Compatibility/run {PROGRAM} --killed-workers", Kind.LOAD, RELEASE, has_tests=True))
    for commit in short_plan.RELEASES:
        # The recorded logs are those of seed 1. Only the last release must share a cluster with this program.
        compare = "compare --start 2" + ("" if commit == short_plan.LAST_RELEASE else " --cluster old")
        for name, check in (("upgrade", "run"), ("same-state", compare)):
            command = f'old=$({UNPACK} {commit}) && Tests/Compatibility/{check} {PROGRAM} --old-program "$old"'
            jobs.append(Job(f"{name}/{commit}", command, needs=RELEASE, requires=(released_program(commit),), has_tests=True))
    return jobs


def privacy_jobs() -> list[Job]:
    run, former = f"Tests/Privacy/run {PROGRAM}", "4c33021f"
    jobs = [Job(f"privacy/{way}", f"{run} --way {way}", needs=RELEASE, requires=(OWN_NETWORK,)) for way in parts_of("Tests/Privacy/run")]
    # That release is the last whose default sites were not private.
    for way in ("upgrade-page", "upgrade-command"):
        command = f'old=$({UNPACK} {former}) && {run} --way {way} --old-program "$old"'
        jobs.append(Job(f"privacy/{way}", command, needs=RELEASE, requires=(OWN_NETWORK, released_program(former))))
    return jobs


def problem_jobs() -> list[Job]:
    run, last = f"Tests/Problems/run {PROGRAM}", short_plan.LAST_RELEASE
    upgrade = f'old=$({UNPACK} {last}) && {run} --scene rolling-upgrade --old-program "$old"'
    real_time = f"{run} --real-time --part quick --part slow"
    return [
        Job("problems/slow", f"{run} --part slow", needs=RELEASE, is_timed=True),
        Job("problems/overload", f"{run} --part alone", Kind.EXCLUSIVE, RELEASE, is_timed=True),
        Job("problems/upgrade", upgrade, Kind.WAITING, RELEASE, (released_program(last),), is_timed=True),
        # It runs about a hundred servers at once. Beside other jobs, they are really slow, and rightly tell of it.
        # Its longest scene waits four times for five minutes, and may be the last of fifty sites to start.
        Job("problems/real-time", real_time, Kind.EXCLUSIVE, RELEASE, is_timed=True, timeout_seconds=3600),
    ]


def network_jobs() -> list[Job]:
    """These make networks, small disks or cgroups."""

    def job(name: str, command: str, kind: Kind = Kind.REAL, *, is_timed: bool = True) -> Job:
        return Job(name, command, kind, RELEASE, (ROOT,), is_timed)

    chaos = f"script/chaos --program {PROGRAM}"
    return [
        job("chaos/tuples", f"{chaos} --seconds 60", Kind.LOAD),
        job("chaos/posts", f"{chaos} --seconds 60 --posts", Kind.LOAD),
        job("chaos/recovery", f"{chaos} --recovery 20", Kind.LOAD),
        job("chaos/lasting", f"{chaos} --lasting", Kind.LOAD),
        replace(job("leaks", f"Tests/Leaks/run {PROGRAM}", is_timed=False), timeout_seconds=3600),
        job("dead-machine", f"Tests/DeadMachine/run {PROGRAM}", Kind.EXCLUSIVE),
        job("tls", f"Tests/TLS/run {PROGRAM}", is_timed=False),
        job("small-site", f"Tests/SmallSite/run {PROGRAM}", is_timed=False),
        job("framing/proxies", f"Tests/Framing/run {PROGRAM} --proxies --seeds 2000", is_timed=False),
    ]


def benchmark_jobs() -> list[Job]:
    """Their figures do not count, so the programs of the tests will do. Only root may sample the kernel with perf."""
    check = "python3 Benchmarks/runner check"
    jobs = [
        Job(f"benchmarks/{mode}", f"{check} --part {mode} --programs {builds.BUILT}", Kind.LOAD, ("build/programs",))
        for mode in parts_of(check)
    ]
    return [replace(job, requires=(ROOT,)) if job.name == "benchmarks/profiles" else job for job in jobs]


def package_jobs() -> list[Job]:
    def check(name: str, command: str, *needs: str, kind: Kind = Kind.WAITING, is_timed: bool = False) -> Job:
        return Job(f"packages/{name}", f"python3 packaging/{command}", kind, needs, (ROOT,), is_timed, downloads=True)

    def build(name: str, command: str, *needs: str, requires: tuple[Requirement, ...] = ()) -> Job:
        """It takes about a minute, and long checks wait for it. So it does not queue behind the compilers."""
        return Job(f"build/{name}", command, Kind.BUILD, needs, requires, takes_slot=False)

    machines = ("build/deb", "build/bookworm")
    jobs = [
        Job("build/libvips", "python3 packaging/prepare.py libvips", Kind.BUILD),
        build("image", f"python3 packaging/container.py {DEB}", "build/deb", "build/trixie", requires=(ROOT,)),
        Job("packages/clients", "python3 packaging/check_clients.py", downloads=True),
        check("archive", "check_archive.py .build/package/starling-*.tar.xz", "build/archive", "build/bookworm", "build/trixie"),
        check(
            "libraries", f"check_libraries.py {DEB} --tests {builds.ALL_TESTS}", "build/deb", "build/trixie", "build/tests", kind=Kind.REAL
        ),
        replace(check("upgrade", f"check_upgrade.py {DEB}", *machines), requires=(ROOT, released_program("8c4b1786"))),
        replace(check("failover/upgrade", f"check_failover.py {DEB} upgrade", *machines), requires=(ROOT, released_program("13764c83"))),
        replace(check("choice", f"check_choice.py {DEB}", *machines), requires=(ROOT, released_program("4c33021f"))),
    ]
    three = f"check_three_machines.py {DEB}"
    jobs += [
        check("three-machines/page", f"{three} page", *machines, kind=Kind.REAL, is_timed=True),
        check("three-machines/renewal", f"{three} renewal", *machines, is_timed=True),
        replace(check("three-machines/upgrade", f"{three} upgrade", *machines), requires=(ROOT, released_program("d852b4b5"))),
    ]
    for commit in ("13764c83", "54ea7d5a"):
        job = check(f"one-by-one/{commit}", f"check_one_by_one.py {DEB} {commit}", *machines)
        jobs.append(replace(job, requires=(ROOT, released_program(commit))))
    for form in ("deb", "archive"):
        jobs.append(build(form, f"script/package {form} --program {PROGRAM}", *RELEASE, "build/libvips"))
    for suite in ("bookworm", "trixie"):
        jobs.append(build(suite, f"python3 packaging/prepare.py {suite}", requires=(ROOT,)))
        job = check(suite, f"check_package.py {DEB} {suite}", "build/deb", f"build/{suite}", kind=Kind.REAL)
        jobs.append(replace(job, covers=("packaging/check_first_steps.py",)))
    jobs += [check(name, f"check_{name}.py {DEB}", *machines) for name in ("start", "repair", "nat")]
    jobs.append(check("setup", f"check_setup.py {DEB}", *machines, is_timed=True))
    jobs += [check(f"failover/{way}", f"check_failover.py {DEB} {way}", *machines, is_timed=True) for way in ("dns", "floating", "ipv6")]
    jobs += [check(f"orchestration/{part}", f"check_orchestration.py {PROGRAM} {part}", *RELEASE) for part in ("compose", "kubernetes")]
    jobs += [check(f"podman/{part}", f"check_containers.py {DEB} {part}", "build/image") for part in ("container", "compose", "kubernetes")]
    return [replace(job, requires=(ROOT, conda_program("docker-compose"))) if job.name.endswith("/compose") else job for job in jobs]


def jobs() -> list[Job]:
    actionlint = 'PATH="$PWD/.build/actionlint/bin:$PWD/.build/python/lint/bin:$PATH" actionlint'
    return [
        *builds.full_jobs(),
        Job("build/release", "script/support/release-build", Kind.BUILD),
        Job("workflow", actionlint, requires=(conda_program("actionlint"),)),
        *thorough_jobs(),
        *computing_jobs(),
        *jobs_with_own_builds(),
        *server_jobs(),
        *privacy_jobs(),
        *problem_jobs(),
        *full_plan.manual_jobs(PROGRAM, RELEASE, for_admins=True),
        *network_jobs(),
        *benchmark_jobs(),
        *package_jobs(),
        Job("build/tuba", "python3 packaging/prepare.py tuba", Kind.BUILD, requires=(ROOT,), takes_slot=False),
        Job("tuba", f"python3 packaging/check_tuba.py {PROGRAM}", needs=(*RELEASE, "build/tuba"), requires=(ROOT,)),
    ]
