"""Checks that Starling and other parsers agree about where requests end. Start this with `run`."""

import argparse
import sys
import tempfile
from pathlib import Path

import direct
import proxied

SHOWN_FAILURES = 10


def main() -> int:
    parser = argparse.ArgumentParser(prog="Tests/Framing/run", description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--proxies", action="store_true", help="compare with nginx and Caddy instead of h11")
    parser.add_argument("--seeds", type=int, default=1_000, help="the number of connections")
    parser.add_argument("--start", type=int, default=0, help="the first seed")
    arguments = parser.parse_args()
    check = proxied.check if arguments.proxies else direct.check
    with tempfile.TemporaryDirectory() as folder:
        failures = check(str(arguments.program.resolve()), Path(folder), range(arguments.start, arguments.start + arguments.seeds))
    for failure in failures[:SHOWN_FAILURES]:
        print(failure)
    if failures:
        print(f"{len(failures)} failures. To repeat one seed, add --start SEED --seeds 1.")
    else:
        print("1 check passed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
