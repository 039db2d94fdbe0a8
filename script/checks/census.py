"""The last job of `script/test all`. It fails if a test belongs to no job."""

import subprocess
import sys
from collections import Counter
from pathlib import PurePath

import builds
import full_plan
import slow_plan
import swift_tests
from job import Job, file_of
from sources import source_files
from tally import swift_cases

TEST_FILES = ("test_*.py", "*_test.py", "*.test.js", "Tests/*/run", "packaging/check_*.py", "*Tests.swift")


def files_without_job(files: list[PurePath], jobs: list[Job]) -> list[str]:
    named = {word for job in jobs for word in job.command.split()}
    patterns = [pattern for job in jobs for pattern in job.covers]
    modules = swift_tests.modules().values()

    def has_job(file: PurePath) -> bool:
        if file.suffix == ".swift":
            return file.parts[0] != "Tests" or any(map(file.is_relative_to, modules))
        return str(file) in named or any(map(file.match, patterns))

    return [str(file) for file in files if any(map(file.match, TEST_FILES)) and not has_job(file)]


def swift_tests_without_job(built: list[str], reports: list[str], thorough: list[swift_tests.MarkedTest]) -> list[str]:
    """Compares the built tests with the jobs' reports. Each thorough test accounts for one of the rest."""
    reported = Counter(name for report in reports for name, _ in swift_cases(report))
    # The list adds a place in the source to names that occur twice.
    rest = Counter(name.partition(")")[0].replace("/", ".") + ")" for name in built) - reported
    names = list(rest.elements())
    for test in thorough:
        if own := [name for name in names if name.startswith(f"{test.module}Tests.") and f".{test.function}(" in name]:
            names.remove(own[0])
    return names


def main() -> None:
    built = subprocess.check_output([*swift_tests.runner(builds.ALL_TESTS), "--list-tests"], text=True).splitlines()
    reports = [file_of(job.name, "xml").read_text("utf-8") for job in swift_tests.quick_jobs()]
    thorough = [test for test in swift_tests.marked_tests() if test.is_thorough]
    lost = swift_tests_without_job(built, reports, thorough)
    lost += files_without_job([*source_files()], full_plan.jobs() + slow_plan.jobs())
    if lost:
        sys.exit("These tests belong to no job. Add them to script/checks/full_plan.py:\n" + "\n".join(lost))
    print(f"All {len(built)} Swift tests have a job, {len(thorough)} of them in script/verify.")


if __name__ == "__main__":
    main()
