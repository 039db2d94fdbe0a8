"""A real memory limit, in a new cgroup. Only version 1 of cgroups has been tried."""

import contextlib
import tempfile
from pathlib import Path


class MemoryLimit(contextlib.AbstractContextManager):
    def __init__(self, size):
        groups = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
        self.is_v1 = "memory" in groups
        parent = Path(f"/sys/fs/cgroup/memory{groups['memory']}" if self.is_v1 else f"/sys/fs/cgroup{groups['']}")
        # In version 2, a group that has processes cannot limit its children, so the new group is a sibling.
        self.folder = Path(tempfile.mkdtemp(prefix="starling-", dir=parent if self.is_v1 else parent.parent))
        settings = {"limit_in_bytes": size, "swappiness": 0} if self.is_v1 else {"max": size, "swap.max": 0}
        for name, value in settings.items():
            (self.folder / f"memory.{name}").write_text(str(value))
        self.prefix = ["sh", "-c", 'echo 0 >"$0" && exec "$@"', str(self.folder / "cgroup.procs")]

    def figure(self, file, name):
        return int(dict(line.split() for line in (self.folder / file).read_text().splitlines())[name])

    def private(self):
        return self.figure("memory.stat", "rss" if self.is_v1 else "anon")

    def kills(self):
        return self.figure("memory.oom_control" if self.is_v1 else "memory.events", "oom_kill")

    def __exit__(self, *_):
        self.folder.rmdir()
