"""Shares an observation of the program among the checks against all releases."""

import functools
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from servers import Program


def once(observe: Callable[..., Any]) -> Callable[..., Any]:
    """Keeps the result for each program and further arguments, whichever scratch folder the caller offers."""
    results: dict[object, Any] = {}
    lock = threading.Lock()

    @functools.wraps(observe)
    def shared(program: Program, folder: Path, *arguments: object) -> Any:
        with lock:
            if (key := (program.path, arguments)) not in results:
                results[key] = observe(program, folder, *arguments)
            return results[key]

    return shared
