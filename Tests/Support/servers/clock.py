"""A wall clock for servers, which a check can move."""

import subprocess
import time
from pathlib import Path

from .program import Program
from .waiting import Failed

SOURCE = Path(__file__).resolve().parent.parent / "WrongClock/wrong_clock.c"


class Clock:
    """The clock of all processes that a program starts from now on. It begins at this machine's time."""

    def __init__(self, program: Program) -> None:
        library, self.file = program.home / "wrong_clock.so", program.home / "ahead"
        built = subprocess.run(["clang", "-shared", "-fPIC", "-o", library, SOURCE], capture_output=True, text=True)
        if built.returncode:
            raise Failed(f"{SOURCE} cannot be compiled: {built.stderr.strip()}")
        self.file.touch()
        # The kernel sets this time, so it is right even if the check itself runs with a wrong clock.
        self.start = self.file.stat().st_mtime - time.monotonic()
        self.ahead = 0
        self.move(0)
        program.environment |= {"LD_PRELOAD": str(library), "CLOCK_AHEAD": str(self.file)}

    def now(self) -> int:
        """Seconds since 1970."""
        return int(self.start + time.monotonic()) + self.ahead

    def move(self, seconds: int) -> None:
        """Sets the clock forward, or back if the number is negative."""
        self.ahead += seconds
        # Running processes have the file mapped, so it must not become shorter.
        with self.file.open("r+") as file:
            file.write(f"{self.ahead:<20}")
