"""Runs `starling demo`."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .process import Process
from .program import Program


@contextmanager
def start_demo(program: Program, port: int, log: Path) -> Iterator[Process]:
    """Yields a demo without posts once it is ready. Commands in the program's home find it without flags. Type into its `stdin`."""
    demo = program.start("demo", "--no-load", "--port-base", str(port), log=log)
    try:
        saved = program.home / ".config/starling/context.json"
        demo.wait_until(lambda: saved.exists() and "Type here" in demo.output(), "the demo is ready")
        yield demo
    finally:
        demo.stop()
