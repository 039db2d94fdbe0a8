"""Ends many connections at every stage, and compares the servers' descriptors and memory before and after."""

import math
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager

from connections import ENDINGS, Port
from stages import Stage, fetch

from processes import Process, until

# The connections that are open together. Each ending gets a third of them.
BATCH = 60
# A handshake costs much more than the rest of a connection, so stages with TLS get fewer connections.
PLAIN_WEIGHT, TLS_WEIGHT = 3, 1
# The allocated bytes of a server vary by less than this, because of its timers and statistics.
HEAP_TOLERANCE = 32 << 10
# The same after thousands of connections at once, which leave queues and caches at varying sizes.
BURST_TOLERANCE = 256 << 10
# The same for the whole run, in which some tables reach a new size.
TOTAL_TOLERANCE = 1 << 20
# Pages that are partly in use stay resident. This limit is for leaks that bypass the allocator, such as the stacks of threads.
RESIDENT_TOLERANCE = 32 << 20
# Swift frees a cancelled `Task.sleep` only when its time is over. The longest sleep of a connection must be shorter than this.
SLEEP_SECONDS = 35
PLANTED_BYTES, PLANTED_BATCHES = 100, 8
# The connections of each stage that wait for their timeouts. The peers' port admits only 256 in all.
TIMEOUTS, PEER_TIMEOUTS = 400, 40
# The longest timeout is that of a slow client, with two minutes.
TIMEOUT_SECONDS = 300
IDLE_SECONDS = 10
# The replica's clock ticks even in an idle server.
IDLE_SHARE = 0.02
# A server tries its health every four seconds, which wakes each thread for HTTP. The adaptor does not.
IDLE_PROBES = 3

Case = tuple[Port, Stage]


class Baseline:
    """A process's figures at a moment when it has no connection."""

    def __init__(self, process: Process) -> None:
        self.process, self.descriptors, self.heap = process, process.descriptors(), process.heap()

    def await_descriptors(self, seconds: float = 30) -> None:
        until(
            f"{self.process.name} has {self.descriptors} descriptors again", lambda: self.process.descriptors() <= self.descriptors, seconds
        )

    def growth(self, tolerance: int = HEAP_TOLERANCE) -> int:
        """Waits for a tolerable result, but only as long as cancelled sleeps can hold memory."""
        end = time.monotonic() + SLEEP_SECONDS
        while (growth := self.process.heap() - self.heap) > tolerance and time.monotonic() < end:
            time.sleep(0.2)
        return growth


def end_connections(port: Port, stage: Stage, batches: int, baseline: Baseline) -> None:
    for _ in range(batches):
        for number, connection in enumerate(stage.open(port, BATCH)):
            ENDINGS[number % len(ENDINGS)](connection)
        baseline.await_descriptors()


def measure(port: Port, stage: Stage, batches: int) -> int:
    baseline = Baseline(port.process)
    end_connections(port, stage, batches, baseline)
    return baseline.growth()


@contextmanager
def silent_connections(cases: list[Case]) -> Iterator[int]:
    """Holds connections at all stages, and sends nothing more on them. Gives their number."""
    held = []
    for port, stage in cases:
        for opened in range(0, PEER_TIMEOUTS if "peers" in port.name else TIMEOUTS, PEER_TIMEOUTS):
            connections = stage.open(port, PEER_TIMEOUTS, opened)
            held += connections
            for connection in connections if stage.allows_silence else []:
                connection.vanish()
    yield len(held)
    for connection in held:
        connection.reset()


class LeakCheck:
    def __init__(self, processes: list[Process], cases: list[Case]) -> None:
        self.processes, self.cases = processes, cases
        self.failures: list[str] = []

    def judge(self, what: str, growth: int, tolerance: int = HEAP_TOLERANCE) -> None:
        print(f"{what}: {growth:+,} bytes", flush=True)
        if growth > tolerance:
            self.failures.append(f"{what}: {growth:,} bytes stay")

    def warm_up(self) -> None:
        """Visits every stage, so that caches are filled and tables have grown."""
        # Each loop opens a spare descriptor with its first connection.
        for port in {port.number: port for port, _ in self.cases}.values():
            for _ in range(os.cpu_count() or 1):
                fetch(port, "/livez")
        before = {process: Baseline(process) for process in self.processes}
        for port, stage in self.cases:
            end_connections(port, stage, 2, before[port.process])

    def check_probe(self) -> None:
        """Requires that a planted leak shows in a few hundred connections."""
        port, stage = self.cases[0]
        baseline = Baseline(port.process)
        port.process.heap(PLANTED_BYTES)
        end_connections(port, stage, PLANTED_BATCHES, baseline)
        assert port.process.heap() - baseline.heap > HEAP_TOLERANCE, "the check misses a planted leak"

    def check_endings(self, total: int) -> None:
        weights = [TLS_WEIGHT if port.contexts else PLAIN_WEIGHT for port, _ in self.cases]
        for (port, stage), weight in zip(self.cases, weights, strict=True):
            batches = math.ceil(total * weight / sum(weights) / BATCH)
            what = f"{port.name}, {batches * BATCH:,} connections {stage.name}"
            growth = measure(port, stage, batches)
            # A table grows once, when it gets more entries than ever before. A leak grows again.
            if growth > HEAP_TOLERANCE:
                print(f"{what}: {growth:+,} bytes, so they are repeated", flush=True)
                growth = measure(port, stage, batches)
            self.judge(what, growth)

    def measure_timeouts(self) -> list[int]:
        baselines = [Baseline(process) for process in self.processes]
        with silent_connections(self.cases) as count:
            for baseline in baselines:
                baseline.await_descriptors(TIMEOUT_SECONDS)
            growths = [baseline.growth(BURST_TOLERANCE) for baseline in baselines]
        print(f"{count:,} connections have timed out: {growths} bytes", flush=True)
        return growths

    def check_timeouts(self) -> None:
        growths = self.measure_timeouts()
        # Queues grow once, when many connections end in the same moment.
        if max(growths) > BURST_TOLERANCE:
            growths = self.measure_timeouts()
        for process, growth in zip(self.processes, growths, strict=True):
            self.judge(f"{process.name}, timeouts", growth, BURST_TOLERANCE)

    def check_idle(self) -> None:
        before = [(process.child.processor_seconds(), process.loop_sleeps()) for process in self.processes]
        time.sleep(IDLE_SECONDS)
        for process, (seconds, sleeps) in zip(self.processes, before, strict=True):
            share = (process.child.processor_seconds() - seconds) / IDLE_SECONDS
            wakes = max(now - then for now, then in zip(process.loop_sleeps(), sleeps, strict=True))
            print(f"{process.name}, idle: {share:.1%} of a core, and {wakes} wake-ups of a thread for HTTP", flush=True)
            if share > IDLE_SHARE or wakes > (0 if process.name == "adaptor" else IDLE_PROBES):
                self.failures.append(f"{process.name} works while it is idle")


def check_leaks(processes: list[Process], cases: list[Case], total: int, has_timeouts: bool) -> None:
    check = LeakCheck(processes, cases)
    check.warm_up()
    if has_timeouts:
        # Tables must reach their size for this many connections, too.
        baselines = [Baseline(process) for process in check.processes]
        with silent_connections(cases):
            pass
        for baseline in baselines:
            baseline.await_descriptors()
    time.sleep(SLEEP_SECONDS)
    check.check_probe()
    warm = [(Baseline(process), process.resident()) for process in check.processes]
    check.check_endings(total)
    if has_timeouts:
        check.check_timeouts()
    for baseline, resident in warm:
        process = baseline.process
        baseline.await_descriptors()
        check.judge(f"{process.name}, in all", baseline.growth(TOTAL_TOLERANCE), TOTAL_TOLERANCE)
        print(
            f"{process.name}: {process.descriptors()} descriptors, {resident >> 20} → {process.resident() >> 20} MiB resident", flush=True
        )
        if process.resident() - resident > RESIDENT_TOLERANCE:
            check.failures.append(f"{process.name} has more resident memory")
    check.check_idle()
    assert not check.failures, "\n".join(check.failures)
