"""Runs the blocks of one page beside a demo, on this machine alone."""

import contextlib
import os
import random
import re
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

from .pages import ROOT, blocks, wrong_outputs

# Seconds. Generous: the machine may be busy, and whatever is well needs none of this.
STARTING, RUNNING, STOPPING = 180, 600, 15
# The seconds in which a silent command may still fail.
QUIET = 2
HOSTS = ("127.0.0.1", *(f"127.0.1.{number}" for number in range(1, 5)))
# The lowest of the ports that the manual names.
FIRST = 7440

BEGIN = r"""
set -euo pipefail
started() { # LOG SECONDS: waits until what was just started says something, so long at most, and fails if it has failed
    local process=$! tries=$(($2 * 10))
    while ((tries-- > 0)) && [[ ! -s $1 ]] && kill -0 "$process" 2>/dev/null; do sleep 0.1; done
    kill -0 "$process" 2>/dev/null || wait "$process" || { cat "$1"; exit 1; }
}
"""


class Trial:
    """A home directory, ports and a demo for one page."""

    def __init__(self, program, folder):
        self.program, self.folder, self.home = Path(program).resolve(), Path(folder), Path(folder) / "home"
        self.port = free_ports()
        tools, work = self.folder / "bin", self.folder / "work"
        for new in (self.home, tools, work):
            new.mkdir()
        # As in a checkout.
        (work / "Examples").symlink_to(ROOT / "Examples")
        # As `npm install` of a checkout leaves it.
        (work / "node_modules").mkdir()
        (work / "node_modules/starling").symlink_to(ROOT)
        (tools / "starling").symlink_to(self.program)
        # One that has pyzmq, whichever runs this.
        (tools / "python3").symlink_to(python())
        kept = {key: value for key, value in os.environ.items() if not key.startswith(("STARLING_", "XDG_"))}
        self.environment = kept | {
            "HOME": str(self.home),
            "PATH": f"{tools}:{os.environ['PATH']}",
            "PYTHONPATH": f"{ROOT / 'Clients/python'}:{ROOT / 'Examples/python'}",
            "PYTHONUNBUFFERED": "1",
            "PYTHONDONTWRITEBYTECODE": "1",
            "LC_ALL": "C.UTF-8",
            "STARLING_REQUEST_TIMEOUT": "60",
        }

    def start(self, *command, log):
        """In a group of processes of its own, which ends as one."""
        with Path(log).open("wb") as file:
            return subprocess.Popen(
                command,
                env=self.environment,
                cwd=self.folder / "work",
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )

    def run(self, page):
        """Returns what went wrong, or nothing."""
        log = self.folder / "demo.log"
        demo = self.start("starling", "demo", "--no-load", "--port-base", str(self.port), log=log)
        try:
            # The demo saves how to reach it once all of its servers are ready.
            saved, deadline = self.home / ".config/starling/context.json", time.monotonic() + STARTING
            while not saved.exists():
                if demo.poll() is not None:
                    return f"the demo did not start: {tail(log)}"
                if time.monotonic() > deadline:
                    return f"[timed out] the demo did not start: {tail(log)}"
                time.sleep(0.1)
            return self.play(page)
        finally:
            end(demo)

    def play(self, page):
        """Runs the page's blocks as one script."""
        script, log = self.folder / "script", self.folder / "page.log"
        script.write_text(BEGIN + "".join(self.piece(block) for block in blocks(page) if block.runs), encoding="utf-8")
        process = self.start("bash", str(script), log=log)
        try:
            status = process.wait(RUNNING)
        except subprocess.TimeoutExpired:
            return f"not done after {RUNNING} s: {tail(log)}"
        finally:
            end(process)
        answers = log.read_text(errors="replace").split("\n== ")
        if status:
            return f"exit code {status} at {answers[-1].splitlines()[0]}: {tail(log)}"
        errors = [f"an error was answered: {answer}" for answer in answers if '"error":"' in answer and " fails\n" not in answer]
        printed = {int(found[1]): found[2] for answer in answers if (found := re.fullmatch(r"line (\d+) .*?\n(.*)", answer, re.DOTALL))}
        errors += [f"{wrong}:\n{tail(log)}" for wrong in wrong_outputs(page, printed)]
        return "\n".join(errors)

    def piece(self, block):
        """The block as a part of the script."""
        text = self.here(block.text)
        if block.language == "python":
            text = f"python3 - <<'END_OF_PROGRAM'\n{text}END_OF_PROGRAM\n"
        elif block.language == "javascript":
            text = f"node --input-type=module - <<'END_OF_PROGRAM'\n{text}END_OF_PROGRAM\n"
        elif block.language == "swift":
            text = f"{self.built(block.text)}\n"
        if block.note in ("background", "quiet"):
            log = self.folder / f"{block.line}.log"
            text = f"{{\n{text}}} >{log} 2>&1 &\nstarted {log} {QUIET if block.note == 'quiet' else STARTING}\n"
        elif block.note == "fails":
            text = f"if {{\n{text}}}; then echo 'this had to fail'; exit 1; fi\n"
        elif block.note == "soon":
            text = f"until {{\n{text}}}; do sleep 0.2; done\n"
        elif block.note.startswith("types: "):
            text = f"{{\n{text}}} <<<'{block.note.removeprefix('types: ')}'\n"
        return f"\nprintf '\\n== line %s\\n' '{block.line} {block.note.partition(':')[0]}'\n{text}"

    def built(self, text):
        """The program beside ours that was built of just this text."""
        for source in (ROOT / "Examples").glob("*/main.swift"):
            if source.read_text(encoding="utf-8") == text:
                return self.program.parent / source.parent.name
        return "echo 'no main.swift in Examples is this program' && exit 1"

    def here(self, text):
        """With ports of this trial, and addresses of this machine for those of others."""
        text = re.sub(r"\b10\.0\.0\.(?=\d)", "127.0.1.", text).replace("224.0.0.1", "127.0.0.1")
        return re.sub(r"(: ?)(7[45]\d\d|80[01]\d)\b", lambda found: f"{found[1]}{int(found[2]) - FIRST + self.port}", text)


def end(process):
    """With all that it started."""
    deadline = time.monotonic() + STOPPING
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        while time.monotonic() < deadline:
            process.poll()
            os.killpg(process.pid, 0)
            time.sleep(0.05)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def tail(log):
    """The end of what was said."""
    return "\n".join(log.read_text(errors="replace").strip().splitlines()[-25:])


def python():
    """One that can speak with servers natively."""
    for path in dict.fromkeys((sys.executable, "/usr/bin/python3")):
        if not subprocess.run([path, "-c", "import zmq"], capture_output=True).returncode:
            return path
    sys.exit("pyzmq is missing: script/bootstrap test installs it")


def free_ports():
    """The first of a thousand ports, of which those that clusters need are free."""
    for first in random.sample(range(20_000, 31_000, 1_000), 11):
        if all(is_free(host, first + place) for host in HOSTS for place in (*range(50), *range(100, 150), 561, 562, 571)):
            return first
    sys.exit("no ports are free")


def is_free(host, port):
    """Whether one could listen there."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((host, port))
        except OSError:
            return False
        return True
