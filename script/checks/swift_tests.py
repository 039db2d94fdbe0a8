"""Divides the Swift tests into jobs. It reads their sources, because the pool is planned before they are built. census.py checks it."""

import re
import shlex
from collections import defaultdict
from dataclasses import dataclass, replace
from pathlib import Path

import builds
from job import Job, Kind, file_of

# The tests of these modules use no real clock.
SIMULATED = """Raft Replica WriteAheadLog Blobs ClientProtocol TupleJSON RichText Federation ConnectionRules ReferenceModel Simulation Lab
    Chaos Fuzzing""".split()
# Each folder of the command tests is a job. In these large folders, each file is one.
LARGE_FOLDERS = ("Serve", "Cluster", "Microblog")
STRING_OR_COMMENT = re.compile(r'"(?:[^"\\\n]|\\.)*"|//.*')


@dataclass(frozen=True)
class MarkedTest:
    """A test with a trait of Tests/Support/TestPlan. It is a job by itself."""

    module: str
    file: str
    function: str
    is_thorough: bool
    is_timed: bool

    @property
    def pattern(self) -> str:
        return rf"^{self.module}Tests\..*/{self.function}\(.*/{re.escape(self.file)}\.swift:"


def modules() -> dict[str, Path]:
    folders = sorted([*Path("Tests").glob("*Tests"), *Path("Tests").glob("*/*Tests")])
    return {folder.name.removesuffix("Tests"): folder for folder in folders}


def marked_in(source: str, module: str, file: str) -> list[MarkedTest]:
    if "import TestPlan" not in source:
        return []
    tests = []
    for attribute, function in re.findall(r"@Test\b(.*?)\bfunc (\w+)", STRING_OR_COMMENT.sub("", source), re.DOTALL):
        if traits := re.findall(r"[(,]\s*\.(thorough|timed)\b", attribute):
            tests.append(MarkedTest(module, file, function, "thorough" in traits, "timed" in traits))
    return tests


def marked_tests() -> list[MarkedTest]:
    files = [(module, file) for module, folder in modules().items() for file in sorted(folder.rglob("*.swift"))]
    return [test for module, file in files for test in marked_in(file.read_text("utf-8"), module, file.stem)]


def runner(tests: str) -> list[str]:
    return [tests, "--testing-library", "swift-testing"]


def swift_job(name: str, module: str, pattern: str, without: list[MarkedTest], is_thorough: bool = False) -> Job:
    is_short = not is_thorough and module in builds.engine_modules()
    build, tests = ("build/engine-tests", builds.ENGINE_TESTS) if is_short else ("build/tests", builds.ALL_TESTS)
    # Many tests use real clocks, and would time out if more of them ran at once.
    words = ["env", "-uSTARLING_QUICK_TESTS" if is_thorough else "STARLING_QUICK_TESTS=1"]
    words += ["SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=4", *runner(tests), "--filter", pattern]
    words += [word for test in without for word in ("--skip", test.pattern)]
    words += ["--xunit-output", str(file_of(name, "xml"))]
    if module == "Command":
        # These tests start whole clusters, some of them under constant load.
        words.append("--no-parallel")
    return Job(name, shlex.join(words), Kind.COMPUTING if module in SIMULATED else Kind.REAL, (build,), has_tests=True)


def group_of(module: str) -> str:
    return {"Command": "commands", "Cluster": "clusters"}.get(module, f"unit/{module}")


def job_of(test: MarkedTest) -> Job:
    group = f"thorough/{test.module}" if test.is_thorough else f"{group_of(test.module)}/timed"
    name = f"{group}/{test.file.removesuffix('Tests')}.{test.function}"
    return replace(swift_job(name, test.module, test.pattern, [], test.is_thorough), is_timed=test.is_timed)


def command_jobs(folder: Path, marked: list[MarkedTest]) -> list[Job]:
    parts = defaultdict(list)
    for file in sorted(folder.rglob("*.swift")):
        if file.read_text("utf-8").count("@Test") > sum(test.file == file.stem for test in marked):
            path = file.relative_to(folder)
            part = str(path) if path.parts[0] in LARGE_FOLDERS else path.parts[0]
            parts[part.removesuffix(".swift").removesuffix("Tests")].append(file.stem)
    jobs = []
    for part, files in parts.items():
        pattern = rf"^CommandTests\..*/({'|'.join(map(re.escape, files))})\.swift:"
        jobs.append(swift_job(f"commands/{part}", "Command", pattern, [test for test in marked if test.file in files]))
    return jobs


def quick_jobs() -> list[Job]:
    marked = marked_tests()
    jobs = [job_of(test) for test in marked if not test.is_thorough]
    for module, folder in modules().items():
        own = [test for test in marked if test.module == module]
        if module == "Command":
            jobs += command_jobs(folder, own)
        else:
            # A job's name must not be that of a group, or nobody could repeat that job alone.
            name = group_of(module) + ("" if all(test.is_thorough for test in own) else "/untimed")
            jobs.append(swift_job(name, module, rf"^{module}Tests\.", own))
    return jobs


def thorough_jobs() -> list[Job]:
    return [job_of(test) for test in marked_tests() if test.is_thorough]
