"""The product's times, as a time lapse shortens them."""

from dataclasses import dataclass

# The metric and `cluster status --check` leave this kind out.
UNREACHABLE = "admin-unreachable"
# These kinds are no faults, and are told only after an hour.
LATE_KINDS = ("files-scarce", "server-starting", UNREACHABLE)


@dataclass(frozen=True)
class Pace:
    """All times are in seconds."""

    lapse: int

    @property
    def options(self) -> list[str]:
        return ["--time-lapse", str(self.lapse)] if self.lapse > 1 else []

    @property
    def delay(self) -> float:
        """Admins hear of a problem when it has lasted so long, and again when it has been gone for so long."""
        return 300 / self.lapse

    @property
    def heartbeat(self) -> float:
        return 120 / self.lapse

    @property
    def slack(self) -> float:
        """For finding a fault, and for sending the news. No time lapse shortens these. In real time, it makes ten minutes with `delay`."""
        return 300 if self.lapse == 1 else 90

    def delay_of(self, kind: str) -> float:
        return 12 * self.delay if kind in LATE_KINDS else self.delay
