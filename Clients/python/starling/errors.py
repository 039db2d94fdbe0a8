"""What can go wrong, with a code for programs and a sentence for people."""

# Whatever was asked was not done, or nobody knows: another server may do it, or tell.
PASSING = frozenset({"busy", "no-leader", "outcome-unknown", "too-many", "disk-full", "idempotency-full", "session-window-full"})
# These codes, and `busy` with this message, say nothing about load: another server or the next leader may answer at once.
FAILOVER = frozenset({"no-leader", "outcome-unknown"})
STOPPING = "this server is stopping"


class StarlingError(Exception):
    """`code` is one of docs/programming/http.md, "Errors", or of the subclass."""

    def __init__(self, code: str, message: str, retry_after: float = 0.0) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        # Whether something may have been done all the same.
        self.may_be_done = False
        # The minimum seconds before the next attempt if the cluster is overloaded, and otherwise None.
        self.retry_after = retry_after if code in PASSING - FAILOVER and not message.startswith(STOPPING) else None

    def __str__(self) -> str:
        return f"{self.message} ({self.code})"

    @property
    def is_final(self) -> bool:
        """Whether the cluster has refused: nothing was done, and no repetition changes that."""
        return self.code not in PASSING and self.code != "session-expired"


class ConfigurationError(StarlingError):
    """The cluster, its key or a token is not known, or not right. The message says what to set."""

    def __init__(self, message: str, code: str = "configuration") -> None:
        super().__init__(code, message)

    @property
    def is_final(self) -> bool:
        """No server has judged what was asked: an earlier attempt may have done it, or wait still."""
        return False


class NoMatch(StarlingError, TimeoutError):
    """No tuple, lock or job came in time."""

    def __init__(self, message: str) -> None:
        super().__init__("no-match", message)


class Unreachable(Exception):
    """One server does not answer, and others are to be asked. It stays inside this package.

    - refused: it does not know us, or we do not know it: to wait would not help.
    - reached: it may have got the request.
    - retry_after: the seconds that a proxy asks us to wait.
    """

    def __init__(self, reason: str, refused: bool = False, reached: bool = True, retry_after: float | None = None) -> None:
        super().__init__(reason)
        self.refused = refused
        self.reached = reached
        self.retry_after = retry_after
