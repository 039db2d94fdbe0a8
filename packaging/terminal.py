"""Runs a command of a simulated machine at a terminal, and answers its questions."""

import os
import pty
import select
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field

from machines import Machine

# The longest time for which a command may say nothing, in seconds.
PATIENCE = 180


@dataclass
class Dialogue:
    # All that the terminal has shown, including the typed answers.
    text: str = ""
    questions: list[str] = field(default_factory=list)


def at_terminal(machine: Machine, command: str, answers: Mapping[str, str] | None = None) -> Dialogue:
    """`answers` has the text to type at each question that contains its key. Other questions get Return. Exits if the command fails."""
    own, other = pty.openpty()
    words = ["setsid", "--ctty", *machine.inside(f"cd /root && {command}", {"TERM": "dumb"})]
    process = subprocess.Popen(words, stdin=other, stdout=other, stderr=other)
    os.close(other)
    dialogue, shown = Dialogue(), b""
    while True:
        last = dialogue.text.rpartition("\n")[2]
        # A question that comes again and again gets no answer.
        is_question = last.endswith(": ") and dialogue.questions.count(last) < 5
        if select.select([own], [], [], 0.5 if is_question else PATIENCE)[0]:
            try:
                shown += os.read(own, 4096)
            except OSError:
                # The command has ended.
                break
            dialogue.text = shown.decode(errors="replace").replace("\r", "")
        elif is_question:
            dialogue.questions.append(last)
            os.write(own, next((text for key, text in (answers or {}).items() if key in last), "").encode() + b"\n")
        else:
            sys.exit(f"{machine.name}: `{command}` does not go on:\n{dialogue.text}")
    os.close(own)
    if process.wait() != 0:
        sys.exit(f"{machine.name}: `{command}` ended with {process.returncode}:\n{dialogue.text}")
    return dialogue
