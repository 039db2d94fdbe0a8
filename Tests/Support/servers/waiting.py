"""Waits for conditions."""

import time
from collections.abc import Callable
from typing import TypeVar

Result = TypeVar("Result")
# Seconds for something that should happen at once, on a busy machine.
PATIENCE = 180


class Failed(Exception):
    """Something that had to succeed did not. The message is a sentence for people."""


def wait_until(condition: Callable[[], Result | None], what: str, seconds: float = PATIENCE, pause: float | None = None) -> Result:
    """Returns the condition's first true result. Without a fixed `pause`, it asks less often the longer it has waited."""
    began = time.monotonic()
    while not (result := condition()):
        if (waited := time.monotonic() - began) > seconds:
            raise Failed(f"waited {seconds:g} s in vain until {what}")
        time.sleep(pause or min(0.5, 0.005 + waited / 8))
    return result
