"""The command line of script/bench."""

import argparse
import re
from collections.abc import Callable, Sequence
from typing import TypeVar

from failure import Misuse
from matrix import Window
from requirements import LEVELS

SYSTEMS = ("starling", "etcd", "etcd-tls", "bare")
OPERATIONS = ("write", "read")
QUICK = {"seconds": 1.0, "repeats": 1, "limit": 5}
FULL = {"seconds": 5.0, "repeats": 5, "limit": 30}
OUT = ".build/benchmarks/reports"
DESCRIPTION = """Measures Starling against etcd and against the bare loop, in turn, on this machine, with the same
loads, and writes the results as JSON. Needs Linux and Debian's packages, which it installs."""

OTHERS = "The first lines of script/bench list the other measurements. Each has its own --help."

Number = TypeVar("Number", int, float)


def names(known: Sequence[str]) -> Callable[[str], tuple[str, ...]]:
    def parse(text: str) -> tuple[str, ...]:
        chosen = text.split(",")
        if not set(chosen) <= set(known):
            raise argparse.ArgumentTypeError(f"{text}: the names are {', '.join(known)}")
        return tuple(name for name in known if name in chosen)

    return parse


def page_name(text: str) -> str:
    if not re.fullmatch("[a-z0-9][a-z0-9-]*", text):
        raise argparse.ArgumentTypeError(f"{text}: small letters, digits and hyphens")
    return text


def add_usual(add: Callable[..., argparse.Action], what: str) -> None:
    """Where the report goes, and which program is measured."""
    add("--out", default=OUT, help=f"where the JSON report goes ({OUT})")
    add("--what", type=page_name, default=what, help=f"name of the report after its date ({what})")
    add_program(add)


def add_program(add: Callable[..., argparse.Action]) -> None:
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release first")
    add("--keep", action="store_true", help="keep the servers' data and logs")


def windows(text: str) -> tuple[Window, ...]:
    try:
        parsed = tuple(Window(*map(int, part.split("x"))) for part in text.split(","))
    except (ValueError, TypeError):
        raise argparse.ArgumentTypeError(f"{text}: say SESSIONSxCONNECTIONS, as in 1x1,64x8,512x32") from None
    if not all(1 <= w.connections <= w.sessions for w in parsed):
        raise argparse.ArgumentTypeError(f"{text}: at least one connection, and no more than sessions")
    return parsed


def positive(kind: Callable[[str], Number]) -> Callable[[str], Number]:
    def parse(text: str) -> Number:
        value = kind(text)
        if not value > 0:
            raise argparse.ArgumentTypeError(f"{text} is not above zero")
        return value

    return parse


def add_common(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--curve", choices=("yes", "no"), default="yes", help="encrypt Starling and the bare loop (yes)")
    add("--out", default=OUT, help=f"where the JSON report goes ({OUT})")
    add("--starling", default=".build/release/starling", metavar="PATH", help="the program to measure")
    add("--no-build", dest="build", action="store_false", help="do not build the release of Starling first")
    add("--keep", action="store_true", help="keep the servers' data and logs")


def parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="script/bench", description=DESCRIPTION, epilog=OTHERS)
    add = parser.add_argument
    add("--only", type=names(SYSTEMS), default=SYSTEMS, metavar="SYSTEMS", help="some of starling,etcd,etcd-tls,bare (all)")
    add("--operations", type=names(OPERATIONS), default=OPERATIONS, metavar="OPS", help="some of write,read (both)")
    add(
        "--windows",
        type=windows,
        default=windows("1x1,64x8,512x32"),
        metavar="LIST",
        help="loads as SESSIONSxCONNECTIONS (1x1,64x8,512x32)",
    )
    length = parser.add_mutually_exclusive_group()
    length.add_argument("--seconds", type=positive(float), help="how long a run lasts (5; 1 with --quick)")
    length.add_argument("--requests", type=positive(int), help="requests a run, the same for all systems")
    add("--repeats", type=positive(int), help="repetitions of the whole matrix (5; 1 with --quick)")
    add("--size", type=positive(int), default=256, help="bytes a write (256)")
    add("--quick", action="store_true", help="a look at the state of things: a second a run, once")
    add("--zero-filled", choices=("yes", "no"), default="yes", help="preallocate the bare loop's log (yes)")
    add(
        "--require",
        nargs="?",
        const="minimum",
        choices=tuple(LEVELS),
        metavar="LEVEL",
        help="exit 1 when a ratio is below this level: minimum (the default) or goal",
    )
    add("--limit", type=positive(float), help="minutes after which no further repetition starts (30; 5 with --quick)")
    add("--what", type=page_name, help="name of the report after its date (the systems)")
    add_common(parser)
    options = parser.parse_args(arguments)
    for name, value in (QUICK if options.quick else FULL).items():
        if getattr(options, name) is None:
            setattr(options, name, value)
    if options.require and "starling" not in options.only:
        raise Misuse("--require is about Starling, which --only leaves out")
    return options
