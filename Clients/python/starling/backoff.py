"""Pauses between the attempts of one request."""

import random
import time

from .errors import StarlingError, Unreachable

# Seconds. The first pauses after a failure are short, because another server or a new leader may answer at once.
FIRST = 0.02
FIRST_AFTER_OVERLOAD = 0.2
# The limit during the first seconds, in which an election usually ends.
DURING_ELECTION = 0.5
# The limit after that. It also bounds how late a client notices that an overload has ended.
LONGEST = 1.6


class Backoff:
    """Capped exponential back-off with jitter."""

    def __init__(self) -> None:
        self.began = time.monotonic()
        self.failures = self.overloads = 0

    def after(self, problem: StarlingError | Unreachable | None = None, servers: int = 1) -> float:
        """Returns the seconds to wait after a failed attempt.

        - servers: the pause doubles after this many failures.
        """
        if problem and problem.retry_after is not None:
            # All servers share one leader, so every refusal doubles the pause.
            step = min(FIRST_AFTER_OVERLOAD * 2.0 ** min(self.overloads, 9), LONGEST)
            self.overloads += 1
            return max(problem.retry_after, step / 2) + random.uniform(0, step / 2)
        limit = min(max(DURING_ELECTION, (time.monotonic() - self.began) / 10), LONGEST)
        step = min(FIRST * 2.0 ** min(self.failures // servers, 9), limit)
        self.failures += 1
        return random.uniform(step / 2, step)
