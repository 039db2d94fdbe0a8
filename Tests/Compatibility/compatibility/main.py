"""The commands `run` and `record`."""

import argparse
import signal
import sys
import tempfile
from pathlib import Path

from servers import Failed, Program, finish

from . import (
    commands,
    first_clients,
    help,
    killed_workers,
    library,
    metrics,
    old_bucket,
    old_readers,
    packages,
    releases,
    routes,
    settings,
    shared_queue,
    stored,
    unfinished,
    upgrade,
    upgrade_on_disk,
    upgrade_with_workers,
)
from .ordered import Ordered
from .runner import Check, Runner

# The parts of a program's surface, the slowest first: each recording, with the functions that make and check it.
SURFACE = {
    "commands.json": ("Commands end as they did, and print the JSON that they did", commands.record, commands.check),
    "routes.json": ("Every HTTP route is there, and says what it said to good and bad requests", routes.record, routes.check),
    "openapi.json": ("The API's own description says what it said", routes.record_description, routes.check_description),
    "programs.json": (
        "Programs in Python and JavaScript get what they got, with the package of then and of now",
        packages.record_programs,
        packages.check_programs,
    ),
    "first-clients.json": ("The platform's first clients are answered and told as they were", first_clients.record, first_clients.check),
    "metrics.txt": ("Everything that was counted is counted under the same name", metrics.record, metrics.check),
    "help.json": ("Commands take the arguments that they took, and need no others", help.record, help.check),
    "settings.json": ("Settings have their names, variables and defaults", settings.record, settings.check),
    "python.json": ("The Python package offers what it offered", packages.record_python, packages.check_python),
    "javascript.txt": ("The JavaScript package declares what it declared", packages.record_javascript, packages.check_javascript),
}


def program_in(folder, path, name="home"):
    """A program with a home in a folder."""
    return Program(path, folder / name)


def data_checks(path):
    """Returns the checks of every set of stored data."""
    for name in releases.clusters():
        if name.endswith(unfinished.SETS):
            check, sentence = unfinished.check, f"The work that the cluster {name} left is there, and is done once"
        else:
            check, sentence = stored.check, f"What the cluster {name} stored is there, whole, and is told as it was"
        file = f"data/{name}.json.xz"
        yield Check(sentence, file, lambda folder, name=name, check=check: check(name, program_in(folder, path), folder))


def surface_checks(path, release):
    """Returns the checks of the program's surface against a release's."""
    for name, (sentence, _, check) in SURFACE.items():
        yield Check(sentence, f"{release}/{name}", lambda folder, check=check: check(release, program_in(folder, path), folder))


def existing(path):
    """An argument that names a file or folder."""
    found = Path(path).resolve()
    if not found.exists():
        raise argparse.ArgumentTypeError(f"{path} is not there")
    return found


def recorded_checks(path, modules):
    """Returns the checks against the latest release's surface, and against the data of all releases."""
    latest = releases.latest()
    return [*surface_checks(path, latest), queue_check(path, latest), *data_checks(path), library_check(modules, latest)]


def part_of(check):
    """Returns the name of a check's part."""
    folder, _, name = check.file.partition("/")
    if folder == "data":
        return f"data-{name.partition('-')[0]}"
    if name in ("commands.json", "routes.json", "programs.json"):
        return name.removesuffix(".json")
    return {packages.PACKED: "shared-queue", library.FILE: "library"}.get(name, "interfaces")


def run():
    """Checks a program."""
    releases.require_all()
    parts = sorted({part_of(check) for check in recorded_checks(None, None)})
    parser = argparse.ArgumentParser(prog="run", description="Checks what a program owes to the releases before it.")
    parser.add_argument("program", type=existing, nargs="?", help="the starling program to check")
    parser.add_argument("--modules", type=existing, help="the folder with its built Swift modules: checks the client library, too")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--old-program", type=existing, action="append", help="only a rolling upgrade from this program; may be repeated")
    choice.add_argument("--killed-workers", action="store_true", help="only released and new workers on one queue, under kills")
    parser.add_argument("--only", default="", metavar="TEXT", help="only checks against recordings with this in their names, such as data/")
    choice.add_argument("--part", choices=parts, metavar="NAME", help="only this part, one check at a time")
    choice.add_argument("--list-parts", action="store_true", help="only print the names of the parts")
    choice.add_argument("--list-releases", action="store_true", help="only print the commits of the releases, oldest first")
    arguments = parser.parse_args()
    if arguments.list_parts or arguments.list_releases:
        print("\n".join(parts if arguments.list_parts else releases.commits()))
        return
    if not arguments.program:
        parser.error("name the starling program")
    # A script's background process ignores Ctrl-C, and all programs that are started here would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    makers = (upgrade_check, readers_check, bucket_check)
    upgrades = [make(arguments.program, old) for old in arguments.old_program or [] for make in makers]
    kills = [kill_check(arguments.program)] if arguments.killed_workers else []
    checks = upgrades or kills or recorded_checks(arguments.program, arguments.modules)
    chosen = [check for check in checks if arguments.only in check.file and arguments.part in (None, part_of(check))]
    if not chosen:
        parser.error(f"--only: there is no recording with {arguments.only} in its name")
    if not arguments.modules and "library" in map(part_of, chosen):
        print("SKIPPED library: it needs --modules")
        chosen = [check for check in chosen if part_of(check) != "library"]
    runner = Runner(Ordered.read())
    runner.run(chosen, 1 if arguments.part else 2)
    finish(runner.passed, runner.failed)


def queue_check(path, release):
    """The check of a queue that programs with a release's packages share with programs with today's."""
    return Check(
        "Programs with the released and the new packages share a queue, and each job has one result",
        f"{release}/{packages.PACKED}",
        lambda folder: shared_queue.check(release, program_in(folder, path), folder),
    )


def kill_check(path):
    """Returns the check of a queue whose workers are killed."""
    return Check(
        "Released and new workers share a queue: no job is lost, and only a kill or a failure repeats one",
        "killed workers",
        lambda folder: killed_workers.check(program_in(folder, path), folder),
    )


def library_check(modules, release):
    """Returns the check of the Swift library."""
    sentence = "The library StarlingClient declares what it declared"
    return Check(sentence, f"{release}/{library.FILE}", lambda _: library.check(release, modules))


def upgrade_check(path, old):
    """Returns the check of a rolling upgrade from one program to the other."""

    def check(folder):
        programs = program_in(folder, path, "new"), program_in(folder, old, "old")
        yield from upgrade.check(*programs, folder)
        yield from upgrade_on_disk.check(*programs, f"{folder}/on-disk")
        yield from upgrade_with_workers.check(*programs, f"{folder}/workers")

    sentence = f"Servers of {old} are replaced one by one. Nothing is lost or doubled, and only a paused microblog refuses"
    return Check(sentence, "rolling upgrade", check)


def readers_check(path, old):
    """Returns the check of old posts' readers."""
    return Check(
        f"Each kind of post of {old} keeps its readers, and reaches no further Home",
        "old readers",
        lambda folder: old_readers.check(program_in(folder, path, "new"), program_in(folder, old, "old"), f"{folder}/site"),
    )


def bucket_check(path, old):
    """Returns the check of backups in a bucket."""
    return Check(
        f"The bucket of {old} is restored with all posts and pictures, and an upgraded server goes on in it",
        "old bucket",
        lambda folder: old_bucket.check(program_in(folder, path, "new"), program_in(folder, old, "old"), folder),
    )


def record():
    """Makes the recordings of a release."""
    parts = {
        f"data/{kind}": lambda release, program, folder, kind=kind, module=module: module.record(release, kind, program, folder)
        for module in (stored, unfinished)
        for kind in module.SETS
    }
    parts |= {name: make for name, (_, make, _) in SURFACE.items()}
    parser = argparse.ArgumentParser(prog="record", description="Records what a released program stores, takes and says.")
    parser.add_argument("program", type=existing, help="the program of the release")
    parser.add_argument("release", help="how its recordings are called: the commit")
    parser.add_argument("--modules", type=existing, help="the folder with its built Swift modules: records the client library, too")
    parser.add_argument("--only", choices=parts, action="append", help="not everything, but this; as often as you like")
    arguments = parser.parse_args()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for name in arguments.only or parts:
        with tempfile.TemporaryDirectory(prefix="recording-", ignore_cleanup_errors=True) as folder:
            try:
                parts[name](arguments.release, Program(arguments.program, Path(folder, "home"), has_video=True), Path(folder))
            except Failed as problem:
                sys.exit(f"record: {name}: {problem}")
        print(f"recorded {name}", flush=True)
    if arguments.modules:
        library.record(arguments.release, arguments.modules)
        print(f"recorded {library.FILE}")
