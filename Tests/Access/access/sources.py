"""Finds the actions, credentials and streams that the Swift sources have and this check lacks."""

import re
from pathlib import Path

from .actions import ACTIONS
from .probes import AT_ONCE, IN_TURN
from .streams import STREAMS

SOURCES = Path(__file__).resolve().parents[3] / "Sources"
# A route makes a stream in one of these ways.
STREAMING = re.compile(r'\.contentType: "text/event-stream"|\.webSocket\s*[{(]|\btuples\.events\(')


def cases(file: str, enum: str) -> set[str]:
    """The cases of a Swift enum. Those of its `switch` statements are indented further."""
    text = re.sub(r"//.*", "", "".join(path.read_text() for path in SOURCES.rglob(file)))
    found = re.search(rf"^( *)(?:\w+ )?enum {enum}\b.*?^\1\}}", text, re.DOTALL | re.MULTILINE)
    lines = re.findall(rf"^{found[1]}    case ((?:.*,\n)*.*)", found[0], re.MULTILINE) if found else []
    return set(re.findall(r"(?:^|,)\s*(\w+)", re.sub(r"\(.*?\)", "", ",".join(lines))))


def omissions() -> list[str]:
    ends = cases("AccessEnd.swift", "AccessEnd")
    kinds = cases("AccountCredential.swift", "Kind")
    files = {file.name for file in (SOURCES / "Web").rglob("*.swift") if STREAMING.search(file.read_text())}
    performed = {action.case for action in ACTIONS} - {""}
    probed = {tag for probe in (*AT_ONCE, *IN_TURN) for tag in probe.tags.split()}
    opened = {stream.source for stream in STREAMS} - {""}
    return [
        *(f"AccessEnd.{name} has no action in actions.py" for name in sorted(ends - performed)),
        *(f"AccountCredential.Kind.{name} has no probe in probes.py" for name in sorted(kinds - probed)),
        *(f"{name} serves a stream that streams.py does not open" for name in sorted(files - opened)),
        # These fail if the patterns above no longer find anything.
        *(f"AccessEnd has no case {name}" for name in sorted(performed - ends)),
        *([] if kinds else ["AccountCredential.Kind has no cases"]),
        *(f"{name} serves no stream" for name in sorted(opened - files)),
    ]
