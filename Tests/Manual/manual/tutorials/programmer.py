"""Step 4 of the programmer's tutorial. The worker waits for a file instead of sleeping, so that no experiment depends on timing."""

import re

from . import steps
from .demo import Demo, wait


def replaced(text, old, new):
    assert old in text, f"the tutorial's worker no longer contains {old!r}"
    return text.replace(old, new)


def follow():
    step = steps("programmer")[4]
    program = re.search(r"<<'END'\n(.*?)^END$", step, re.MULTILINE | re.DOTALL)[1]
    program = replaced(program, "time.sleep(20)", "while not os.path.exists(text): time.sleep(0.05)")
    first, second, third, fourth = re.findall(r"`((?:kill|start) [abc])`", step)

    with Demo() as demo:

        def start_worker(text):
            return demo.start("python3", "-c", text, STARLING_REQUEST_TIMEOUT="2")

        def begin(text, log):
            job = demo.run("starling", "queue", "add", "words", text)
            wait(f"the worker to begin {text!r}", lambda: f"counting {text}" in log.read_text())
            return job

        def finish(text):
            (demo.trial.folder / text).touch()

        def expect_result(job, result):
            wait(f"the result {result!r}", lambda: f"result: {result}" in demo.run("starling", "queue", "job", "words", job))

        worker, log = start_worker(program)
        job = begin("a b", log)
        demo.type(first)
        finish("a b")
        expect_result(job, "2 words")

        job = begin("a b c", log)
        logged = len(log.read_text())
        demo.type(second)
        finish("a b c")
        wait("the worker to miss the cluster", lambda: "waits for the cluster" in log.read_text()[logged:])
        demo.type(third)
        expect_result(job, "3 words")
        worker.terminate()
        worker.wait()

        demo.type(fourth)
        # Only the worker that is killed gets a short session, which an outage could end too early.
        worker, log = start_worker(replaced(program, "connect()", "connect(session_timeout=3)"))
        job = begin("a b c d", log)
        worker.kill()
        worker.wait()
        finish("a b c d")
        _, log = start_worker(program)
        expect_result(job, "4 words")
        assert "runs again" in log.read_text(), log.read_text()
