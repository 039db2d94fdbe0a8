"""Performs a plan's action when a server reaches the plan's point."""

from collections.abc import Callable

from disk import Effect
from points import Plan
from server_process import Server
from watch import Watch

EFFECTS = {"stop": Effect.HOLD, "kill": Effect.KILL, "delay": Effect.HOLD, "fail": Effect.FAIL_ONCE, "keep-failing": Effect.FAIL}
# Longer than an election timeout, and than the two seconds for which a request waits for the index.
DELAY_SECONDS = 3
FAILING_SECONDS = 1.5
# The time in which the other threads of a stopping server get ahead of the held one.
STOPPING_SECONDS = 1.5


class Fault:
    def __init__(self, plan: Plan, server: Server, watch: Watch) -> None:
        self.plan, self.server, self.watch = plan, server, watch
        self.is_over = False

    def arm(self) -> None:
        point, effect = self.plan.point, EFFECTS[self.plan.action]
        self.server.is_faulty = True
        if effect != Effect.HOLD:
            self.server.may_end = self.server.disk.has_fired
        self.server.disk.arm(point.pattern, self.plan.dice("occurrence").randint(1, point.occurrences), effect)
        self.watch.spawn(self.perform)

    def provoke(self, step: Callable[[], object] = lambda: None) -> None:
        """Repeats a step until the point fires."""

        def has_fired() -> bool:
            if not self.server.disk.has_fired():
                step()
            return self.server.disk.has_fired()

        self.watch.until(f"the point {self.plan.point} fires at {self.server.name}", has_fired)

    def perform(self) -> None:
        while not self.server.disk.has_fired():
            self.watch.sleep(0.01)
        if self.plan.action == "stop":
            # Odd seeds first let the other threads finish their work.
            self.watch.sleep(self.plan.seed % 2)
            self.server.restart_cleanly(self.release_while_stopping)
        else:
            self.watch.sleep({"delay": DELAY_SECONDS, "keep-failing": FAILING_SECONDS}.get(self.plan.action, 0.3))
        self.server.disk.release()
        self.server.is_faulty = False
        self.is_over = True

    def release_while_stopping(self, has_ended: Callable[[], bool]) -> None:
        self.watch.holds_within(STOPPING_SECONDS, has_ended)
        self.server.disk.release()
