"""What can go wrong, each begun, lived with for a while, and ended."""

import signal
import time
from abc import ABC, abstractmethod
from random import Random

from machines import GUEST, Servers
from recovery import LIMIT, SteadyLoad


class Fault(ABC):
    """One fault."""

    def __init__(self, servers: Servers, random: Random) -> None:
        self.servers, self.random, self.network = servers, random, servers.network
        self.lasts = random.uniform(0.5, 3.5)

    @abstractmethod
    def begin(self) -> str:
        """Does it, and says what it is."""

    @abstractmethod
    def end(self) -> None:
        """Mends it."""

    def any(self, count: int = 1) -> list[str]:
        return self.random.sample(self.servers.names, count)

    def leader_or_any(self) -> str:
        return self.servers.leader() or self.any()[0]


class Kill(Fault):
    def begin(self) -> str:
        self.name = self.any()[0]
        self.servers.kill(self.name)
        return f"kill -9 of {self.name}"

    def end(self) -> None:
        self.servers.start(self.name)


class KillLeader(Kill):
    def begin(self) -> str:
        self.name = self.leader_or_any()
        self.servers.kill(self.name)
        return f"kill -9 of the leader, {self.name}"


class KillMajority(Fault):
    def begin(self) -> str:
        self.names = self.any(len(self.servers.names) // 2 + 1)
        self.lasts = min(self.lasts, 1.5)
        for name in self.names:
            self.servers.kill(name)
        return f"kill -9 of a majority, {' and '.join(self.names)}"

    def end(self) -> None:
        for name in self.names:
            self.servers.start(name)


class Restart(Fault):
    def begin(self) -> str:
        self.name = self.leader_or_any() if self.random.random() < 0.5 else self.any()[0]
        self.lasts = 0.2
        self.servers.stop(self.name)
        return f"an orderly restart of {self.name}"

    def end(self) -> None:
        self.servers.start(self.name)


class Pause(Fault):
    def begin(self) -> str:
        self.name = self.leader_or_any() if self.random.random() < 0.5 else self.any()[0]
        self.servers.signal(self.name, signal.SIGSTOP)
        return f"a pause of {self.name}"

    def end(self) -> None:
        self.servers.signal(self.name, signal.SIGCONT)


class Stutter(Fault):
    """Delay, as far as it can be had without the kernel's emulator: a server runs in slices of some milliseconds."""

    def begin(self) -> str:
        self.name = self.any()[0]
        began = time.monotonic()
        while time.monotonic() - began < self.lasts:
            self.servers.signal(self.name, signal.SIGSTOP)
            time.sleep(self.random.uniform(0.02, 0.12))
            self.servers.signal(self.name, signal.SIGCONT)
            time.sleep(self.random.uniform(0.01, 0.05))
        self.lasts = 0
        return f"delays of {self.name}"

    def end(self) -> None:
        pass


class Isolate(Fault):
    def begin(self) -> str:
        name = self.leader_or_any() if self.random.random() < 0.6 else self.any()[0]
        with_clients = self.random.random() < 0.5
        for other in self.servers.names + ([] if with_clients else ["clients"]):
            if other != name:
                self.network.cut(name, other)
                self.network.cut(other, name)
        return f"a partition: {name} {'with clients' if with_clients else 'alone'}"

    def end(self) -> None:
        self.network.heal()


class OneWay(Fault):
    def begin(self) -> str:
        sender, receiver = self.any(2)
        self.network.cut(sender, receiver)
        return f"a one-way cut: nothing comes from {sender} to {receiver}"

    def end(self) -> None:
        self.network.heal()


class Bridge(Fault):
    """Two servers cannot reach one another, and both reach the third."""

    def begin(self) -> str:
        one, other = self.any(2)
        self.network.cut(one, other)
        self.network.cut(other, one)
        return f"a partial partition: {one} and {other} do not reach one another"

    def end(self) -> None:
        self.network.heal()


class SlowLinks(Fault):
    """Some servers' links carry little and delay it, while somebody writes much at once."""

    def begin(self) -> str:
        self.lasts = self.random.uniform(5, 9)
        self.slow = self.any(self.random.randint(1, len(self.servers.names)))
        megabits = self.random.choice([4, 8, 20])
        if not all(self.network.slow_down(name, megabits) for name in self.slow):
            self.lasts = 0
            return "no slow links: this kernel has no token bucket filter (sch_tbf)"
        self.servers.write_long(self.any()[0], 10)
        return f"links of {megabits} Mbit/s at {' and '.join(self.slow)}, and ten writes of 0.9 MB at once"

    def end(self) -> None:
        for name in self.slow:
            self.network.speed_up(name)


class LinksThatHeal(SlowLinks):
    """All links are too slow for a steady load. When they are good again, the load must soon succeed."""

    def begin(self) -> str:
        self.lasts = self.random.uniform(8, 14)
        self.slow = self.servers.names
        megabits = self.random.choice([0.25, 0.5, 1])
        if not all(self.network.slow_down(name, megabits) for name in self.slow):
            self.lasts = 0
        self.load = SteadyLoad(self.servers, 5_000).__enter__()
        return f"links of {megabits} Mbit/s at all servers under 20 writes of 5 kB a second, and then good links"

    def end(self) -> None:
        super().end()
        seconds = self.load.recovery(time.monotonic())
        self.load.__exit__()
        if seconds > LIMIT:
            error = next((write.error for write in reversed(self.load.writes()) if write.error), "no answer")
            self.servers.unexpected.append(f"writes still failed {LIMIT:.0f} s after slow links were good again: {error}")


class FullDisk(Fault):
    def begin(self) -> str:
        self.name = self.leader_or_any() if self.random.random() < 0.5 else self.any()[0]
        self.lasts = self.random.uniform(4, 7)
        self.servers.disks[self.name].fill()
        return f"a full disk at {self.name}"

    def end(self) -> None:
        self.servers.disks[self.name].empty()


class SlowDisks(Fault):
    def begin(self) -> str:
        self.names = self.servers.names if self.random.random() < 0.5 else [self.leader_or_any()]
        milliseconds = self.random.choice([400, 800])
        for name in self.names:
            self.servers.set_sync_delay(name, milliseconds)
        return f"syncs of {milliseconds} ms at {', '.join(self.names)}"

    def end(self) -> None:
        for name in self.names:
            self.servers.set_sync_delay(name, 0)


class SlowUplink(Fault):
    def begin(self) -> str:
        self.name = self.leader_or_any()
        self.lasts = self.random.uniform(5, 8)
        self.network.slow_down(self.name, 0.3, only="uplink")
        return f"an uplink of 300 kbit/s at {self.name}"

    def end(self) -> None:
        self.network.speed_up(self.name)


class ClockJump(Fault):
    def begin(self) -> str:
        self.name = self.leader_or_any() if self.random.random() < 0.6 else self.any()[0]
        hours = self.random.choice([-3600, 3600, 86_400])
        self.servers.set_clock(self.name, hours)
        return f"a jump of the wall clock of {self.name} by {hours:+d} s"

    def end(self) -> None:
        self.servers.set_clock(self.name, 0)


class Transfer(Fault):
    def begin(self) -> str:
        self.lasts = 0
        self.servers.wait_ready()
        self.servers.starling("cluster", "transfer")
        return "no fault, but a planned transfer of leadership"

    def end(self) -> None:
        pass


class Guest(Fault):
    """The members change: one joins, becomes a voter, and is removed again."""

    def begin(self) -> str:
        self.servers.wait_ready()
        self.servers.start(GUEST)
        self.servers.starling("cluster", "add", GUEST, "--yes", "--wait", "60")
        return f"no fault, but a fourth server: {GUEST} joins, and is removed afterwards"

    def end(self) -> None:
        self.servers.starling("cluster", "remove", GUEST)
        self.servers.end_removed(GUEST)


ALL: list[type[Fault]] = [
    Kill,
    KillLeader,
    KillLeader,
    KillMajority,
    Restart,
    Pause,
    Pause,
    Stutter,
    Isolate,
    Isolate,
    OneWay,
    Bridge,
    SlowLinks,
    LinksThatHeal,
    SlowUplink,
    SlowDisks,
    FullDisk,
    ClockJump,
    Transfer,
    Guest,
]
