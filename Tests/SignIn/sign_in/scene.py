"""The list of all scenes. The modules in `scenes` fill it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Literal

from .site import Site

Play = Callable[[Site], None]
# script/verify runs the part `browser`, and `script/test all` the others.
Part = Literal["provider", "mail", "browser"]


@dataclass(frozen=True)
class Scene:
    name: str
    play: Play
    part: Part
    servers: Sequence[str]


SCENES: dict[str, Scene] = {}


def scene(part: Part, servers: Sequence[str] = ("a",)) -> Callable[[Play], Play]:
    def add(play: Play) -> Play:
        name = play.__name__.replace("_", "-")
        SCENES[name] = Scene(name, play, part, servers)
        return play

    return add
