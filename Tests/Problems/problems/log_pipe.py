"""A reader of a server's log that can stop reading, like a hung journal."""

import os
import threading
from pathlib import Path


class LogPipe:
    """Appends to `log` what a server writes to `inlet`, while `is_read` is set."""

    def __init__(self, log: Path) -> None:
        outlet, self.inlet = os.pipe()
        self.is_read = threading.Event()
        self.is_read.set()
        threading.Thread(target=self.copy, args=(outlet, log), daemon=True).start()

    def copy(self, outlet: int, log: Path) -> None:
        with open(outlet, "rb", buffering=0) as source, log.open("ab", buffering=0) as file:
            while self.is_read.wait() and (piece := source.read(1 << 16)):
                file.write(piece)

    def close(self) -> None:
        self.is_read.set()
        os.close(self.inlet)
