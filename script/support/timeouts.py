#!/usr/bin/env python3
"""Decides whether a failed stage of script/test may run again: timeouts.py LOG

Exits 0 and prints the failures if each one in the log is a timeout. Exits 1 otherwise, also if the log is incomplete or has no
known form. A timeout is one of these:

- A measured duration exceeded its limit.
- The failure's message begins with the mark `[timed out]`. Tests use it when a process was slow, such as a server at its start.

Waiting in vain for a write, job, post or event is not a timeout, because that is how a lost one shows. Neither is a test's time limit.
Nor is `no-leader` or `outcome-unknown`: a test that injects a fault expects these itself, and otherwise the cluster was unavailable.
"""

import re
import sys
from pathlib import Path
from typing import NamedTuple

MARK = "[timed out]"
DURATION = r"\([^→]*→ [\d.e-]+ seconds\)"
SWIFT_TIMEOUT = re.compile(rf"^Expectation failed: {DURATION} < {DURATION}$")
PYTHON_TIMEOUT = re.compile(r"assertLess\(time\.monotonic\(\) - \w+, [\w.]+\)\nAssertionError: ")
NODE_TIMEOUT = re.compile(r"^\s*assert\.ok\(performance\.now\(\) - \w+ < \w+\)$", re.MULTILINE)
TRACEBACK = "Traceback (most recent call last):"


class Failure(NamedTuple):
    title: str
    is_timeout: bool


def swift_testing(log: str) -> list[Failure]:
    """Each recorded issue is a failure. One of its comments may begin with the mark."""
    issues = re.findall(r"^✘ ((?:Test|Suite) .* recorded an issue.*? at \S+:\d+:\d+: (.*))((?:\n↳ .*)*)", log, re.MULTILINE)
    total = re.search(r"^✘ Test run with .* failed after .* with (\d+) issues?\.$", log, re.MULTILINE)
    failures = [
        Failure(title, bool(SWIFT_TIMEOUT.search(message)) or message.startswith(f"Caught error: {MARK}") or f"\n↳ {MARK}" in comments)
        for title, message, comments in issues
    ]
    return complete(failures, int(total[1]) if total else 0)


def unittest(log: str) -> list[Failure]:
    blocks = re.findall(r"^={70}\n((?:FAIL|ERROR): .*)\n((?s:.*?))(?=^={70}\n|^-{70}\nRan )", log, re.MULTILINE)
    total = re.search(r"^FAILED \((.*)\)$", log, re.MULTILINE)
    counts = re.findall(r"(?:^|, )(?:failures|errors|unexpected successes)=(\d+)", total[1]) if total else []
    return complete([Failure(title, has_only_timeouts(text)) for title, text in blocks], sum(map(int, counts)))


def node(log: str) -> list[Failure]:
    """The reporter `spec` repeats all failures at the end."""
    blocks = re.split(r"^✖ ", log.partition("✖ failing tests:")[2], flags=re.MULTILINE)[1:]
    total = re.findall(r"^ℹ (?:fail|cancelled) (\d+)$", log, re.MULTILINE)  # noqa: RUF001
    failures = []
    for block in blocks:
        title, _, error = block.partition("\n")
        # An assertion may print an error that it did not expect, with its source line.
        is_other_assertion = "ERR_ASSERTION" in error and "evaluated to a falsy value" not in error
        failures.append(Failure(title, MARK in error.partition("\n")[0] or (bool(NODE_TIMEOUT.search(error)) and not is_other_assertion)))
    return complete(failures, sum(map(int, total)))


def own_runners(log: str) -> list[Failure]:
    """The runners in Tests/Clients, Tests/Compatibility and Tests/Manual indent the reasons below `FAILED  name`."""
    failures = []
    for title, indented in re.findall(r"^(FAILED  .*)\n((?: {10}.*\n)*)", log, re.MULTILINE):
        text = re.sub(r"^ {10}", "", indented, flags=re.MULTILINE)
        failures.append(Failure(title, text.startswith(MARK) or (text.startswith(TRACEBACK) and has_only_timeouts(text))))
    if failures and f"\n{TRACEBACK}" in log:
        failures.append(Failure("the runner crashed", False))
    return failures


def has_only_timeouts(text: str) -> bool:
    """Checks each Python traceback in the text, except those that are the declared cause of the next one."""
    tracebacks = [each for each in text.split(TRACEBACK)[1:] if "was the direct cause of the following exception" not in each]
    # Newer versions of Python underline a part of the source line.
    tracebacks = [re.sub(r"\n +[~^]+$", "", each, flags=re.MULTILINE).rstrip() for each in tracebacks]
    return bool(tracebacks) and all(PYTHON_TIMEOUT.search(each) for each in tracebacks)


def complete(failures: list[Failure], total: int) -> list[Failure]:
    """Adds a failure unless the runner's own count agrees. After a crash there is no count."""
    return failures if len(failures) == total else [*failures, Failure(f"found {len(failures)} failures, but {total} are counted", False)]


def failures_in(log: str) -> list[Failure]:
    log = re.sub(r"\x1b\[[0-9;]*m", "", log)
    return [failure for read in (swift_testing, unittest, node, own_runners) for failure in read(log)]


def main() -> int:
    failures = failures_in(Path(sys.argv[1]).read_text("utf-8", "replace"))
    others = [failure.title for failure in failures if not failure.is_timeout] if failures else ["the log names no failed test"]
    for title in others[:5]:
        print(f"not a timeout, so there is no second attempt: {title[:300]}", file=sys.stderr)
    if others:
        return 1
    print("\n".join(f"  {failure.title[:300]}" for failure in failures))
    return 0


if __name__ == "__main__":
    sys.exit(main())
