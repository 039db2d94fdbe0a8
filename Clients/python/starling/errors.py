"""Errors, each with a code for programs and a message for people."""

# Transient errors: the request was not done, or its outcome is unknown. A retry at another server may succeed.
PASSING = frozenset({"busy", "no-leader", "outcome-unknown", "too-many", "disk-full", "idempotency-full", "session-window-full"})
# These codes, and `busy` with this message, say nothing about load: another server or the next leader may answer at once.
FAILOVER = frozenset({"no-leader", "outcome-unknown"})
STOPPING = "this server is stopping"
# The request was not done, and can succeed when somebody has made room.
FULL = frozenset({"limit-reached", "too-many-spaces"})


class StarlingError(Exception):
    """An error of the cluster or the client. docs/programming/http.md, "Errors", lists the values of `code`; subclasses add some."""

    def __init__(self, code: str, message: str, retry_after: float = 0.0) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        # Whether the request may have taken effect despite the error.
        self.may_be_done = False
        # The minimum seconds before the next attempt if the cluster is overloaded, and otherwise None.
        self.retry_after = retry_after if code in PASSING - FAILOVER and not message.startswith(STOPPING) else None

    def __str__(self) -> str:
        return f"{self.message} ({self.code})"

    @property
    def is_outage(self) -> bool:
        """Whether the request has failed because the cluster was away."""
        return self.code in FAILOVER

    @property
    def is_overload(self) -> bool:
        """Whether the cluster has refused the request for now, and nothing was done."""
        return self.code in PASSING - FAILOVER and not self.may_be_done

    @property
    def is_final(self) -> bool:
        """Whether the cluster has refused the request: nothing was done, and a retry would fail, too."""
        return self.code not in PASSING and self.code != "session-expired"


class ConfigurationError(StarlingError):
    """The cluster's address, its key or the token is missing or wrong. The message says what to set."""

    def __init__(self, message: str, code: str = "configuration") -> None:
        super().__init__(code, message)

    @property
    def is_final(self) -> bool:
        """Always false, because no server has refused the request: an earlier attempt may have succeeded, or may still be waiting."""
        return False


class NoMatch(StarlingError, TimeoutError):
    """No tuple, lock or job was available within the timeout."""

    def __init__(self, message: str) -> None:
        super().__init__("no-match", message)


class PermanentError(Exception):
    """Raise this in a job's function to end its retries. The job fails at once, and the worker goes on."""


class RetryLater(Exception):
    """Raise this in a job's function to run the job again after so many seconds, without using an attempt."""

    def __init__(self, seconds: float) -> None:
        if not 0 <= seconds <= 30 * 86_400:
            raise ValueError(f"a job can be put off for 0 seconds to 30 days, not {seconds!r}")
        super().__init__(f"retry in {seconds:g} s")
        self.seconds = seconds


class LeftToOthers(RetryLater):
    """Puts off a job that this worker cannot run. The worker does not wait for it, and still counts as idle."""


class TimeLimitExceeded(BaseException):
    """Raised in a blocking function whose job is cancelled, or has exceeded its limit or grace. `except Exception` does not catch it."""


class Unreachable(Exception):
    """One server does not answer, so the client should try the others. Callers of the package never see this error.

    - refused: the server and the client do not accept each other, so waiting would not help.
    - reached: the server may have received the request.
    - retry_after: the seconds that a proxy asks the client to wait.
    """

    def __init__(self, reason: str, refused: bool = False, reached: bool = True, retry_after: float | None = None) -> None:
        super().__init__(reason)
        self.refused = refused
        self.reached = reached
        self.retry_after = retry_after


class Foreign(Unreachable):
    """A proxy or another program has answered. That shows a wrong address at first, and an outage once the cluster has answered."""
