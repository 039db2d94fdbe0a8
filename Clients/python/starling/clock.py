"""The clock for measuring leases."""

import time

# Linux stops its monotonic clock while the machine sleeps, but not the boot clock. On other systems the monotonic clock keeps running.
_CLOCK = getattr(time, "CLOCK_BOOTTIME", getattr(time, "CLOCK_MONOTONIC", None))


def now() -> float:
    """Returns monotonic seconds, including the time that the machine slept. All processes of a machine share this clock."""
    return time.monotonic() if _CLOCK is None else time.clock_gettime(_CLOCK)
