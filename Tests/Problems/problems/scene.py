"""The list of all scenes. The modules in `scenes` fill it."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from .alarms import Alarms
from .site import Site

Play = Callable[[Site, Alarms], None]
# script/test runs the quick scenes, and script/verify the others. A scene that takes all processor time runs alone.
Part = Literal["quick", "slow", "alone"]


@dataclass(frozen=True)
class Scene:
    name: str
    play: Play
    # The kinds of problems that it causes; empty if the site must tell nothing.
    kinds: frozenset[str]
    # A higher one saves time, but leaves a busy machine less time for a restart that must cause no alarm.
    lapse: int
    part: Part


SCENES: dict[str, Scene] = {}


def scene(*kinds: str, lapse: int = 20, part: Part = "slow") -> Callable[[Play], Play]:
    def add(play: Play) -> Play:
        name = play.__name__.replace("_", "-")
        SCENES[name] = Scene(name, play, frozenset(kinds), lapse, part)
        return play

    return add
