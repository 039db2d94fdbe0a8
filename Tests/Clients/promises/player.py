"""Drives a player: a program in a library's language that does what it is told."""

import contextlib
import json
import subprocess
import threading
from concurrent.futures import Future

# Seconds for what needs no waiting. Generous: servers die meanwhile, and the machine may be busy.
SOON = 180


class PlayerError(Exception):
    """An error that the library reported."""

    def __init__(self, code, message):
        super().__init__(f"{message} ({code})")
        self.code, self.message = code, message


class Player:
    """A process. Requests run side by side."""

    def __init__(self, command, environment, log):
        with log.open("ab") as errors:
            self.process = subprocess.Popen(
                command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True, encoding="utf-8"
            )
        self.log = log
        self.lock = threading.Lock()
        self.has_ended = False
        self.number = 0
        self.answers = {}
        # The tuples of each subscription, in the order in which they came.
        self.events = {}
        # The names of the jobs that it has begun.
        self.begun = []
        # What its hook has heard of each failed attempt: its number, whether it was the last, and the job's header "trace".
        self.failures = []
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        for line in self.process.stdout:
            said = json.loads(line)
            if said.get("kind") == "write":
                self.events.setdefault(said["subscription"], []).append(said["tuple"])
            elif "begun" in said:
                self.begun.append(said["begun"])
            elif "failure" in said:
                self.failures.append(said["failure"])
            elif "subscription" in said:
                continue
            elif "error" in said:
                self.answers[said["id"]].set_exception(PlayerError(said["error"], said["message"]))
            else:
                self.answers[said["id"]].set_result(said.get("value"))
        self.process.wait()
        with self.lock:
            self.has_ended = True
            for answer in self.answers.values():
                self.tell_end(answer)

    def tell_end(self, answer):
        """Reports the player's end, with its error output."""
        if not answer.done():
            answer.set_exception(PlayerError("ended", self.log.read_text(errors="replace")[-2000:]))

    def later(self, do, **members):
        """Sends a request, and returns the future of its result."""
        with self.lock:
            self.number += 1
            answer = self.answers[self.number] = Future()
            if self.has_ended:
                self.tell_end(answer)
                return answer
            # If it ends just now, `listen` tells so.
            with contextlib.suppress(OSError):
                self.process.stdin.write(json.dumps({"id": self.number, "do": do} | members) + "\n")
                self.process.stdin.flush()
        return answer

    def ask(self, do, **members):
        """The answer to a request."""
        return self.later(do, **members).result((members.get("timeout") or 0) + SOON)

    def kill(self):
        """As a machine that loses its power."""
        self.process.kill()
        self.process.wait()

    def end(self):
        """As its work is done."""
        with contextlib.suppress(OSError):
            self.process.stdin.close()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.kill()
