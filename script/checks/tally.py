"""Counts the tests in a job's output, and decides which of them may be skipped."""

import re
from dataclasses import dataclass, field
from xml.etree import ElementTree

# A test that is skipped for any other reason fails its job.
LISTED_REASONS = {
    "only root can mount a small disk",
    "root may read every file",
    "the loopback has no IPv6 address",
    "this machine has only one core",
    "the sources are not a git clone",
    "script/sanitize runs this",
    "STARLING_SEED names no seed to replay",
}
# These are the forms of unittest, Node and our own runners.
TOTALS = (r"^Ran (\d+) tests? in ", r"^\u2139 tests (\d+)$", r"^(\d+) checks? passed")
SKIPS = (r"^(.*) \.\.\. skipped ['\"](.*)['\"]$", r"^\s*\ufe63 (.*) \([\d.]+ms\) # (.*)$", r"^SKIPPED (.*): (.*)$")
SKIPPED_TOTALS = (r"^(?:OK|FAILED) \(.*skipped=(\d+)", r"^\u2139 (?:skipped|todo) (\d+)$")


@dataclass
class Tally:
    # Skipped tests count, too.
    tests: int = 0
    # The name of each skipped test, and its reason.
    skips: list[tuple[str, str]] = field(default_factory=list)
    # What tests have repeated by themselves: see Tests/Support/Waiting.
    retries: list[str] = field(default_factory=list)

    def problems(self, has_tests: bool) -> list[str]:
        unlisted = [(name, reason) for name, reason in self.skips if reason not in LISTED_REASONS]
        found = [f"{name} was skipped, and script/checks/tally.py does not list the reason: {reason}" for name, reason in unlisted]
        return [*found, "the job ran no test"] if has_tests and not self.tests else found


def count(log: str, swift_report: str = "") -> Tally:
    def total(patterns: tuple[str, ...]) -> int:
        return sum(int(number) for pattern in patterns for number in re.findall(pattern, log, re.MULTILINE))

    log = re.sub(r"\x1b\[[0-9;]*m", "", log)
    skips = [skip for pattern in SKIPS for skip in re.findall(pattern, log, re.MULTILINE)]
    # A test's own output can break the line that names the reason.
    skips += [("a test", "none was found")] * (total(SKIPPED_TOTALS) - len(skips))
    tally = Tally(total(TOTALS), skips, re.findall(r"^\[retried\] (.*)", log, re.MULTILINE))
    for name, reason in swift_cases(swift_report):
        tally.tests += 1
        if reason:
            tally.skips.append((name, reason))
    return tally


def swift_cases(report: str) -> list[tuple[str, str | None]]:
    """Each test in a report of Swift Testing, with its reason if it was skipped."""
    # After a crash, the report is incomplete.
    if not report.rstrip().endswith("</testsuites>"):
        return []
    # The messages of failures can have characters that XML forbids.
    cases = ElementTree.fromstring(re.sub(r"<failure .*?/>", "", report, flags=re.DOTALL)).iter("testcase")
    reasons = [(f"{case.get('classname')}.{case.get('name')}", case.findtext("skipped")) for case in cases]
    return [(name, "none is given" if reason == "" else reason) for name, reason in reasons]
