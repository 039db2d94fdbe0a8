"""Controls file_faults.c, which intercepts a server's file operations."""

import ctypes
import mmap
import subprocess
from enum import IntEnum
from pathlib import Path


class Effect(IntEnum):
    NONE = 0
    HOLD = 1
    KILL = 2
    FAIL_ONCE = 3
    FAIL = 4


class Control(ctypes.Structure):
    _fields_ = (("effect", ctypes.c_int), ("remaining", ctypes.c_int), ("pattern", ctypes.c_char * 248))


def build_library(folder: Path) -> Path:
    library = folder / "file_faults.so"
    subprocess.run(["clang", "-shared", "-fPIC", "-O1", "-Wall", "-o", library, Path(__file__).with_name("file_faults.c")], check=True)
    return library


class Disk:
    """The file operations in one data directory, of all processes that get `environment`."""

    def __init__(self, directory: Path, library: Path) -> None:
        control, self.trace = directory.with_suffix(".control"), directory.with_suffix(".trace")
        self.trace.write_text("")
        with control.open("w+b") as file:
            file.truncate(ctypes.sizeof(Control))
            self.control = Control.from_buffer(mmap.mmap(file.fileno(), 0))
        self.control.remaining = 1
        paths = {"LD_PRELOAD": library, "CHAOS_DIRECTORY": directory, "CHAOS_CONTROL": control, "CHAOS_TRACE": self.trace}
        self.environment = {name: str(path) for name, path in paths.items()}

    def arm(self, pattern: str, occurrence: int, effect: Effect) -> None:
        """HOLD and FAIL also hit all later matches, until `release`."""
        self.control.pattern = pattern.encode()
        self.control.remaining = occurrence
        self.control.effect = effect

    def release(self) -> None:
        self.control.effect = Effect.NONE

    def has_fired(self) -> bool:
        return bool(self.control.remaining <= 0)

    def operations(self) -> set[str]:
        """All operations so far, such as "sync segment-0000000000000001". A rename has the new name."""
        return set(self.trace.read_text().splitlines())
