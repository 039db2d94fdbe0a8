"""script/bench: see its --help and docs/benchmarks/README.md."""

import shutil
import signal
import sys
import tempfile
from pathlib import Path
from types import FrameType
from typing import Never

import check
from failure import Failure, Misuse
from modes import DEFAULT, MODES
from processes import Processes
from servers import Failed


def say(text: str) -> None:
    print(text, flush=True)


def interrupted(number: int, frame: FrameType | None) -> Never:
    raise KeyboardInterrupt


def main() -> int:
    signal.signal(signal.SIGTERM, interrupted)
    signal.signal(signal.SIGINT, interrupted)  # also where a shell started this in the background, ignoring it
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup keeps its meaning
        signal.signal(signal.SIGHUP, interrupted)
    processes, work, keep = Processes(), None, False
    try:
        commands = {name: (mode.parse, mode.run) for name, mode in MODES.items()} | {"check": (check.parse, check.run)}
        name = sys.argv[1] if len(sys.argv) > 1 else ""
        parse, run = commands.get(name, commands[DEFAULT])
        options = parse(sys.argv[2 if name in commands else 1 :])
        keep = options.keep
        place = Path(".build/benchmarks")
        place.mkdir(parents=True, exist_ok=True)
        work = Path(tempfile.mkdtemp(prefix="run-", dir=place))
        return run(options, processes, work, say)
    except Misuse as problem:
        print(f"script/bench: {problem}", file=sys.stderr)
        return 2
    except (Failure, Failed) as problem:
        print(f"script/bench: {problem}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("script/bench: interrupted", file=sys.stderr)
        return 130
    finally:
        # A second Ctrl-C must not leave a server behind.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        processes.stop()
        if work and keep:
            say(f"kept: {work}")
        elif work:
            shutil.rmtree(work)


if __name__ == "__main__":
    sys.exit(main())
