"""The stored state of a job. Its process writes it, and the progress display and later runs read it."""

import enum
import json
from dataclasses import asdict, dataclass, field

from job import file_of
from tally import Tally


class State(enum.StrEnum):
    RUNNING = "running"
    PASSED = "passed"
    FAILED = "FAILED"
    # A job that it needs has failed.
    BLOCKED = "not run"


@dataclass
class Result:
    state: State
    # The result holds only for this digest of the sources and this command.
    sources: str
    command: str
    seconds: float = 0
    processor_seconds: float = 0
    tally: Tally = field(default_factory=Tally)

    def save(self, name: str) -> None:
        draft = file_of(name, "draft")
        draft.write_text(json.dumps(asdict(self)), "utf-8")
        draft.replace(file_of(name, "json"))


def result_of(name: str) -> Result | None:
    try:
        stored = json.loads(file_of(name, "json").read_text("utf-8"))
    except (FileNotFoundError, json.JSONDecodeError):
        return None
    return Result(**{**stored, "state": State(stored["state"]), "tally": Tally(**stored["tally"])})
