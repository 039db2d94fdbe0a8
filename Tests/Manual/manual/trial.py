"""Runs the blocks of one page beside a demo, on this machine alone."""

import contextlib
import os
import re
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from servers import Failed, Ports, Process, Program, start_demo, tail

from .pages import ROOT, blocks, wrong_outputs

# Seconds. Generous: the machine may be busy, and whatever is well needs none of this.
STARTING, RUNNING, STOPPING = 180, 600, 15
# The seconds in which a silent command may still fail.
QUIET = 2
# The lowest of the ports that the manual names, and the number of hundreds that they span.
FIRST, BLOCKS = 7440, 6

BEGIN = r"""
set -euo pipefail
started() { # LOG SECONDS: waits until what was just started says something, so long at most, and fails if it has failed
    local process=$! tries=$(($2 * 10))
    while ((tries-- > 0)) && [[ ! -s $1 ]] && kill -0 "$process" 2>/dev/null; do sleep 0.1; done
    kill -0 "$process" 2>/dev/null || wait "$process" || { cat "$1"; exit 1; }
}
"""


class Trial(contextlib.ExitStack):
    """A home directory, ports and a demo for one page. They last until the end of a `with` block."""

    def __init__(self, program):
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="manual-", ignore_cleanup_errors=True)))
        self.program = Program(program, self.folder / "home")
        self.port = self.enter_context(Ports(blocks=BLOCKS)).first
        tools, work = self.folder / "bin", self.folder / "work"
        for new in (tools, work):
            new.mkdir()
        # As in a checkout.
        (work / "Examples").symlink_to(ROOT / "Examples")
        # As `npm install` of a checkout leaves it.
        (work / "node_modules").mkdir()
        (work / "node_modules/starling").symlink_to(ROOT)
        (tools / "starling").symlink_to(self.program.path)
        # One that has pyzmq, whichever runs this.
        (tools / "python3").symlink_to(python())
        self.program.environment |= {
            "PATH": f"{tools}:{os.environ['PATH']}",
            "PYTHONPATH": f"{ROOT / 'Clients/python'}:{ROOT / 'Examples/python'}",
            "PYTHONUNBUFFERED": "1",
            "STARLING_REQUEST_TIMEOUT": "60",
        }

    def start_demo(self):
        return self.enter_context(start_demo(self.program, self.port, self.folder / "demo.log"))

    def run(self, page):
        """Returns what went wrong, or nothing."""
        try:
            self.start_demo()
        except Failed as problem:
            return str(problem)
        return self.play(page)

    def play(self, page):
        """Runs the page's blocks as one script."""
        script, log = self.folder / "script", self.folder / "page.log"
        script.write_text(BEGIN + "".join(self.piece(block) for block in blocks(page) if block.runs), encoding="utf-8")
        process = Process(["bash", script], log, env=self.program.environment, cwd=self.folder / "work", start_new_session=True)
        try:
            status = process.wait(RUNNING)
        except subprocess.TimeoutExpired:
            return f"not done after {RUNNING} s: {tail(log)}"
        finally:
            process.stop_group(STOPPING)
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
                return self.program.path.parent / source.parent.name
        return "echo 'no main.swift in Examples is this program' && exit 1"

    def here(self, text):
        """With ports of this trial, and addresses of this machine for those of others."""
        text = re.sub(r"\b10\.0\.0\.(?=\d)", "127.0.1.", text).replace("224.0.0.1", "127.0.0.1")
        return re.sub(r"(: ?)(7[45]\d\d|80[01]\d)\b", lambda found: f"{found[1]}{int(found[2]) - FIRST + self.port}", text)


@cache
def python():
    """One that can speak with servers natively."""
    for path in dict.fromkeys((sys.executable, "/usr/bin/python3")):
        if not subprocess.run([path, "-c", "import zmq"], capture_output=True).returncode:
            return path
    sys.exit("pyzmq is missing: script/bootstrap test installs it")
