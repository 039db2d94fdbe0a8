"""What Starling must reach, as ratios of rates measured in one run, by the number of sessions."""

from collections.abc import Iterable, Sequence

from matrix import Ratio

Least = dict[int, float]  # ratio, by the number of sessions
Level = dict[tuple[str, str], Least]  # by operation and other system


def levels(writes: Least, reads: Least, bare: Least, queue: Least) -> Level:
    """The same figures hold against etcd with and without TLS, of which `applies` chooses one."""
    etcds = ("etcd", "etcd-tls")
    return {
        **{("write", etcd): writes for etcd in etcds},
        **{("read", etcd): reads for etcd in etcds},
        ("write", "bare"): bare,
        ("queue", "etcd"): queue,
        ("queue", "etcd-spread"): queue,
    }


LEVELS = {
    "minimum": levels({1: 1, 64: 3, 512: 3}, {512: 3}, {1: 0.45, 64: 0.45, 512: 0.45}, {64: 10}),
    "goal": levels({1: 1.5, 64: 7, 512: 7}, {512: 7}, {1: 0.9, 64: 0.6, 512: 0.6}, {}),
}
# The least rate of a request, times that of the last release.
OF_LAST_RELEASE = 0.95


def applies(operation: str, other: str, encrypted: bool) -> bool:
    """Like is compared with like: an encrypted Starling with an encrypted etcd, one without encryption with the other. Queues
    are compared with an etcd without it."""
    return operation == "queue" or other not in ("etcd", "etcd-tls") or (other == "etcd-tls") == encrypted


def threshold(level: str, operation: str, sessions: int, other: str, encrypted: bool) -> float | None:
    """The least ratio that will do, or None where nothing is asked."""
    if not applies(operation, other, encrypted):
        return None
    return LEVELS[level].get((operation, other), {}).get(sessions)


def misses(level: str, ratio_rows: Iterable[Ratio], encrypted: bool, operations: Sequence[str] = ("write", "read")) -> list[str]:
    """A sentence for each requirement of these operations that is not met, or that nothing was measured for."""
    measured = {(operation, other, window.sessions): ratio for operation, window, other, ratio in ratio_rows}
    sentences = []
    for (operation, other), by_sessions in LEVELS[level].items():
        if operation not in operations or not applies(operation, other, encrypted):
            continue
        for sessions, least in by_sessions.items():
            ratio = measured.get((operation, other, sessions))
            what = f"{operation}s at {sessions} sessions: starling / {other}"
            if ratio is None:
                sentences.append(f"{what} was not measured, {least} is required")
            elif ratio < least:
                sentences.append(f"{what} is {ratio:.2f}, {least} is required")
    return sentences
