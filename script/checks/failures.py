"""Finds the cause of a failure in a job's log."""

import re

EXCERPT_LINES = 30
LINE_WIDTH = 300
NOISE = re.compile(r"[◇✔]|passed |\[\d+/\d+\]|.* \.\.\. ok$|\s*$")
# execution.py adds these lines to the log, and they name no cause.
ENDING = re.compile(r"error: (the job ended with status|its temporary files)")
# These are the forms of Swift Testing, Node, Python, the simulator, crashes, linters and compilers.
FAILURE = re.compile(
    r"\s*[✘✖]|FAIL|ERROR|Traceback|(starling: )?seed \d+, step |.*Program crashed|\S+:\d+:\d+: (?!note|warning)|.*\berror: "
)
# Some forms only name the test, and a later line has the cause.
HEADING = re.compile(r"\s*✖|FAIL: |ERROR: |Traceback|FAILED: seed")
CAUSE = re.compile(r"\s*([\w.]*(Error|Exception|Failed|Expired)\b|(LEAK|REFUSED|LOST|RARE|STOPPED): )")


def lines_of(log: str) -> list[str]:
    """Leaves out the command, colours, and lines about passing tests."""
    return [line for line in re.sub(r"\x1b\[[0-9;]*m", "", log).splitlines()[1:] if not NOISE.match(line)]


def from_first_failure(lines: list[str]) -> list[str]:
    return next((lines[index:] for index, line in enumerate(lines) if FAILURE.match(line) and not ENDING.match(line)), [])


def excerpt(log: str) -> str:
    """The lines from the first failure on, or the last ones if that failure is among them or unknown."""
    lines = lines_of(log)
    return "\n".join(line[:LINE_WIDTH] for line in max(from_first_failure(lines), lines[-EXCERPT_LINES:], key=len)[:EXCERPT_LINES])


def first_error(log: str) -> str:
    """One line. If the log has no known form of a failure, it is the job's last one."""
    lines = lines_of(log)
    first, *rest = from_first_failure(lines) or [line for line in lines if not ENDING.match(line)][-1:] or lines
    if HEADING.match(first):
        first += " " + next(filter(CAUSE.match, rest), "")
    line = " ".join(first.split())
    # The beginning names the test, and the end often has the cause.
    return line if len(line) <= LINE_WIDTH else f"{line[: LINE_WIDTH // 2]}…{line[-LINE_WIDTH // 2 :]}"
