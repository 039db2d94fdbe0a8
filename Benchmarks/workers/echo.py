"""The job of all workers in Python."""

from functools import cache


@cache
def announce() -> None:
    """Tells the benchmark, once, that this worker has started."""
    print('"begun"', flush=True)


def echo(job: str) -> str:
    announce()
    return job
